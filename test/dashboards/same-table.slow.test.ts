/** The table of ratio, QoS class, group and rank, and the advice for a workload, are the same wherever users read them. */

import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { podTableTitle, unrankedTableTitle } from '../../dashboards/source/pod-tables.ts';
import { highestBound } from '../../dashboards/source/ranks.ts';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { withDiskIncident } from '../../demo/cluster/disk-incident.ts';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import { remoteWrite } from '../../demo/remote-write.ts';
import { priorityClassesFlag } from '../../demo/service.ts';
import { formatMebibytes } from '../../src/base/foundation/byte-text.ts';
import { seal } from '../../src/base/foundation/sealed.ts';
import { isRankOpen } from '../../src/base/kubelet/place.ts';
import type { PodList } from '../../src/show/answers/pods/pods.ts';
import type { WorkloadList } from '../../src/show/answers/workloads/workloads.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { startSession } from '../show/cli/session.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { startServiceAt, type TestService } from '../support/service.ts';
import { scrapedSeries } from './exported-history.ts';
import { rowsAt } from './shown.ts';

const nowMs = fixedMoment();
const cluster = withDiskIncident(buildDemoCluster({ nowMs, nodes: 42, pods: 860 }));
// A little over a day is the least history that gives every recommendation.
const flags = [priorityClassesFlag(cluster), '--window.duration=26h'];

let prometheus: TestPrometheus;
let service: TestService;
let pods: PodList['pods'];
let exported: ReturnType<typeof scrapedSeries>;

beforeAll(async () => {
  prometheus = await startPrometheusWith(
    seriesOf(cluster, { startMs: nowMs - 27 * hourMs, endMs: nowMs, usageStepMs: 4 * minuteMs }),
  );
  service = await startServiceAt(nowMs, prometheus.url, [
    ...flags,
    '--metrics.compact=true',
    '--refresh.interval=1h',
  ]);
  await vi.waitUntil(
    async () => /^evictrank_workload_plan_status/m.test((await service.get('/metrics')).body),
    { timeout: 240_000, interval: 500 },
  );
  ({ pods } = await service.json<PodList>('/api/v1/pods?limit=1000'));
  exported = scrapedSeries([{ timeMs: nowMs, texts: [(await service.get('/metrics')).body] }]);
  await remoteWrite(exported, { url: prometheus.url });
});
afterAll(async () => {
  await service?.stop();
  await prometheus?.stop();
});

async function screen(...words: readonly string[]): Promise<string> {
  const session = startSession({ nowMs, isTerminal: true, columns: 80, environment: { NO_COLOR: '1' } });
  const { stdout } = await session.run(...words, ...flags, `--prometheus.url=${prometheus.url}`);
  session.end();
  return stdout;
}

const tooWide = (text: string): string[] =>
  text.split('\n').filter((line) => line.length > 80 && !line.startsWith('kubectl '));
const unwrapped = (text: string): string => text.replaceAll(/\n +/g, ' ');

