/** When containers were OOM-killed. The queries return only the steps with a kill. */
import { formatDuration } from '../../foundation/time.ts';
import { oomKilledReason } from '../../kubelet/ending-cause.ts';
import type { Labels, Series } from '../../prometheus/client.ts';
import {
  groupBy,
  labelList,
  labelMatcher,
  maxBy,
  oneOf,
  overRange,
  withLabel,
} from '../../prometheus/promql.ts';
import {
  askByName,
  askDownsampled,
  askInParts,
  askSamples,
  fewNamesBytes,
  namesBytesFor,
  type Question,
} from '../ask-in-parts.ts';
import { hourAt, hourMs } from '../hours.ts';
import { valuesOf } from '../owner-inputs.ts';
import { type LabelKeys, labelNames, type QueryScope, series } from '../scope.ts';
import { oomEventsMetric } from '../sizing-inputs.ts';
import { highest, ofContainer, ofPod } from '../source.ts';
import { creationTime } from '../substitutes.ts';
import {
  type ContainerFamily as Family,
  containerFamilies as families,
  hourlyKillsQuery,
} from './hourly-kills.ts';

export interface KillQuestion extends Question {
  readonly sinceMs: number;
  /** Later kills are dated to seconds, earlier ones to the minute. Default: the last hour. */
  readonly exactSinceMs?: number;
  readonly namespace?: string | undefined;
  /** Only pods that match these. Gets the label with their name. */
  readonly pods?: ((label: string) => readonly string[]) | undefined;
}

/**
 * `restarted`: it restarted after a kill. `ended`: a kill ended it, and it had not restarted yet. `counted`: cAdvisor
 * counted a kill, which may be that of a child process.
 */
export type KillSign = 'restarted' | 'ended' | 'counted';

export interface KillStep {
  readonly sign: KillSign;
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string | undefined;
  readonly container: string;
  /** The end of the step in which a scrape showed it. */
  readonly atMs: number;
  readonly count: number;
  /** The scrapes before are missing, so it may be much older. */
  readonly isAfterGap?: true | undefined;
  /** The gap was at most this long. Omitted = unknown. */
  readonly gapMs?: number | undefined;
}

/** One way in which kills show. Queries get matchers for some pods, and the step. */
interface Search {
  readonly sign: KillSign;
  /** The series of the few pods that may have such kills. */
  suspects(scope: QueryScope, matchers: readonly string[]): string[];
  /** Those of some suspects in which anything happened during the range. */
  active?(scope: QueryScope, pods: readonly string[], range: string): string;
  /** The number of kills in a step. After a gap it is a counter, with the label `after_gap`. */
  steps(scope: QueryScope, pods: readonly string[], step: string): string;
  /** The same for whole hours, from downsampled data too. */
  hourly?(scope: QueryScope, pods: readonly string[]): string;
  /** That counter before the gap. */
  beforeGap?(scope: QueryScope, pods: readonly string[], back: LookBack): string;
}

const isOom = labelMatcher('reason', '=', oomKilledReason);
const reasonOf = (scope: QueryScope, family: Family, state: string, ...matchers: readonly string[]): string =>
  series(scope, `${family}_status_${state}_reason`, isOom, ...matchers);

/** The series that say that a container's last end was an OOM kill. */
export function killReasonSeries(scope: QueryScope): string[] {
  return families.flatMap((family) =>
    ['terminated', 'last_terminated'].map((state) => reasonOf(scope, family, state)),
  );
}

const searches: readonly Search[] = [
  ...families.flatMap((family): Search[] => [
    {
      sign: 'restarted',
      suspects: (scope, matchers) =>
        ['terminated', 'last_terminated'].map((state) => reasonOf(scope, family, state, ...matchers)),
      active: (scope, pods, range) => mayHaveRestartedQuery(scope, family, pods, range),
      steps: (scope, pods, step) => restartedQuery(scope, family, pods, step),
      hourly: (scope, pods) => hourlyKillsQuery(scope, family, pods),
      beforeGap: (scope, pods, back) => restartsBefore(scope, family, pods, back),
    },
    {
      sign: 'ended',
      suspects: (scope, matchers) => [reasonOf(scope, family, 'terminated', ...matchers)],
      steps: (scope, pods, step) => endedQuery(scope, family, pods, step),
    },
  ]),
  {
    sign: 'counted',
    suspects: (scope, matchers) => [
      series(scope, oomEventsMetric, `${scope.labels.cadvisor.pod}!=""`, ...matchers),
    ],
    steps: countedQuery,
    beforeGap: eventsBefore,
  },
];

const keysOf = ({ labels }: QueryScope, { sign }: Search): LabelKeys =>
  sign === 'counted' ? labels.cadvisor : labels.ksm;

