import { select, sumBy } from '../../../src/base/prometheus/promql.ts';
import { metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { evictedRanks } from '../../../src/show/service/metrics/service-families.ts';
import { layOut } from '../layout.ts';
import { colors, upDown } from '../look.ts';
import { barGauge, timeSeries } from '../panels.ts';
import { nameStat, stat } from '../stats.ts';
import { table } from '../table.ts';

const half = { width: 12, height: 10 } as const;
const short = { width: 12, height: 7 } as const;
const third = { width: 8, height: 8 } as const;
const byInstance = { legend: '{{instance}}' } as const;

function quantile(q: number, { name }: { readonly name: string }, by: string): string {
  return `histogram_quantile(${q}, sum by (${by}, le) (rate(${name}_bucket[$__rate_interval])))`;
}

/** Node's own metrics, of the targets that are evictrank. */
const ofEvictrank = (vector: string): string => `${vector} and on (job, instance) ${metrics.buildInfo.name}`;

const now = [
  stat({
    title: 'Source',
    description: 'Whether the last refresh got its data. If not, the last good data is served.',
    width: 4,
    expr: metrics.sourceUp.name,
    ...byInstance,
    shown: upDown,
  }),
  stat({
    title: 'Data age',
    description: 'The data is stale once it is older than three refresh intervals.',
    width: 4,
    expr: `time() - ${metrics.lastRefreshTimestamp.name}`,
    unit: 's',
    ...byInstance,
    level: 'dataAge',
  }),
  stat({
    title: 'Store lag',
    description: "Age of the store's newest samples. Above three minutes, no request is lowered.",
    width: 4,
    expr: metrics.storeLag.name,
    unit: 's',
    ...byInstance,
    level: 'dataAge',
  }),
  stat({
    title: 'Peaks read',
    description: "Share of the window for which the pods' peaks have been read. Ratios need only these.",
    width: 4,
    expr: metrics.peakCoverage.name,
    unit: 'percentunit',
    ...byInstance,
    level: 'coverage',
  }),
  stat({
    title: 'History read',
    description:
      'Share of the window that has been read. Recommendations are unknown below 90%, in the minutes after a start.',
    width: 5,
    expr: metrics.windowCoverage.name,
    unit: 'percentunit',
    ...byInstance,
    level: 'coverage',
  }),
  nameStat({
    title: 'Version',
    description: '',
    width: 3,
    expr: metrics.buildInfo.name,
    label: 'version',
    noValue: 'Not scraped',
  }),
];

const completeness = [
  table({
    title: 'Extras',
    description:
      'The last run of each part beyond ratio, class, group and rank. If one is down, only its own results are missing.',
    noValue: 'Extras are off',
    ...short,
    sortBy: 'State',
    columns: {
      Extra: { label: 'extra' },
      State: { expr: `min by (extra) (${metrics.extraSuccess.name})`, shown: upDown, pixels: 80 },
      Duration: { expr: `max by (extra) (${metrics.extraDuration.name})`, unit: 's' },
    },
  }),
  table({
    title: 'Input problems',
    description: 'By kind. `evictrank check` explains each and how to solve it.',
    noValue: 'No problem was found',
    ...short,
    sortBy: 'Kind',
    columns: {
      Kind: { label: 'kind' },
      Problems: {
        expr: `max by (kind) (${metrics.inputProblems.name}{kind!="threshold_off"}) > 0`,
        level: 'anyIsWarning',
        pixels: 150,
      },
    },
  }),
  table({
    title: 'Clusters',
    description:
      'Whether the last refresh of each cluster succeeded, and how many missing inputs and settings may make its ranks wrong.',
    ...short,
    sortBy: 'Refresh',
    columns: {
      Refresh: { expr: `min by (cluster) (${metrics.clusterUp.name})`, shown: upDown, pixels: 100 },
      'Missing inputs': {
        expr: `max by (cluster) (${metrics.clusterInputProblems.name})`,
        level: 'anyIsWarning',
      },
    },
  }),
  barGauge({
    title: 'Evictions by previous rank',
    description:
      'Pods evicted in the time range, by their rank just before for the resource that ran short. It should be 1. Unknown if the signal or its order is unknown. Each replica counts every eviction, so this is the highest count of one.',
    ...short,
    bars: Object.fromEntries(
      evictedRanks.map((rank) => [
        `Rank ${rank}`,
        {
          expr: `round(max(${sumBy('job, instance', `increase(${select(metrics.evictions.name, `rank="${rank}"`)}[$__range])`)}))`,
          color: colors.within,
        },
      ]),
    ),
  }),
];

/** What each query has added up to since the process started. */
const sinceStart = (counter: string): string => sumBy('query', `last_over_time(${counter}[15m] @ end())`);

const points = 180;

const work = [
  timeSeries({
    title: 'Refresh duration',
    description: 'It should stay well below the refresh interval.',
    ...half,
    unit: 's',
    lines: {
      '{{instance}} median': quantile(0.5, metrics.refreshDuration, 'instance'),
      '{{instance}} p99': quantile(0.99, metrics.refreshDuration, 'instance'),
    },
    colorsByEnding: { median: colors.within, p99: colors.other },
  }),
  timeSeries({
    title: 'Refreshes per minute',
    description: 'By outcome.',
    ...half,
    decimals: 2,
    style: 'area',
    lines: { '{{outcome}}': sumBy('outcome', `60 * rate(${metrics.refreshes.name}[$__rate_interval])`) },
    shown: { ok: { text: 'ok', color: colors.good }, failed: { text: 'failed', color: colors.bad } },
  }),
  timeSeries({
    title: 'Time in queries',
    description: 'Seconds per minute for the five queries that take the most, named as in `evictrank check`.',
    ...half,
    unit: 's',
    leading: {
      legend: '{{query}}',
      expr: sumBy('query', `60 * rate(${metrics.queryDuration.name}_sum[$__rate_interval])`),
      orderedBy: sinceStart(`${metrics.queryDuration.name}_sum`),
    },
  }),
  timeSeries({
    title: 'Samples read',
    description: 'Samples per second that Prometheus reads for the five largest queries: the load on it.',
    noValue: 'The backend does not report samples; only Prometheus does',
    ...half,
    unit: 'si:/s',
    leading: {
      legend: '{{query}}',
      expr: sumBy(
        'query',
        `rate(${metrics.querySamples.name}[$__rate_interval]) and ${metrics.querySamples.name} > 0`,
      ),
      orderedBy: sinceStart(metrics.querySamples.name),
    },
  }),
  timeSeries({
    title: 'Memory',
    description: 'Resident memory of the process.',
    ...third,
    unit: 'bytes',
    lines: { '{{instance}}': ofEvictrank(select('process_resident_memory_bytes')) },
  }),
  timeSeries({
    title: 'CPU',
    description: 'CPU time per second. It comes in bursts, one per refresh.',
    ...third,
    unit: 'percentunit',
    decimals: 2,
    lines: { '{{instance}}': ofEvictrank('rate(process_cpu_seconds_total[$__rate_interval])') },
  }),
  timeSeries({
    title: 'Event loop lag (p99)',
    description: 'How long requests may wait. Refreshes run in a thread of their own, so it stays low.',
    ...third,
    unit: 's',
    lines: { '{{instance}}': ofEvictrank('nodejs_eventloop_lag_p99_seconds') },
  }),
];

export const service = layOut({
  board: 'service',
  description: 'Are the numbers of the other dashboards fresh and complete, and what do they cost?',
  from: 'now-6h',
  refresh: '5m',
  pagePath: 'data',
  variables: [],
  answer: [...now, ...completeness],
  rows: { 'Refreshes, queries and process': work.map((panel) => panel.maxDataPoints(points)) },
});
