import { type FactId, factCatalogue } from '../facts/catalogue.ts';
import type { InputSource } from '../queries/source.ts';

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