describe('ratio, class, group and rank of every pod, with compact metrics', () => {
  /** Views round to whole percent, and metrics to a few digits before that. */
  const near = (ratio: number): unknown =>
    expect.toSatisfy((shown: number) => Math.abs(shown - 100 * ratio) < 0.6);
  const figureIn = (cell = ''): number | string | null =>
    /no request/i.test(cell)
      ? 'no request'
      : /\d/.test(cell)
        ? Number.parseFloat(cell.replace('<1', '0.5').replace('≥', ''))
        : null;
  const groupIn = (cell = ''): string | null =>
    ({ over: 'exceeds_request', within: 'within_request', no: 'no_stats', never: 'protected' })[
      cell.toLowerCase().replace(/ .*/, '')
    ] ?? null;

  function expected(some: PodList['pods'], withoutRequest: string | null = 'no request'): object {
    expect(some.length).toBeGreaterThan(700);
    return Object.fromEntries(
      some.map(({ namespace, pod, requestBytes, peakRequestRatio: ratio, qosClass, group, rank }) => [
        `${namespace}/${pod}`,
        [requestBytes === 0 ? withoutRequest : ratio && near(ratio), qosClass, group, rank],
      ]),
    );
  }

  test('are those of the API in a terminal of 80 columns', async () => {
    const text = await screen('pods', '--sort-by=ratio');
    const [head, ...lines] = text
      .slice(text.search(/^POD /m), text.indexOf('\nRank 1'))
      .replaceAll(/\n +/g, '  ')
      .split('\n');
    // Only some young pods have the ratio of their workload.
    const rows = lines.map((line) => line.replace(/(?<=\)) +\d+%/, '').split(/ {2,}/));
    expect(head).toMatch(/^POD .*PEAK\/REQUEST +(WORKLOAD +)?QOS +GROUP +RANK\b/);
    expect(tooWide(text)).toEqual([]);
    const names = rows.map(([name]) => name);
    const shown = rows.map(([, ratio, qos, group, rank], i) => [
      names[i],
      [figureIn(ratio), qos, groupIn(group), figureIn(rank)],
    ]);
    // The API lists the pods that are never evicted last.
    expect(Object.fromEntries(shown)).toEqual(expected(pods.slice(0, rows.length)));
    expect(rows.flatMap(([name, , , , rank]) => (rank?.startsWith('≥') ? name : [])).sort()).toEqual(
      pods
        .flatMap(({ namespace, pod, rankIsLowerBound }) => (rankIsLowerBound ? `${namespace}/${pod}` : []))
        .sort(),
    );
    expect(pods.slice(rows.length).filter(({ rank }) => rank !== null)).toEqual([]);
    expect(text.replaceAll('\n', ' ')).toContain(`Not listed: ${pods.length - rows.length} pods`);
    const ratios = rows.map(([, ratio], i) => `${names[i]} ${ratio}`).join('\n');
    expect(ratios).toMatch(/^monitoring\/profiler-\w+ +\d+% \(\d h\)/m);
  });

  test('are those of the API in /metrics', () => {
    const byPod = ({ name }: { readonly name: string }, basis?: string) =>
      new Map(
        exported
          .filter(({ labels }) => labels.__name__ === name && labels.basis === basis)
          .map((series) => [`${series.labels.namespace}/${series.labels.pod}`, series]),
      );
    const [ratios, ranks] = [
      byPod(metrics.podMemoryUsageRequestRatio, 'peak'),
      byPod(metrics.podEvictionRiskRank, 'now'),
    ];
    const shown = [...byPod(metrics.podInfo), ...byPod(metrics.podComparatorGroup, 'now')].map(
      ([name, { labels }]) => [
        name,
        [
          100 * Number(ratios.get(name)?.values[0]) || null,
          labels.qos_class,
          labels.group ?? null,
          ranks.get(name)?.values[0] ?? null,
        ],
      ],
    );
    expect(Object.fromEntries(shown)).toEqual(expected(pods, null));
  });

  test('are those of the API in Grafana', async () => {
    const store = { prometheus, endSeconds: Math.ceil(nowMs / 1000) };
    const titles = [podTableTitle, unrankedTableTitle];
    const tables = await Promise.all(titles.map((title) => rowsAt(store, { file: 'workloads.json', title })));
    const shown = tables
      .flat()
      .map((row) => [
        `${row.Namespace}/${row.Pod}`,
        [
          figureIn(row['Peak / request']?.toLowerCase()),
          row['QoS class'],
          groupIn(row.Group),
          figureIn(row['Memory rank']),
        ],
      ]);
    const known = pods.filter((pod) => pod.rank !== null || pod.peakRequestRatio !== null || isRankOpen(pod));
    // A pod of unknown priority is among the ratios, and the second table says why it has no rank.
    const twice = known.filter((pod) => isRankOpen(pod) && pod.peakRequestRatio !== null);
    expect(shown).toHaveLength(known.length + twice.length);
    const named = known.map((pod) =>
      pod.rankIsLowerBound ? { ...pod, rank: seal(Math.min(Number(pod.rank), highestBound)) } : pod,
    );
    expect(Object.fromEntries(shown)).toEqual(expected(named));
    const bounds = tables.flat().filter((row) => row['Memory rank']?.startsWith('≥'));
    expect(bounds.map((row) => row.Pod).sort()).toEqual(
      pods.flatMap(({ pod, rankIsLowerBound }) => (rankIsLowerBound ? pod : [])).sort(),
    );
  });
});

describe('one answer', () => {
  const adviceOf = async (namespace: string, workload: string): Promise<WorkloadList['advice']> =>
    (await service.json<WorkloadList>(`/api/v1/workloads?namespace=${namespace}&workload=${workload}`))
      .advice;

  test('the view of a workload has the amount of its alert, the reason, and the patch of the review', async () => {
    const advised = exported.filter(({ labels }) => labels.__name__ === metrics.workloadAdvisedRequest.name);
    expect(advised.length).toBeGreaterThan(10);
    for (const {
      labels: { namespace = '', workload = '' },
      values,
    } of advised) {
      expect.soft(await adviceOf(namespace, workload), workload).toMatchObject({
        requestBytes: values[0],
        why: expect.stringMatching(/^\d+Mi /),
        step: expect.stringContaining(formatMebibytes(Number(values[0]))),
      });
    }
    const patches = parseAllDocuments(await screen('review', '-n', 'shop', '--patch')).map((document) =>
      document.toJS(),
    );
    expect(patches).toContainEqual(parse((await adviceOf('shop', 'checkout'))?.yaml ?? '{}'));
  });

  test.each([
    ['is safe now', 'monitoring', 'profiler'],
    ['has a full disk', 'shop', 'checkout'],
    ['is evicted next', 'media', 'thumbnailer'],
  ])('the screen of a workload that %s has that amount', async (_state, namespace, workload) => {
    const text = unwrapped(await screen(`${namespace}/${workload}`));
    expect(text).toContain(formatMebibytes(Number((await adviceOf(namespace, workload))?.requestBytes)));
    expect(text).toMatch(/^pods +\d B\w+ pod/m);
    const details = unwrapped(await screen(`${namespace}/${workload}`, '--verbose'));
    expect(details).toMatch(/^class +B\w+, group "\w+ request", rank \d+ for memory$/m);
    if (workload === 'profiler')
      expect(details).toMatch(/^ratio .* \d\d% .* \(\d h of data\), and its workload at 59\d%/m);
    if (workload === 'checkout') expect(text).toMatch(/[▁-▄].*▇|▇.*[▁-▄]/);
  });

  test.each(['search/reindex', 'accounts/sessions'])(
    'the end of %s has the cause of its incident',
    async (name) => {
      expect(unwrapped(await screen('evictions', name))).toMatch(
        /^cause .*System services used[\s\S]*Find and limit the system service/m,
      );
    },
  );

  test('the list of evictions fits 80 columns', async () => {
    const text = await screen('evictions');
    expect(text).toMatch(/profiler.* ip-\S+ +memory\*\n[\s\S]*\* marks a probable eviction/);
    expect(tooWide(text)).toEqual([]);
  });
});
