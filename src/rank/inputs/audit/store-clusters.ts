/** Finds the clusters in a store, and the label that names them. */
import { usualClusterLabels } from '../../../base/config/cluster-selector.ts';
import { compareText } from '../../../base/foundation/text.ts';
import { formatDuration } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { isTooLarge, PrometheusError } from '../../../base/prometheus/failures.ts';
import { countBy, groupBy, labelList, labelMatcher, withLabel } from '../../../base/prometheus/promql.ts';
import { askStateTimes } from '../ledger/store-time.ts';
import { askDownsampled, type Question } from '../queries/ask-in-parts.ts';
import { series } from '../queries/scope.ts';
import type { LabelValues } from '../refresh/audit-answers.ts';
import { askRenames, nodeIdentity, type Renames } from './renamed-clusters.ts';

/** The clusters that have series now. */
export interface CurrentClusters {
  /** The labels that may name a cluster, with the most values first. A label without values is left out. */
  readonly candidates: readonly LabelValues[];
  /** The time of each cluster's newest sample. A refresh starts with the same question, and can reuse this answer. */
  readonly times: readonly Sample[];
}

/** The clusters of the window. */
export interface StoreClusters {
  /** Undefined if no series has a label that names a cluster. */
  readonly label: string | undefined;
  /** The newest name of each cluster, also of those that have no series now. */
  readonly names: readonly string[];
  readonly renames: Renames;
}

export const noClusters: StoreClusters = { label: undefined, names: [], renames: new Map() };

/** Looks only at the configured label, if there is one. @throws PrometheusError */
export async function askCurrentClusters(
  question: Question,
  earlierLabel?: string,
): Promise<CurrentClusters> {
  const { cluster } = question.scope.labels.ksm;
  const labels =
    cluster === undefined ? [...new Set([earlierLabel ?? [], usualClusterLabels].flat())] : [cluster];
  const failures: PrometheusError[] = [];
  const times = await askStateTimes(labels, { ...question, onFailure: (error) => failures.push(error) });
  if (times.length === 0 && failures[0] !== undefined) throw failures[0];
  return { candidates: candidatesIn(times, labels), times };
}

function candidatesIn(rows: readonly Sample[], labels: readonly string[]): LabelValues[] {
  return labels
    .map((label) => ({ label, values: namesIn(rows, label).filter(Boolean) }))
    .filter(({ values }) => values.length > 0)
    .sort((a, b) => b.values.length - a.values.length);
}

export function namesIn(rows: readonly Sample[], label: string | undefined): string[] {
  return [...new Set(rows.map(({ labels }) => labels[label ?? ''] ?? ''))].sort(compareText);
}

interface WindowQuestion extends Question {
  readonly windowMs: number;
  readonly current: CurrentClusters;
  /** Most stores have no such label, and then the past is not searched. */
  readonly label: string | undefined;
}

type LabeledQuestion = WindowQuestion & { readonly label: string };

/**
 * Adds the clusters that have series in the window but none now, such as one that is off at night, and joins the names of one
 * cluster. If the store has always had one name, this is one query that reads no samples.
 * @throws PrometheusError
 */
export async function askStoreClusters(question: WindowQuestion): Promise<StoreClusters> {
  const { label } = question;
  if (label === undefined) return noClusters;
  try {
    return await askWindowClusters({ ...question, label });
  } catch (error) {
    // Some stores limit the range of a query, and would refuse this one at every attempt.
    if (!isTooLarge(error) && !(error instanceof PrometheusError && error.kind === 'bad_query')) throw error;
    return withoutPast(question);
  }
}

/** The clusters as far as the present shows them. */
export function withoutPast({ current, label }: Pick<WindowQuestion, 'current' | 'label'>): StoreClusters {
  return { ...noClusters, label, names: namesIn(current.times, label).filter(Boolean) };
}

async function askWindowClusters(question: LabeledQuestion): Promise<StoreClusters> {
  const { label, current } = question;
  const { times } = current;
  const rows = await askDownsampled('other_clusters', suspectsQuery(question), question);
  const lastMs = new Map<string, number>();
  for (const { labels, value } of rows.toSorted((a, b) => a.value - b.value))
    lastMs.set(labels[label] ?? '', 1000 * value);
  for (const name of namesIn(times, label)) lastMs.set(name, Infinity);
  const all = [...times, ...rows];
  const mixed = [...lastMs.keys()].filter((name) => {
    const own = all.filter(({ labels }) => (labels[label] ?? '') === name);
    return candidatesIn(own, usualClusterLabels).some(({ values }) => values.length > 1);
  });
  const { renames, withSharedNodes } = await askRenames(namesIn(rows, label), mixed, { ...question, lastMs });
  // Series without the label may be copies, or those of a cluster before it got its name. Only nodes of their own make them a cluster.
  const isCluster = (name: string): boolean =>
    !renames.has(name) && (name !== '' || !withSharedNodes.includes(''));
  return { label, names: [...lastMs.keys()].filter(isCluster).sort(compareText), renames };
}

/** Returns the names that have ended, each with its last time, and the current names that share a node. */
function suspectsQuery({ scope, windowMs, label, current }: LabeledQuestion): string {
  const nodes = (...matchers: string[]): string => series(scope, 'kube_node_info', ...matchers);
  const names = namesIn(current.times, label);
  const gone = nodes(...names.map((name) => labelMatcher(label, '!=', name)));
  const labels = [...new Set([label, ...usualClusterLabels])];
  // Steps of four minutes miss nothing, because a sample stays current for five.
  const ended = `max_over_time((${groupBy(labels, gone)} * time())[${formatDuration(windowMs)}:4m])`;
  if (names.length < 2) return ended;
  const node = labelList(nodeIdentity(scope));
  const twice = `${nodes()} and on (${node}) (${countBy(node, groupBy([label, node], nodes()))} > 1)`;
  return `${ended} or ${withLabel('part', 'shared', groupBy([label], twice))}`;
}

/** Returns the label if it is needed to tell the clusters apart. */
export function separatingLabel({ label, names }: StoreClusters): string | undefined {
  return names.length > 1 ? label : undefined;
}

/** Gives each row the newest name of its cluster. */
export function withNewestNames(rows: readonly Sample[], { label = '', renames }: StoreClusters): Sample[] {
  return rows.map((row) => {
    const newest = renames.get(row.labels[label] ?? '');
    return newest === undefined ? row : { ...row, labels: { ...row.labels, [label]: newest } };
  });
}
