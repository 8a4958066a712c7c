import { expect, test } from 'vitest';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { app, mi, settings } from './sample-review.ts';

/** For one pod with a peak of 100Mi, which should request 115Mi. */
function patchesOf(
  request: number,
  { limit = 1000, priority = 0, freeMi = 3000, includesSmall = false, limits = {}, oomKills = 0 } = {},
) {
  const workload = { kind: 'Deployment', name: 'api' };
  const pods = [podOf({ name: 'api', workload, priority, usageBytes: mi(90), requestBytes: mi(request) })];
  const node = nodeOf({
    capacityBytes: mi(4096),
    allocatableBytes: mi(4000),
    workingSetBytes: mi(4096 - freeMi),
    pods,
  });
  const snapshot = snapshotOf([node], { peaks: { api: mi(100) } });
  const facts = {
    ...noFacts,
    unchecked: [],
    specOf: () => app(request, limit),
    historyOf: () => ({ facts: {}, isStartSeen: true }),
  };
  const workloads = snapshot.workloads.map((one) => ({ ...one, oomKills }));
  return reviewPatches({
    ...reviewCapacity({ ...snapshot, workloads }, facts, { ...settings, ...limits }),
    includesSmall,
  });
}

test.each([
  ['a request that is 6Mi too high', 121, 0],
  ['a request that lacks only some margin', 109, 0],
  ['a pod that is never evicted', 95, 2_000_000_000],
])('restarts nothing for %s, unless asked to', (_what, request, priority) => {
  expect(patchesOf(request, { priority })).toMatch(/^# Left out: 1 change .*\n# Nothing to change.\n$/);
  expect(patchesOf(request, { priority, includesSmall: true })).toContain('memory: 115Mi');
});

test('keeps a small change that brings a pod within its request', () => {
  expect(patchesOf(95)).toContain('memory: 115Mi');
});

test('keeps a small change that raises the limit of a pod that was OOM-killed', () => {
  const atLimit = { limit: 105, limits: { changesLimits: true } };
  expect(patchesOf(105, atLimit)).toMatch(/^# Left out: 1 change /);
  expect(patchesOf(105, { ...atLimit, oomKills: 1 })).toContain('limit 105Mi → 115Mi');
});

test('only raises requests on a node that is short of memory', () => {
  expect(patchesOf(400)).toContain('memory: 115Mi');
  expect(patchesOf(400, { freeMi: 10 })).toMatch(/^# Not lowered, .*\/api.\n# Nothing to change.\n$/);
  expect(patchesOf(50, { freeMi: 10 })).toContain('memory: 115Mi');
});

test('lowers no request if new pods in the freed memory would cause an eviction', () => {
  expect(patchesOf(2000, { limit: 3000, freeMi: 2100 })).toMatch(/Lowers .* This frees .*memory: 115Mi/s);
  expect(patchesOf(2000, { limit: 3000, freeMi: 1500 })).toMatch(
    /^# Not lowered, .* That would evict default\/api.\n# Nothing to change.\n$/,
  );
});

test('marks a lowered limit as a risk', () => {
  const text = patchesOf(400, { limit: 400, limits: { changesLimits: true } });
  expect(text).toContain('# Risk: this lowers the limits of default/Deployment/api.');
  expect(text).toContain('limit 400Mi → 115Mi (risk: ');
});

test('can raise limits without lowering any', () => {
  const limits = { changesLimits: true, onlyRaisesLimits: true };
  expect(patchesOf(400, { limit: 400, limits })).toMatch(/^# Held back by their limits .*\n$/);
  expect(patchesOf(50, { limit: 105, limits })).toContain('limit 105Mi → 115Mi\n');
});

test.each([
  ['DaemonSet', 2000, ['a']],
  ['DaemonSet', 2070, ['a', 'b']],
  ['Deployment', 2000, ['a']],
  ['Deployment', 2070, ['a', 'b']],
])('raises a DaemonSet and a %s to 1035Mi each, as far as both fit in %iMi', (kind, roomMi, raised) => {
  const pods = [
    { kind, name: 'b' },
    { kind: 'DaemonSet', name: 'a' },
  ].map((workload) => podOf({ name: workload.name, workload, usageBytes: mi(200), requestBytes: mi(100) }));
  const node = nodeOf({
    capacityBytes: mi(2200),
    allocatableBytes: mi(roomMi),
    workingSetBytes: mi(500),
    pods,
  });
  const snapshot = snapshotOf([node], { peaks: { a: mi(900), b: mi(900) } });
  const text = reviewPatches(
    reviewCapacity(snapshot, { ...noFacts, unchecked: [], specOf: () => app(100) }, settings),
  );
  expect(
    [...text.matchAll(/^ {2}name: (\w+)$/gm)].map(([, name = '']) => name).sort((a, b) => a.localeCompare(b)),
  ).toEqual(raised);
  expect(text).toContain('memory: 1035Mi');
  expect(text.includes(`DaemonSets that are raised here: default/${kind}/b.`)).toBe(raised.length === 1);
});