const inNamespace = ({ namespace }: KillQuestion, keys: LabelKeys): string =>
  namespace === undefined ? '' : labelMatcher(keys.namespace, '=', namespace);

export interface FoundKills {
  readonly steps: readonly KillStep[];
  /** The names of the pods that show a kill in the period, although it may be older. */
  readonly suspects: ReadonlySet<string>;
}

/** First finds the few pods with kills, so that no query counts those of all containers. @throws PrometheusError */
export async function findKills(question: KillQuestion): Promise<FoundKills> {
  const { scope, timeMs, sinceMs, pods = () => [] } = question;
  const range = `${Math.ceil((timeMs - sinceMs) / 1000)}s`;
  const { ksm, cadvisor } = scope.labels;
  // Both exporters in one query, if their pods can be split alike.
  const found = await Promise.all(
    [...new Set([ksm.pod, cadvisor.pod])].map((label) =>
      askInParts(label, (part) => {
        const queries = searches.flatMap((search, i) => {
          const keys = keysOf(scope, search);
          if (keys.pod !== label) return [];
          const selectors = search.suspects(scope, [inNamespace(question, keys), ...pods(label), ...part]);
          const any = selectors.map((selector) => `${overRange(selector, range)} > 0`).join(' or ');
          return withLabel('search', String(i), groupBy([label], any));
        });
        return askDownsampled('oom_kill_history', queries.join(' or '), question);
      }),
    ),
  );
  const searched = searches.map((search, i) => {
    const own = found.flat().filter(({ labels }) => labels.search === String(i));
    return { search, names: valuesOf(own, keysOf(scope, search).pod) };
  });
  const [exact, hourly] = await Promise.all([
    Promise.all(
      searched.map(async ({ search, names }) =>
        searchPods(search, await activePods(search, names, question), question),
      ),
    ),
    Promise.all(searched.map(({ search, names }) => searchHours(search, names, question))),
  ]);
  const steps = exact.flat();
  return {
    steps: steps.concat(withoutSeenHours(hourly.flat(), steps)),
    suspects: new Set(searched.flatMap(({ names }) => names)),
  };
}

/** Kills of the whole hours in the period, each dated to the end of its hour. */
async function searchHours(
  search: Search,
  names: readonly string[],
  question: KillQuestion,
): Promise<KillStep[]> {
  const { client, scope, signal, sinceMs, timeMs, exactSinceMs = timeMs - hourMs } = question;
  const { hourly, sign } = search;
  const startMs = (Math.ceil(sinceMs / hourMs) + 1) * hourMs;
  const endMs = Math.floor(Math.min(timeMs, exactSinceMs) / hourMs) * hourMs;
  if (hourly === undefined || startMs > endMs) return [];
  const keys = keysOf(scope, search);
  const ask = async (some: readonly string[]): Promise<readonly Series[]> => {
    const query = hourly(scope, [inNamespace(question, keys), oneOf(keys.pod, some)]);
    const steps = { startMs, endMs, stepMs: hourMs, allowsDownsampled: true };
    return (await client.range({ id: 'oom_kill_history', query, ...steps, signal })).rows;
  };
  const bytes = namesBytesFor((matcher) => hourly(scope, [matcher]));
  return (await askByName(names, ask, bytes)).flatMap(({ labels, timesMs, values }) =>
    timesMs.map((atMs, i) => ({
      sign,
      ...containerIn(labels, keys),
      atMs,
      count: values[i] ?? 1,
      isAfterGap: true,
    })),
  );
}

/** Kills from whole hours count only if the single scrapes of that time show none. */
function withoutSeenHours(hourly: readonly KillStep[], exact: readonly KillStep[]): KillStep[] {
  const keyOf = ({ cluster, namespace, name, container }: KillStep, atMs: number): string =>
    [cluster, namespace, name, container, hourAt(atMs - 1)].join('/');
  // A restart, or a scrape on the hour, can put a kill into the neighboring hour.
  const seen = new Set(
    exact.flatMap((step) => [-1, 0, 1].map((side) => keyOf(step, step.atMs + side * shortPeriodMs))),
  );
  return hourly.filter((step) => !seen.has(keyOf(step, step.atMs)));
}

/** The service asks about the last few minutes at each refresh. */
const shortPeriodMs = 10 * 60_000;

