import { extraProblems } from '../../cluster/extra-problems.ts';
import type { WorkloadKey } from '../../cluster/pod.ts';
import { createKnownPods } from '../../cluster/pod-series.ts';
import { workloadText } from '../../cluster/workload.ts';
import type { Config } from '../../config/options.ts';
import { describeError } from '../../foundation/errors.ts';
import type { Logger } from '../../foundation/logger.ts';
import { sortBy } from '../../foundation/sort.ts';
import { withEvidence } from '../../inputs/audit/evidence.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import type { Extras } from '../../inputs/refresh/extras.ts';
import { createInputCollector } from '../../inputs/refresh/refresh-inputs.ts';
import { askOperatorContainers } from '../../inputs/workloads/role-inputs.ts';
import { serviceAccountConnection } from '../../kubernetes/api.ts';
import { createPodSpecWatch } from '../../kubernetes/pod-spec-watch.ts';
import type { PrometheusClient } from '../../prometheus/client.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { groupPods } from '../../ranking/workload-pods.ts';
import { createLedgerReader, type LedgerReader } from '../ledger/reader.ts';
import { ledgerFileOf } from '../ledger/saved-ledger.ts';
import { createPipeline, type Pipeline } from '../pipeline.ts';
import { type RefreshParts, refreshCore } from '../refresh.ts';
import type { StageTimes } from '../refresh-stages.ts';
import { copyHistory, type SnapshotHistory } from '../review/review.ts';
import { coreAlone } from './core-alone.ts';
import { createExtraRunner, type Deadline, leastWaitMs } from './extra-runner.ts';
import { createSnapshotExtras } from './snapshot-extras.ts';

/** Follows a Prometheus: each refresh builds on what the earlier ones read. */
export interface Refresher extends Pick<Pipeline, 'pastParts'> {
  readonly ledger: Pick<LedgerReader, 'podHours' | 'killsSince' | 'killsKnownUntilMs' | 'save'>;
  /** Resolves when a first result that the last refresh lacked is there. Undefined if it lacked none. */
  firstReading(): Promise<void> | undefined;
  /** The same for the peaks of pods alone. */
  firstPeaks(): Promise<void> | undefined;
  /** Don't call it concurrently. @throws PrometheusError, UnusableInputsError */
  refresh(nowMs: number, stages: StageTimes, runMore?: MoreExtras): Promise<Snapshot>;
  /** The highest peak among its pods in each hour of the window; NaN = no data. */
  workloadHours(snapshot: Snapshot, workload: WorkloadKey): Promise<readonly number[] | undefined>;
  /** Copies the history behind a snapshot, for a review. */
  historyOf(snapshot: Snapshot): Promise<SnapshotHistory>;
}

/** Runs the caller's own extras next to those of the snapshot. */
export type MoreExtras = (extras: Extras, evaluatedAtMs: number) => Promise<void>;

/** How far reading may be behind before no request is lowered. */
const leastSlackMs = 5 * 60_000;

/** Enough for the latest kills and peaks of most clusters. A slower query counts for the next refresh. */
const historyWaitMs = 1_000;

/** A page of pods is much larger than the other answers of the Kubernetes API. */
const podPageMs = 30_000;

/** How the history and the extras are read next to the refreshes. */
export interface BackgroundReading {
  /** Each client has connections of its own, so that no part waits for those of another. */
  createClient(purpose: 'history' | 'extra'): PrometheusClient;
  readonly deadline: Deadline;
}

