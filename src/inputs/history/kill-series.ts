/** When containers were OOM-killed. The queries return only the steps with a kill. */
import { oomKilledReason } from '../../kubelet/ending-cause.ts';
import type { Labels, Series } from '../../prometheus/client.ts';
import { groupBy, labelList, labelMatcher, maxBy, oneOf, overRange } from '../../prometheus/promql.ts';
import { askByName, askInParts, askSamples, type Question } from '../ask-in-parts.ts';
import { hourMs } from '../hours.ts';
import { valuesOf } from '../owner-inputs.ts';
import { type LabelKeys, labelNames, type QueryScope, series } from '../scope.ts';
import { oomEventsBy, oomEventsMetric } from '../sizing-inputs.ts';
import { highest, ofContainer, ofPod } from '../source.ts';
import { creationTime } from '../substitutes.ts';

export interface KillQuestion extends Question {
  readonly sinceMs: number;
  readonly namespace?: string | undefined;
}

/**
 * `restarted`: it restarted after a kill. `ended`: a kill ended it, and it had not restarted yet. `counted`: cAdvisor
 * counted a kill, which may be that of a child process.
 */
export type KillSign = 'restarted' | 'ended' | 'counted';

export interface KillStep {
  readonly sign: KillSign;
  readonly keys: LabelKeys;
  readonly labels: Labels;
  /** The end of the step in which a scrape showed it. */
  readonly atMs: number;
  readonly count: number;
}

