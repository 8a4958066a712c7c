import { setTimeout as delay } from 'node:timers/promises';
import { createKnownPods } from '../../cluster/pod-series.ts';
import type { Config } from '../../config/options.ts';
import { describeError } from '../../foundation/errors.ts';
import type { Logger } from '../../foundation/logger.ts';
import { withEvidence } from '../../inputs/audit/evidence.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { createInputCollector } from '../../inputs/refresh/refresh-inputs.ts';
import { createTimer } from '../../inputs/refresh/schedule.ts';
import { serviceAccountConnection } from '../../kubernetes/api.ts';
import { createPodSpecWatch } from '../../kubernetes/pod-spec-watch.ts';
import type { PrometheusClient } from '../../prometheus/client.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { createLedgerReader, type LedgerReader } from '../ledger/reader.ts';
import { ledgerFileOf } from '../ledger/saved-ledger.ts';
import { createDiskHoursReader } from '../outlook/disk-cycles.ts';
import { createLimitScanner } from '../outlook/limit-scan.ts';
import { createNodeDaysCache } from '../outlook/node-days-cache.ts';
import { createPipeline, type Pipeline } from '../pipeline.ts';
import { type RefreshParts, refreshOnce, type StageTimes } from '../refresh.ts';
import { copyHistory, mostReviewedPods, type SnapshotHistory } from '../review/review.ts';
import { createCpuCache } from './cpu-cache.ts';
import { createPlanCache } from './plan-cache.ts';

/** Follows a Prometheus: each refresh builds on what the earlier ones read. */
export interface Refresher extends Pick<Pipeline, 'pastParts'> {
  readonly ledger: Pick<LedgerReader, 'podHours' | 'killsSince' | 'killsKnownUntilMs' | 'save'>;
  /** Resolves when the first read of the history ends. Undefined if the last refresh already had its result. */
  firstReading(): Promise<void> | undefined;
  /** Don't call it concurrently. @throws PrometheusError, UnusableInputsError */
  refresh(evaluatedAtMs: number, stages: StageTimes): Promise<Snapshot>;
  /** Undefined if the snapshot has too many pods to be reviewed. */
  historyOf(snapshot: Snapshot): SnapshotHistory | undefined;
}

/** How far reading may be behind before no request is lowered. */
const leastSlackMs = 5 * 60_000;

/** How long one refresh may read past days of nodes. */
const nodeDaysMs = 2_000;

/** A page of pods is much larger than the other answers of the Kubernetes API. */
const podPageMs = 30_000;

/** How the history is read next to the refreshes. */
export interface BackgroundReading {
  /** With connections of its own, so that no refresh waits for a free one. */
  readonly client: PrometheusClient;
  /** How long a refresh waits for the history before it ranks without the rest. */
  readonly timeoutMs: number;
}

/** @param background omitted = each refresh waits until the history is read. */
export function createRefresher(
  config: Config,
  backend: Backend,
  logger: Logger,
  background?: BackgroundReading,
): Refresher {
  const { windowMs, refreshIntervalMs } = config;
  const ledger = createLedgerReader({
    client: background?.client ?? backend.client,
    scope: backend.scope,
    windowMs,
    isKept: true,
    // A refresh that doesn't wait for the reader has only the kills of the previous refresh, which may have taken longer than the
    // interval.
    slackMs: background === undefined ? 0 : Math.max(leastSlackMs, 2 * refreshIntervalMs),
    file: ledgerFileOf(config, logger),
    logger,
  });
  let firstReading: Promise<void> | undefined;
  let hasRead = false;
  let wasRankedEarly = false;
  const advance: LedgerReader['advance'] = async (refresh) => {
    if (background === undefined) return ledger.advance(refresh);
    const reading = ledger
      .advance(refresh)
      .catch((error: unknown) => logger.error({ error: describeError(error) }, 'reading the history failed'))
      .then(() => {
        hasRead = true;
      });
    firstReading ??= reading;
    await Promise.race([reading, delay(background.timeoutMs, undefined, { ref: false })]);
    wasRankedEarly = !hasRead;
  };
  const { nextParts, pastParts } = createPipeline(config, backend);
  const readPodSpecs = config.kubernetesPodSpecs
    ? createPodSpecWatch(serviceAccountConnection(process.env, { timeoutMs: podPageMs }))
    : undefined;
  const withCpu = createCpuCache(backend);
  const withPlan = createPlanCache(backend);
  const kept = {
    collect: withEvidence(createInputCollector()),
    knownPods: createKnownPods(),
    ledger: { advance, read: ledger.read },
    nodeDays: createNodeDaysCache(windowMs, nodeDaysMs),
    outlookMemory: {
      limitScanner: createLimitScanner(),
      waitsTimer: createTimer('waits'),
      readDiskHours: createDiskHoursReader(),
      silences: new Map(),
    },
  };
  /** Keyed by the array of nodes, which copies of a snapshot share. */
  const histories = new WeakMap<Snapshot['nodes'], SnapshotHistory>();
  return {
    historyOf: (snapshot) => histories.get(snapshot.nodes),
    ledger,
    firstReading: () => (wasRankedEarly ? firstReading : undefined),
    pastParts,
    async refresh(evaluatedAtMs, stages) {
      const podSpecs = await readPodSpecs?.();
      let history: SnapshotHistory | undefined;
      const onHistory: RefreshParts['onHistory'] = (read, ranked) => {
        const pods = ranked.nodes.reduce((sum, node) => sum + node.pods.length, 0);
        if (pods <= mostReviewedPods) history = { ...copyHistory(read, ranked), podSpecs };
      };
      const parts = { ...(await nextParts()), ...kept, podSpecs, stages, onHistory };
      const ranked = await refreshOnce(parts, evaluatedAtMs);
      const snapshot = await withCpu(await withPlan(ranked, history));
      if (history !== undefined) histories.set(snapshot.nodes, history);
      return snapshot;
    },
  };
}