/** @param background omitted = each refresh waits until everything is read. */
export function createRefresher(
  config: Config,
  backend: Backend,
  logger: Logger,
  background?: BackgroundReading,
): Refresher {
  const { windowMs, refreshIntervalMs, extrasDisable: isDisabled } = config;
  const { createClient = () => backend.client, deadline = () => new Promise<void>(() => undefined) } =
    background ?? {};
  const ledger = createLedgerReader({
    client: createClient('history'),
    coreClient: createClient('history'),
    scope: backend.scope,
    windowMs,
    isKept: true,
    isCoreOnly: isDisabled,
    // A refresh that doesn't wait for the reader has only the kills of the previous refresh, which may have taken longer than the
    // interval.
    slackMs: background === undefined ? 0 : Math.max(leastSlackMs, 2 * refreshIntervalMs),
    file: ledgerFileOf(config, logger),
    logger,
  });
  /** True in the refresh that brings the first peaks ahead of the history. The history will start another one. */
  let isInHurry = false;
  const waitAtMost: Deadline = (waitMs) => deadline(isInHurry ? leastWaitMs : waitMs);
  const runner = createExtraRunner({
    isDisabled,
    refreshIntervalMs,
    logger,
    deadline: waitAtMost,
    createClient: () => createClient('extra'),
  });
  const report = (error: unknown): void =>
    logger.error({ error: describeError(error) }, 'reading the history failed');
  /** The first reads of the peaks and of the whole history, until they end. */
  let firstReads: Set<Promise<void>> | undefined;
  let peakRead: Promise<void> | undefined;
  let lacking: readonly Promise<void>[] = [];
  const firstPeaks: Refresher['firstPeaks'] = () => lacking.find((read) => read === peakRead);
  const advance: LedgerReader['advance'] = async (refresh) => {
    const reading = ledger.advance(refresh).catch(report);
    peakRead ??= ledger.peaksRead().catch(report);
    firstReads ??= whileUnderWay([peakRead, reading]);
    isInHurry = firstReads.size > 0 && firstReads.size < lacking.length;
    await Promise.race([reading, waitAtMost(historyWaitMs)]);
    lacking = [...firstReads];
    isInHurry &&= lacking.length > 0;
  };
  const { nextParts, pastParts } = createPipeline(config, backend);
  const readPodSpecs = config.kubernetesPodSpecs
    ? createPodSpecWatch(serviceAccountConnection(process.env, { timeoutMs: podPageMs }))
    : undefined;
  const addExtras = createSnapshotExtras(config, ledger);
  let extras: Extras;
  let hasLastData = false;
  let podSpecs: RefreshParts['podSpecs'];
  const kept = {
    collect: withEvidence(createInputCollector(() => extras)),
    askRoles: async (question, pods) =>
      (await extras.run('roles', question, (own) => askOperatorContainers(own, pods))) ?? [],
    knownPods: createKnownPods(),
    ledger: { ...ledger, advance },
  } satisfies Partial<RefreshParts>;
  return {
    workloadHours({ nodes, evaluatedAtMs }, workload) {
      const running =
        groupPods(nodes)
          .get(workloadText(workload))
          ?.map(({ pod }) => pod) ?? [];
      return ledger.read(evaluatedAtMs, (history) => history.ofWorkload(workload, running).measuredHours);
    },
    historyOf: (snapshot) =>
      ledger.read(snapshot.evaluatedAtMs, (history) => ({ ...copyHistory(history, snapshot), podSpecs })),
    ledger,
    firstReading() {
      const awaited = [...lacking, ...runner.firstRuns()];
      return awaited.length === 0 ? undefined : Promise.race(awaited);
    },
    firstPeaks,
    pastParts,
    async refresh(nowMs, stages, runMore) {
      podSpecs = await readPodSpecs?.();
      isInHurry = false;
      extras = runner.at(nowMs);
      const core = await refreshCore(
        { ...(await nextParts()), ...kept, podSpecs, stages, hasLastData },
        nowMs,
      );
      hasLastData = true;
      const { evaluatedAtMs } = core.snapshot;
      const isCoreReading = firstPeaks() !== undefined;
      const [snapshot] = isDisabled
        ? [core.snapshot]
        : await stages.measure('extras', () =>
            Promise.all([
              addExtras(core, { extras, client: backend.client, podSpecs, isCoreReading }),
              runMore?.(extras, evaluatedAtMs),
            ]).catch((error: unknown) => [coreAlone(core.snapshot, error)] as const),
          );
      const states = sortBy([...extras.states(), ...ledger.extraStates(evaluatedAtMs)], ({ name }) => name);
      return Object.freeze({
        ...snapshot,
        extras: states,
        problems: [...snapshot.problems, ...extraProblems(states)],
      });
    },
  };
}

/** Each leaves the set when it ends. */
function whileUnderWay(reads: readonly Promise<void>[]): Set<Promise<void>> {
  const underWay = new Set(reads);
  for (const read of reads) void read.then(() => underWay.delete(read));
  return underWay;
}