interface Stretch {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

const families = ['kube_pod_container', 'kube_pod_init_container'] as const;
type Family = (typeof families)[number];

const isOom = labelMatcher('reason', '=', oomKilledReason);
const coarseStepMs = 60_000;
/** For the last hour. Short enough to see every scrape. */
const fineStepMs = 5_000;
/** Prometheus returns at most 11,000 points per series. */
const longestStretchMs = 10_800 * coarseStepMs;
/** A query repeats the names seven times, and VictoriaMetrics rejects queries over 16 KiB. */
const mostNames = 25;

/** First finds the few pods with kills, so that no query reads the period of all containers. @throws PrometheusError */
export async function collectKillSteps(question: KillQuestion): Promise<KillStep[]> {
  const { client, scope, signal, timeMs, sinceMs, namespace } = question;
  const { ksm, cadvisor } = scope.labels;
  const range = `${Math.ceil((timeMs - sinceMs) / 1000)}s`;
  const within = (keys: LabelKeys): string =>
    namespace === undefined ? '' : labelMatcher(keys.namespace, '=', namespace);
  const namesOf = async (keys: LabelKeys, query: (part: readonly string[]) => string): Promise<string[]> =>
    valuesOf(
      await askInParts(keys.pod, (part) =>
        askSamples('oom_kill_history', groupBy([keys.pod], query([within(keys), ...part])), question),
      ),
      keys.pod,
    );
  async function look(
    sign: KillSign,
    names: readonly string[],
    query: (pods: readonly string[], step: string) => string,
  ): Promise<KillStep[]> {
    const keys = sign === 'counted' ? cadvisor : ksm;
    const rows: Series[] = [];
    for (let i = 0; i < names.length; i += mostNames) {
      for (const stretch of stretchesOf(question)) {
        const found = await askByName(names.slice(i, i + mostNames), async (some) => {
          const text = query([within(keys), oneOf(keys.pod, some)], `${stretch.stepMs / 1000}s`);
          return (await client.range({ id: 'oom_kill_history', query: text, ...stretch, signal })).rows;
        });
        rows.push(...found);
      }
    }
    return rows.flatMap(({ labels, timesMs, values }) =>
      timesMs.map((atMs, i) => ({ sign, keys, labels, atMs: Math.min(atMs, timeMs), count: values[i] ?? 1 })),
    );
  }
  const ofFamilies = families.map(async (family) => {
    const namesWith = (state: string): Promise<string[]> =>
      namesOf(
        ksm,
        (part) =>
          `${overRange(series(scope, `${family}_status_${state}_reason`, isOom, ...part), range)} == 1`,
      );
    const [ended, endedBefore] = await Promise.all([namesWith('terminated'), namesWith('last_terminated')]);
    const names = [...new Set([...ended, ...endedBefore])];
    const steps = await Promise.all([
      look('restarted', names, (pods, step) => restartedQuery(scope, family, pods, step)),
      look('ended', ended, (pods, step) => endedQuery(scope, family, pods, step)),
    ]);
    return steps.flat();
  });
  const counted = namesOf(
    cadvisor,
    (part) => `${series(scope, oomEventsMetric, `${cadvisor.pod}!=""`, ...part)} > 0`,
  ).then((names) => look('counted', names, (pods, step) => countedQuery(scope, pods, step)));
  return (await Promise.all([...ofFamilies, counted])).flat();
}

/** Steps that cover the period once. They are multiples of their length, because a query frontend may round other times. */
function stretchesOf({ sinceMs, timeMs }: KillQuestion): Stretch[] {
  const minuteOf = (ms: number): number => ms - (ms % coarseStepMs);
  const fineFromMs = minuteOf(Math.max(sinceMs, timeMs - hourMs));
  const endMs = Math.ceil(timeMs / fineStepMs) * fineStepMs;
  const stretches = [{ startMs: fineFromMs + fineStepMs, endMs, stepMs: fineStepMs }];
  for (let fromMs = minuteOf(sinceMs); fromMs < fineFromMs; fromMs += longestStretchMs) {
    const untilMs = Math.min(fineFromMs, fromMs + longestStretchMs);
    stretches.push({ startMs: fromMs + coarseStepMs, endMs: untilMs, stepMs: coarseStepMs });
  }
  return stretches;
}

/** Includes a series that ended within the step. */
const inStep = (selector: string, step: string): string =>
  `${selector} or last_over_time(${selector}[${step}])`;

/** A pod that is first scraped within this time had no restarts before. */
const newPodSeconds = 300;

/** The reason alone is not enough: it stays until the container ends again. */
function restartedQuery(scope: QueryScope, family: Family, pods: readonly string[], step: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const now = maxBy(by, inStep(restarts, step));
  const isNew = `time() - ${creationTime((metric) => highest(scope, metric, ofPod, ...pods))} <= ${newPodSeconds}`;
  const none = `0 * ${maxBy(by, restarts)} and on (${labelList(labelNames(scope.labels.ksm, ofPod))}) ${isNew}`;
  // Bridges failed scrapes, during which the container may have restarted.
  const before = maxBy(by, `last_over_time(${restarts}[10m] offset ${step})`);
  const reason = (state: string): string =>
    `${maxBy(by, inStep(series(scope, `${family}_status_${state}_reason`, isOom), step))} == 1`;
  return `${now} - (${before} or ${none}) > 0 and (${reason('last_terminated')} or ${reason('terminated')})`;
}

/** A finished pod keeps its reason until it is deleted, so only the first step counts. */
function endedQuery(scope: QueryScope, family: Family, pods: readonly string[], step: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const reason = series(scope, `${family}_status_terminated_reason`, isOom, ...pods);
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const hasRestarted = `${maxBy(by, restarts)} unless ${maxBy(by, reason)} == 1`;
  const wasEnded = `${maxBy(by, `last_over_time(${reason}[10m] offset ${step})`)} == 1`;
  const isSameRun = `${wasEnded} unless ${maxBy(by, `changes(${restarts}[11m])`)} > 0`;
  return `${maxBy(by, inStep(reason, step))} == 1 unless (${hasRestarted}) unless (${isSameRun}) unless (${maxBy(by, `${reason} offset ${step}`)} == 1)`;
}

function countedQuery(scope: QueryScope, pods: readonly string[], step: string): string {
  const events = series(scope, oomEventsMetric, ...pods);
  const by = labelList(labelNames(scope.labels.cadvisor, ['cluster', 'namespace', 'pod', 'container']));
  return oomEventsBy(by, `${events} - ${events} offset ${step} > 0`);
}
