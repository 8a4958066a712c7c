/**
 * All that a refresher keeps is stored under the names of clusters. So if the label changes or a cluster is renamed, a new
 * refresher takes over. It gets the ledger with converted names, and reads the rest again, as after a restart.
 */

import { setMaxListeners } from 'node:events';
import { oneClusterThresholds } from '../../base/config/cluster-selector.ts';
import type { Config } from '../../base/config/options.ts';
import type { Logger } from '../../base/foundation/logger.ts';
import { canceledBy, unwanted } from '../../base/prometheus/cancellation.ts';
import type { PrometheusClient } from '../../base/prometheus/client.ts';
import { withRenamedValues } from '../../base/prometheus/renamed-values.ts';
import { type QueryScope, queryScope } from '../../rank/inputs/queries/scope.ts';
import type { NamedLedger } from '../ledger/adopt-ledger.ts';
import { ledgerFileOf } from '../ledger/saved-ledger.ts';
import type { StateTimes } from '../store-time.ts';
import { type BackgroundReading, createRefresher, podSpecWatchOf, type Refresher } from './refresher.ts';
import { createNameFinder, type StoreNames } from './store-names.ts';

export interface NamedRefresher {
  /** Call it before each refresh. It returns the times that it has read on the way. @throws PrometheusError */
  followNames(nowMs: number): Promise<StateTimes>;
  current(): Refresher;
  scope(): QueryScope;
  /** Returns a client that reads each cluster under its newest name. */
  withNewestNames(client: PrometheusClient): PrometheusClient;
}

type Reading = Pick<BackgroundReading, 'createClient' | 'deadline' | 'extrasOffUntilMs'>;

interface Running {
  readonly refresher: Refresher;
  readonly scope: QueryScope;
  readonly queries: AbortController;
}

export function createNamedRefresher(given: Config, logger: Logger, reading: Reading): NamedRefresher {
  const coreClient = reading.createClient('core');
  const findNames = createNameFinder(given, coreClient, logger);
  const readPodSpecs = podSpecWatchOf(given);
  let names: StoreNames = { clusterLabel: given.clusterLabel, renames: new Map(), onlyName: undefined };
  /** The ledger of the last refresher that had one. */
  let inherited: NamedLedger | undefined;
  const withNewestNames: NamedRefresher['withNewestNames'] = (client) =>
    withRenamedValues(client, () =>
      names.clusterLabel === undefined ? undefined : { label: names.clusterLabel, renames: names.renames },
    );
  let running = start();

  function start(): Running {
    const { clusterLabel } = names;
    const isGuessed = clusterLabel !== given.clusterLabel;
    const config = isGuessed ? { ...given, clusterLabel, kubernetesKubeletThresholds: false } : given;
    const queries = new AbortController();
    setMaxListeners(0, queries.signal);
    const own = (client: PrometheusClient): PrometheusClient =>
      canceledBy(queries.signal, withNewestNames(client));
    const scope = queryScope(config);
    const refresher = createRefresher(config, { client: own(coreClient), scope }, logger, {
      ...reading,
      createClient: (purpose) => own(reading.createClient(purpose)),
      readPodSpecs,
      file: ledgerFileOf(config, logger, { inherited, names: () => names }),
    });
    return { refresher, scope, queries };
  }

  async function takeOver(found: StoreNames): Promise<void> {
    running.queries.abort(unwanted);
    const ledger = await running.refresher.release();
    const { clusterLabel, onlyName } = names;
    if (ledger) inherited = { ledger, clusterLabel, clusters: onlyName === undefined ? [] : [onlyName] };
    if (found.clusterLabel !== clusterLabel) {
      logger.info(`Prometheus has several clusters, which differ in the label ${found.clusterLabel}`);
      if (given.kubernetesKubeletThresholds)
        logger.warn(`${oneClusterThresholds}. Until then, thresholds are not read from the kubelets.`);
    }
    for (const [earlier, newest] of newRenames(names, found))
      logger.info({ earlier, newest }, 'a cluster has a new name');
    names = found;
    running = start();
  }

  return {
    async followNames(nowMs) {
      const { newest, ...found } = await findNames(nowMs);
      if (found.clusterLabel !== names.clusterLabel || newRenames(names, found).length > 0)
        await takeOver(found);
      else names = found;
      return newest;
    },
    current: () => running.refresher,
    scope: () => running.scope,
    withNewestNames,
  };
}

/** Without a label, the names of a cluster make no difference. */
function newRenames(before: StoreNames, { clusterLabel, renames }: StoreNames): [string, string][] {
  if (clusterLabel === undefined) return [];
  return [...renames].filter(([earlier, newest]) => before.renames.get(earlier) !== newest);
}
