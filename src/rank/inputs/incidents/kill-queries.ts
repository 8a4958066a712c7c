/** Queries that find the scrapes that show an OOM kill. They return only the steps with a kill. */
import { oomKilledReason } from '../../../base/kubelet/ending-cause.ts';
import {
  labelList,
  labelMatcher,
  maxBy,
  minBy,
  overRange,
  withLabel,
} from '../../../base/prometheus/promql.ts';
import { oomEventsMetric } from '../ledger/sizing-inputs.ts';
import { labelNames, type QueryScope, series } from '../queries/scope.ts';
import { highest, ofContainer, ofPod } from '../queries/source.ts';
import { creationTime } from '../queries/substitutes.ts';
import {
  type ContainerFamily as Family,
  containerFamilies as families,
  hourlyKillsQuery,
} from './hourly-kills.ts';

/**
 * How a kill shows in the series.
 * - `restarted`: the container restarted after a kill.
 * - `ended`: a kill ended the container, and it had not restarted yet.
 * - `counted`: cAdvisor counted a kill, which may be that of a child process.
 */
export type KillSign = 'restarted' | 'ended' | 'counted';

/** One way in which kills show up in series. Its queries get matchers for some pods, and the step. */
export interface Search {
  readonly sign: KillSign;
  /** The series of the few pods that may have such kills. */
  suspects(scope: QueryScope, matchers: readonly string[]): string[];
  /** Narrows the suspects to those whose restart count may have changed during the range. */
  active?(scope: QueryScope, pods: readonly string[], range: string): string;
  /** Like `active`, but for the hour before each step. It also notices a counter that was reset. */
  activeHours?(scope: QueryScope, pods: readonly string[]): string;
  /** The number of kills in a step. After a gap in the scrapes it returns the raw counter instead, with the label `after_gap`. */
  steps(scope: QueryScope, pods: readonly string[], step: string): string;
  /** The number of kills in whole hours, which also works on downsampled data. */
  hourly?(scope: QueryScope, pods: readonly string[]): string;
  /** The value of the counter before the gap. */
  beforeGap?(scope: QueryScope, pods: readonly string[], back: LookBack): string;
}

const isOom = labelMatcher('reason', '=', oomKilledReason);
const isNotOom = labelMatcher('reason', '!=', oomKilledReason);
const reasonOf = (scope: QueryScope, family: Family, state: string, ...matchers: readonly string[]): string =>
  series(scope, `${family}_status_${state}_reason`, isOom, ...matchers);

/** The series that say that a container's last end was an OOM kill. */
export function killReasonSeries(scope: QueryScope): string[] {
  return families.flatMap((family) =>
    ['terminated', 'last_terminated'].map((state) => reasonOf(scope, family, state)),
  );
}

export const searches: readonly Search[] = [
  ...families.flatMap((family): Search[] => [
    {
      sign: 'restarted',
      suspects: (scope, matchers) =>
        ['terminated', 'last_terminated'].map((state) => reasonOf(scope, family, state, ...matchers)),
      active: (scope, pods, range) => mayHaveRestartedQuery(scope, family, pods, range),
      activeHours: (scope, pods) => changedRestartsQuery(scope, family, pods),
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

/** Selects the current sample, or the last one of a series that ended within the step. */
const inStep = (selector: string, step: string): string =>
  `${selector} or last_over_time(${selector}[${step}])`;

/**
 * `range` is how far before a step the counter's earlier value is searched. In a pod younger than `newSeconds`, it began at 0.
 */
interface LookBack {
  readonly step: string;
  readonly range: string;
  readonly newSeconds: number;
}

/** The look-back of every step, which bridges a few failed scrapes. */
const shortGap = { range: '10m', newSeconds: 300 };

function restartsBefore(scope: QueryScope, family: Family, pods: readonly string[], back: LookBack): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const isNew = `time() - ${creationTime((metric) => highest(scope, metric, ofPod, ...pods))} <= ${back.newSeconds}`;
  const none = `0 * ${maxBy(by, restarts)} and on (${labelList(labelNames(scope.labels.ksm, ofPod))}) ${isNew}`;
  return `${maxBy(by, `last_over_time(${restarts}[${back.range}] offset ${back.step})`)} or ${none}`;
}

/** Selects the containers whose restart count changed in the range, or that had no counter at its start. */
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

/** Containers whose counter changed in an hour or in the `shortGap` before it, or was missing at its start. */
function changedRestartsQuery(scope: QueryScope, family: Family, pods: readonly string[]): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const most = maxBy(by, overRange(restarts, '72m'));
  const least = minBy(by, `min_over_time(${restarts}[72m])`);
  return `${most} > 0 unless (${most} == ${least} and ${maxBy(by, `${restarts} offset 1h`)})`;
}

/** The increase of a counter, or the counter itself if it has no sample shortly before. */
function increaseQuery(now: string, before: string): string {
  return `${now} - (${before}) > 0 or ${withLabel('after_gap', 'true', `${now} > 0 unless (${before})`)}`;
}

/**
 * Selects the restarts after an OOM kill. The series of the last termination keeps that reason until the container ends again, so
 * a step in which another reason replaced it doesn't count.
 */
function restartedQuery(scope: QueryScope, family: Family, pods: readonly string[], step: string): string {
  const by = labelNames(scope.labels.ksm, ofContainer);
  const on = `on (${labelList(by)})`;
  const restarts = series(scope, `${family}_status_restarts_total`, ...pods);
  const increase = increaseQuery(
    maxBy(by, inStep(restarts, step)),
    restartsBefore(scope, family, pods, { step, ...shortGap }),
  );
  const [last, current] = [
    reasonOf(scope, family, 'last_terminated', ...pods),
    reasonOf(scope, family, 'terminated', ...pods),
  ];
  const isSet = (reason: string): string => `${maxBy(by, reason)} == 1`;
  const other = series(scope, `${family}_status_last_terminated_reason`, isNotOom, ...pods);
  // Without a staleness marker, the earlier reason stays current for minutes next to the new one.
  const stillLast = `(${isSet(last)} unless (${isSet(other)} unless ${isSet(`${other} offset ${step}`)}))`;
  const isReplaced = `(${isSet(`${last} offset ${step}`)} unless ${stillLast}) and ${on} ${restarts}`;
  return `(${increase}) and ${on} (${isSet(inStep(last, step))} unless (${isReplaced}) or ${isSet(inStep(current, step))})`;
}

/**
 * Selects the containers that a kill has just ended. A finished pod keeps its reason until it is deleted, so only the first step
 * with the reason counts.
 */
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
