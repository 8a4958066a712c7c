import type { Config } from '../../base/config/options.ts';
import { describeError } from '../../base/foundation/errors.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { serviceAccountConnection } from '../../base/kubernetes/api.ts';
import { createPodSpecWatch } from '../../base/kubernetes/pod-spec-watch.ts';
import type { PodSpecs } from '../../base/kubernetes/pod-specs.ts';
import type { PrometheusClient } from '../../base/prometheus/client.ts';
import type { Purpose } from '../../base/prometheus/query-limiter.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { extraProblems } from '../../rank/cluster/problems/extra-problems.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { withEvidence } from '../../rank/inputs/audit/evidence.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import {
  createExtraRunner,
  type Deadline,
  type ExtraRunner,
} from '../../rank/inputs/refresh/extra-runner.ts';
import { createInputCollector } from '../../rank/inputs/refresh/refresh-inputs.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { roles } from '../extras/sizing.ts';
import { applyExtras } from '../extras/snapshot-extra.ts';
import { createLedgerReader, type LedgerReader } from '../ledger/reader.ts';
import { type LedgerFile, ledgerFileOf } from '../ledger/saved-ledger.ts';
import { followStart } from '../ledger/start.ts';
import { createPipeline, type Pipeline } from '../pipeline.ts';
import { refreshCore } from '../refresh.ts';
import type { RefreshParts } from '../refresh-parts.ts';
import type { StageTimes } from '../refresh-stages.ts';
import { copyHistory, type SnapshotHistory } from '../review/review.ts';
import type { StateTimes } from '../store-time.ts';
import { serviceExtras, snapshotExtras } from './extra-list.ts';
import type { AlertFacts } from './recent-ends.ts';

/** Follows a Prometheus: each refresh builds on what the earlier ones read. */
export interface Refresher extends Pick<Pipeline, 'pastParts'>, Pick<LedgerReader, 'release'> {
  readonly ledger: Pick<
    LedgerReader,
    'podHours' | 'killsSince' | 'killsKnownUntilMs' | 'failedRuns' | 'save'
  >;
  readonly runner: ExtraRunner;
  /** Resolves as soon as one of the first results that the last refresh lacked is available. Undefined if it lacked none. */
  firstReading(): Promise<void> | undefined;
  /** Like `firstReading`, but waits only for the peaks of pods. */
  firstPeaks(): Promise<void> | undefined;
  /** Don't call it concurrently. @throws PrometheusError, UnusableInputsError */
  refresh(nowMs: number, stages: StageTimes, alertFacts?: AlertFacts, newest?: StateTimes): Promise<Snapshot>;
  /** Returns the highest peak among the workload's pods in each hour of the window; NaN = no data. */
  workloadHours(snapshot: Snapshot, workload: WorkloadKey): Promise<readonly number[] | undefined>;
  /** Copies the history behind a snapshot, for a review. */
  historyOf(snapshot: Snapshot): Promise<SnapshotHistory>;
}

/** How far reading may be behind before no request is lowered. */
const minSlackMs = 5 * 60_000;

/** A page of pods is much larger than the other answers of the Kubernetes API. */
const podPageMs = 30_000;

/** How the history and the extras are read next to the refreshes. */
export interface BackgroundReading {
  createClient(purpose: Purpose): PrometheusClient;
  readonly deadline: Deadline;
  /** Earlier refreshes have only the core, as with `--extras.disable`. */
  readonly extrasOffUntilMs?: number;
  /** These two outlive a refresher. */
  readonly file?: LedgerFile;
  readonly readPodSpecs?: (() => Promise<PodSpecs>) | undefined;
}

export function podSpecWatchOf({ kubernetesPodSpecs }: Config): BackgroundReading['readPodSpecs'] {
  return kubernetesPodSpecs
    ? createPodSpecWatch(serviceAccountConnection(process.env, { timeoutMs: podPageMs }))
    : undefined;
}

