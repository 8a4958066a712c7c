/** Runs the steps of the service at chosen times, on a real Prometheus. */
import { remoteWrite } from '../../../demo/remote-write.ts';
import { loadConfig } from '../../../src/base/config/options.ts';
import { createLogger } from '../../../src/base/foundation/logger.ts';
import { createPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import {
  evictionsSince,
  type ServedSnapshot,
  withAlertState,
} from '../../../src/explain/dangers/alert-state.ts';
import { recentMs } from '../../../src/explain/dangers/danger.ts';
import { reportedMinutes } from '../../../src/explain/dangers/end-progress.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { createEvictionSearch } from '../../../src/sources/incidents/eviction-search.ts';
import { createStageTimes } from '../../../src/sources/refresh-stages.ts';
import { createRefresher } from '../../../src/sources/refresher/refresher.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { scrapedSeries } from '../../dashboards/exported-history.ts';
import { plainScope } from '../../support/plain-scope.ts';

/** The snapshots of one run of the service. */
export async function serveAt(url: string, timesMs: readonly number[]): Promise<ServedSnapshot[]> {
  const config = loadConfig({ flags: { 'prometheus.url': url }, environment: {} });
  const backend = { client: createPrometheusClient(config), scope: queryScope(config) };
  const { refresh, ledger } = createRefresher(config, backend, createLogger('error', config.logFormat));
  const findEvictions = createEvictionSearch(backend);
  const served: ServedSnapshot[] = [];
  for (const nowMs of timesMs) {
    const snapshot = await refresh(nowMs, createStageTimes());
    const sinceMs = nowMs - recentMs;
    const history = await findEvictions(nowMs);
    served.push(
      withAlertState(snapshot, { ...history, kills: ledger.killsSince(sinceMs) }, served.at(-1)?.alertState),
    );
  }
  return served;
}

/** Stores their metrics, as scrapes would. */
export async function storeServed(url: string, served: readonly ServedSnapshot[]): Promise<void> {
  const scrapes = served.map((one) => ({ timeMs: one.evaluatedAtMs, texts: [...renderSnapshot(one)] }));
  await remoteWrite(scrapedSeries(scrapes), { url });
}

/** The values of `evictrank_node_recent_evictions` by node, from a service that starts at that time. */
export async function servedEvictions(url: string, nowMs: number): Promise<Record<string, number>> {
  const history = await createEvictionSearch({ client: clientFor(url), scope: plainScope })(nowMs);
  const nodes = evictionsSince(() => nowMs - reportedMinutes * 60_000, history);
  return Object.fromEntries(nodes.map(({ node, count }) => [node, count]));
}
