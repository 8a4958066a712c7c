/** Histories in which load and releases coincide. Amounts are in MiB, and times in days before now. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { formatDate } from '../../../src/base/foundation/time.ts';
import { dayText } from '../../../src/explain/decisions/dates.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { ago, killed, nowMs, release, releases, sized, storeOf } from './month.ts';

const piling = (timeMs: number) => mi(1000 + 2400 * Math.min(1, (timeMs - ago(19)) / (6 * dayMs)));
const leaking = (timeMs: number) => mi(300 + (700 * (timeMs - ago(6))) / (4 * dayMs));
const growing = (timeMs: number) => mi(300 + (170 * (timeMs - ago(4))) / dayMs);
const provisioner = releases('infra/provisioner', sized(1200), [40, 30], [8, 30], [3, 30]);

const migrations = [6, 5, 4, 1.2, 0.3].map((from, i): PodSpec => {
  const owner = { kind: 'Job', name: `migrate-${30 + i}` };
  const end = { atMs: ago(from) + 20 * minuteMs, phase: 'Succeeded' as const };
  const life = { createdMs: ago(from), end, deletedMs: ago(from) + hourMs };
  return {
    namespace: 'jobs',
    name: `${owner.name}-x2k9p`,
    node: 'n1',
    owner,
    containers: [{ usage: mi(300) }],
    ...life,
  };
});

const pods = [
  ...releases('shop/sale', {}, [40, 1000], [34, 3400], [31, 1000], [6.5, 3400], [3.5, 1000]),
  ...releases('shop/holidays', {}, [40, 3400], [18, 3400], [4, 900]),
  ...releases('shop/weekend', {}, [40, 3400], [80 / 24, 700]),
  ...releases('shop/ledger', {}, [40, 1000], [19, piling], [12, 1000], [5, 1000]),
  ...releases('shop/payroll', {}, [40, 800], [9, 3400], [9 - 1 / 6, 800, 0]),
  ...releases('shop/checkout', sized(2048, 6144), [40, 1000], [6, 3400], [3.5, 1000]),
  ...releases('apps/regression', sized(256, 512), [40, 180], [6, 330], [4, 180]),
  ...releases('apps/undone', sized(256, 512), [40, 180], [6, 330], [4, 180, 0]),
  ...releases('apps/recent', sized(256, 512), [40, 180], [4, 330], [2, 180]),
  ...releases('apps/leak', sized(512, 2048), [40, 300], [6, leaking], [2, 300]),
  ...releases('apps/heap', { ...sized(512), restarts: killed(6.5, 5.5, 4.5) }, [40, 508], [4, 370]),
  ...releases('apps/tight', { ...sized(1024), restarts: killed(5) }, [40, 1015], [4.5, 1015]),
  ...releases('apps/growing', { request: mi(8192), limit: undefined }, [40, 300], [4, growing]),
  ...releases('apps/proxy', sized(128, 512), [40, 95], [2, 170]),
  release('apps/courses', 0, {
    containers: [
      { ...sized(2048), usage: mi(1750) },
      { name: 'logs', ...sized(128), usage: mi(127), restarts: killed(3, 2, 1, 0.5) },
    ],
  }),
  ...provisioner,
  ...migrations,
];

/** A task took 900 between two scrapes, which the mark showed until the pod was replaced. */
function markOfReplacedPod(): WrittenSeries {
  const timesMs = Array.from({ length: 4 * 24 }, (_, hour) => ago(12) + hour * hourMs);
  const labels = {
    namespace: 'infra',
    pod: provisioner[0]?.name ?? '',
    container: 'app',
    image: 'app:1',
    node: 'n1',
  };
  return {
    labels: { __name__: 'container_memory_max_usage_bytes', ...labels },
    timesMs,
    values: timesMs.map(() => mi(900)),
  };
}

let prometheus: TestPrometheus;
let review: ReviewJson;
const run = async (line: string, ...flags: string[]) =>
  (await commandOutput(nowMs, [...line.split(' '), ...flags, `--prometheus.url=${prometheus.url}`])).replace(
    /\s+/g,
    ' ',
  );
