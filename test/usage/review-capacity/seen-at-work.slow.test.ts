/** A request is lowered only if the workload was seen doing its work. An ordinary retry or restart takes no cut away. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, gi, hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { abstentions } from '../../../src/explain/sizing/recommendation.ts';
import type { Ledger } from '../../../src/rank/ledger/ledger.ts';
import { windowOrigin } from '../../../src/sources/ledger/saved-ledger.ts';
import { readWindowFile, writeWindowFile } from '../../../src/sources/ledger/window-file.ts';
import { service as startService, summaryOf } from '../../rank/ledger/world.ts';
import { clusterOf } from '../../support/cluster.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';

const nowMs = fixedMoment();
const lastHourMs = Math.floor(nowMs / hourMs - 7) * hourMs;
const containers = [{ request: gi(4), limit: gi(6), usage: mi(500) }];
const added: WrittenSeries[] = [];

function add(
  metric: string,
  labels: Record<string, string>,
  fromMs: number,
  minutes: number,
  valueAt = (_timeMs: number) => 1,
) {
  const timesMs = Array.from({ length: minutes / 4 }, (_, i) => fromMs + 4 * i * minuteMs);
  added.push({
    labels: { __name__: metric, namespace: 'work', ...labels },
    timesMs,
    values: timesMs.map(valueAt),
  });
}

function ended(pod: PodSpec, atMs: number, reason: string): PodSpec {
  add('kube_pod_container_status_terminated_reason', { pod: pod.name, container: 'app', reason }, atMs, 8);
  const phase = reason === 'Completed' ? 'Succeeded' : 'Failed';
  return { ...pod, end: { atMs, phase }, deletedMs: atMs + 8 * minuteMs };
}

/** A run on each of four days, which is just enough. */
function job(
  name: string,
  end: (pod: PodSpec, startMs: number, day: number) => PodSpec | PodSpec[],
): PodSpec[] {
  return [0, 1, 4, 6].flatMap((day) => {
    const createdMs = lastHourMs - day * dayMs + 5 * minuteMs;
    const owner = { kind: 'Job', name: `${name}-${29_000_100 - day}` };
    const workload = { kind: 'CronJob', name };
    return end(
      { namespace: 'work', name: `${owner.name}-b7n4d`, node: 'n1', owner, workload, containers, createdMs },
      createdMs,
      day,
    );
  });
}

/** The pod is deleted before any scrape shows how it ended. */
const vanishes =
  (metric?: string, labels = {}) =>
  (pod: PodSpec, startMs: number) => {
    const deletedMs = startMs + 40 * minuteMs;
    if (metric) add(metric, { job_name: pod.owner?.name ?? '', ...labels }, deletedMs + minuteMs, 120);
    return { ...pod, deletedMs };
  };

/** The pod is deleted at once, and the Job stays. */
function jobSucceeds(pod: PodSpec, startMs: number): PodSpec {
  const deletedMs = startMs + 40 * minuteMs;
  const labels = { job_name: pod.owner?.name ?? '' };
  add('kube_job_status_succeeded', labels, startMs, 120, (timeMs) => Number(timeMs > deletedMs));
  return { ...pod, deletedMs };
}

/** The Job is deleted at once too, so only its CronJob shows how it ended. */
function cronJobSucceeds(pod: PodSpec, startMs: number): PodSpec {
  const deletedMs = startMs + 40 * minuteMs;
  const labels = { cronjob: pod.workload?.name ?? '', run: String(startMs) };
  add('kube_cronjob_status_last_successful_time', labels, deletedMs, 6 * 60, () => deletedMs / 1000);
  return { ...pod, deletedMs };
}

/** With `concurrencyPolicy: Replace`, a run that hangs is deleted by the next one, and never fails. */
function hangs(pod: PodSpec, startMs: number): PodSpec {
  const labels = { cronjob: pod.workload?.name ?? '', run: String(startMs) };
  add('kube_cronjob_status_last_successful_time', labels, startMs, 6 * 60, () => (nowMs - 9 * dayMs) / 1000);
  add('kube_job_status_succeeded', { job_name: pod.owner?.name ?? '' }, startMs, 6 * 60, () => 0);
  return { ...pod, deletedMs: startMs + dayMs };
}

/** The kubelet gives a deleted pod the phase of its exit code, so a hung run that exits with 0 is Succeeded for a moment. */
function exitsWhenReplaced(pod: PodSpec, startMs: number): PodSpec {
  add('kube_job_status_succeeded', { job_name: pod.owner?.name ?? '' }, startMs, 60, () => 0);
  return ended(pod, startMs + 40 * minuteMs, 'Completed');
}

