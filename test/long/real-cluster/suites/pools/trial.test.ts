import { expect, test } from 'vitest';
import type { Advice } from './advice.ts';
import { type Pod, sumOf } from './cluster.ts';
import { failuresOf } from './result.ts';
import type { Schedule } from './scheduling.ts';
import { followAdvice, type State } from './trial.ts';

/** These cases test the judge, and have the same result with any scheduler. */
const firstFit: Schedule = async (pods, open) => {
  const placed = pods.filter(({ node }) => node);
  for (const pod of pods.filter(({ node }) => !node)) {
    const chosen = open.find(({ name, memory, cpu }) => {
      const together = [pod, ...placed.filter(({ node }) => node === name)];
      return (
        (pod.daemonOf ?? name) === name &&
        sumOf(together, 'memory') <= memory &&
        sumOf(together, 'cpu') <= cpu
      );
    });
    placed.push({ ...pod, node: chosen?.name });
  }
  return placed;
};

function threeNodes(amounts: Partial<Pod> = {}): State {
  const names = ['a', 'b', 'c'];
  return {
    nodes: names.map((name) => ({ name, pool: 'general', isTainted: false, memory: 100, cpu: 100 })),
    pods: names.flatMap((node) => [
      { workload: 'agent', memory: 5, cpu: 5, peak: 5, daemonOf: node, node },
      { workload: 'api', memory: 30, cpu: 30, peak: 30, node, ...amounts },
    ]),
  };
}

const nothing: Advice = { patches: [], removableNodes: [] };
const removal: Advice = { ...nothing, removableNodes: ['a'] };

test.each<[string, Partial<Pod>, Advice, RegExp]>([
  ['a safe removal', {}, removal, /^$/],
  ['a drain without room', { memory: 60 }, removal, /^removal: api .* is Pending$/m],
  ['too little CPU for a failure', { cpu: 40 }, removal, /^removal: api .* Pending after the loss/],
  ['too much usage for a failure', { peak: 40 }, removal, /^removal: . is overfull after the loss/],
  [
    'a DaemonSet without room',
    {},
    { ...nothing, patches: [{ workload: 'agent', memory: 80 }] },
    /^patches: agent /,
  ],
  [
    'steps that are safe only alone',
    {},
    { ...removal, patches: [{ workload: 'api', memory: 40 }] },
    /^both: api /,
  ],
])('judges %s', async (_name, amounts, advice, harm) => {
  expect((await followAdvice(threeNodes(amounts), advice, firstFit)).join('\n')).toMatch(harm);
});

test('fails on harm, and if nothing is advised', () => {
  const advice = { ...removal, patches: [{ workload: 'api', memory: 31 }] };
  const trial = { seed: 1, today: threeNodes(), advice, harms: [] };
  expect(failuresOf([trial])).toEqual([]);
  expect(failuresOf([{ ...trial, harms: ['harm'] }])).toEqual(['Seed 1, harm']);
  expect(failuresOf([{ ...trial, advice: nothing }])).toEqual([
    'No cluster had patches for a third of its workloads',
    'No node was removable',
  ]);
});
