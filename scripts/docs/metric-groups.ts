import { type MetricFamily, metrics } from '../../src/show/service/metrics/catalogue.ts';

export interface MetricGroup {
  readonly title: string;
  /** Names the labels that all its metrics have. */
  readonly intro: string;
  /** Metric with its further labels, meaning. */
  readonly rows: string[][];
}

/** A metric belongs to the first subject whose labels it has. */
const subjects: readonly { readonly title: string; readonly labels: readonly string[] }[] = [
  { title: 'Pods and containers', labels: ['namespace', 'pod', 'node'] },
  { title: 'Dangers', labels: ['kind', 'node', 'namespace', 'workload_kind', 'workload'] },
  { title: 'Workloads', labels: ['namespace', 'workload_kind', 'workload'] },
  { title: 'Nodes', labels: ['node'] },
  { title: 'The cluster and the service', labels: [] },
];

/** These metrics only feed the shipped rules and panels, so the page lists them last. */
const supportingName =
  /_(cut_info|excess_info|excess_priority|lasting_\w+_ratio|adjusted_peak_ratio|leak_oom_kills|paused_time_left_seconds|warning_due|danger_headline|danger_position|ends_known_timestamp_seconds)$/;

const codeList = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');

function signatureOf({ name, type, labels }: MetricFamily, commonLabels: readonly string[]): string {
  const further = labels.filter((label) => !commonLabels.includes(label));
  const series = further.length > 0 ? `${name}{${further.join(',')}}` : name;
  return type === 'gauge' ? `\`${series}\`` : `\`${series}\` (${type})`;
}

/** The page says once that info metrics are always 1. */
const meaningOf = ({ name, help }: MetricFamily): string =>
  name.endsWith('_info') ? help.replace(/^Always 1\. /, '') : help;

export function metricGroups(): MetricGroup[] {
  const subjectOf = (metric: MetricFamily) =>
    subjects.find(({ labels }) => labels.every((label) => metric.labels.includes(label)));
  const all = Object.values<MetricFamily>(metrics);
  const supporting = all.filter(({ name }) => supportingName.test(name));
  const bySubject = subjects.map((subject) => ({
    title: subject.title,
    intro: subject.labels.length > 0 ? `Labels: ${codeList(subject.labels)}.` : 'No common labels.',
    rows: all
      .filter((metric) => subjectOf(metric) === subject && !supporting.includes(metric))
      .map((metric) => [signatureOf(metric, subject.labels), meaningOf(metric)]),
  }));
  return [
    ...bySubject,
    {
      title: 'For the shipped rules and panels',
      intro: 'Your own queries are unlikely to need these metrics.',
      rows: supporting.map((metric) => [signatureOf(metric, []), meaningOf(metric)]),
    },
  ];
}
