/** What evictrank costs a real Prometheus. Each part runs alone, so the CPU time of the process belongs to it. */
import { obtainPrometheus } from '../../demo/prometheus-binary.ts';
import { startPrometheus } from '../../demo/prometheus-server.ts';
import { remoteWrite } from '../../demo/remote-write.ts';
import { priorityClassesFlag } from '../../demo/service.ts';
import { loadConfig } from '../../src/config/options.ts';
import { podUsageSources } from '../../src/inputs/queries/usage-sources.ts';
import { createPodChooser } from '../../src/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';
import { plainScope } from '../../test/support/plain-scope.ts';
import { clusterText, endMs, historyParts, makeSystemCluster, runningPods } from './cluster.ts';
import { type CommandCosts, measureCommands } from './commands.ts';
import { type DashboardCost, measureDashboards, repeatedSeries } from './dashboards.ts';
import { loadRefresh } from './earlier-release.ts';
import { ask, cpuSecondsFor } from './prometheus-cpu.ts';
import { measureRefreshes, type RefreshCost, type Refreshed, type Traffic } from './refreshes.ts';
import { measureRules } from './rules.ts';
import { measureScrape, type ScrapeCost } from './scrapes.ts';

/** Each cost is in CPU seconds of Prometheus. */
export interface SystemFigures {
  readonly pods: number;
  readonly nodes: number;
  readonly samplesWritten: number;
  /** The yardstick: one query for the peak of each pod in the whole history. */
  readonly plainQuery: number;
  readonly refreshes: RefreshCost;
  readonly traffic: Traffic;
  /** For an hour. */
  readonly rules: { readonly alerts: number; readonly recording: number };
  /** Slowest first. */
  readonly dashboards: readonly DashboardCost[];
  readonly commands: CommandCosts;
  /** Of the cluster's exporters, and of evictrank with each setting. */
  readonly scrapes: Readonly<Record<'cluster' | keyof ExportedTexts, ScrapeCost>>;
}

interface ExportedTexts {
  readonly default: string;
  readonly withoutClassic: string;
  readonly compact: string;
}

const plainQueries = 8;
/** Of a query, so that a busy machine doesn't fail the run. */
const timeout = '5m';

export async function measureSystem(
  pods: number,
  say: (line: string) => void,
  against?: string,
): Promise<SystemFigures> {
  const startedMs = performance.now();
  const begin = (step: string): void =>
    say(`${pods} pods, after ${((performance.now() - startedMs) / 1000).toFixed(0)} s: ${step}`);
  const program = obtainPrometheus();
  const cluster = makeSystemCluster(pods);
  const { url, stop } = await startPrometheus(program, { flags: [`--query.timeout=${timeout}`] });
  try {
    begin('filling Prometheus');
    let samplesWritten = 0;
    for (const part of historyParts(cluster)) samplesWritten += (await remoteWrite(part, { url })).samples;

    begin('queries of the service');
    const plain = { query: podUsageSources[1].peakQuery(plainScope, '7d'), times: { time: endMs / 1000 } };
    const plainQuery = await cpuSecondsFor(url, () => ask(url, plain), plainQueries);
    const flags = [
      `--prometheus.url=${url}`,
      `--prometheus.timeout=${timeout}`,
      priorityClassesFlag(cluster),
    ];
    const settings = Object.fromEntries(flags.map((flag) => flag.slice(2).split(/=(.*)/)));
    const earlier = against === undefined ? undefined : await loadRefresh(against, settings, say);
    const refreshed = await measureRefreshes(loadConfig({ flags: settings, environment: {} }), earlier);

    begin('commands');
    const commands = await measureCommands(url, flags);

    begin('rules and dashboards');
    const texts = exportedTexts(refreshed);
    await remoteWrite(repeatedSeries(texts.default), { url });
    const rules = {
      alerts: await measureRules(url, 'evictrank.rules.yaml'),
      recording: await measureRules(url, 'recording.rules.yaml'),
    };
    const dashboards = await measureDashboards(url);
    await stop();

    begin('scrapes');
    const [own, byDefault, withoutClassic, compact] = await Promise.all([
      measureScrape(program, clusterText(cluster)),
      measureScrape(program, texts.default),
      measureScrape(program, texts.withoutClassic),
      measureScrape(program, texts.compact),
    ]);
    begin('done');
    return {
      pods: runningPods(cluster),
      nodes: cluster.nodes.length,
      samplesWritten,
      plainQuery,
      refreshes: refreshed.cost,
      traffic: refreshed.traffic,
      rules,
      dashboards,
      commands,
      scrapes: { cluster: own, default: byDefault, withoutClassic, compact },
    };
  } finally {
    await stop();
  }
}

function exportedTexts({ snapshot, ownTexts }: Refreshed): ExportedTexts {
  const textOf = (pieces: Iterable<Buffer>, ownText = ownTexts.default): string =>
    `${Buffer.concat([...pieces])}${ownText}`;
  return {
    default: textOf(renderSnapshot(snapshot)),
    withoutClassic: textOf(renderSnapshot(snapshot, 0, ['classic'])),
    compact: textOf(renderSnapshot(snapshot, 0, [], createPodChooser()), ownTexts.compact),
  };
}
