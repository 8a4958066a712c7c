import type { BenchCluster } from './cluster.ts';

/** In the order of their names, as Prometheus writes them. */
export type Labels = Readonly<Record<string, string>>;
export type Row = readonly [labels: Labels, value: number];

/** The answer to one kind of query, recognized by its text. */
export interface WireRule {
  readonly matches: RegExp;
  readonly rows: (cluster: BenchCluster, timeMs: number) => Iterable<Row>;
  /** The series that a Prometheus must hold to give the same answer: this metric, with the labels of the rows and these. */
  readonly stored?: {
    readonly metric: string;
    readonly labels?: Labels;
    /** For a query that computes its rows: the series behind one of them. Their labels may replace `__name__`. */
    readonly behind?: (row: Row) => readonly Row[];
  };
}
