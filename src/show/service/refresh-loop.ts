/** What the service does at each refresh. It reads no clock, so tests run the same code with a time of their own. */

import type { Config } from '../../base/config/options.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import type { PrometheusClient } from '../../base/prometheus/client.ts';
import type { Purpose } from '../../base/prometheus/query-limiter.ts';
import { noAlertState, type ServedSnapshot, withAlertState } from '../../explain/dangers/alert-state.ts';
import { recentMs } from '../../explain/dangers/danger.ts';
import type { Deadline } from '../../rank/inputs/refresh/extra-runner.ts';
import { createStageTimes, type StageTimes } from '../../sources/refresh-stages.ts';
import { coreAlone } from '../../sources/refresher/core-alone.ts';
import { withEarlierProgress } from '../../sources/refresher/earlier-alerts.ts';
import { createNamedRefresher, type NamedRefresher } from '../../sources/refresher/named-refresher.ts';
import { type AlertFacts, recentEndsOf } from '../../sources/refresher/recent-ends.ts';
import type { Refresher } from '../../sources/refresher/refresher.ts';
import { alertsWithoutExtras, extrasOffUntilMs, type FullHeap, withShortage } from './full-heap.ts';

interface LoopParts {
  readonly config: Config;
  readonly logger: Logger;
  createClient(purpose: Purpose): PrometheusClient;
  readonly deadline: Deadline;
  /** This field is set if a full heap ended an earlier thread. */
  readonly fullHeap?: FullHeap | undefined;
}

export interface RefreshLoop
  extends Omit<Refresher, 'refresh' | 'release'>,
    Pick<NamedRefresher, 'scope' | 'withNewestNames'> {
  /** Don't call it concurrently. @throws PrometheusError, UnusableInputsError */
  refresh(nowMs: number, stages?: StageTimes): Promise<ServedSnapshot>;
  /** The rank of each evicted pod found since the last call. */
  takeEvictedRanks(): string[];
}

export function createRefreshLoop({
  config,
  logger,
  createClient,
  deadline,
  fullHeap,
}: LoopParts): RefreshLoop {
  const { current, followNames, scope, withNewestNames } = createNamedRefresher(config, logger, {
    createClient,
    deadline,
    extrasOffUntilMs: extrasOffUntilMs(fullHeap),
  });
  if (config.extrasDisable) logger.warn(`--extras.disable is set. ${alertsWithoutExtras}`);
  const evictedRanks: string[] = [];
  let last: ServedSnapshot | undefined;
  let alertState = noAlertState;
  const alertFacts: Omit<AlertFacts, 'scope'> = {
    recentKills: (nowMs) => current().ledger.killsSince(nowMs - recentMs),
    previousSnapshot: () => last,
    countEvictedRanks: (ranks) => void evictedRanks.push(...ranks),
    restoreProgress(rows) {
      alertState = withEarlierProgress(alertState, rows);
    },
  };

  return {
    // A change of the clusters' label replaces the refresher.
    get ledger() {
      return current().ledger;
    },
    get runner() {
      return current().runner;
    },
    firstReading: () => current().firstReading(),
    firstPeaks: () => current().firstPeaks(),
    workloadHours: (snapshot, workload) => current().workloadHours(snapshot, workload),
    historyOf: (snapshot) => current().historyOf(snapshot),
    pastParts: (client) => current().pastParts(client),
    scope,
    withNewestNames,
    takeEvictedRanks: () => evictedRanks.splice(0),
    async refresh(nowMs, stages = createStageTimes()) {
      const newest = await followNames(nowMs);
      const { refresh, ledger, runner } = current();
      const facts = { ...alertFacts, scope: scope() };
      const refreshed = withShortage(await refresh(nowMs, stages, facts, newest), fullHeap, nowMs);
      const { evaluatedAtMs: atMs } = refreshed;
      try {
        const known = { kills: alertFacts.recentKills(atMs), killsKnownUntilMs: ledger.killsKnownUntilMs() };
        last = withAlertState(refreshed, recentEndsOf(runner, known, atMs), alertState);
      } catch (error) {
        last = { ...coreAlone(refreshed, error), areEndsMissing: true };
      }
      alertState = last.alertState ?? alertState;
      return last;
    },
  };
}
