import pLimit from 'p-limit';
import { dayMs, hourMs } from '../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { scrapedSeries } from '../../test/dashboards/exported-history.ts';
import { type Board, choices, interpolate, readBoards } from '../../test/dashboards/store.ts';
import { earlierStepMs, endMs, historyDays, recent } from './cluster.ts';
import { durationMs } from './duration.ts';
import { ask, cpuSecondsFor, type Query } from './prometheus-cpu.ts';

export interface DashboardCost {
  readonly title: string;
  /** Its default time range, such as `6h`. */
  readonly range: string;
  readonly cpuSeconds: number;
}

/** Grafana asks for a point per pixel, at least 15 seconds apart, and divides the screen into 24 columns. */
const grafana = { pixelsPerColumn: 1920 / 24, leastStepSeconds: 15 } as const;
const queriesAtOnce = 2;

const rangeOf = ({ time }: Board): string => time.from.replace('now-', '');

/** What Grafana sends for all panels and annotations of a dashboard that was just opened. */
export function queriesOf(board: Board): readonly Query[] {
  const end = endMs / 1000;
  const rangeSeconds = durationMs(rangeOf(board)) / 1000;
  const annotations = { gridPos: { w: 24 }, targets: board.annotations.list ?? [], maxDataPoints: undefined };
  return [...board.panels, annotations].flatMap(({ gridPos, targets = [], maxDataPoints }) =>
    targets.map((target): Query => {
      const { expr, instant, interval }: { expr: string; instant?: boolean; interval?: string } = target;
      const step = Math.max(
        interval === undefined ? grafana.leastStepSeconds : durationMs(interval) / 1000,
        Math.ceil(rangeSeconds / (maxDataPoints ?? gridPos.w * grafana.pixelsPerColumn)),
      );
      return {
        query: interpolate(expr, { rangeSeconds, stepSeconds: step }, choices),
        times: instant ? { time: end } : { start: end - rangeSeconds, end, step },
      };
    }),
  );
}

/** Slowest first. */
export async function measureDashboards(url: string): Promise<DashboardCost[]> {
  const costs: DashboardCost[] = [];
  for (const board of readBoards().values()) {
    const open = async (): Promise<void> => {
      const series = await pLimit(queriesAtOnce).map(queriesOf(board), (query) => ask(url, query));
      if (series.every((count) => count === 0)) throw new Error(`the dashboard ${board.title} is empty`);
    };
    costs.push({ title: board.title, range: rangeOf(board), cpuSeconds: await cpuSecondsFor(url, open) });
  }
  return costs.sort((a, b) => b.cpuSeconds - a.cpuSeconds);
}

/**
 * The values of one scrape, repeated as far back as a dashboard reads their metric, and for at least the hour that rules read.
 */
export function* repeatedSeries(text: string): Generator<WrittenSeries> {
  const lengthsMs = new Map<string, number>();
  for (const board of readBoards().values()) {
    for (const { expr, instant } of board.panels.flatMap(({ targets = [] }) => targets)) {
      if (instant && !expr.includes('$__range')) continue;
      for (const name of expr.match(/\w+/g) ?? []) {
        lengthsMs.set(name, Math.max(lengthsMs.get(name) ?? 0, durationMs(rangeOf(board))));
      }
    }
  }
  for (const { labels, values } of scrapedSeries([{ timeMs: endMs, texts: [text] }])) {
    const timesMs = timesOfLast(
      Math.min(lengthsMs.get(labels.__name__ ?? '') ?? hourMs, historyDays * dayMs),
    );
    yield { labels, timesMs, values: timesMs.map(() => values[0] as number) };
  }
}

function timesOfLast(lengthMs: number): number[] {
  const timesMs: number[] = [];
  for (let agoMs = 0; agoMs <= lengthMs; agoMs += agoMs < recent.lengthMs ? recent.stepMs : earlierStepMs) {
    timesMs.push(endMs - agoMs);
  }
  return timesMs.reverse();
}
