import type { DemoCluster } from '../../demo/cluster/description.ts';
import { hourMs } from '../../demo/cluster/units.ts';
import {
  type Board,
  type Chosen,
  choicesFor,
  interpolate,
  type Panel,
  readBoards,
  type Target,
  variableQueries,
  withHidden,
} from '../../test/dashboards/store.ts';
import { endMs } from './cluster.ts';
import { durationMs } from './duration.ts';
import { ask, cpuSecondsFor, type Query, shortRuns } from './prometheus-cpu.ts';
import type { QueryLog } from './query-log.ts';
import { podsWithRatio } from './truth.ts';

/** In CPU seconds of Prometheus. */
export interface DashboardCost {
  readonly title: string;
  /** One load with all rows open. */
  readonly allRows: number;
  /** As it opens, at its own refresh interval. */
  readonly hour: number;
  readonly hasData: boolean;
}

interface BoardQueries {
  readonly open: readonly Query[];
  readonly collapsed: readonly Query[];
}

/** Grafana asks for about a point per pixel, in round steps of at least the scrape interval. */
const pixelsPerColumn = 1920 / 24;
const roundSteps = [30, 60, 120, 300, 600, 900, 1200, 1800, 3600, 7200];

const secondsOf = (duration: string): number => durationMs(duration.replace('now-', '')) / 1000;

interface Queried extends Pick<Panel, 'maxDataPoints' | 'interval'> {
  readonly gridPos: { readonly w: number };
  readonly targets?: readonly Pick<Target, 'expr' | 'instant' | 'interval'>[];
}

/** What Grafana sends at each refresh for the variables, annotations and panels of a dashboard. */
export function queriesOf(board: Board, chosen: Chosen): BoardQueries {
  const endSeconds = endMs / 1000;
  function sentFor({ gridPos, targets = [], maxDataPoints, ...panel }: Queried): Query[] {
    const rangeSeconds = secondsOf(board.time.from);
    const exact = rangeSeconds / (maxDataPoints ?? gridPos.w * pixelsPerColumn);
    const rounded = roundSteps.reduce((a, b) => (Math.abs(b - exact) < Math.abs(a - exact) ? b : a));
    return targets.map(({ expr, instant, interval = panel.interval }) => {
      const step = Math.max(interval ? secondsOf(interval) : 0, rounded);
      const end = endSeconds - (endSeconds % step);
      return {
        query: interpolate(expr, { endSeconds, rangeSeconds, stepSeconds: step }, chosen),
        times: instant ? { time: endSeconds } : { start: end - rangeSeconds, end, step },
      };
    });
  }
  const variables = [...variableQueries(board).values()].map((expr) => ({ expr, instant: true }));
  const marks = (board.annotations.list ?? []).map(({ expr, step = '' }) => ({ expr, interval: step }));
  const collapsed = board.panels.flatMap(({ panels = [] }) => panels);
  const open = board.panels.filter((panel) => !collapsed.includes(panel));
  return {
    open: [{ gridPos: { w: 24 }, targets: [...variables, ...marks] }, ...open].flatMap(sentFor),
    collapsed: collapsed.flatMap(sentFor),
  };
}

/** "All" if a variable has it, and otherwise a workload that leaks. */
function choiceOf(board: Board, cluster: DemoCluster): Chosen {
  const pod = podsWithRatio(cluster, endMs).find(({ workload }) => workload.name === 'indexer');
  const all = board.templating.list.flatMap(({ name, allValue }) => (allValue ? [[name, allValue]] : []));
  return {
    ...choicesFor(board),
    namespace: 'search',
    workload: 'indexer',
    pod: pod?.name,
    ...Object.fromEntries(all),
  };
}

export async function measureDashboards(
  { url, begin }: QueryLog,
  cluster: DemoCluster,
): Promise<DashboardCost[]> {
  const store = { prometheus: { url }, endSeconds: endMs / 1000 };
  const costs: DashboardCost[] = [];
  for (const board of readBoards().values()) {
    const { title, time, refresh } = board;
    begin(title);
    const chosen = await withHidden(store, board, choiceOf(board, cluster), {
      rangeSeconds: secondsOf(time.from),
    });
    const { open, collapsed } = queriesOf(board, chosen);
    let answered = 0;
    const load = (queries: readonly Query[]) => async (): Promise<void> => {
      answered = 0;
      // The log counts those that fail.
      for (const query of queries) answered += Math.sign(await ask(url, query).catch(() => 0));
    };
    const details = await cpuSecondsFor(url, load(collapsed));
    const first = await cpuSecondsFor(url, load(open), shortRuns);
    const hour = first * (refresh ? hourMs / durationMs(refresh) : 1);
    costs.push({ title, allRows: first + details, hour, hasData: answered > open.length / 3 });
  }
  return costs;
}
