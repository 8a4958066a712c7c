import vm from 'node:vm';
import { expect, it, vi } from 'vitest';
import { limitGrowthOfLargeHeap } from '../../../src/show/service/heap-growth.ts';

const usedMebibytes = () => process.memoryUsage().heapUsed / 2 ** 20;

it('frees the garbage of a large heap before a refresh', async () => {
  const mebibytes = Array.from({ length: 400 }, () => new Array(2 ** 17).fill(0.5));
  await limitGrowthOfLargeHeap('window');
  expect(usedMebibytes()).toBeGreaterThan(400);
  mebibytes.length = 0;
  await limitGrowthOfLargeHeap('collect');
  expect(usedMebibytes()).toBeLessThan(200);
});

it('leaves a heap alone again if only garbage had made it large', async () => {
  const garbage = Array.from({ length: 400 }, () => new Array(2 ** 17).fill(0.5));
  await limitGrowthOfLargeHeap('rank');
  garbage.length = 0;
  const collections = vi.spyOn(vm, 'measureMemory');
  for (const stage of ['collect', 'window', 'collect'] as const) await limitGrowthOfLargeHeap(stage);
  expect(collections).toHaveBeenCalledOnce();
});

it('frees garbage before the join if the queries left more of it than usual', async () => {
  const allocate = (length: number) => Array.from({ length }, () => new Array(2 ** 17).fill(0.5));
  const kept = allocate(400);
  await limitGrowthOfLargeHeap('collect');
  const lowMebibytes = usedMebibytes();
  const samples = allocate(300);
  samples.length = 0;
  await limitGrowthOfLargeHeap('join');
  expect(usedMebibytes()).toBeLessThan(lowMebibytes + 20);
  expect(kept).toHaveLength(400);
});
