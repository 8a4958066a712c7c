/**
 * Gives alerts the label `team` within their expressions, so that a team needs extra rules only if it has settings of its own.
 * The chart does the same.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import { withLabel } from '../../base/prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { podNameKey, workloadKey } from './promql.ts';
import type { Team, Tuning } from './tuning.ts';
import { tuned } from './tuning.ts';

/** Accepts only names and patterns of namespaces that mean the same in RE2 and JavaScript. */
export const namespacePattern = /^([a-z0-9-]|\.[*+])+$/;

const isPattern = (namespace: string): boolean => namespace.includes('.');

/** kube-system is watched if a team lists it by name. */
export function listsSystem(teams: readonly Team[]): boolean {
  return teams.some(({ namespaces }) => namespaces.includes('kube-system'));
}

interface Listing {
  readonly team: string;
  readonly pattern: string;
}

/**
 * Orders the teams' namespaces so that the last match wins. An exact name beats a pattern, and a longer pattern a shorter one.
 */
function listingsOf(teams: readonly Team[]): Listing[] {
  const patterns = teams.flatMap(({ name, namespaces }) =>
    namespaces.filter(isPattern).map((pattern) => ({ team: name, pattern })),
  );
  const names = teams.map(({ name, namespaces }) => ({
    team: name,
    pattern: namespaces.filter((one) => !isPattern(one)).join('|'),
  }));
  return [
    ...sortBy(patterns, ({ pattern }) => `${String(pattern.length).padStart(3, '0')} ${pattern}`),
    ...names.filter(({ pattern }) => pattern !== ''),
  ];
}

/** Looks up the team that lists a namespace in the settings. That team takes precedence over the team label. */
export function listedTeamLookup(teams: readonly Team[]): (namespace: string) => string | undefined {
  const listings = listingsOf(teams).map(({ team, pattern }) => ({
    team,
    pattern: new RegExp(`^(?:${pattern})$`),
  }));
  return (namespace) => listings.findLast(({ pattern }) => pattern.test(namespace))?.team;
}

/**
 * Adds the label `team` to `@expr@`. It picks one team even if replicas disagree: the current one, or else that of the last hour.
 */
const joinOf = (key: string, metric: string): string =>
  `(@expr@)\n* on (${key}) group_left (team) topk by (${key}) (1, 2 * ${metric} or last_over_time(${metric}[1h])) ^ 0\nor on (${key}) (@expr@)`;

export const teamJoins = {
  workloads: joinOf(workloadKey, metrics.workloadTeam.name),
  containers: joinOf(podNameKey, metrics.podTeam.name),
} as const;

export interface TeamAlert extends Alert {
  /** The label `team`, if the rule is only for some teams. */
  readonly team?: string | undefined;
}

/** The teams that have settings for an alert. Those with equal settings share a rule. */
export function teamsBySettings(alert: string, teams: readonly Team[]): Team[][] {
  const settingsOf = ({ overrides }: Team): string =>
    JSON.stringify(sortBy(Object.entries(overrides[alert] ?? {}), ([name]) => name));
  return [
    ...Map.groupBy(
      teams.filter(({ overrides }) => alert in overrides),
      settingsOf,
    ).values(),
  ];
}

/**
 * Returns the listings that a rule for `members` needs. The listings of other teams matter only because they take namespaces away
 * from the members, so adjacent ones are merged and get an empty team. No name is listed twice, so the members' names can come
 * last, which makes all other names adjacent.
 */
function listingsFor(members: readonly Team[], all: readonly Listing[], hasTeamLabel: boolean): Listing[] {
  const names = new Set(members.map(({ name }) => name));
  const listings: Listing[] = [];
  const ownNames: Listing[] = [];
  let mayOverlap = hasTeamLabel;
  for (const { team, pattern } of all) {
    if (names.has(team)) {
      (isPattern(pattern) ? listings : ownNames).push({ team, pattern });
      mayOverlap ||= isPattern(pattern);
    } else if (mayOverlap) {
      const before = listings.at(-1)?.team === '' ? `${listings.pop()?.pattern}|` : '';
      listings.push({ team: '', pattern: before + pattern });
    }
  }
  return [...listings, ...ownNames];
}

/** PromQL can match labels only in a selector. To filter results by team, this marks them with the temporary label `tuned`. */
const marked = 'label_replace((@expr@),\n"tuned", "yes", "team", "@teams@")';
const onMark = `on (tuned) ${withLabel('tuned', 'yes', 'vector(1)')}`;

export const teamFilters = {
  without: `${marked}\nunless ${onMark}`,
  only: withLabel('tuned', '', `${marked}\nand ${onMark}`),
} as const;

function filtered(expr: string, filter: keyof typeof teamFilters, teams: readonly Team[]): string {
  if (teams.length === 0) return expr;
  const names = teams.map(({ name }) => name.replaceAll('.', '[.]')).join('|');
  return teamFilters[filter].replace('@teams@', names).replace('@expr@', () => expr);
}

/** The general alerts, then a copy for each of the settings that teams have. */
export function teamAlerts(
  alerts: readonly Alert[],
  subject: keyof typeof teamJoins,
  { teams, teamLabel, overrides }: Tuning,
): TeamAlert[] {
  const allListings = listingsOf(teams);
  const withTeam = (expr: string, listings: readonly Listing[]): string =>
    listings.reduce(
      (inner, { team, pattern }) => `label_replace(${inner},\n"team", "${team}", "namespace", "${pattern}")`,
      teamLabel === undefined ? expr : teamJoins[subject].replaceAll('@expr@', () => expr),
    );
  const general = tuned(alerts, overrides).map((alert) => ({
    ...alert,
    expr: filtered(
      withTeam(alert.expr, allListings),
      'without',
      teams.filter((team) => alert.alert in team.overrides),
    ),
  }));
  const copies = alerts.flatMap((alert) =>
    teamsBySettings(alert.alert, teams).flatMap((members) => {
      const [first] = members as [Team];
      const listings = listingsFor(members, allListings, teamLabel !== undefined);
      return tuned([alert], overrides, first.overrides).map((copy) => ({
        ...copy,
        // promtool reports rules with equal names and labels as duplicates.
        team: members.length === 1 ? first.name : unlessOwnTeam(first.name),
        expr: filtered(withTeam(copy.expr, listings), 'only', members),
      }));
    }),
  );
  return [...general, ...copies];
}

/** A fixed label `team` must not replace the one from the expression. */
export function unlessOwnTeam(fixed: string): string {
  return `{{ with $labels.team }}{{ . }}{{ else }}${fixed}{{ end }}`;
}
