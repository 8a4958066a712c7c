/** What the two ratio alerts would report. It reads the service's gauges and the rules' thresholds. */

import { mebibyte } from '../../base/foundation/byte-units.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { hourMs, parseDurationMs } from '../../base/foundation/time.ts';
import { teamOf } from '../../rank/cluster/workloads/teams.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { clusterField } from '../answers/schema.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import {
  type AppliedRule,
  alertCandidates,
  type Candidate,
  type Firing,
  highestPriority,
  judgeBelowRequest,
  judgeOverRequest,
  type Silence,
  valueOfGauge,
} from '../service/metrics/ratio-conditions.ts';
import type { Alert } from './alert.ts';
import { modesOf } from './default-lines.ts';
import type { RuleSettings } from './promql.ts';
import { listedTeamLookup, listsSystem } from './teams.ts';
import type { Overrides, Tuning } from './tuning.ts';
import { givenSettings } from './tuning.ts';
import { belowRequestAlert, overRequestAlert, workloadAlerts } from './workload-alerts.ts';

export interface PreviewedWorkload {
  readonly cluster?: string | undefined;
  readonly namespace: string;
  readonly workloadKind: string;
  readonly workload: string;
  /** Peak / today's request; undefined without one. */
  readonly ratio: number | undefined;
}

export interface SilentWorkload extends PreviewedWorkload {
  readonly reason: Silence;
}

export interface PreviewedAlert extends PreviewedWorkload, Firing {
  readonly alert: string;
  readonly severity: string;
  /** The share that the rule compares with `share` or `timeOver`. */
  readonly lastingRatio: number | undefined;
  /** True if `lastingRatio` covers only the last five hours, because each of them peaked at twice the request or more. */
  readonly isLargeExcess: boolean;
  /** True if `lastingRatio` is the share of the last seven days that peaked at twice the request or more. */
  readonly isRecurringExcess: boolean;
  readonly threshold: number;
  readonly excessTimeRatio: number | undefined;
  readonly timeOverRequestRatio: number | undefined;
  readonly priority: number | undefined;
  readonly requestBytes: number | undefined;
  readonly advisedRequestBytes: number | undefined;
}

export interface TeamPreview {
  readonly team: string | undefined;
  readonly workloads: number;
  readonly alerts: readonly PreviewedAlert[];
  /** The workloads that peaked over their request, but raise no alert. */
  readonly notAlerted: readonly SilentWorkload[];
  /** How many workloads would be reported as over their request with another `ratio`. */
  readonly atOtherRatios: readonly { readonly ratio: number; readonly alerts: number }[];
}

export const otherRatios = [1.25, 1.5, 2] as const;

const units: Readonly<Record<string, number>> = { Mi: mebibyte, Gi: 1024 * mebibyte };

interface NamedRule extends AppliedRule {
  readonly alert: string;
  readonly severity: string;
}

interface TeamCandidate extends Candidate {
  readonly team: string | undefined;
}

function applied(alert: Alert, overrides: readonly Overrides[]): NamedRule {
  const given = givenSettings(alert.alert, overrides);
  const hoursOf = (name: 'for' | 'keepFiringFor'): number =>
    (parseDurationMs(given[name] ?? alert[name] ?? '') ?? 0) / hourMs;
  return {
    alert: alert.alert,
    severity: given.severity ?? alert.severity,
    isEnabled: given.enabled !== 'false',
    modes: modesOf(given),
    waitHours: hoursOf('for'),
    holdHours: hoursOf('keepFiringFor'),
    threshold(name) {
      const text = given[name] ?? alert.thresholds?.[name]?.default ?? '';
      return Number.parseFloat(text) * (units[text.slice(-2)] ?? 1);
    },
  };
}

function named({ summary: { workload, peakBytes = 0, requestBytes } }: Candidate): PreviewedWorkload {
  return {
    ...clusterField(workload.cluster),
    namespace: workload.namespace,
    workloadKind: workload.kind,
    workload: workload.name,
    ratio: requestBytes ? peakBytes / requestBytes : undefined,
  };
}