function service(name: string, restartEveryMs: number, reason: 'Error' | 'Completed' = 'Error'): PodSpec {
  const restarts = Array.from({ length: Math.floor((4 * dayMs) / restartEveryMs) }, (_, i) => ({
    atMs: nowMs - 4 * dayMs + (i + 0.5) * restartEveryMs,
    reason,
  }));
  const owner = { kind: 'StatefulSet', name };
  return {
    namespace: 'work',
    name: `${name}-0`,
    node: 'n1',
    owner,
    containers: containers.map((one) => ({ ...one, restarts })),
    createdMs: nowMs - 4 * dayMs,
  };
}

const broker = {
  namespace: 'work',
  name: 'kafka-0',
  node: 'n1',
  owner: { kind: 'StrimziPodSet', name: 'kafka' },
  containers,
};
const pods = [
  ...job('deadline', vanishes('kube_job_failed', { condition: 'true' })),
  ...job('unseen', vanishes()),
  ...job('replaced', hangs),
  ...job('exits-when-replaced', exitsWhenReplaced),
  ...job('succeeded-once', (pod, startMs, day) =>
    day === 6 ? ended(pod, startMs + 40 * minuteMs, 'Completed') : hangs(pod, startMs),
  ),
  ...job('succeeded-last', (pod, startMs, day) =>
    day === 0 ? ended(pod, startMs + 40 * minuteMs, 'Completed') : hangs(pod, startMs),
  ),
  ...job('pod-deleted', jobSucceeds),
  ...job('job-deleted', cronJobSucceeds),
  ...job('retried', (pod, startMs, day) => [
    ...(day === 4
      ? [ended({ ...pod, name: `${pod.owner?.name}-z9z9z` }, startMs + 8 * minuteMs, 'Error')]
      : []),
    ended(pod, startMs + 40 * minuteMs, 'Completed'),
  ]),
  ...job('on-the-hour', (pod, startMs) => ended(pod, startMs + 55 * minuteMs + 1000, 'Completed')),
  service('twice-an-hour', 30 * minuteMs),
  service('hourly', 65 * minuteMs),
  service('daily', dayMs),
  service('time-limit', hourMs, 'Completed'),
  service('exits-at-once', 5 * minuteMs, 'Completed'),
  ended(broker, nowMs - 3 * hourMs, 'Error'),
  { ...broker, incarnation: 'next', createdMs: nowMs - 3 * hourMs + 10 * minuteMs },
];

let prometheus: TestPrometheus;
let review: ReviewJson;

beforeAll(async () => {
  const cluster = clusterOf({ nowMs, nodes: [{ name: 'n1', capacityBytes: gi(256) }], pods });
  add('kube_lease_renew_time', {}, nowMs - 7 * dayMs, 7 * 24 * 60);
  prometheus = await startPrometheusWith([
    ...seriesOf(cluster, { startMs: nowMs - 7 * dayMs, endMs: nowMs, usageStepMs: 4 * minuteMs }),
    ...added,
  ]);
  const args = ['review', '-o', 'json', `--prometheus.url=${prometheus.url}`];
  review = JSON.parse(await commandOutput(nowMs, args));
});
afterAll(() => prometheus?.stop());

test.each([
  ['deadline', abstentions.few_successes],
  ['unseen', abstentions.few_successes],
  ['replaced', abstentions.few_successes],
  ['exits-when-replaced', abstentions.few_successes],
  ['succeeded-once', abstentions.few_successes],
  ['succeeded-last', abstentions.few_successes],
  ['pod-deleted', 768],
  ['job-deleted', 768],
  ['retried', 768],
  ['on-the-hour', 768],
  ['twice-an-hour', abstentions.crashing],
  ['hourly', abstentions.crashing],
  ['daily', 576],
  ['time-limit', 576],
  ['exits-at-once', abstentions.crashing],
  ['kafka', 576],
])('%s gets: %s', (name, want) => {
  const row = review.workloads.find(({ workload }) => workload === name);
  expect(row?.noRecommendation ?? (row?.recommendedRequestBytes ?? 0) / mi(1)).toBe(want);
});

test('the service reads again how the Jobs in a window file of version 0.17 ended', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'evictrank-'));
  const file = join(folder.path, 'window');
  const flags = { 'prometheus.url': prometheus.url, 'window.file': file };
  await (await startService(prometheus.url, nowMs, flags)).refresher.ledger.save();
  const config = loadConfig({ flags, environment: {} });
  const origin = windowOrigin(config);
  const ledger = (await readWindowFile(file, { origin, windowMs: config.windowMs })) as Ledger;
  for (const { columns } of ledger.templates.values())
    for (const name of ['outcomes', 'failures']) columns.delete(name);
  await writeWindowFile(file, ledger, origin);

  const snapshot = await (await startService(prometheus.url, nowMs, flags)).until(nowMs);
  expect(summaryOf(snapshot, 'deadline')).toMatchObject({ abstention: 'few_successes' });
  expect(summaryOf(snapshot, 'retried')).toMatchObject({ recommended: 768 });
});
