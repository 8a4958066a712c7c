/** Whether a killed container had reached its limit. The cgroup of its pod outlives it, and records peaks between scrapes. */
import { type KillEvidence, nearRatio, reachedRatio } from '../../kubelet/kill-cause.ts';
import { oneOf } from '../../prometheus/promql.ts';
import { askSamples, type Question } from '../ask-in-parts.ts';
import {
  activeCacheMetric,
  cacheMetric,
  fieldsIn,
  fieldsQuery,
  inactiveCacheMetric,
  workingSetMetric,
} from '../memory-kinds.ts';
import { inCluster, narrow, series } from '../scope.ts';
import { podCgroupSeries } from '../usage-sources.ts';
import type { KilledAt } from './kill-evidence.ts';

type LimitEvidence = Pick<KillEvidence, 'steadyBytes' | 'wasLimitHit' | 'highWaterBytes'>;

/** A kill may show only after the longest wait for a restart, a step and a scrape. */
const before = '9m';
/** By then, the kubelet has been scraped since the kill. */
const laterMs = 75_000;
/** Covers that, and the samples before the kill. */
const around = '4m';
const littleCacheRatio = 0.05;

/** @throws PrometheusError */
export async function collectLimitEvidence(
  kill: KilledAt,
  limitBytes: number,
  question: Question,
): Promise<LimitEvidence> {
  const keys = question.scope.labels.cadvisor;
  const scope = narrow(inCluster(question.scope, kill.cluster), [
    oneOf(keys.namespace, [kill.namespace]),
    oneOf(keys.pod, [kill.name]),
  ]);
  const usage = series(scope, workingSetMetric, oneOf(keys.container, [kill.container]));
  const steadyPeak = `max_over_time((${usage} and abs(idelta(${usage}[3m])) < 0.01 * ${usage})[${before}:5s])`;
  const highest = (metric: string): string =>
    `max(max_over_time(${podCgroupSeries(scope, metric)}[${around}]))`;
  const markMetric = 'container_memory_max_usage_bytes';
  const mark = podCgroupSeries(scope, markMetric);
  const query = fieldsQuery({
    // Each run of the container has its own series. Any of them may be the one that was killed.
    steadyBytes: `min(${steadyPeak} >= 0.99 * max_over_time(${usage}[${before}]) >= ${nearRatio * limitBytes})`,
    markBytes: highest(markMetric),
    earlierMarkBytes: `max(min_over_time(${mark}[${around}]))`,
    // The oldest, because a new pod may have the same name. A cgroup that is younger than the kill, as after a reboot, shows nothing.
    markSeconds: `min(timestamp(${mark})) and count(${mark} offset 2m)`,
    hits: `max(increase(${podCgroupSeries(scope, 'container_memory_failcnt')}[${around}]))`,
    cacheBytes: `${highest(activeCacheMetric)} + ${highest(inactiveCacheMetric)} or ${highest(cacheMetric)}`,
  });
  const timeMs = Math.min(question.timeMs, kill.beforeMs + laterMs);
  const {
    steadyBytes,
    markBytes = 0,
    earlierMarkBytes = 0,
    markSeconds = 0,
    hits = 0,
    cacheBytes = Infinity,
  } = fieldsIn(await askSamples('oom_kill_evidence', query, { ...question, timeMs }));
  const slackBytes = (1 - reachedRatio) * limitBytes;
  const isAtLimit = (bytes: number): boolean => Math.abs(bytes - limitBytes) <= slackBytes;
  // Page cache also runs into the limit, without harm.
  const isFirstHit = !isAtLimit(earlierMarkBytes) && cacheBytes <= littleCacheRatio * limitBytes;
  const isAnotherHit = hits > 0 && cacheBytes <= slackBytes;
  return {
    steadyBytes,
    wasLimitHit: isAtLimit(markBytes) && (isFirstHit || isAnotherHit),
    // Kernels without the mark give 0.
    highWaterBytes: markBytes > 0 && markSeconds * 1000 >= kill.beforeMs ? markBytes : undefined,
  };
}
