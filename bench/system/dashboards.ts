import pLimit from 'p-limit';
import { dayMs, hourMs } from '../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../demo/remote-write.ts';
import { scrapedSeries } from '../../test/dashboards/exported-history.ts';
import {
  type Board,
  type Chosen,
  choicesFor,
  hiddenQueries,
  interpolate,
  type Panel,
  readBoards,
  type Target,
  withHidden,
} from '../../test/dashboards/store.ts';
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

interface Queried extends Pick<Panel, 'maxDataPoints' | 'interval' | 'timeFrom'> {
  readonly gridPos: { readonly w: number };
  readonly targets?: readonly Pick<Target, 'expr' | 'instant'>[];
}

/** What Grafana sends for all panels, annotations and hidden variables of a dashboard with its rows open. */
export function queriesOf(board: Board, chosen: Chosen): readonly Query[] {
  const end = endMs / 1000;
  const hidden = [...hiddenQueries(board).values()].map((expr) => ({ expr, instant: true }));
  const others = { gridPos: { w: 24 }, targets: [...(board.annotations.list ?? []), ...hidden] };
  const panels: readonly Queried[] = [...board.panels, others];
  return panels.flatMap(({ gridPos, targets = [], maxDataPoints, interval, timeFrom }) => {
    const rangeSeconds = durationMs(timeFrom ?? rangeOf(board)) / 1000;
    const step = Math.max(
      interval === undefined ? grafana.leastStepSeconds : durationMs(interval) / 1000,
      Math.ceil(rangeSeconds / (maxDataPoints ?? gridPos.w * grafana.pixelsPerColumn)),
    );
    return targets.map(({ expr, instant }) => ({
      query: interpolate(expr, { endSeconds: end, rangeSeconds, stepSeconds: step }, chosen),
      times: instant ? { time: end } : { start: end - rangeSeconds, end, step },
    }));
  });
}

/** Slowest first. */
export async function measureDashboards(url: string): Promise<DashboardCost[]> {
  const costs: DashboardCost[] = [];
  for (const board of readBoards().values()) {
    const chosen = await withHidden(
      { prometheus: { url }, endSeconds: endMs / 1000 },
      board,
      choicesFor(board),
      {
        rangeSeconds: durationMs(rangeOf(board)) / 1000,
      },
    );
    const open = async (): Promise<void> => {
      const series = await pLimit(queriesAtOnce).map(queriesOf(board, chosen), (query) => ask(url, query));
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
    for (const { targets = [], timeFrom = rangeOf(board) } of board.panels) {
      const overTime = targets.filter(({ expr, instant }) => !instant || expr.includes('$__range'));
      for (const name of overTime.flatMap(({ expr }) => expr.match(/\w+/g) ?? []))
        lengthsMs.set(name, Math.max(lengthsMs.get(name) ?? 0, durationMs(timeFrom)));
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
