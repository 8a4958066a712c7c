/** Queries that show which pods have changed since the ledger last read them. */

import { formatDuration, hourAt, hourMs } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { isTooLong } from '../../../base/prometheus/failures.ts';
import { groupBy, maxBy } from '../../../base/prometheus/promql.ts';
import {
  askDownsampled,
  askHistoryInParts,
  askInParts,
  askSamples,
  type Question,
} from '../queries/ask-in-parts.ts';
import type { HourlySeries, HoursQuestion } from '../queries/hours.ts';
import { labelNames, narrow, series } from '../queries/scope.ts';
import { ofContainer } from '../queries/source.ts';
import type { UsageSource } from '../queries/usage-sources.ts';

interface RecentQuestion extends Question {
  readonly sinceMs: number;
}

const rangeOf = ({ timeMs, sinceMs }: RecentQuestion): string => formatDuration(timeMs - sinceMs);

/**
 * The highest usage of each pod since `sinceMs`, including samples between two refreshes, in one answer for each hour.
 * @throws PrometheusError
 */
export async function* askRecentPeaks(
  question: RecentQuestion,
  usage: UsageSource,
): AsyncGenerator<HourlySeries[]> {
  const { scope } = question;
  for (let sinceMs = question.sinceMs; sinceMs < question.timeMs; sinceMs = hourAt(sinceMs) * hourMs) {
    const hours = [hourAt(sinceMs)];
    const part = { ...question, sinceMs, timeMs: Math.min(question.timeMs, hourAt(sinceMs) * hourMs) };
    const samples = await askInParts(scope.labels.cadvisor.pod, (matchers) =>
      askSamples('recent_peaks', usage.peakQuery(narrow(scope, matchers), rangeOf(part)), part),
    );
    yield samples.map(({ labels, value }) => ({ labels, hours, values: [value] }));
  }
}

/**
 * The names of the running pods that had another memory request in these hours. Unlike `changes`, the comparison with the
 * present also finds a resize during a restart of kube-state-metrics. If the store refuses a query that spans these hours and the
 * present, all pods with a request are returned.
 * @throws PrometheusError
 */
export async function askResizedRequests(question: HoursQuestion): Promise<readonly Sample[]> {
  const { scope, hours, timeMs } = question;
  const keys = scope.labels.ksm;
  const untilMs = Math.min(timeMs, hours.last * hourMs);
  const rangeMs = untilMs - (hours.first - 1) * hourMs;
  if (rangeMs <= 0) return [];
  const period = `[${formatDuration(rangeMs)}]${untilMs < timeMs ? ` offset ${formatDuration(timeMs - untilMs)}` : ''}`;
  const by = labelNames(keys, ofContainer).filter((name) => name !== undefined);
  return askHistoryInParts(keys.pod, (matchers) => {
    const all = ['container', 'init_container'].map((kind) =>
      series(scope, `kube_pod_${kind}_resource_requests`, 'resource="memory"', ...matchers),
    );
    const resized = all.map(
      (requests) =>
        `abs(avg_over_time(${requests}${period}) - on (${by.join(', ')}) group_left () ${maxBy(by, requests)}) > 1`,
    );
    const ask = (parts: readonly string[]): Promise<readonly Sample[]> =>
      askDownsampled('pod_requests', groupBy([keys.pod], parts.join(' or ')), question);
    return ask(resized).catch((error: unknown) => (isTooLong(error) ? ask(all) : Promise.reject(error)));
  });
}

/** The names of the pods in which a memory limit was resized. @throws PrometheusError */
export function askResizedLimits(question: RecentQuestion): Promise<readonly Sample[]> {
  const { pod } = question.scope.labels.ksm;
  return askInParts(pod, (matchers) => {
    const changes = ['container', 'init_container'].map((kind) => {
      const limits = series(
        question.scope,
        `kube_pod_${kind}_resource_limits`,
        'resource="memory"',
        ...matchers,
      );
      return `changes(${limits}[${rangeOf(question)}]) > 0`;
    });
    return askSamples('resized_limits', groupBy([pod], changes.join(' or ')), question);
  });
}
