import { closest } from 'fastest-levenshtein';
import { UsageError } from '../../base/foundation/errors.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import type { Alert } from './alert.ts';
import { containerAlerts } from './container-alerts.ts';
import type { RuleSettings } from './promql.ts';
import { alertsOf } from './rules.ts';
import { namespacePattern } from './teams.ts';
import { type Overrides, settingsOf, type Team, type Tuning } from './tuning.ts';
import { valueKinds } from './value-kinds.ts';
import { workloadAlerts } from './workload-alerts.ts';

export interface TuningFlags {
  /** `[TEAM.]ALERT.SETTING=VALUE` */
  readonly set?: readonly string[];
  /** `NAME=NAMESPACE,…` */
  readonly team?: readonly string[];
  readonly teamLabel?: string | undefined;
  readonly excludeNamespace?: readonly string[];
}

const settingPattern = /^(?:([^=]+)\.)?([^.=]+)\.([^.=]+)=(.*)$/;

/** @throws UsageError */
export function readTuning(flags: TuningFlags, settings: RuleSettings): Tuning {
  const listed = (flags.team ?? []).map(teamOf);
  const teamLabel = flags.teamLabel || undefined;
  const named = new Set(teamLabel ? flags.set?.flatMap((text) => settingPattern.exec(text)?.[1] ?? []) : []);
  const labeled = [...named]
    .filter((name) => listed.every((team) => team.name !== name))
    .map((name): Team => ({ name, namespaces: [], overrides: {} }));
  const tuning: Tuning = {
    teamLabel,
    overrides: {},
    teams: sortBy([...listed, ...labeled], ({ name }) => name),
    excludedNamespaces: flags.excludeNamespace ?? [],
  };
  checkTeams(tuning, settings);
  for (const text of flags.set ?? []) addOverride(text, tuning, settings);
  return tuning;
}

function teamOf(text: string): Team {
  const [, name, namespaces] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (name && namespaces) return { name, namespaces: namespaces.split(','), overrides: {} };
  throw new UsageError(`--team "${text}" must be written NAME=NAMESPACE,NAMESPACE`);
}

function checkTeams({ teams, excludedNamespaces }: Tuning, { namespaces: watched }: RuleSettings): void {
  const taken = new Set(excludedNamespaces);
  for (const [index, { name, namespaces }] of teams.entries()) {
    if (!/^[\w.-]+$/.test(name))
      throw new UsageError(
        `team "${name}" must be a label's value: letters, digits, hyphens, underscores and dots`,
      );
    if (teams[index - 1]?.name === name) {
      throw new UsageError(`--team ${name} is given twice`, {
        remedy: 'separate its namespaces with commas',
      });
    }
    for (const namespace of namespaces) {
      const subject = `namespace ${namespace} of team ${name}`;
      if (!namespacePattern.test(namespace))
        throw new UsageError(`${subject} is neither a name nor a pattern`, {
          remedy: 'use lowercase letters, digits and hyphens, and .* or .+ for any text, as in team-.*',
        });
      if (taken.has(namespace)) {
        throw new UsageError(`${subject} is excluded or already has a team`, { remedy: 'list it only once' });
      }
      if (watched.length > 0 && !watched.some((one) => new RegExp(`^${namespace}$`).test(one))) {
        throw new UsageError(`${subject} is not watched`, { remedy: `add --namespace=${namespace}` });
      }
      taken.add(namespace);
    }
  }
}

function addOverride(text: string, tuning: Tuning, settings: RuleSettings): void {
  const [, teamName, alertName, key, value = ''] = settingPattern.exec(text) ?? [];
  if (!alertName || !key) throw new UsageError(`--set "${text}" must be written [TEAM.]ALERT.SETTING=VALUE`);
  const team = tuning.teams.find(({ name }) => name === teamName);
  if (teamName !== undefined && team === undefined) {
    throw new UsageError(`team ${teamName} is unknown`, {
      remedy: `add --team=${teamName}=NAMESPACE, or --team-label`,
    });
  }
  checkValue(findAlert(alertName, settings), key, value);
  if (
    team !== undefined &&
    ![...workloadAlerts(settings), ...containerAlerts('')].some(({ alert }) => alert === alertName)
  ) {
    throw new UsageError(`${alertName} is not about workloads, so a team can't change it`, {
      remedy: `set it for all teams with --set=${alertName}.${key}=${value}`,
    });
  }
  const overrides: Overrides = (team ?? tuning).overrides;
  overrides[alertName] = { ...overrides[alertName], [key]: value };
}

function findAlert(name: string, settings: RuleSettings): Alert {
  const alerts = alertsOf(settings);
  const found = alerts.find(({ alert }) => alert === name);
  if (found !== undefined) return found;
  const names = alerts.map(({ alert }) => alert);
  throw new UsageError(`these rules have no alert ${name}`, {
    remedy: `did you mean ${names.find((one) => one.endsWith(name)) ?? closest(name, names)}?`,
  });
}

function checkValue(alert: Alert, key: string, value: string): void {
  const known = new Map(Object.entries(settingsOf(alert)));
  const setting = known.get(key);
  if (setting === undefined) {
    throw new UsageError(`${alert.alert} has no setting ${key}`, {
      remedy: `it has ${[...known.keys()].join(', ')}`,
    });
  }
  const { pattern, expected } = valueKinds[setting.kind];
  if (!new RegExp(pattern).test(value))
    throw new UsageError(`${alert.alert}.${key} "${value}" must be ${expected}`);
}