/** A pod stays a suspect for as long as its last end was a kill. In a short period, most have had no other. */
async function activePods(search: Search, names: string[], question: KillQuestion): Promise<string[]> {
  const { scope, timeMs, sinceMs } = question;
  const { active } = search;
  if (active === undefined || timeMs - sinceMs > shortPeriodMs) return names;
  const keys = keysOf(scope, search);
  const range = `${Math.ceil((timeMs - minuteOf(sinceMs)) / 1000)}s`;
  const found = await askByName(names, (some) =>
    askSamples(
      'oom_kill_history',
      active(scope, [inNamespace(question, keys), oneOf(keys.pod, some)], range),
      question,
    ),
  );
  return valuesOf(found, keys.pod);
}

async function searchPods(
  search: Search,
  names: readonly string[],
  question: KillQuestion,
): Promise<KillStep[]> {
  const { client, scope, signal } = question;
  const keys = keysOf(scope, search);
  const steps: KillStep[] = [];
  for (const stretch of stretchesOf(question)) {
    const step = formatDuration(stretch.stepMs);
    const ask = async (some: readonly string[]): Promise<readonly Series[]> => {
      const query = search.steps(scope, [inNamespace(question, keys), oneOf(keys.pod, some)], step);
      return (await client.range({ id: 'oom_kill_history', query, ...stretch, signal })).rows;
    };
    for (const { labels, timesMs, values } of await askByName(names, ask, fewNamesBytes)) {
      const container = containerIn(labels, keys);
      const isAfterGap = labels.after_gap === undefined ? undefined : true;
      for (const [i, timeMs] of timesMs.entries()) {
        const value = values[i] ?? 1;
        // Older VictoriaMetrics repeat a point for the last 30 s. If it is a second kill, a later search finds it.
        const isLatest = timeMs > question.timeMs - coarseStepMs;
        if (isLatest && stretch.stepMs === fineStepMs && timesMs[i - 1] === timeMs - fineStepMs) continue;
        const gap = isAfterGap && (await askBeforeGap(search, labels, step, { ...question, timeMs }));
        const before = isAfterGap ? gap?.count : 0;
        const atMs = Math.min(timeMs, question.timeMs);
        if (before !== undefined && value > before)
          steps.push({
            sign: search.sign,
            ...container,
            atMs,
            count: value - before,
            isAfterGap,
            gapMs: gap?.gapMs,
          });
      }
    }
  }
  return steps;
}

function containerIn(
  labels: Labels,
  keys: LabelKeys,
): Pick<KillStep, 'cluster' | 'namespace' | 'name' | 'uid' | 'container'> {
  return {
    cluster: keys.cluster === undefined ? undefined : (labels[keys.cluster] ?? ''),
    namespace: labels[keys.namespace] ?? '',
    name: labels[keys.pod] ?? '',
    uid: labels[keys.uid],
    container: labels[keys.container] ?? '',
  };
}

interface BeforeGap {
  readonly count: number;
  readonly gapMs?: number | undefined;
}

/** Undefined if the series has no earlier samples, so that its kills can't be dated. */
async function askBeforeGap(
  search: Search,
  { after_gap: _, ...labels }: Labels,
  step: string,
  question: Question,
): Promise<BeforeGap | undefined> {
  const keys = keysOf(question.scope, search);
  const pod = [keys.namespace, keys.pod].map((label) => labelMatcher(label, '=', labels[label] ?? ''));
  for (const gap of [hourGap, longGap]) {
    const query = search.beforeGap?.(question.scope, pod, { step, ...gap });
    if (query === undefined) return { count: 0 };
    const samples = await askSamples('oom_kill_history', query, question);
    const own = samples.find((one) =>
      Object.entries(labels).every(([label, value]) => one.labels[label] === value),
    );
    if (own !== undefined) return { count: own.value, gapMs: gap === hourGap ? hourMs : undefined };
  }
  return undefined;
}

