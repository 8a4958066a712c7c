import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { dayMs, minuteMs, weekMs } from '../../../demo/cluster/units.ts';
import { type Config, loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { compareText } from '../../../src/base/foundation/text.ts';
import { createPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import type { EvictionRow, PastEviction } from '../../../src/show/answers/incidents/past.ts';
import { answerApi } from '../../../src/show/service/api.ts';
import { createLedgerReader } from '../../../src/sources/ledger/reader.ts';
import { createPastReader } from '../../../src/sources/past.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';

/** A few nodes: those that evicted pods, one with replacements, one close to an eviction, and some without events. */
const whole = buildDemoCluster({ nowMs: fixedMoment() });
const names: readonly string[] = [
  ...[caseNodes.leaky, caseNodes.underPressure, caseNodes.nearThreshold, 'ip-10-0-1-100'],
  ...whole.nodes.slice(-3).map(({ name }) => name),
];
const cluster = {
  ...whole,
  nodes: whole.nodes.filter(({ name }) => names.includes(name)),
  pods: whole.pods.filter(({ node }) => names.includes(node ?? '')),
};
const { nowMs } = cluster;
const session = startSession({ nowMs, columns: 120 });
const classes = Object.entries(cluster.priorityClasses).map(([name, value]) => `${name}=${value}`);

let prometheus: TestPrometheus;
let config: Config;
beforeAll(async () => {
  prometheus = await startPrometheusWith(seriesOf(cluster, { startMs: nowMs - weekMs, endMs: nowMs })).then(
    remembering,
  );
  config = loadConfig({ flags: { 'prometheus.url': prometheus.url }, environment: {} });
});
afterAll(async () => {
  session.end();
  await prometheus?.stop();
});

async function run(...words: readonly string[]): Promise<string> {
  const settings = [`--prometheus.url=${prometheus.url}`, `--priority-classes=${classes.join(',')}`];
  const { status, stdout, stderr } = await session.run(...words, ...settings);
  expect(status, stderr).toBe(0);
  return stdout;
}
const json = async <T>(...words: readonly string[]): Promise<T> =>
  JSON.parse(await run(...words, '--output=json')) as T;

const evictedAt: ReadonlyMap<string, number> = new Map(
  cluster.pods.flatMap((pod) => {
    // The record of a DaemonSet's pod is deleted at once.
    const isProfiler = pod.workload.name === 'profiler' && pod.deletedMs !== undefined;
    const atMs = pod.end?.reason === 'Evicted' ? pod.end.atMs : isProfiler ? pod.deletedMs : undefined;
    return atMs === undefined || atMs > nowMs ? [] : [[`${pod.namespace}/${pod.name}`, atMs] as const];
  }),
);

it('answers for the name of a pod that is gone, on one screen', async () => {
  const terminal = startSession({ nowMs, isTerminal: true, columns: 100, environment: { NO_COLOR: '1' } });
  onTestFinished(terminal.end);
  const name = [...evictedAt.keys()].find((one) => one.includes('profiler')) ?? '';
  const { status, stdout } = await terminal.run(name, `--prometheus.url=${prometheus.url}`);
  expect(status).toBe(0);
  expect(stdout).toMatch(
    new RegExp(`^PROBABLY EVICTED: ${name}, from [\\s\\S]*^cause +System services`, 'm'),
  );
  expect(stdout.split('\n').length).toBeLessThan(20);
  expect(await run('search/reindex')).toMatch(/^evicted +Once, last \d+ h ago/m);
});

describe('the evictions of the demo', () => {
  it('are all found with the right time, and no others', async () => {
    const { evictions } = await json<{ evictions: EvictionRow[] }>('evictions');
    const found = evictions.map(({ namespace, pod }) => `${namespace}/${pod}`);
    expect(found.toSorted(compareText)).toEqual([...evictedAt.keys()].toSorted(compareText));
    for (const { namespace, pod, after, before, signal, replacement } of evictions) {
      const atMs = evictedAt.get(`${namespace}/${pod}`) ?? 0;
      expect([Date.parse(after) < atMs, Date.parse(before) >= atMs], pod).toEqual([true, true]);
      expect(signal).toBe('memory.available');
      expect(replacement).toMatch(new RegExp(`^${pod.slice(0, pod.lastIndexOf('-'))}-`));
      expect(replacement).not.toBe(pod);
    }
  });

  it('stay the same in a later search', async () => {
    const later = startSession({ nowMs: nowMs + 2 * minuteMs });
    const search = ['evictions', '--since=12h', '--output=json'] as const;
    const [before, after] = await Promise.all(
      [session, later].map((one) =>
        one.run(...search, `--prometheus.url=${prometheus.url}`, `--priority-classes=${classes.join(',')}`),
      ),
    );
    expect(JSON.parse(after?.stdout ?? '').evictions).toEqual(JSON.parse(before?.stdout ?? '').evictions);
  });

  it('are listed by namespace, and explained by the name of the workload', async () => {
    const { evictions } = await json<{ evictions: EvictionRow[] }>('evictions', '-n', 'analytics');
    expect(new Set(evictions.map(({ namespace }) => namespace))).toEqual(new Set(['analytics']));
    const { pod, before, workload } = evictions[0] as EvictionRow;
    const last = { pod, before };
    expect(await json('evictions', `analytics/${workload.name}`)).toMatchObject(last);
    expect(await json('evictions', '-n', 'analytics', workload.name)).toMatchObject(last);
    expect(await json('evictions', pod)).toMatchObject(last);
  });

  it('of last night are explained with their cause', async () => {
    const { evictions } = await json<{ evictions: EvictionRow[] }>('evictions', '--since=12h');
    const ofNight = evictions.filter(({ node }) => node === caseNodes.leaky);
    expect(ofNight).toHaveLength(3);
    for (const { namespace, pod } of ofNight) {
      const explained = await json<PastEviction>('evictions', `${namespace}/${pod}`);
      expect(explained.rank, pod).toBe(1);
      expect(explained.memory.cause).toMatch(
        /^System services used 1\d(\.\d)? GiB \(typical: (4|5)\d\d(\.\d)? MiB\); up 2\.\d GiB since \d\d:\d\d UTC\.$/,
      );
      expect(explained.why).toMatch(/ it (used|requested) .* had a lower priority\.$/);
      expect(explained.remedies[0]).toMatch(/^Find and limit the system service/);
    }
    const markdown = await run(
      'evictions',
      `${ofNight[1]?.namespace}/${ofNight[1]?.pod}`,
      '--output=markdown',
    );
    expect(markdown).toMatch(/^\*\*EVICTED: search\/reindex-.*, from ip-10-0-2-77, at .* UTC\.\*\*\n/);
    const { stderr } = await session.run(
      ...['evictions', `${ofNight[1]?.namespace}/${ofNight[1]?.pod}`, `--prometheus.url=${prometheus.url}`],
    );
    expect(stderr).toMatch(/the value of PriorityClass \S+ is unknown/);
  });

  it('get no request or priority that the rest of the incident defeats', async () => {
    const { remedies, replay } = await json<PastEviction>(
      'evictions',
      'search/reindex',
      '--review.margin=15%',
    );
    // The leak continued for 24 minutes, at 40Mi a minute.
    expect(replay.join()).toMatch(/at least (9|10)\d\dMi less/);
    expect(remedies).toEqual([
      expect.stringMatching(
        /^Find and limit the system service .* used up to 11\.\d GiB, with 819 MiB reserved/,
      ),
    ]);
    expect(replay[0]).toMatch(/^A request that covers its usage was not enough/);
  });

  it('had rank 1 and an alert before, and the only alert without an eviction is false', async () => {
    expect(await json('backtest')).toMatchObject({
      ...{ rankedFirst: evictedAt.size, warnedOf: evictedAt.size, alerts: 4 },
      falseAlerts: [{ node: caseNodes.nearThreshold }],
    });
  });

  it('can be inspected with --at', async () => {
    const stdout = await run('node', caseNodes.leaky, '--at=-7h5m');
    expect(stdout).not.toContain('kubectl');
    expect(stdout).toContain('analytics/pdf-export');
    const { stderr } = await session.run(
      'node',
      '--at=2020-01-01T00:00:00Z',
      `--prometheus.url=${prometheus.url}`,
    );
    expect(stderr).toMatch(/Prometheus has no data at 2020-01-01 00:00:00 UTC; the oldest data is from 20/);
  });

  it('are available from the API for any time', async () => {
    const backend = createPrometheusClient(config);
    const { client, scope } = { client: backend, scope: queryScope(config) };
    const parts = {
      ...{ client, scope, priorityClasses: new Map(Object.entries(cluster.priorityClasses)) },
      ledger: createLedgerReader({ client, scope, windowMs: dayMs, subject: 'running' }),
      settings: {
        threshold: config.kubeletMemoryThreshold,
        windowMs: dayMs,
        lookBackSeconds: dayMs / 1000,
        requestMargin: 0.15,
        hasClusterLabel: false,
      },
    };
    const clock = () => nowMs;
    const deps = {
      ...{ clock, version: '1', intervalMs: 1, logger: silentLogger, podHours: () => undefined },
      state: () => ({}),
      past: createPastReader(parts.client, () => parts, clock),
    };
    const get = async (path: string) => {
      const answer = await answerApi(
        { method: 'GET', url: `/api/v1/${path}`, ifNoneMatch: undefined, body: undefined },
        deps,
      );
      return { status: answer.status, body: JSON.parse(new TextDecoder().decode(answer.body)) as unknown };
    };
    const victim: string =
      [...evictedAt.keys()].find((name) => name.startsWith('analytics/pdf-export-')) ?? '';
    const at = new Date((evictedAt.get(victim) ?? 0) - 2 * minuteMs).toISOString();
    const first = { rank: 1, pod: victim.split('/')[1] };
    expect(await get(`nodes/${caseNodes.leaky}?at=${at}`)).toMatchObject({
      status: 200,
      body: {
        evaluatedAt: at,
        pods: expect.arrayContaining([expect.objectContaining(first)]),
        notes: [expect.stringContaining('current ones')],
      },
    });
    expect(await get(`pods/${victim}?at=${at}`)).toMatchObject({
      status: 200,
      body: { now: first, peak: { rank: 1 } },
    });
    expect(await get(`nodes/${caseNodes.leaky}/memory?at=${at}`)).toMatchObject({
      body: {
        cause: expect.stringMatching(/^System services/),
        grew: expect.arrayContaining([expect.objectContaining({ pod: null })]),
      },
    });
    for (const name of [victim, 'analytics/pdf-export']) {
      expect(await get(`evictions/${name}`)).toMatchObject({ body: { rank: 1, node: caseNodes.leaky } });
    }
    expect(await get(`nodes/${caseNodes.leaky}?at=2020-01-01T00:00:00Z`)).toMatchObject({
      status: 404,
      body: {
        detail: expect.stringMatching(/no data of node ip-10-0-2-77 at 2020-.*; the oldest data is from/),
      },
    });
    backend.close();
  });
});

it('assumes no signal if the counters show it', async () => {
  const [pod = ''] = evictedAt.keys();
  const { signal, caveats } = await json<PastEviction>('evictions', pod);
  expect(signal).toMatch(/memory/i);
  expect(caveats.join()).not.toContain('Memory is assumed');
});
