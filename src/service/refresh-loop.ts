/** What the service does at each refresh. It reads no clock, so tests run the same code with a time of their own. */

import type { Config } from '../config/options.ts';
import {
  noAlertState,
  type RecentEnds,
  type ServedSnapshot,
  withAlertState,
} from '../dangers/alert-state.ts';
import { recentMs } from '../dangers/danger.ts';
import type { Logger } from '../foundation/logger.ts';
import { mayBeSamePod, momentOf } from '../history/pod-end.ts';
import { queryScope } from '../inputs/queries/scope.ts';
import type { Extras } from '../inputs/refresh/extras.ts';
import type { PrometheusClient } from '../prometheus/client.ts';
import { sharedLimit } from '../prometheus/shared-limit.ts';
import { createShortageReader } from '../sources/outlook/shortages.ts';
import { createStageTimes, type StageTimes } from '../sources/refresh-stages.ts';
import { coreAlone } from '../sources/refresher/core-alone.ts';
import type { Deadline } from '../sources/refresher/extra-runner.ts';
import { createRefresher, type Refresher } from '../sources/refresher/refresher.ts';
import { askEarlierProgress, withEarlierProgress } from './earlier-alert-state.ts';
import { createEvictionSigns } from './eviction-signs.ts';
import { createEvictionWatch } from './eviction-watch.ts';
import { createEvictionSearch } from './recent-ends.ts';

export interface LoopParts {
  readonly config: Config;
  readonly logger: Logger;
  /** Each client has connections of its own, so that no part waits for those of another. */
  createClient(purpose: 'core' | 'history' | 'extra'): PrometheusClient;
  readonly deadline: Deadline;
}

export interface RefreshLoop extends Omit<Refresher, 'refresh'> {
  /** Don't call it concurrently. @throws PrometheusError, UnusableInputsError */
  refresh(nowMs: number, stages?: StageTimes): Promise<ServedSnapshot>;
  /** The rank of each evicted pod found since the last call. */
  takeEvictedRanks(): string[];
}

/** Prometheus runs 20 queries at once by default. If extras took them all, the core's would wait in its queue. */
const extrasAtOnce = 2;

export function createRefreshLoop(parts: LoopParts): RefreshLoop {
  const { config, logger, deadline } = parts;
  const limited = sharedLimit(config.prometheusConcurrency, extrasAtOnce * config.prometheusConcurrency);
  const createClient: LoopParts['createClient'] = (purpose) =>
    purpose === 'extra' ? limited(parts.createClient(purpose)) : parts.createClient(purpose);
  const scope = queryScope(config);
  const refresher = createRefresher(config, { client: createClient('core'), scope }, logger, {
    createClient,
    deadline,
  });
  const { ledger } = refresher;
  // The two extras about evictions share their queries.
  const backend = { client: createClient('extra'), scope };
  const readSigns = createEvictionSigns(backend);
  const findEvictions = createEvictionSearch(backend, readSigns);
  const watchEvictions = createEvictionWatch(backend, readSigns, findEvictions);
  const withShortages = createShortageReader({ client: createClient('extra'), scope });
  const evictedRanks: string[] = [];
  let last: ServedSnapshot | undefined;
  let alertState = noAlertState;
  let isRestored = false;

  async function readKills(extras: Extras, nowMs: number): Promise<RecentEnds> {
    const killsKnownUntilMs = ledger.killsKnownUntilMs();
    const known = ledger.killsSince(nowMs - recentMs);
    const explained = await extras.run('shortages', backend, async () =>
      (await withShortages(known ?? [])).filter(({ shortage }) => shortage),
    );
    const kills = known?.map((kill) => {
      const shortage = explained?.find(
        (one) =>
          mayBeSamePod(one, kill) && one.container === kill.container && momentOf(one) === momentOf(kill),
      )?.shortage;
      return shortage === undefined ? kill : { ...kill, shortage };
    });
    return { kills, killsKnownUntilMs };
  }

  async function readEvictions(extras: Extras, nowMs: number): Promise<RecentEnds> {
    const [found] = await Promise.all([
      extras.run('evictions', backend, async () => ({ ...(await findEvictions(nowMs)), atMs: nowMs })),
      extras.run('evicted_ranks', backend, async () =>
        evictedRanks.push(...(await watchEvictions(last, nowMs))),
      ),
    ]);
    return found === undefined
      ? {}
      : { evictions: found.evictions, unattributed: found.unattributed, evictionsAgeMs: nowMs - found.atMs };
  }

  async function restoreAlertState(extras: Extras, nowMs: number): Promise<void> {
    await extras.run('earlier_alerts', backend, async (own) => {
      if (isRestored) return;
      // An empty answer counts only once the search for kills, which has a witness, has shown that the store has a past.
      const hasPast = ledger.killsSince(nowMs - recentMs) !== undefined;
      const earlier = await askEarlierProgress(own, nowMs);
      alertState = withEarlierProgress(alertState, earlier);
      isRestored = hasPast || earlier.some(({ timesMs }) => timesMs.length > 1);
    });
  }

  return {
    ...refresher,
    takeEvictedRanks: () => evictedRanks.splice(0),
    async refresh(nowMs, stages = createStageTimes()) {
      let ends: RecentEnds = {};
      const refreshed = await refresher.refresh(nowMs, stages, async (extras, atMs) => {
        const [kills, evictions] = await Promise.all([
          readKills(extras, atMs),
          readEvictions(extras, atMs),
          restoreAlertState(extras, atMs),
        ]);
        ends = { ...kills, ...evictions };
      });
      try {
        last = withAlertState(refreshed, ends, alertState);
      } catch (error) {
        last = { ...coreAlone(refreshed, error), areEndsMissing: true };
      }
      alertState = last.alertState ?? alertState;
      return last;
    },
  };
}
