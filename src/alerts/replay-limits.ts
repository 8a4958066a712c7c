/** Finds when the alert about a container's limit would have fired. */
import { clusterOf } from '../cluster/keys.ts';
import { askByName, type Backend } from '../inputs/ask-in-parts.ts';
import { limitsQuery } from '../inputs/limit-queries.ts';
import type { Series } from '../prometheus/client.ts';
import { readRuns, secondsLeftAt } from '../sources/container-runs.ts';
import { askCandidates, askSuspectsSince } from '../sources/limit-candidates.ts';
import { podNames } from '../sources/near-limits.ts';
import { containerKey } from '../sources/node-growth.ts';
import { nearingLimit } from './container-alerts.ts';
import type { ReplayRange } from './replay.ts';

export interface LimitAlert {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly fromMs: number;
  untilMs: number;
  /** When it began. */
  readonly secondsLeft: number;
}

const minuteMs = 60_000;
const dayMs = 1440 * minuteMs;
/** Shorter than the time for which the fastest announced leak is a candidate. */
const searchStepMs = 5 * minuteMs;

/** Oldest first. Reads one day at a time. @throws PrometheusError */
export async function replayLimitAlert(
  backend: Backend,
  { sinceMs, nowMs }: ReplayRange,
): Promise<LimitAlert[]> {
  const { client, scope } = backend;
  const keys = scope.labels.ksm;
  const alerts: LimitAlert[] = [];
  const states = new Map<string, { pendingFromMs: number; lastMs: number; alert?: LimitAlert }>();
  function observe(row: Series, atMs: number, secondsLeft: number): void {
    const key = containerKey(row, keys);
    const state = states.get(key) ?? { pendingFromMs: 0, lastMs: 0 };
    states.set(key, state);
    if (atMs - state.lastMs > minuteMs) state.pendingFromMs = atMs;
    state.lastMs = atMs;
    if (state.alert && atMs - state.alert.untilMs <= nearingLimit.keepFiringMinutes * minuteMs) {
      state.alert.untilMs = atMs;
    } else if (atMs - state.pendingFromMs >= nearingLimit.waitMinutes * minuteMs) {
      const {
        [keys.namespace]: namespace = '',
        [keys.pod]: pod = '',
        [keys.container]: container = '',
      } = row.labels;
      state.alert = {
        cluster: clusterOf(row, keys),
        namespace,
        pod,
        container,
        fromMs: atMs,
        untilMs: atMs,
        secondsLeft,
      };
      alerts.push(state.alert);
    }
  }
  for (let startMs = Math.ceil(sinceMs / searchStepMs) * searchStepMs; startMs < nowMs; startMs += dayMs) {
    const endMs = Math.min(Math.floor(nowMs / minuteMs) * minuteMs, startMs + dayMs - minuteMs);
    const ask = async (query: string, stepMs: number): Promise<readonly Series[]> =>
      (await client.range({ id: 'backtest', query, startMs, endMs, stepMs })).rows;
    const question = { ...backend, timeMs: endMs };
    const suspects = await askSuspectsSince(startMs, question);
    const pods = podNames(await askCandidates(suspects, scope, (query) => ask(query, searchStepMs)), scope);
    const runs = await readRuns(pods, question, startMs);
    for (const row of await askByName(pods, (some) => ask(limitsQuery(scope, some), minuteMs))) {
      const own = runs.get(containerKey(row, keys));
      for (const [i, atMs] of row.timesMs.entries()) {
        const secondsLeft = secondsLeftAt(own, atMs, row.values[i] as number);
        if (secondsLeft !== undefined) observe(row, atMs, secondsLeft);
      }
    }
  }
  return alerts.sort((a, b) => a.fromMs - b.fromMs);
}
