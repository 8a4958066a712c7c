import { onTestFinished } from 'vitest';
import { type Config, loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { createPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import { queryScope } from '../../../src/rank/inputs/queries/scope.ts';
import { listen } from '../../../src/show/service/listen.ts';
import { packSnapshot } from '../../../src/show/service/metrics/render.ts';
import { createServiceMetrics } from '../../../src/show/service/metrics/service-metrics.ts';
import type { startRefreshThread as StartRefreshThread } from '../../../src/show/service/refresh-thread.ts';
import { createWebApp } from '../../../src/show/service/server.ts';
import { createStageTimes } from '../../../src/sources/refresh-stages.ts';
import { createRefresher } from '../../../src/sources/refresher/refresher.ts';
import { type ServiceClient, serviceClient } from '../../support/service.ts';
import { startApi } from './api/api-server.ts';

/** The built module, because a thread needs a file that Node can run. */
export const { startRefreshThread }: { startRefreshThread: typeof StartRefreshThread } = await import(
  new URL('../../../dist/show/service/refresh-thread.js', import.meta.url).href
);

/** The data is stale after three intervals, which must be longer than a refresh on a busy machine. */
const refreshIntervalMs = 1_000;

function configOf(prometheusUrl: string, flags: readonly string[]): Config {
  const given: Record<string, string[]> = {};
  for (const flag of [`--prometheus.url=${prometheusUrl}`, '--log.level=silent', ...flags]) {
    const [name = '', value = ''] = flag.slice(2).split(/=(.*)/s);
    given[name] = [...(given[name] ?? []), value];
  }
  return loadConfig({ flags: given, environment: {} });
}

/**
 * Refreshes twice, because the first refresh reads no history, and serves the result until the test ends. Use it if the
 * data doesn't change: it is quicker than a thread, which loads the whole program again.
 */
export async function serveRefreshed(
  prometheusUrl: string,
  flags: readonly string[],
): Promise<ServiceClient> {
  const config = configOf(prometheusUrl, flags);
  const client = createPrometheusClient(config);
  onTestFinished(() => client.close());
  const { refresh } = createRefresher(config, { client, scope: queryScope(config) }, silentLogger);
  await refresh(Date.now(), createStageTimes());
  const snapshot = await refresh(Date.now(), createStageTimes());
  const packed = await packSnapshot(snapshot, config.metricsMaxRank, config.metricsDisable);
  return serviceClient((await startApi(snapshot, { packed: () => packed })).url);
}

/**
 * Runs the service with its threads in this process, with refreshes more frequent than the settings allow. It ends with
 * the test.
 * @param until condition that its status must meet first
 */
export async function startQuickService(
  prometheusUrl: string,
  flags: readonly string[] = [],
  until: Parameters<ServiceClient['statusWhen']>[0] = ({ data }) => data !== null,
): Promise<ServiceClient> {
  const config = { ...configOf(prometheusUrl, flags), refreshIntervalMs };
  const service = createServiceMetrics({ version: '1.2.3' });
  const thread = startRefreshThread({
    config,
    version: '1.2.3',
    logger: silentLogger,
    onRefresh: (state) => service.refreshDone(state),
  });
  onTestFinished(() => thread.stop());
  const app = createWebApp({
    ...thread,
    clock: Date.now,
    version: '1.2.3',
    intervalMs: refreshIntervalMs,
    service,
    logger: silentLogger,
  });
  const web = await listen(app, { host: '127.0.0.1', port: 0 });
  onTestFinished(() => web.close());
  const client = serviceClient(web.url);
  await client.statusWhen(until);
  return client;
}
