import { groupBy, maxBy } from '../../../base/prometheus/promql.ts';
import { type FactId, factCatalogue } from '../facts/catalogue.ts';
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

/**
 * When the service reads an input again, in addition to each periodic full read (`resync` in refresh/schedule.ts).
 * - `refresh`: at every refresh.
 * - `stored`: at every refresh, but sources that had no series are skipped. For inputs that are never empty if exported.
 * - `estimate`: at the interval of costly estimates.
 * - `pod`: for pods that are new, have returned or were resized.
 * - `node`: when the list of nodes has changed.
 */
export type Reread = 'refresh' | 'stored' | 'estimate' | 'pod' | 'node';

/** An input: its sources in order of preference, and the effect if it is missing. */
export interface InputSpec {
  readonly reread: Reread;
  /**
   * If the query fails: `abort` = the refresh fails, and the last data stays; `degrade` = the refresh continues and reports
   * it.
   */
  readonly onFailure: 'abort' | 'degrade';
  /**
   * If there are no series: `normal` = common, and `evictrank check` shows the effect; `problem` = always reported; `good`
   * = only special cases have series, or another input replaces them.
   */
  readonly whenEmpty: 'normal' | 'problem' | 'good';
  /** Labels needed to join series. Series without them are ignored and reported. */
  readonly identity: readonly ('namespace' | 'pod' | 'node')[];
  /** The fact that is unchecked without this input. */
  readonly fact?: FactId;
  /** The effect if the input is missing, as a sentence. An input with a fact has the cost of that fact. */
  readonly cost: string;
  /** What the user can do if the input is missing. */
  readonly remedy: string;
  readonly sources: readonly [InputSource, ...InputSource[]];
  /** All sources are queried, and each node uses the first one with data. All have the label names of one exporter. */
  readonly combinesSources?: true;
  /** The rows affect ranks and exist as long as their pod, so a suddenly empty result is wrong, and the last rows are kept. */
  readonly lastsWithPod?: true;
}

/** An input that takes its other fields from the defaults of its table. */
export type InputRow = Partial<InputSpec> &
  Pick<InputSpec, 'sources'> &
  ({ cost: string } | { fact: FactId });

/** Inputs by id. Rows override the defaults in `usual`. */
export function inputTable<Id extends string>(
  usual: Omit<InputSpec, 'cost' | 'sources'>,
  rows: Readonly<Record<Id, InputRow>>,
): Readonly<Record<Id, InputSpec>> {
  const ids = Object.keys(rows) as Id[];
  const specOf = (row: InputRow) => ({ ...usual, cost: row.fact && factCatalogue[row.fact].cost, ...row });
  return Object.fromEntries(ids.map((id) => [id, specOf(rows[id])])) as Record<Id, InputSpec>;
}

/** Defaults of the inputs about pods. */
export const aboutPods = {
  reread: 'refresh',
  identity: ['namespace', 'pod'],
  onFailure: 'degrade',
  whenEmpty: 'normal',
  remedy: 'let Prometheus scrape kube-state-metrics and allow this metric there',
} as const;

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
