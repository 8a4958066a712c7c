import { setTimeout as delay } from 'node:timers/promises';
import { readableBytes } from '../src/foundation/byte-text.ts';
import { arePeaksKnown } from '../src/ranking/snapshot.ts';
import type { RefreshStage } from '../src/sources/refresh-stages.ts';
import { type FloorPart, measureGzip } from './floor.ts';
import { missingFromKubernetes } from './kubernetes-check.ts';
import {
  type MeasuredService,
  type ProbeFigures,
  type RefreshLine,
  startMeasuredService,
} from './measured-service.ts';
import { spread } from './percentile.ts';
import { type AskedMeanwhile, scrape, scrapeWhile } from './scrape.ts';
import { type ClusterSize, startWireServer } from './start-wire-server.ts';

type Spread = ReturnType<typeof spread>;

/** Cost of refreshes at one cluster size. */
export interface RefreshFigures extends ClusterSize {
  readonly firstRefreshSeconds: number;
  /** From the start until all hours of the window are read. */
  readonly backfillSeconds: number;
  /** From the start until every pod has its ratio. */
  readonly ratioSeconds: number;
  readonly plannedChanges: number;
  readonly steadyRefreshes: number;
  readonly refreshSeconds: { readonly median: number; readonly max: number };
  /** A steady refresh while clients ask; the median. */
  readonly busyRefreshSeconds: number;
  /** The longest of the refreshes that share the hourly work, also while clients ask. */
  readonly hourlyRefreshSeconds: number;
  /** Of the refresh with the median CPU time. */
  readonly stageSeconds: Readonly<Partial<Record<RefreshStage, number>>>;
  /** Of all threads of the service, from the end of one refresh to the end of the next; the median. */
  readonly cpuSecondsPerRefresh: number;
  readonly floor: { readonly parsing: FloorPart; readonly gzip: FloorPart };
  readonly loopDelayMs: Spread;
  readonly firstByteMs: Spread;
  /** Complete API answers to requests of the page. */
  readonly apiMs: Spread;
  readonly wholeScrapeMs: Spread;
  readonly scrapes: number;
  readonly steadyRssBytes: number;
  readonly peakRssBytes: number;
  readonly packedBytes: number;
  readonly unpackedBytes: number;
}

export function floorRatio({ cpuSecondsPerRefresh, floor }: RefreshFigures): number {
  return cpuSecondsPerRefresh / (floor.parsing.cpuSeconds + floor.gzip.cpuSeconds);
}

interface RunOptions {
  /** So many are measured without requests, and as many with requests. */
  readonly refreshes: number;
  readonly say: (line: string) => void;
}

const scrapePauseMs = 500;
/** The hourly work takes eight refreshes, and the first may have begun before the clock moved. */
const hourlyRefreshes = 9;

/** `p1` is a part of many names, so that the search has to look at every pod. */
const questionsTo = (url: string) => ({
  metricsUrl: `${url}/metrics`,
  apiUrls: ['nodes', 'pods?limit=100', 'pods?limit=100&search=p1'].map((path) => `${url}/api/v1/${path}`),
  pauseMs: scrapePauseMs,
});

/** Runs the service with its default metrics on a cluster of that size, and measures refreshes once its window is full. */
export async function measureRefreshes(size: ClusterSize, options: RunOptions): Promise<RefreshFigures> {
  const backend = await startWireServer(size);
  try {
    const service = await startMeasuredService(backend);
    const { figures, page, medianAtMs } = await measure(service, size, options).finally(() => service.stop());
    const floor = { parsing: await backend.measureParsing(medianAtMs), gzip: measureGzip(page) };
    return { ...size, ...figures, floor };
  } finally {
    await backend.stop();
  }
}

interface ServiceRun {
  readonly figures: Omit<RefreshFigures, keyof ClusterSize | 'floor'>;
  /** `/metrics`, uncompressed. */
  readonly page: Uint8Array;
  /** A time during the refresh with the median CPU time. */
  readonly medianAtMs: number;
}

async function measure(
  service: MeasuredService,
  { pods, nodes }: ClusterSize,
  { refreshes, say }: RunOptions,
): Promise<ServiceRun> {
  const start = await fillWindow(service, say);
  // The window is filled at the default interval. After that, long pauses would only make the benchmark slower.
  const intervalMs = pods > 50_000 ? 15_000 : 5_000;
  await service.setRefreshInterval(intervalMs);
  await service.nextRefresh();
  await waitForKubernetes(service, nodes, say);
  const plannedChanges = await waitForPlan(service);
  const quiet: QuietRefresh[] = [];
  for (let i = 0; i < refreshes; i++) quiet.push(await quietRefresh(service, say));
  const busy: BusyRefresh[] = [];
  const addBusy = async (): Promise<void> => {
    const { durationSeconds } = (busy.at(-1) ?? quiet.at(-1)) as RefreshLine;
    busy.push(await busyRefresh(service, intervalMs - durationSeconds * 1000, say));
  };
  for (let i = 0; i < refreshes; i++) await addBusy();
  await service.probe('skip-hour');
  for (let i = 0; i < hourlyRefreshes; i++) await addBusy();
  const { maxRssBytes } = await service.probe();
  const page = new Uint8Array(await (await fetch(`${service.url}/metrics`)).arrayBuffer());

  const cpuSecondsPerRefresh = spread(quiet.map(({ cpuSeconds }) => cpuSeconds)).p50;
  const median = quiet.find(({ cpuSeconds }) => cpuSeconds === cpuSecondsPerRefresh) as QuietRefresh;
  const durations = spread(quiet.map(({ durationSeconds }) => durationSeconds));
  const busySeconds = busy.map(({ durationSeconds }) => durationSeconds);
  const scrapes = busy.flatMap((refresh) => refresh.scrapes);
  return {
    page,
    medianAtMs: Date.parse(median.time) - (median.durationSeconds * 1000) / 2,
    figures: {
      ...start,
      plannedChanges,
      steadyRefreshes: quiet.length,
      refreshSeconds: { median: durations.p50, max: durations.max },
      hourlyRefreshSeconds: Math.max(...busySeconds.slice(refreshes)),
      busyRefreshSeconds: spread(busySeconds.slice(0, refreshes)).p50,
      stageSeconds: median.stageSeconds,
      cpuSecondsPerRefresh,
      loopDelayMs: worst(busy.map(({ loopDelayMs }) => loopDelayMs)),
      firstByteMs: spread(scrapes.map(({ firstByteMs }) => firstByteMs)),
      apiMs: spread(busy.flatMap(({ answers }) => answers).map(({ totalMs }) => totalMs)),
      wholeScrapeMs: spread(scrapes.map(({ totalMs }) => totalMs)),
      scrapes: scrapes.length,
      steadyRssBytes: Math.max(...quiet.map(({ rssBytes }) => rssBytes)),
      peakRssBytes: maxRssBytes,
      packedBytes: scrapes.at(-1)?.bytes ?? 0,
      unpackedBytes: page.length,
    },
  };
}

