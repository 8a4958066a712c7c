import { expect, test } from 'vitest';
import type { Pod } from '../../src/cluster/pod.ts';
import { finishAtOnce } from '../../src/foundation/steps.ts';
import { changedRequests } from '../../src/ledger/changed-requests.ts';
import type { Life, Template } from '../../src/ledger/ledger.ts';
import type { PoolWeek } from '../../src/ledger/pool-week.ts';
import { sumByPool } from '../../src/sources/extras/todays-requests.ts';
import { nodesOf, sample } from './sample-pools.ts';

const window = { first: 0, last: 168 };
const week = sample(nodesOf(1, { pods: [] })).snapshot.poolWeek as PoolWeek;

function template(kind: string, requestBytes: number, firstHour: number, lastHour = 168): Template {
  const containers = [{ name: 'app', kind: 'container', requestBytes } as const];
  const spec = { cluster: undefined, namespace: 'shop', creator: { kind, name: 'app' }, containers };
  return { spec, firstHour, lastHour, writes: 0, containerPeaks: new Map(), columns: new Map() };
}

/** Returns what is added to one past moment. Each running pod is the list of the templates that it has had. */
function addedTo(pastBytes: number[], all: Template[], pods: Template[][]): number {
  const latest = pods.flatMap((own) => own.slice(-1));
  const running = latest.map(({ spec }) => ({ requestBytes: spec.containers[0]?.requestBytes }) as Pod);
  const lives = pods.map(
    (own): Life => ({
      uid: '',
      lastHour: 168,
      specs: own.map((one) => ({ fromHour: one.firstHour, template: one })),
    }),
  );
  const changes = changedRequests({ all, current: [...new Set(latest)], lives }, running, window) ?? [];
  const spans = pastBytes.map((requestBytes) => ({ node: 'n0', requestBytes, firstMs: 0, lastMs: 0 }));
  const known = new Map(changes.map(({ key, hours }) => [key, { hours, readAtMs: 0, spans }]));
  const [sums] = finishAtOnce(sumByPool(changes, known, week)).values();
  return sums?.get(0) ?? 0;
}

test.each([
  ['was just resized', 168, true, [1, 1, 1, 1], 5],
  ['has always been larger', 0, false, [1, 1, 1, 6], 0],
  ['is the first of a rollout', 168, false, [1, 1, 1, 1], 20],
])('restates the past next to a replica that %s', (_, firstHour, isResized, past, added) => {
  const [small, large] = [template('StatefulSet', 1, 0), template('StatefulSet', 6, firstHour)];
  expect(addedTo(past, [small, large], [[small], [small], isResized ? [small, large] : [large]])).toBe(added);
});

test.each([
  ['were replaced', 0, 165, 15],
  ['were an earlier step of the run', 160, 165, 0],
  ['alternate with the larger ones', 0, 20, 0],
])("restates an operator's smaller pods that %s", (_, smallHour, largeHour, added) => {
  const [small, large] = [template('Workflow', 1, smallHour, 164), template('Workflow', 6, largeHour)];
  expect(addedTo([1, 1, 1], [small, large], [[large]])).toBe(added);
});
