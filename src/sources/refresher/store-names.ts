/** Before each refresh, the service decides by which label it tells clusters apart, and which names are one cluster. */

import type { Config } from '../../base/config/options.ts';
import { describeError } from '../../base/foundation/errors.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import { minuteMs } from '../../base/foundation/time.ts';
import type { PrometheusClient } from '../../base/prometheus/client.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import type { Renames } from '../../rank/inputs/audit/renamed-clusters.ts';
import {
  askCurrentClusters,
  askStoreClusters,
  type CurrentClusters,
  namesIn,
  noClusters,
  separatingLabel,
  withNewestNames,
  withoutPast,
} from '../../rank/inputs/audit/store-clusters.ts';
import { queryScope } from '../../rank/inputs/queries/scope.ts';
import { createTimer } from '../../rank/inputs/refresh/schedule.ts';
import { readSavedNames } from '../ledger/saved-ledger.ts';
import type { StateTimes } from '../store-time.ts';

export interface StoreNames {
  readonly clusterLabel: string | undefined;
  readonly renames: Renames;
  /** The name of the only cluster, if there is no label. Undefined if it is unknown. */
  readonly onlyName: string | undefined;
}

interface Look extends StoreNames {
  /** The refresh starts with the same question, so looking costs it no query. */
  readonly newest: StateTimes;
}

/** The exporters of a cluster get a new name one after the other, so the proof of a rename may take this long to arrive. */
const settlingMs = 10 * minuteMs;

/**
 * A label that was found stays in use while the service runs, and after a restart while its window file has several clusters.
 * The store may have forgotten a cluster whose hours the service still has.
 * @returns a function that throws a PrometheusError if it can't rule out that the store has several clusters.
 */
export function createNameFinder(
  config: Config,
  client: PrometheusClient,
  logger: Logger,
): (nowMs: number) => Promise<Look> {
  const scope = queryScope(config);
  const resync = createTimer('resync');
  let known: StoreNames | undefined;
  let store = noClusters;
  let answered: { readonly names: string; readonly settledMs: number } | undefined;

  async function fromFile(): Promise<StoreNames> {
    const { clusterLabel, clusters } = (await readSavedNames(config)) ?? {};
    const hasSeveral = clusters === undefined || clusters.length > 1;
    return {
      clusterLabel: config.clusterLabel ?? (hasSeveral ? clusterLabel : undefined),
      renames: store.renames,
      onlyName: hasSeveral ? undefined : clusters[0],
    };
  }

  /** The service needs the past only if the current names have changed, or if an earlier name may have left the window. */
  async function askPast(current: CurrentClusters, before: StoreNames, timeMs: number): Promise<void> {
    const label = labelAmong(current, before.clusterLabel) ?? store.label;
    const names = JSON.stringify([label, namesIn(current.times, label)]);
    const isKnown = answered?.names === names;
    const isDue = timeMs < (answered?.settledMs ?? 0) || (!!before.clusterLabel && resync.isDue(timeMs));
    if (isKnown && !isDue) return;
    const question = { client, scope, timeMs, windowMs: config.windowMs, current, label };
    try {
      store = await askStoreClusters(question);
      resync.succeeded(timeMs);
      if (!isKnown) answered = { names, settledMs: answered === undefined ? 0 : timeMs + settlingMs };
    } catch (error) {
      const present = withoutPast(question);
      // With a label, no cluster gets the hours of another. A rename that is found later still joins its hours.
      const hasLabel = (before.clusterLabel ?? separatingLabel(present)) !== undefined;
      if (!(error instanceof PrometheusError) || !(hasLabel || isKnown)) throw error;
      logger.warn({ error: describeError(error) }, 'the earlier names of clusters could not be read');
      if (!isKnown) store = { ...present, renames: label === store.label ? store.renames : present.renames };
    }
  }

  return async (timeMs) => {
    known ??= await fromFile();
    const before = known;
    const current = await askCurrentClusters({ client, scope, timeMs }, before.clusterLabel).catch(
      (error: unknown): CurrentClusters => {
        if (!(error instanceof PrometheusError) || before.clusterLabel === undefined) throw error;
        return { candidates: [], times: [] };
      },
    );
    if (current.times.length > 0) {
      await askPast(current, before, timeMs);
      const [onlyName = ''] = store.names;
      const earlierName = store.renames.get(before.onlyName ?? '') ?? before.onlyName;
      const isAnother = !!earlierName && !!onlyName && earlierName !== onlyName;
      const needsLabel = before.clusterLabel !== undefined || isAnother;
      known = {
        clusterLabel: needsLabel ? store.label : separatingLabel(store),
        renames: store.renames,
        onlyName,
      };
    }
    return { ...known, newest: { askedAtMs: timeMs, times: withNewestNames(current.times, store) } };
  };
}

/** Another label replaces the one in use only if no series has that any more, or if it tells more of today's clusters apart. */
function labelAmong(
  { candidates: [best], times }: CurrentClusters,
  inUse: string | undefined,
): string | undefined {
  if (best === undefined || inUse === undefined) return inUse ?? best?.label;
  if (times.every(({ labels }) => !labels[inUse])) return best.label;
  return namesIn(times, best.label).length > namesIn(times, inUse).length ? best.label : inUse;
}