export async function fillWindow(
  service: MeasuredService,
  say: RunOptions['say'],
): Promise<Pick<RefreshFigures, 'firstRefreshSeconds' | 'backfillSeconds' | 'ratioSeconds'>> {
  const startedMs = performance.now();
  const first = await service.nextRefresh();
  say(`first ${lineOf(first, await service.probe())}`);
  // Prometheus scrapes from the start. The first scrape takes longer, because it compiles code.
  const { firstByteMs } = await scrape(`${service.url}/metrics`);
  say(`first scrape: first byte after ${Math.round(firstByteMs)} ms`);
  let last = first;
  let ratioSeconds = first.durationSeconds;
  while (last.windowCoverageRatio < 1) {
    const hadRatios = arePeaksKnown(last);
    last = await service.nextRefresh();
    if (!hadRatios) ratioSeconds = (performance.now() - startedMs) / 1000;
    say(`window ${Math.round(last.windowCoverageRatio * 100)}%, ${lineOf(last, await service.probe())}`);
  }
  return {
    firstRefreshSeconds: first.durationSeconds,
    ratioSeconds,
    backfillSeconds: (performance.now() - startedMs) / 1000,
  };
}

const mostWaits = 10;

/** Resolves to the number of workloads that the plan changes. */
async function waitForPlan(service: MeasuredService): Promise<number> {
  for (let waits = 0; waits < mostWaits; waits++) {
    const { plannedChanges } = await service.nextRefresh();
    if (plannedChanges) return plannedChanges;
  }
  throw new Error('the service has made no plan');
}

/** Kubelets and pods are read over several refreshes. If that fails, the service costs less than it should. */
export async function waitForKubernetes(
  service: MeasuredService,
  nodes: number,
  say: RunOptions['say'],
): Promise<void> {
  for (let waits = 0; ; waits++) {
    const missing = await missingFromKubernetes(service.url, nodes);
    if (missing.length === 0) return;
    if (waits === mostWaits) throw new Error(`the service has not read Kubernetes: ${missing.join('; ')}`);
    say(`waiting for Kubernetes: ${lineOf(await service.nextRefresh(), await service.probe())}`);
  }
}

export type QuietRefresh = RefreshLine & Pick<ProbeFigures, 'cpuSeconds' | 'rssBytes' | 'maxRssBytes'>;

/** Without requests, whose CPU time is not that of the refresh. */
export async function quietRefresh(service: MeasuredService, say: RunOptions['say']): Promise<QuietRefresh> {
  const before = await service.probe();
  const line = await service.nextRefresh();
  const after = await service.probe();
  say(lineOf(line, after));
  const { rssBytes, maxRssBytes } = after;
  return { ...line, cpuSeconds: after.cpuSeconds - before.cpuSeconds, rssBytes, maxRssBytes };
}

type BusyRefresh = RefreshLine & AskedMeanwhile & Pick<ProbeFigures, 'loopDelayMs'>;

/** Sends requests only while the refresh runs, not in the pause before it. */
async function busyRefresh(
  service: MeasuredService,
  pauseMs: number,
  say: RunOptions['say'],
): Promise<BusyRefresh> {
  await delay(Math.max(0, pauseMs - 200));
  await service.probe('reset');
  const refreshed = service.nextRefresh();
  const asked = await scrapeWhile(questionsTo(service.url), refreshed);
  const line = await refreshed;
  const after = await service.probe();
  say(`with requests: ${lineOf(line, after)}`);
  return { ...line, ...asked, loopDelayMs: after.loopDelayMs };
}

function lineOf({ durationSeconds, stageSeconds }: RefreshLine, { maxRssBytes }: ProbeFigures): string {
  const stages = Object.entries(stageSeconds).map(([stage, seconds]) => `${stage} ${seconds.toFixed(2)}`);
  return `refresh ${durationSeconds.toFixed(2)} s (${stages.join(', ')}), up to ${readableBytes(maxRssBytes)}`;
}

/** The worst refresh, not the average. */
function worst(spreads: readonly Spread[]): Spread {
  const highest = (of: keyof Spread): number => Math.max(...spreads.map((spread) => spread[of]));
  return { p50: highest('p50'), p99: highest('p99'), max: highest('max') };
}
