import { groupBy, maxBy } from '../../../base/prometheus/promql.ts';
import { type Exporter, labelNames, type QueryScope, series } from './scope.ts';
import type { ReplaceableMetric } from './substitutes.ts';

/** One way to get an input. */
export interface InputSource {
  /** The metric, shown as the source used. */
  readonly metric: string;
  /** The exporter, which determines the label names. */
  readonly exporter: Exporter;
  readonly query: (scope: QueryScope) => string;
  /** Series may have the uid of the pod instead of its name. */
  readonly isByUid?: true;
  /** The source is queried only if this metric has no series at all. That suits an input whose first source is usually empty. */
  readonly replaces?: ReplaceableMetric;
  /** Queried only if this metric has series. Otherwise Prometheus would evaluate the rest of the query for nothing. */
  readonly needs?: string;
  /** Set for a costly query that returns only a few pods, so that it can be restricted to likely ones. */
  readonly rare?: RareRows;
}

interface RareRows {
  /** A cheaper query for the pods that can have rows. */
  suspects(scope: QueryScope): string;
  query(scope: QueryScope, pods: readonly string[]): string;
}

/** Labels that identify an object in kube-state-metrics. A recreated pod has a new uid. */
export const ofPod = ['cluster', 'namespace', 'pod', 'uid'];
export const ofContainer = [...ofPod, 'container'];
export const ofNode = ['cluster', 'node'];

/** The highest value of a kube-state-metrics metric for each combination of the labels `by`. */
export function highest(
  scope: QueryScope,
  metric: string,
  by: readonly string[],
  ...matchers: readonly string[]
): string {
  // Only the labels of info and owner series matter. The value may even be NaN.
  const aggregate = /_(info|owner)$/.test(metric) ? groupBy : maxBy;
  return aggregate(labelNames(scope.labels.ksm, by), series(scope, metric, ...matchers));
}

/** An input source whose query is `highest`. */
export function ksm(metric: string, by: readonly string[], ...matchers: readonly string[]): InputSource {
  return { metric, exporter: 'ksm', query: (scope) => highest(scope, metric, by, ...matchers) };
}

/** Only samples that match a comparison, such as `> 0`. */
export function only(comparison: string, source: InputSource): InputSource {
  return { ...source, query: (scope) => `${source.query(scope)} ${comparison}` };
}
