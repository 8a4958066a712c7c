/** Runs the service's own refreshes at past times, to learn what it would have exported then. */
import packageFile from '../package.json' with { type: 'json' };
import { loadConfig } from '../src/base/config/options.ts';
import { silentLogger } from '../src/base/foundation/logger.ts';
import { createPrometheusClient } from '../src/base/prometheus/http-client.ts';
import { newestFirst } from '../src/explain/incidents/pod-end.ts';
import { clusterNames } from '../src/rank/cluster/names/names.ts';
import type { Snapshot } from '../src/rank/ranking/snapshot.ts';
import { overviewGauges } from '../src/show/service/metrics/overview-gauges.ts';
import { createPodChooser } from '../src/show/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../src/show/service/metrics/render.ts';
import { renderGauges } from '../src/show/service/metrics/render-gauges.ts';
import { createServiceMetrics } from '../src/show/service/metrics/service-metrics.ts';
import { createRefreshLoop } from '../src/show/service/refresh-loop.ts';
import { readRecentEnds } from '../src/sources/incidents/recent-ends.ts';
import type { DemoCluster } from './cluster/description.ts';

export interface Replay {
  /** The times must ascend. */
  refresh(timeMs: number): Promise<Snapshot>;
  /** The text of `/metrics` after the refresh that returned this snapshot. */
  metricsOf(snapshot: Snapshot, setting: 'default' | 'compact'): Promise<string>;
  /** The series for the evictions and kills of the hour before that time, which cost much less than a refresh. */
  endsAt(timeMs: number): Promise<string>;
}

/** @param settings further settings of the service, by flag. */
export function createReplay(
  url: string,
  { priorityClasses }: Pick<DemoCluster, 'priorityClasses'>,
  settings: Readonly<Record<string, string | readonly string[]>>,
): Replay {
  const classes = Object.entries(priorityClasses).map((pair) => pair.join('='));
  const flags = { 'prometheus.url': url, 'priority-classes': classes.join(), ...settings };
  const config = loadConfig({ flags, environment: {} });
  const bySetting = {
    default: createServiceMetrics({ version: packageFile.version }),
    compact: createServiceMetrics({ version: packageFile.version, isCompact: true }),
  };
  const services = Object.values(bySetting);
  const client = createPrometheusClient(config, {
    observer: {
      queryDone(event) {
        for (const service of services) service.queryDone(event);
      },
    },
  });
  const loop = createRefreshLoop({
    config,
    logger: silentLogger,
    createClient: () => client,
    deadline: () => new Promise(() => undefined),
  });
  const choosePods = createPodChooser();
  return {
    async refresh(timeMs) {
      const startedAt = performance.now();
      const snapshot = await loop.refresh(timeMs);
      const lastDurationSeconds = (performance.now() - startedAt) / 1000;
      const clusters = clusterNames(snapshot.nodes.map(({ node }) => node));
      for (const rank of loop.takeEvictedRanks()) for (const service of services) service.podEvicted(rank);
      for (const service of services)
        service.refreshDone({ snapshot: { ...snapshot, clusters }, lastOutcome: 'ok', lastDurationSeconds });
      return snapshot;
    },
    async endsAt(timeMs) {
      const ends = (await readRecentEnds(loop.pastParts(client), timeMs))?.sort(newestFirst);
      const overview = { cluster: '', nodes: [], unknown: new Set([]), dangers: [], hasPlan: false, ends };
      const { evictionTime, killTime } = overviewGauges;
      return [...renderGauges([evictionTime, killTime], [overview], () => ({}))].join('');
    },
    async metricsOf(snapshot, setting) {
      const parts = renderSnapshot(snapshot, 0, [], setting === 'compact' ? choosePods : undefined);
      return [...parts, await bySetting[setting].text()].join('');
    },
  };
}
