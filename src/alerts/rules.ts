import { stringify } from 'yaml';
import type { QueryScope } from '../inputs/scope.ts';
import { podUsageSources, recordedPeaks } from '../inputs/usage-sources.ts';
import type { Alert } from './alert.ts';
import { readParameters } from './classic/parameters.ts';
import { recordingGroup } from './classic/recording-rules.ts';
import { diskAlerts } from './disk-alerts.ts';
import { nodeAlerts } from './node-alerts.ts';
import type { RuleSettings } from './promql.ts';
import { serviceAlerts } from './service-alerts.ts';
import { pages } from './wording.ts';
import { workloadAlerts } from './workload-alerts.ts';

/** The alerts, the recording rules, or both as an object of the Prometheus operator. */
export const ruleFormats = ['alerts', 'recording', 'prometheusrule'] as const;
export type RuleFormat = (typeof ruleFormats)[number];

/** Rules as a YAML file. Those for a team omit the alerts about evictrank itself. */
export function ruleFile(settings: RuleSettings, format: RuleFormat): string {
  const isForTeam = settings.namespaces.length > 0;
  const group = (name: string, alerts: readonly Alert[], interval = {}) => ({
    name: `evictrank-${name}`,
    ...interval,
    rules: alerts.map((alert) => toRule(settings, alert)),
  });
  const alerts = [
    group('nodes', [...nodeAlerts(settings), ...diskAlerts(settings)]),
    // These join all pods, and their subject changes slowly.
    group('workloads', workloadAlerts(settings), { interval: '5m' }),
    ...(isForTeam ? [] : [group('service', serviceAlerts())]),
  ];
  const recording = [
    { name: 'evictrank-hourly', interval: '1h', rules: [hourlyRule(settings)] },
    recordingGroup(readParameters([])),
  ];
  if (format === 'alerts') return toYaml({ groups: alerts });
  if (format === 'recording') return toYaml({ groups: recording });
  return toYaml({
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'PrometheusRule',
    metadata: {
      name: ['evictrank', ...settings.namespaces].join('-'),
      labels: { 'app.kubernetes.io/name': 'evictrank' },
    },
    spec: { groups: isForTeam ? alerts : [...alerts, ...recording] },
  });
}

function toRule({ labels, externalUrl }: RuleSettings, definition: Alert) {
  const { alert, severity, expr, for: duration, keepFiringFor, summary, description, page } = definition;
  return {
    alert,
    expr,
    ...(duration === undefined ? {} : { for: duration }),
    keep_firing_for: keepFiringFor,
    labels: { severity, ...labels },
    annotations: {
      summary,
      description,
      runbook_url: `${externalUrl}/runbook/${alert}`,
      dashboard_url: `${externalUrl}${pages[page]}`,
    },
  };
}

/** Records the service's own queries, so that recorded and raw peaks are equal. */
function hourlyRule({ clusterLabel }: RuleSettings) {
  const keys = {
    cluster: clusterLabel,
    namespace: 'namespace',
    pod: 'pod',
    container: 'container',
    node: 'node',
    uid: 'uid',
  };
  const scope: QueryScope = { labels: { ksm: keys, cadvisor: keys, scheduler: keys }, matchers: undefined };
  return {
    record: recordedPeaks.metric,
    expr: podUsageSources.map(({ peakQuery }) => peakQuery(scope, '1h')).join('\nor\n'),
  };
}

/** Without folding lines, so that expressions stay readable. */
function toYaml(document: unknown): string {
  const body = stringify(document, { lineWidth: 0, aliasDuplicateObjects: false, blockQuote: 'literal' });
  return `# Written by \`evictrank alerts\`, which also prints rules for other addresses or for single namespaces.\n${body}`;
}
