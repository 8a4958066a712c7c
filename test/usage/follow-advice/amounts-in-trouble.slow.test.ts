/** Workloads that were evicted or killed have the same facts and amounts in every view. Amounts are in MiB. */
import { beforeAll, expect, test } from 'vitest';
import type { ContainerSpec } from '../../../demo/cluster/pod.ts';
import { gi, hourMs, mi } from '../../../demo/cluster/units.ts';
import { ago, type Story, screensOf } from './troubled-workloads.ts';

const hoursBefore = (timeMs: number): number => (ago(0) - timeMs) / hourMs;
const killsAt = (...hours: number[]): NonNullable<ContainerSpec['restarts']> =>
  hours.map((hour) => ({ atMs: ago(hour), reason: 'OOMKilled' }));

function importerUsage(timeMs: number): number {
  const hours = hoursBefore(timeMs);
  if (hours % 24 < 12 || hours % 24 >= 13) return mi(420);
  return mi(Math.floor(hours / 24) === 2 ? 6450 : 4000);
}

/** The cache fills ever more slowly, and is killed when it is full. */
function cacheUsage(timeMs: number): number {
  const ageHours = (180 - hoursBefore(timeMs)) % 40;
  return mi(Math.round(200 + 36_600 * (ageHours / 40) ** 0.7));
}

const calm = { request: mi(256), limit: mi(512), usage: mi(190) };
const crashing = { ...calm, usage: mi(500), restarts: killsAt(4, 3, 2, 1.5) };
const beforeAndAfter = (after: ContainerSpec): Story['pods'] => [
  { release: 1, containers: [calm], deletedMs: ago(5) },
  { release: 2, containers: [after], createdMs: ago(5) },
];

const screen = screensOf([
  { name: 'importer', pods: [{ containers: [{ request: gi(1), usage: importerUsage }] }] },
  {
    name: 'replay',
    pods: [
      { containers: [{ request: gi(3), usage: mi(6000) }], deletedMs: ago(3) },
      {
        containers: [{ request: gi(3), usage: mi(10_800) }],
        createdMs: ago(3),
        end: { atMs: ago(2.7), phase: 'Failed', reason: 'Evicted' },
      },
      { containers: [{ request: gi(3), usage: mi(6000) }], createdMs: ago(2.7) },
    ],
  },
  {
    name: 'cleanup',
    kind: 'CronJob',
    pods: Array.from({ length: 12 }, (_, run) => {
      const hours = 2 + 6 * run;
      const isKilled = run < 4;
      const restarts = isKilled ? killsAt(hours + 0.1) : [];
      return {
        containers: [{ request: mi(64), limit: mi(128), usage: mi(isKilled ? 121 : 95), restarts }],
        createdMs: ago(hours + 0.3),
        end: { atMs: ago(hours), phase: isKilled ? 'Failed' : 'Succeeded' },
      };
    }),
  },
  {
    name: 'redis',
    kind: 'StatefulSet',
    pods: [
      { containers: [{ request: gi(36), limit: gi(36), usage: cacheUsage, restarts: killsAt(60, 20) }] },
    ],
  },
  { name: 'renderer', pods: beforeAndAfter(crashing) },
  { name: 'queue', kind: 'StatefulSet', pods: beforeAndAfter({ ...crashing, request: mi(200) }) },
]);

let review = '';
let report = '';
beforeAll(async () => {
  review = await screen('review', '--verbose');
  report = await screen('review', '-o', 'html');
});
const rowOf = (name: string): string =>
  new RegExp(`apps/${name} .*?(?=(?<!review with) apps/|$)`).exec(review)?.[0] ?? '';

test.each([
  { name: 'importer', peak: '6450Mi', others: '4000Mi', wantFirst: 7168, wantSecond: 4608 },
  { name: 'replay', peak: '10.5Gi', others: '6000Mi', wantFirst: 11_904, wantSecond: 6656 },
])('the question about $name has its other days and both amounts', async (story) => {
  const { name, peak, others, wantFirst, wantSecond } = story;
  const question = `Does it need ${peak} per pod?`;
  const shown = await screen(`apps/${name}`);
  expect(shown).toContain(`apps/${name}: ${question} It peaked at ${peak} on `);
  expect(shown).toContain(`On other days, it peaks at ${others}.`);
  expect(shown).not.toMatch(/grew|growing/);
  for (const text of [shown, review]) {
    expect(text).toMatch(
      new RegExp(
        `Yes Request ${wantFirst}Mi, .*?: kubectl evictrank review -n apps ${name} --patch --include-large `,
      ),
    );
    expect(text).toMatch(
      new RegExp(
        `No Request ${wantSecond}Mi, which adds \\S+, and set a limit against a leak or a runaway\\.`,
      ),
    );
  }
  expect(rowOf(name)).toContain(question);
  expect(report).toMatch(new RegExp(`equest ${wantFirst}Mi.*equest ${wantSecond}Mi`));
});

test('a killed CronJob has its new limit, although it has no pod', async () => {
  expect(rowOf('cleanup')).toMatch(/→ 256Mi .* needs --raise-limits$/);
  expect(await screen('apps/cleanup')).toMatch(/256Mi/);
});

test('a cache that fills its limit keeps growing, and is not called a leak', async () => {
  const question = /Is its growth a leak\?|sk its owner whether it is a leak/;
  for (const text of [await screen('apps/redis'), review, report]) {
    expect(text).toMatch(/(keeps growing|Keeps growing<\/strong>: grows) by [\d.]+ ?MiB? an hour/);
    expect(text).toMatch(question);
    expect(text).not.toMatch(/Fix the code|\bleaks\b|(find|fix) (the|its) leak/i);
  }
});

test('JSON keeps the released status of growth', async () => {
  expect(JSON.parse(await screen('review', '-o', 'json')).workloads).toContainEqual(
    expect.objectContaining({ workload: 'redis', status: 'fix_the_code' }),
  );
});

test("the review's row says that kills began after a rollout", () => {
  expect(rowOf('renderer')).toContain('4 OOM kills since its last rollout');
});

test('without a ReplicaSet, a new template is called a change', async () => {
  const shown = await screen('apps/queue');
  expect(shown).toContain('The OOM kills since its last change (');
  expect(shown).not.toContain('rollout');
  expect(rowOf('queue')).toContain('4 OOM kills since its last change');
});