const rowOf = (name: string, from = review) => from.workloads.find(({ workload }) => workload === name);
const reviewWith = async (...flags: string[]): Promise<ReviewJson> =>
  JSON.parse(await run('review -o json', ...flags));

beforeAll(async () => {
  const store = storeOf({ labels: {}, pods, hasOwners: true });
  prometheus = await startPrometheusWith([...store, markOfReplacedPod()], { blockDays: 80 });
  review = await reviewWith();
});
afterAll(() => prometheus?.stop());

test.each(['sale', 'holidays', 'weekend', 'ledger', 'payroll'])(
  'shop/%s keeps room for its peak of 3400Mi',
  (name) => {
    expect(rowOf(name)?.recommendedRequestBytes).toBeGreaterThan(mi(3400));
  },
);

test('a sale between two releases is in the ratio', async () => {
  expect(await run('pods -n shop')).toMatch(/checkout [^%]*166%/);
  expect(await run('shop/checkout')).toContain('3400Mi');
});

test.each([
  ['regression', 'rollout', 4, 256, 512],
  ['undone', 'rollback', 4, 256, 512],
  ['leak', 'rollout', 2, 512, 1344],
  ['heap', 'rollout', 4, 512, 1024],
])('the raise of apps/%s waits for its owner after a %s', async (name, event, days, kept, raised) => {
  expect(rowOf(name)).toMatchObject({
    status: 'needs_decision',
    plannedChangeBytes: 0,
    recommendedRequestBytes: mi(raised),
  });
  expect(rowOf(name)?.killFixRequestBytes).toBeNull();
  const screen = await run(`apps/${name}`);
  expect(screen).toContain(`Before its ${event} of ${dayText(Math.floor(ago(days) / dayMs))}`);
  expect(rowOf(name)?.decision?.answers.map(({ requestBytes }) => requestBytes)).toEqual([
    mi(raised),
    mi(kept),
  ]);
});

test('two calm days are too few to hold a raise back', () => {
  expect(rowOf('recent')).toMatchObject({ status: 'ready', plannedRequestBytes: mi(512) });
});

test('pods that stay near the limit of an earlier kill keep its fix', () => {
  expect(rowOf('tight')).toMatchObject({ killFixRequestBytes: mi(1792), decision: { kind: 'limit' } });
});

test('a floor below the request hides no growth, and allows no cut', async () => {
  const floored = await reviewWith(
    '--review.exception={workload: apps/growing, floor: 2Gi, reason: failover}',
  );
  expect(rowOf('growing', floored)).toMatchObject({
    plannedRequestBytes: null,
    decision: { kind: 'growth' },
  });
});

test('a step at a rollout is called that, with its date', async () => {
  const screen = await run('apps/proxy');
  expect(screen).toContain(`from 95.3Mi to 170Mi at the rollout of ${formatDate(ago(2))}`);
  expect(screen).not.toContain('swings');
});

test("a sidecar's kill raises only the sidecar", async () => {
  const { containers = [] } = rowOf('courses', await reviewWith('--raise-limits')) ?? {};
  const requests = containers.map(({ name, recommendedRequestBytes }) => [name, recommendedRequestBytes]);
  expect(Object.fromEntries(requests)).toEqual({ app: mi(2048), logs: mi(256) });
});

test("a lower limit covers a replaced pod's high-water mark, unless its days are skipped", async () => {
  const patch = await run('review -n infra --patch --limits');
  expect(patch).toContain('it once held 900 MiB');
  expect(patch).not.toContain('memory:');
  const skip = [`${formatDate(ago(12))}/${formatDate(ago(8))}`];
  const answer = `--review.exception=${JSON.stringify({ workload: 'infra/provisioner', skip, reason: 'import' })}`;
  expect(await run('review -n infra --patch --limits', answer)).toContain('limits: memory: 46Mi');
});

test('Jobs with short numbers are one workload', () => {
  expect(rowOf('migrate')).toMatchObject({ workloadKind: 'Job', requestBytes: 0 });
});
