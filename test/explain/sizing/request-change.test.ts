import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import { listContainers } from '../../../src/base/kubelet/pod-spec.ts';
import { podRequest } from '../../../src/base/kubelet/request.ts';
import { memoryOf } from '../../../src/explain/sizing/memory-amount.ts';
import { highestRequest, raiseRequestTo } from '../../../src/explain/sizing/request-change.ts';
import { app, memory, mi } from '../../plan/review/sample-review.ts';

const size = fc.nat(300);
const container = fc.record({ request: size, room: fc.option(size), usage: size, isSidecar: fc.boolean() });

test('a raised pod requests the wanted amount, and no container exceeds its limit or requests less', async () => {
  const containers = fc.array(container, { minLength: 1, maxLength: 4 });
  const property = fc.property(containers, size, size, (rows, overhead, added) => {
    const all = rows.map(({ request, room, isSidecar }, i) => ({
      name: `c${i}`,
      isSidecar,
      requests: memory(request),
      limits: room === null ? {} : memory(request + room),
    }));
    const spec = {
      containers: all.filter(({ isSidecar }) => !isSidecar),
      initContainers: all.filter(({ isSidecar }) => isSidecar),
      overhead: memory(overhead),
      containerUsage: new Map(rows.map(({ usage }, i) => [`c${i}`, mi(usage)])),
    };
    const wanted = mi(rows.reduce((sum, { request }) => sum + request, overhead + added + 1));
    const change = raiseRequestTo(spec, wanted);
    expect(change !== undefined).toBe(added < rows.reduce((sum, { room }) => sum + (room ?? Infinity), 0));
    if (change === undefined) return;
    expect(quantityToNumber(podRequest(change.spec, 'memory'))).toBe(wanted);
    for (const { name, requests, limits } of listContainers(change.spec).map((one) => one.container)) {
      const before = memoryOf(all.find((one) => one.name === name)?.requests);
      expect(memoryOf(requests)).toBeGreaterThanOrEqual(before ?? Number.NaN);
      expect(memoryOf(requests)).toBeLessThanOrEqual(memoryOf(limits) ?? Infinity);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('a pod-level request stays within the pod-level limit, and excludes the overhead', () => {
  const spec = { ...app(10), overhead: memory(20), resources: { requests: memory(50), limits: memory(200) } };
  expect(highestRequest(spec)).toBe(mi(220));
  expect(raiseRequestTo(spec, mi(220))?.patch).toEqual({ resources: { requests: { memory: '200Mi' } } });
  expect(raiseRequestTo(spec, mi(221))).toBeUndefined();
});