function previewed(
  candidate: Candidate,
  { alert, severity, threshold }: NamedRule,
  firing: Firing,
): PreviewedAlert {
  const { requestBytes, hourly, excess } = candidate.summary;
  return {
    alert,
    severity,
    ...named(candidate),
    ...firing,
    threshold: threshold('ratio'),
    excessTimeRatio: hourly?.excessTimeRatio,
    timeOverRequestRatio: hourly?.timeOverRequestRatio,
    lastingRatio: (firing.reason === 'hours' ? excess?.byHours : excess?.byTime)?.ratio,
    isLargeExcess: firing.reason === 'time' && excess?.byTime?.isLarge === true,
    isRecurringExcess: firing.reason === 'time' && excess?.byTime?.isRecurring === true,
    priority:
      firing.reason === 'priority'
        ? highestPriority(candidate)
        : valueOfGauge(metrics.workloadExcessPriority, candidate),
    requestBytes,
    advisedRequestBytes: candidate.advisedBytes,
  };
}

function candidatesOf(
  snapshot: Snapshot,
  { namespaces }: RuleSettings,
  { teams, teamLabel, excludedNamespaces }: Tuning,
): TeamCandidate[] {
  const listedTeam = listedTeamLookup(teams);
  const isWatched = (name: string): boolean =>
    namespaces.length > 0 ? namespaces.includes(name) : name !== 'kube-system' || listsSystem(teams);
  return alertCandidates(snapshot)
    .filter(
      ({ summary: { workload } }) =>
        isWatched(workload.namespace) && !excludedNamespaces.includes(workload.namespace),
    )
    .map((one) => ({
      ...one,
      team:
        listedTeam(one.summary.workload.namespace) ?? (teamLabel && teamOf(snapshot, one.summary.workload)),
    }));
}

export const highestFirst = ({ ratio = Infinity }: PreviewedWorkload): number => -ratio;

/** An alert that fires only because a priority is unknown may end once its value is given, so it comes last. */
const certainFirst = (alert: PreviewedAlert): number =>
  alert.reason === 'priority' && alert.priority === undefined ? Infinity : highestFirst(alert);

/** Returns one preview per team, sorted by name. Workloads without a team come last. */
export function previewAlerts(snapshot: Snapshot, settings: RuleSettings, tuning: Tuning): TeamPreview[] {
  const alerts = workloadAlerts(settings).filter(
    ({ alert }) => alert === overRequestAlert || alert === belowRequestAlert,
  );
  function judge(
    judged: readonly TeamCandidate[],
    more: Overrides = {},
  ): Pick<TeamPreview, 'alerts' | 'notAlerted'> {
    const firing: PreviewedAlert[] = [];
    const silent: SilentWorkload[] = [];
    for (const candidate of judged) {
      const ofTeam = tuning.teams.find(({ name }) => name === candidate.team)?.overrides ?? {};
      for (const alert of alerts) {
        const rule = applied(alert, [tuning.overrides, ofTeam, more]);
        const result = (alert.alert === overRequestAlert ? judgeOverRequest : judgeBelowRequest)(
          candidate,
          rule,
        );
        if (typeof result === 'string') silent.push({ ...named(candidate), reason: result });
        else if (result !== undefined) firing.push(previewed(candidate, rule, result));
      }
    }
    return { alerts: sortBy(firing, certainFirst), notAlerted: sortBy(silent, highestFirst) };
  }
  const byTeam = Map.groupBy(
    candidatesOf(snapshot, settings, tuning),
    ({ team }) => team ?? settings.labels.team ?? '',
  );
  const teams = [...byTeam].map(([team, teamCandidates]) => ({
    team: team || undefined,
    workloads: teamCandidates.length,
    ...judge(teamCandidates),
    atOtherRatios: otherRatios.map((ratio) => ({
      ratio,
      alerts: judge(teamCandidates, { [overRequestAlert]: { ratio: String(ratio) } }).alerts.filter(
        ({ alert }) => alert === overRequestAlert,
      ).length,
    })),
  }));
  return sortBy(teams, ({ team }) => team);
}
