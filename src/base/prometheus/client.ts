export type Labels = Readonly<Record<string, string>>;

export interface Sample {
  readonly labels: Labels;
  readonly value: number;
}

/** The values of a series over time. `timesMs[i]` belongs to `values[i]`; times ascend. */
export interface Series {
  readonly labels: Labels;
  readonly timesMs: readonly number[];
  readonly values: readonly number[];
}

/** A complete response. A partial one is an error. */
export interface Answer<Row> {
  readonly rows: readonly Row[];
  readonly notices: readonly string[];
  /** The number of samples that the query read. It is undefined if the backend doesn't report it (`stats=all`). */
  readonly samplesRead?: number | undefined;
  /** How far the local clock is ahead of the backend's at least; negative = behind, undefined = unknown. */
  readonly clockAheadMs?: number | undefined;
  /** Time of the newest point of a range that was dropped because its value is invalid. */
  readonly lastDroppedAtMs?: number | undefined;
}

/** Interns label values. Every response about pods repeats their names, which would take half of its memory. */
export type SharedNames = Map<string, string>;

export interface InstantQuery {
  /** Stable name of the query (an input id) in metrics, logs and errors. */
  readonly id: string;
  readonly query: string;
  readonly timeMs: number;
  readonly signal?: AbortSignal | undefined;
  /** If set, the answer's label values are interned in this map. */
  readonly names?: SharedNames | undefined;
  /** True for a query about history; see history-client.ts. Range queries always count as such. */
  readonly isHistory?: boolean;
  /** True if Thanos may answer from its five-minute data; see downsampling.ts. */
  readonly allowsDownsampled?: boolean | undefined;
  /** True if the query only lists what existed in its ranges, so that the lists of shorter periods add up to its answer. */
  readonly isList?: boolean;
}

export interface RangeQuery extends Pick<InstantQuery, 'id' | 'query' | 'signal' | 'allowsDownsampled'> {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** A Prometheus-compatible backend. Both methods reject only with `PrometheusError`. */
export interface PrometheusClient {
  instant(query: InstantQuery): Promise<Answer<Sample>>;
  range(query: RangeQuery): Promise<Answer<Series>>;
}

/** Called after every query, including failed ones, for the metrics `query_duration_seconds` and `query_samples_total`. */
export interface QueryObserver {
  queryDone(event: {
    id: string;
    durationSeconds: number;
    outcome: 'ok' | 'failed';
    samplesRead: number | undefined;
  }): void;
}
