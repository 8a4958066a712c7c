import { parse } from 'yaml';
import { containerAlerts } from '../../src/show/alerts/container-alerts.ts';
import { coveringAlerts, killAlert } from '../../src/show/alerts/default-lines.ts';
import { dashboards } from '../../src/show/alerts/links.ts';
import { watchedNamespaces } from '../../src/show/alerts/promql.ts';
import { ruleLimits } from '../../src/show/alerts/rule-limits.ts';
import { alertsOf, defaultRuleSettings, ruleFile, toRule } from '../../src/show/alerts/rules.ts';
import { namespacePattern, teamFilters, teamJoins } from '../../src/show/alerts/teams.ts';
import { commonSettings } from '../../src/show/alerts/tuning.ts';
import { valueKinds } from '../../src/show/alerts/value-kinds.ts';
import { workloadAlerts } from '../../src/show/alerts/workload-alerts.ts';

interface PrintedGroup {
  readonly rules: readonly Readonly<Record<'alert' | 'record' | 'expr', string | undefined>>[];
}

/** The expressions that depend on `labels.cluster`, by the name of their rule. */
function withClusterLabel(namespaces: readonly string[]): Record<string, string> {
  const clusterLabel = '@cluster@';
  const groups: PrintedGroup[] = parse(
    ruleFile({ ...defaultRuleSettings, namespaces, clusterLabel }, 'prometheusrule'),
  ).spec.groups;
  return Object.fromEntries(
    groups
      .flatMap(({ rules }) => rules)
      .filter(({ expr }) => expr?.includes(clusterLabel))
      .map(({ alert, record, expr }) => [alert ?? record, expr]),
  );
}

/** alerts/chart-template.json: what the chart needs to check and apply the settings of alerts. */
export function chartTemplate(): string {
  const settings = defaultRuleSettings;
  const thresholds = alertsOf(settings).flatMap((one) =>
    one.thresholds ? [[one.alert, one.thresholds]] : [],
  );
  const template = {
    comment: 'Written by `npm run build:alerts` for the Helm chart. Not a rule file.',
    valueKinds,
    commonSettings,
    coveringAlerts,
    killAlert,
    thresholds: Object.fromEntries(thresholds),
    teamJoins,
    teamFilters,
    ruleLimits,
    withClusterLabel: { all: withClusterLabel([]), some: withClusterLabel(['TEAM', 'NAMESPACES']) },
    namespacePattern: namespacePattern.source,
    dashboards: Object.fromEntries(alertsOf(settings).map(({ alert, page }) => [alert, dashboards[page]])),
    defaultMatcher: watchedNamespaces(settings),
    workloadRules: workloadAlerts(settings, '@namespaces@').map((alert) => toRule(settings, alert)),
    containerRules: containerAlerts('@namespaces@').map((alert) => toRule(settings, alert)),
  };
  return `${JSON.stringify(template, null, 2)}\n`;
}
