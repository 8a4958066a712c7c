import { createKnownPods } from '../cluster/pod-series.ts';
import type { Config } from '../config/options.ts';
import type { Logger } from '../foundation/logger.ts';
import { createRota } from '../foundation/rota.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { withEvidence } from '../inputs/evidence.ts';
import { createInputCollector } from '../inputs/refresh-inputs.ts';
import { serviceAccountConnection } from '../kubernetes/api.ts';
import { createPodSpecWatch } from '../kubernetes/pod-spec-watch.ts';
import type { Snapshot } from '../ranking/snapshot.ts';
import { noSizingKnowledge } from '../sizing/sizing-knowledge.ts';
import { createHourlyWindow } from '../window/hourly-window.ts';
import { type SavedWindowKeeper, withWindowFile } from '../window/saved-window.ts';
import { createCpuKeeper } from './cpu-keeper.ts';
import { createNodeDaysKeeper } from './node-days-keeper.ts';
import { createPipeline, type Pipeline } from './pipeline.ts';
import { type RefreshParts, refreshOnce, type StageTimes } from './refresh.ts';
import { mostReviewedPods, type SnapshotHistory } from './review.ts';

/** Follows a Prometheus: each refresh builds on what the earlier ones read. */
export interface Refresher extends Pick<Pipeline, 'pastParts'> {
  readonly window: SavedWindowKeeper;
  /** Don't call it concurrently. @throws PrometheusError, UnusableInputsError */
  refresh(evaluatedAtMs: number, stages: StageTimes): Promise<Snapshot>;
  /** Undefined if the snapshot has too many pods to be reviewed. */
  historyOf(snapshot: Snapshot): SnapshotHistory | undefined;
}

/** A short peak is seen this much later at most. Current usage counts at once. */
const followMs = 5 * 60_000;

/** How long one refresh may read past days of nodes. */
const nodeDaysMs = 2_000;

/** How long one refresh may read the hours of workloads with earlier containers or requests. */
const revisionsMs = 5_000;

/** A page of pods is much larger than the other answers of the Kubernetes API. */
const podPageMs = 30_000;

export function createRefresher(config: Config, backend: Backend, logger: Logger): Refresher {
  const { windowMs, refreshIntervalMs } = config;
  const historyMs = { first: 0, later: refreshIntervalMs };
  const hours = createHourlyWindow({ ...backend, windowMs, historyMs, followMs, logger });
  const window = withWindowFile(hours, config, logger);
  const rota = createRota();
  const { nextParts, pastParts } = createPipeline(config, backend, { window, rota });
  const readPodSpecs = config.kubernetesPodSpecs
    ? createPodSpecWatch(serviceAccountConnection(process.env, { timeoutMs: podPageMs }))
    : undefined;
  const withCpu = createCpuKeeper(backend, rota);
  const kept = {
    collect: withEvidence(createInputCollector(rota)),
    knownPods: createKnownPods(),
    revisionsMs,
    nodeDays: createNodeDaysKeeper(windowMs, nodeDaysMs),
  };
  const histories = new WeakMap<Snapshot, SnapshotHistory>();
  return {
    historyOf: (snapshot) => histories.get(snapshot),
    window,
    pastParts,
    async refresh(evaluatedAtMs, stages) {
      if (hours.isHourDue(evaluatedAtMs)) rota.reserve(evaluatedAtMs);
      const podSpecs = await readPodSpecs?.();
      let history: SnapshotHistory | undefined;
      const onHistory: RefreshParts['onHistory'] = (view, sizing = noSizingKnowledge) => {
        history = { window: view, sizing, podSpecs };
      };
      const parts = { ...(await nextParts()), ...kept, podSpecs, stages, onHistory };
      const snapshot = await withCpu(await refreshOnce(parts, evaluatedAtMs));
      const pods = snapshot.nodes.reduce((sum, node) => sum + node.pods.length, 0);
      if (history !== undefined && pods <= mostReviewedPods) histories.set(snapshot, history);
      return snapshot;
    },
  };
}
