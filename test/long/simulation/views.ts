/** What the command, the API and the gauges say about the same subjects, in words that can be compared. */
import type { DangerRow } from '../../../src/show/answers/incidents/dangers.ts';
import type { Topic } from './excuses.ts';

/** Such as `verdict of pod api-0` → `safe`. A view has only the statements that it can make. */
export type View = ReadonlyMap<string, string>;

export interface GaugeSample {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

export function parseGauges(text: string): GaugeSample[] {
  return [...text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)$/gm)].map(([, name = '', labels = '', value]) => ({
    name,
    labels: Object.fromEntries(
      [...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, label, own]) => [
        label,
        JSON.parse(`"${own}"`),
      ]),
    ),
    value: Number(value),
  }));
}

interface Threat {
  readonly cause?: string;
  readonly state?: string;
}

/** Gauges have no series for a pod without a threat. */
const podThreat = (one: Threat | null | undefined): string =>
  one?.state === 'tight' || one?.state === 'evicting' ? `${one.cause} ${one.state}` : 'none';

export interface JsonAnswers {
  readonly pods: Readonly<
    Record<string, { verdict: { state: string }; danger: Threat | null; now: { rank: number | null } }>
  >;
  readonly nodes: Readonly<Record<string, { danger: Threat }>>;
  readonly dangers: readonly DangerRow[];
  /** Newest first. */
  readonly kills: readonly { readonly pod: string; readonly container: string; readonly cause: string }[];
}

/** For the command's `-o json` and the API, which have the same fields. */
export function jsonView({ pods, nodes, dangers, kills }: JsonAnswers): View {
  return new Map([
    ...Object.entries(pods).flatMap(([name, { verdict, danger, now }]): [string, string][] => [
      [`verdict of pod ${name}`, verdict.state],
      [`threat of pod ${name}`, podThreat(danger)],
      [`rank of pod ${name}`, String(now.rank)],
    ]),
    ...Object.entries(nodes).map(([name, { danger }]): [string, string] => [
      `threat of node ${name}`,
      `${danger.cause} ${danger.state}`,
    ]),
    [
      'dangers',
      dangers.map(({ kind, subject, when, cause }) => `${kind} ${subject} ${when}: ${cause.name}`).join('; '),
    ],
    ...kills
      .toReversed()
      .map(({ pod, container, cause }): [string, string] => [`last kill of ${pod}/${container}`, cause]),
  ]);
}

const urgencies = ['steady', 'past', 'any_time', 'soon', 'now'];
const causesByName: Readonly<Record<string, string>> = {
  'limit or node': 'unknown',
  'its limit': 'limit',
  'node out of memory': 'node',
};

export function gaugeView(samples: readonly GaugeSample[]): View {
  const all = (name: string): GaugeSample[] => samples.filter((one) => one.name === `evictrank_${name}`);
  const subjectOf = ({ labels }: GaugeSample): string =>
    `${labels.kind} ${labels.cluster ? `${labels.cluster}/` : ''}${labels.node ?? `${labels.namespace}/${labels.workload}`}`;
  const dangers = all('danger_position')
    .toSorted((a, b) => a.value - b.value)
    .map((entry) => {
      const urgency = all('danger_urgency').find((one) => subjectOf(one) === subjectOf(entry));
      return `${subjectOf(entry)} ${urgencies[urgency?.value ?? -1]}: ${entry.labels.cause}`;
    });
  return new Map([
    ...all('pod_info').flatMap(({ labels: { pod } }): [string, string][] => {
      const own = (name: string) =>
        all(name).find(({ labels }) => labels.pod === pod && labels.basis !== 'peak');
      return [
        [`threat of pod ${pod}`, podThreat(own('pod_danger_info')?.labels)],
        [`rank of pod ${pod}`, String(own('pod_eviction_risk_rank')?.value ?? null)],
      ];
    }),
    ...all('node_danger_info').map(({ labels }): [string, string] => [
      `threat of node ${labels.node}`,
      `${labels.cause} ${labels.state}`,
    ]),
    ['dangers', dangers.join('; ')],
    ...all('workload_recent_oom_kills').map(
      ({ labels: { pod, container, cause = '' } }): [string, string] => [
        `last kill of ${pod}/${container}`,
        String(causesByName[cause]),
      ],
    ),
  ]);
}

/** The series that the rules of the alerts about nodes and kills read, the values at which they fire, and what they need. */
const alertConditions: Readonly<Record<string, readonly [(value: number) => boolean, ...Topic[]]>> = {
  evictrank_node_eviction_headroom_bytes: [(value) => value < 0, 'headroom'],
  evictrank_node_warning_due: [(value) => value === 1, 'headroom', 'growth'],
  evictrank_node_recent_evictions: [(value) => value > 0, 'evictions'],
  evictrank_workload_recent_oom_kills: [(value) => value > 0, 'history'],
  evictrank_container_limit_time_left_seconds: [() => true, 'limits', 'pods'],
};

interface FiringAlert {
  readonly alert: string;
  readonly topics: readonly Topic[];
}

export function alertsOf(samples: readonly GaugeSample[]): FiringAlert[] {
  return samples.flatMap(({ name, labels, value }) => {
    const [fires, ...topics] = alertConditions[name] ?? [];
    return fires?.(value)
      ? { alert: `${name} of ${labels.workload ?? labels.pod ?? labels.node}`, topics }
      : [];
  });
}