/** @param background omitted = each refresh waits until everything is read. */
export function createRefresher(
  config: Config,
  backend: Backend,
  logger: Logger,
  background?: BackgroundReading,
): Refresher {
  const { windowMs, teamLabel, refreshIntervalMs } = config;
  let refreshAtMs = 0;
  const isCoreOnly = (): boolean => config.extrasDisable || refreshAtMs < (background?.extrasOffUntilMs ?? 0);
  const { createClient = () => backend.client, deadline = () => new Promise<void>(() => undefined) } =
    background ?? {};
  const ledger = createLedgerReader({
    client: createClient('history'),
    coreClient: createClient('peaks'),
    scope: backend.scope,
    windowMs,
    exceptions: config.reviewExceptions,
    isLongLived: true,
    isCoreOnly,
    // A refresh that doesn't wait for the reader has only the kills of the previous refresh, which may have taken longer than the
    // interval.
    slackMs: background === undefined ? 0 : Math.max(minSlackMs, 2 * refreshIntervalMs),
    file: background?.file ?? ledgerFileOf(config, logger),
    logger,
  });
  const start = followStart(ledger, deadline, (error) =>
    logger.error({ error: describeError(error) }, 'reading the history failed'),
  );
  const runner = createExtraRunner({
    isCoreOnly,
    refreshIntervalMs,
    logger,
    deadline: start.deadline,
    createClient: () => createClient('extra'),
  });
  const { nextParts, pastParts } = createPipeline(config, backend);
  const readPodSpecs = background?.readPodSpecs ?? podSpecWatchOf(config);
  /** The number of pods in the last snapshot; undefined before the first. */
  let podCount: number | undefined;
  let podSpecs: RefreshParts['podSpecs'];
  const kept = {
    collect: withEvidence(createInputCollector(runner)),
    askRoles: async (question, pods) => (await runner.run(roles, question, pods)) ?? [],
    ledger: { ...ledger, advance: start.advance },
  } satisfies Partial<RefreshParts>;
  return {
    workloadHours({ nodes, evaluatedAtMs }, workload) {
      const running =
        groupPods(nodes)
          .get(workloadKeyText(workload))
          ?.map(({ pod }) => pod) ?? [];
      return ledger.read(evaluatedAtMs, (history) => history.ofWorkload(workload, running).measuredHours);
    },
    historyOf: (snapshot) =>
      ledger.read(snapshot.evaluatedAtMs, (history) => ({ ...copyHistory(history, snapshot), podSpecs })),
    ledger,
    release: ledger.release,
    runner,
    firstReading() {
      const awaited = [start.endOfPhase() ?? [], runner.firstRuns()].flat();
      return awaited.length === 0 ? undefined : Promise.race(awaited);
    },
    firstPeaks: () => (start.phase() === 'peaks' ? start.endOfPhase() : undefined),
    pastParts,
    async refresh(nowMs, stages, alertFacts, newest) {
      podSpecs = await readPodSpecs?.();
      refreshAtMs = nowMs;
      runner.begin(nowMs, podCount ?? 0);
      const hasLastData = podCount !== undefined;
      const core = await refreshCore(
        { ...(await nextParts()), ...kept, podSpecs, stages, hasLastData, newest },
        nowMs,
      );
      podCount = core.snapshot.nodes.reduce((sum, { pods }) => sum + pods.length, 0);
      const store = { client: backend.client, scope: core.scope };
      const context = { ...core, runner, ledger, podSpecs, teamLabel, phase: start.phase() };
      const addExtras = (): Promise<Snapshot> =>
        alertFacts
          ? applyExtras(serviceExtras, store, { ...context, ...alertFacts })
          : applyExtras(snapshotExtras, store, context);
      const snapshot = isCoreOnly() ? core.snapshot : await stages.measure('extras', addExtras);
      const states = sortBy(
        [...runner.states(), ...ledger.extraStates(snapshot.evaluatedAtMs)],
        ({ name }) => name,
      );
      return Object.freeze({
        ...snapshot,
        extras: states,
        problems: [...snapshot.problems, ...extraProblems(states)],
      });
    },
  };
}
