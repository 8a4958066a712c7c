import { problemKinds, quietKinds } from '../../../rank/cluster/problems/problem.ts';
import { knownWindowCoverage, peakCoverageOf } from '../../../rank/ranking/window-coverage.ts';
import { currentProblems, type RefreshState, type SnapshotFacts } from '../shared/refresh-state.ts';
import { gaugesOf, type MetricFamily } from './gauge.ts';

const servedCluster = gaugesOf<ServedCluster>();
const service = gaugesOf<ServiceFacts>();

/** Facts about the service at a scrape. */
export interface ServiceFacts {
  readonly version: string;
  readonly state: RefreshState<SnapshotFacts>;
}

/** A cluster that this instance serves. If the series have no cluster label, there is a single one, with an undefined name. */
export interface ServedCluster extends Pick<ServiceFacts, 'state'> {
  readonly name: string | undefined;
}

/** The state of the service for each cluster, so that alerts about one instance of a fleet name its clusters. */
export const servedClusterGauges = {
  clusterUp: servedCluster({
    name: 'evictrank_cluster_up',
    help: 'For each cluster in the data served: 1 if the last refresh succeeded, else 0.',
    samples: ({ state }, add) => add(Number(state.lastOutcome === 'ok')),
  }),
  advisedLimit: servedCluster({
    name: 'evictrank_advised_memory_limit_bytes',
    help: "The memory limit to give evictrank's own container. It exists only while the extras are off because the heap was full.",
    samples: ({ state }, add) => add(state.snapshot?.advisedLimitBytes),
  }),
  clusterInputProblems: servedCluster({
    name: 'evictrank_cluster_input_problems',
    help: 'Number of missing inputs and settings that may affect the cluster. /api/v1/status describes them.',
    samples({ name, state }, add) {
      const clusterProblems = currentProblems(state).filter((problem) => (problem.cluster || name) === name);
      add(clusterProblems.filter(({ kind }) => !quietKinds.includes(kind)).length);
    },
  }),
} as const;

export const serviceGauges = {
  sourceUp: service({
    name: 'evictrank_source_up',
    help: '1 if the last refresh succeeded, else 0.',
    samples: ({ state: { lastOutcome } }, add) => lastOutcome && add(Number(lastOutcome === 'ok')),
  }),
  lastRefreshTimestamp: service({
    name: 'evictrank_last_refresh_timestamp_seconds',
    help: 'Unix time of the data served.',
    samples: ({ state: { snapshot } }, add) => add(snapshot && snapshot.evaluatedAtMs / 1000),
  }),
  windowCoverage: service({
    name: 'evictrank_window_coverage_ratio',
    help: 'Share of the window that has been read, without hours in which the store has a gap, 0 to 1. Absent while the extra sizing has no result.',
    samples: ({ state: { snapshot } }, add) => add(snapshot && knownWindowCoverage(snapshot)),
  }),
  peakCoverage: service({
    name: 'evictrank_peak_coverage_ratio',
    help: 'Share of the window for which the peaks of pods have been read. Peak ratios are exported once it reaches 0.9.',
    samples: ({ state: { snapshot } }, add) => add(snapshot && peakCoverageOf(snapshot)),
  }),
  extraSuccess: service({
    name: 'evictrank_extra_success',
    labels: ['extra'],
    help: '1 if this extra (an optional feature, such as reading OOM kills) works, and 0 if it failed or missed its deadline.',
    samples({ state }, add) {
      for (const { name, error } of state.snapshot?.extras ?? []) add(Number(error === undefined), name);
    },
  }),
  extraDuration: service({
    name: 'evictrank_extra_duration_seconds',
    labels: ['extra'],
    help: 'Duration of the last run of the extra.',
    samples({ state }, add) {
      for (const { name, durationSeconds } of state.snapshot?.extras ?? []) add(durationSeconds, name);
    },
  }),
  storeLag: service({
    name: 'evictrank_store_lag_seconds',
    help: 'Age of the newest samples in Prometheus at the last refresh. Up to a scrape interval is normal.',
    samples: ({ state: { snapshot } }, add) => add(snapshot?.storeLagSeconds),
  }),
  inputProblems: service({
    name: 'evictrank_input_problems',
    labels: ['kind'],
    help: 'Problems with the input data at the last refresh, by kind.',
    samples({ state }, add) {
      const problems = currentProblems(state);
      for (const kind of problemKinds) {
        const { length } = problems.filter((problem) => problem.kind === kind);
        // Before the first snapshot, most checks have not run, so a count of 0 would wrongly say that there is no problem.
        if (length > 0 || state.snapshot !== undefined) add(length, kind);
      }
    },
  }),
  buildInfo: service({
    name: 'evictrank_build_info',
    labels: ['version', 'node_version'],
    help: 'Always 1. The labels have the versions of evictrank and Node.js.',
    samples: ({ version }, add) => add(1, version, process.version),
  }),
} as const;

/** The values of the label `rank` of `evictrank_evictions_total`; see eviction-watch.ts. */
export const evictedRanks = ['1', '2', '3', 'later', 'unknown'] as const;

/** Metrics updated as events happen, in service-metrics.ts. */
export const serviceEvents = {
  evictions: {
    name: 'evictrank_evictions_total',
    type: 'counter',
    labels: ['rank'],
    help: 'Evicted pods, by the rank that they had at the last refresh before: 1, 2, 3, later or unknown. The rank is for the signal that caused the eviction.',
  },
  refreshDuration: {
    name: 'evictrank_refresh_duration_seconds',
    type: 'histogram',
    labels: [],
    help: 'Duration of refreshes, including failed ones.',
  },
  refreshes: {
    name: 'evictrank_refreshes_total',
    type: 'counter',
    labels: ['outcome'],
    help: 'Refreshes by outcome: ok or failed.',
  },
  queryDuration: {
    name: 'evictrank_query_duration_seconds',
    type: 'histogram',
    labels: ['query'],
    help: 'Duration of queries to the backend, by query.',
  },
  querySamples: {
    name: 'evictrank_query_samples_total',
    type: 'counter',
    labels: ['query'],
    help: 'Samples that the backend read, by query. Mimir and VictoriaMetrics do not report them.',
  },
} as const satisfies Record<string, MetricFamily>;