interface Stretch {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

const coarseStepMs = 60_000;
/** Short enough to see every scrape. */
const fineStepMs = 5_000;
/** Prometheus returns at most 11,000 points per series. */
const longestStretchMs = 10_800 * coarseStepMs;

/** The steps of a search begin after this time. */
export const minuteOf = (timeMs: number): number => timeMs - (timeMs % coarseStepMs);

/** Steps that cover the period once. They are multiples of their length, because a query frontend may round other times. */
function stretchesOf({ sinceMs, timeMs, exactSinceMs = timeMs - hourMs }: KillQuestion): Stretch[] {
  const fineFromMs = minuteOf(Math.max(sinceMs, Math.min(timeMs, exactSinceMs)));
  const endMs = Math.ceil(timeMs / fineStepMs) * fineStepMs;
  const stretches = [{ startMs: fineFromMs + fineStepMs, endMs, stepMs: fineStepMs }];
  for (let fromMs = minuteOf(sinceMs); fromMs < fineFromMs; fromMs += longestStretchMs) {
    const untilMs = Math.min(fineFromMs, fromMs + longestStretchMs);
    stretches.push({ startMs: fromMs + coarseStepMs, endMs: untilMs, stepMs: coarseStepMs });
  }
  return stretches.filter((stretch) => stretch.startMs <= stretch.endMs);
}

/** Includes a series that ended within the step. */
const inStep = (selector: string, step: string): string =>
  `${selector} or last_over_time(${selector}[${step}])`;

/** How far before a step a counter is looked for. A pod that is younger than `newSeconds` began at 0. */
interface LookBack {
  readonly step: string;
  readonly range: string;
  readonly newSeconds: number;
}

/** Failed scrapes are bridged at each step. */
const shortGap = { range: '10m', newSeconds: 300 };
/** A kill in a gap of up to this length is recent enough for an alert. */
const hourGap = { range: '1h', newSeconds: 3_600 };
/** That would read too many samples for an exporter that was down, so only the step after it looks this far. */
const longGap = { range: '1d', newSeconds: 86_400 };

function restartsBefore(scope: QueryScope, family: Family, pods: readonly string[], back: LookBack): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const isNew = `time() - ${creationTime((metric) => highest(scope, metric, ofPod, ...pods))} <= ${back.newSeconds}`;
  const none = `0 * ${maxBy(by, restarts)} and on (${labelList(labelNames(scope.labels.ksm, ofPod))}) ${isNew}`;
  return `${maxBy(by, `last_over_time(${restarts}[${back.range}] offset ${back.step})`)} or ${none}`;
}

/** Includes containers without a counter at the start of the range. */
function mayHaveRestartedQuery(
  scope: QueryScope,
  family: Family,
  pods: readonly string[],
  range: string,
): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const most = maxBy(by, overRange(restarts, range));
  return `${most} unless ${most} == ${maxBy(by, `${restarts} offset ${range}`)}`;
}

/** The increase of a counter, or the counter itself if it has no sample shortly before. */
function increaseQuery(now: string, before: string): string {
  return `${now} - (${before}) > 0 or ${withLabel('after_gap', 'true', `${now} > 0 unless (${before})`)}`;
}

/** The reason alone is not enough: it stays until the container ends again, which may be the restart of this step. */
function restartedQuery(scope: QueryScope, family: Family, pods: readonly string[], step: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const on = `on (${labelList(by)})`;
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const increase = increaseQuery(
    maxBy(by, inStep(restarts, step)),
    restartsBefore(scope, family, pods, { step, ...shortGap }),
  );
  const [last, current] = [reasonOf(scope, family, 'last_terminated'), reasonOf(scope, family, 'terminated')];
  const isSet = (reason: string): string => `${maxBy(by, reason)} == 1`;
  const isReplaced = `(${isSet(`${last} offset ${step}`)} unless ${isSet(last)}) and ${on} ${restarts}`;
  return `(${increase}) and ${on} (${isSet(inStep(last, step))} unless (${isReplaced}) or ${isSet(inStep(current, step))})`;
}

/** A finished pod keeps its reason until it is deleted, so only the first step counts. */
function endedQuery(scope: QueryScope, family: Family, pods: readonly string[], step: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const reason = reasonOf(scope, family, 'terminated', ...pods);
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const hasRestarted = `${maxBy(by, restarts)} unless ${maxBy(by, reason)} == 1`;
  const wasEnded = `${maxBy(by, `last_over_time(${reason}[10m] offset ${step})`)} == 1`;
  const isSameRun = `${wasEnded} unless ${maxBy(by, `changes(${restarts}[11m])`)} > 0`;
  const ended = `${maxBy(by, inStep(reason, step))} == 1 unless (${hasRestarted}) unless (${isSameRun}) unless (${maxBy(by, `${reason} offset ${step}`)} == 1)`;
  const wasSeen = restartsBefore(scope, family, pods, { step, ...shortGap });
  return `${ended} and (${wasSeen}) or ignoring (after_gap) ${withLabel('after_gap', 'true', ended)}`;
}

/** Each start of a container has a cgroup, and so a counter, of its own. */
const byCgroup = ({ labels }: QueryScope): (string | undefined)[] =>
  labelNames(labels.cadvisor, ['cluster', 'namespace', 'pod', 'container', 'id']);

function eventsBefore(scope: QueryScope, pods: readonly string[], { range, step }: LookBack): string {
  const events = series(scope, oomEventsMetric, ...pods);
  return maxBy(byCgroup(scope), `last_over_time(${events}[${range}] offset ${step})`);
}

function countedQuery(scope: QueryScope, pods: readonly string[], step: string): string {
  const now = maxBy(byCgroup(scope), series(scope, oomEventsMetric, ...pods));
  return increaseQuery(now, eventsBefore(scope, pods, { step, ...shortGap }));
}
