/** Queries that show which pods have changed since the ledger last read them. The service sends them at each refresh. */
import { formatDuration } from '../../foundation/time.ts';
import type { Sample } from '../../prometheus/client.ts';
import { groupBy } from '../../prometheus/promql.ts';
import { askInParts, askSamples, type Question } from '../queries/ask-in-parts.ts';
import { narrow, series } from '../queries/scope.ts';
import type { UsageSource } from '../queries/usage-sources.ts';

export interface RecentQuestion extends Question {
  readonly sinceMs: number;
}

const rangeOf = ({ timeMs, sinceMs }: RecentQuestion): string => formatDuration(timeMs - sinceMs);

/**
 * The highest usage of each pod since `sinceMs`, including samples between two refreshes.
 * @throws PrometheusError
 */
export function askRecentPeaks(question: RecentQuestion, usage: UsageSource): Promise<readonly Sample[]> {
  const { scope } = question;
  return askInParts(scope.labels.cadvisor.pod, (matchers) =>
    askSamples('recent_peaks', usage.peakQuery(narrow(scope, matchers), rangeOf(question)), question),
  );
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
