/**
 * A cluster is its pods, not its name. If most pods of one name continue under another, with the same uids, both are one cluster.
 * Shared nodes prove nothing, but they are cheap to compare, so they decide whose pods are compared.
 */
import { compareText } from '../../../base/foundation/text.ts';
import { formatDuration, hourMs } from '../../../base/foundation/time.ts';
import {
  countBy,
  groupBy,
  labelList,
  labelMatcher,
  oneOf,
  withLabel,
} from '../../../base/prometheus/promql.ts';
import { askDownsampled, type Question } from '../queries/ask-in-parts.ts';
import { narrow, type QueryScope, series } from '../queries/scope.ts';
import { findUnusualClusters } from './unusual-clusters.ts';

/** The newest name for each earlier name of a cluster. The name '' stands for series without the label. */
export type Renames = ReadonlyMap<string, string>;

/** Different clusters can share fewer uids than this, as those of static pods or of a restored backup. */
export const fewPods = 5;

export interface NamesQuestion extends Question {
  readonly label: string;
  readonly windowMs: number;
  /** The time of each name's last series; Infinity if it has series now. */
  readonly lastMs: ReadonlyMap<string, number>;
}

interface Continuation {
  readonly name: string;
  /** The other names that had one of its nodes. It has none if it still has nodes of its own. */
  readonly neighbors: readonly string[];
  /** The names under which its pods continue. */
  readonly successors: readonly string[];
}

interface FoundRenames {
  readonly renames: Renames;
  /** The suspects that share a node with another name, which includes those that were renamed. */
  readonly withSharedNodes: readonly string[];
}

/** Each suspect costs a few queries, and each rename makes all later queries longer. */
const maxSuspects = 30;
const maxRenames = 10;

export const nodeIdentity = ({ labels }: QueryScope): string[] => [
  labels.ksm.node,
  'provider_id',
  'system_uuid',
];

/**
 * @param suspects names that have ended, or that share a node with another name now.
 * @param mixed names that stand for several clusters, and so can't be joined with one.
 * @throws PrometheusError
 */
export async function askRenames(
  suspects: readonly string[],
  mixed: readonly string[],
  question: NamesQuestion,
): Promise<FoundRenames> {
  const lastOf = (name: string): number => question.lastMs.get(name) ?? 0;
  const newestFirst = suspects.toSorted((a, b) => lastOf(b) - lastOf(a) || compareText(a, b));
  const found = await Promise.all(
    newestFirst.slice(0, maxSuspects).map((name) => askContinuation(name, question)),
  );
  const twins = found.filter(({ name, successors }) => lastOf(name) === Infinity && successors.length > 0);
  const firstMs = await askFirstTimes(
    [...new Set(twins.flatMap((one) => [one.name, ...one.successors]))],
    question,
  );
  // If one of two collectors sets no label, the cluster keeps the name that the other gives it.
  const olderFirst = (a: string, b: string): number =>
    lastOf(a) - lastOf(b) ||
    Number(b === '') - Number(a === '') ||
    (firstMs.get(a) ?? 0) - (firstMs.get(b) ?? 0) ||
    compareText(a, b);
  const steps = found.flatMap(({ name, successors }) => {
    const [next] = successors.filter((one) => olderFirst(name, one) < 0).sort(olderFirst);
    return next === undefined || mixed.includes(name) || mixed.includes(next) ? [] : [[name, next] as const];
  });
  // If two clusters continue under one name, that name is neither of them.
  const nextOf = new Map(steps.filter(([, next]) => steps.filter((step) => step[1] === next).length === 1));
  const newestOf = (name: string): string => {
    const next = nextOf.get(name);
    return next === undefined ? name : newestOf(next);
  };
  return {
    renames: new Map([...nextOf.keys()].slice(0, maxRenames).map((name) => [name, newestOf(name)])),
    withSharedNodes: found.filter(({ neighbors }) => neighbors.length > 0).map(({ name }) => name),
  };
}

/** The series of the new name may begin this much later, because the collector restarts. Later ones count if they exist now. */
const longestPauseMs = hourMs;

/** Compares the nodes and pods that a name had last with those of other names. @throws PrometheusError */
async function askContinuation(name: string, question: NamesQuestion): Promise<Continuation> {
  const { scope, label, timeMs } = question;
  const agoMs = Math.max(0, timeMs - (question.lastMs.get(name) ?? timeMs));
  const ago = (ms: number): string => (ms > 0 ? ` offset ${formatDuration(Math.ceil(ms))}` : '');
  const later = (selector: string): string =>
    agoMs === 0
      ? selector
      : `(max_over_time(${selector}[${formatDuration(longestPauseMs)}:5m]${ago(agoMs - longestPauseMs)}) or ${selector})`;
  const isOwn = labelMatcher(label, '=', name);
  const nodes = (matcher: string): string => series(scope, 'kube_node_info', matcher);
  const [otherNodes, sameNode] = [
    nodes(labelMatcher(label, '!=', name)),
    `on (${labelList(nodeIdentity(scope))})`,
  ];
  const sharing = groupBy([label], `${later(otherNodes)} and ${sameNode} ${nodes(isOwn)}${ago(agoMs)}`);
  // If one of two clusters leaves a name, it has both for five minutes. The name then still has nodes that no other has had.
  const apart = [
    `${nodes(isOwn)} and ${sameNode} ${nodes(isOwn)} offset 6m`,
    otherNodes,
    `max_over_time(${otherNodes}[1h:5m])`,
  ].join(` unless ${sameNode} `);
  const ofNeighbors = agoMs === 0 ? `${sharing} unless on () (${apart})` : sharing;
  const neighbors = (await askDownsampled('other_clusters', ofNeighbors, question)).map(
    ({ labels }) => labels[label] ?? '',
  );
  if (neighbors.length === 0) return { name, neighbors, successors: [] };

  const { namespace, pod, uid } = scope.labels.ksm;
  const identity = labelList([namespace, pod, uid]);
  // If a collector drops the uid, a generated name is as good.
  const pods = (matcher: string, read: (selector: string) => string): string =>
    groupBy(
      [label, identity],
      [[`${uid}!=""`], [`${uid}=""`, 'created_by_kind=~"ReplicaSet|DaemonSet"']]
        .map((kind) => read(series(scope, 'kube_pod_info', matcher, ...kind)))
        .join(' or '),
    );
  const own = pods(isOwn, (selector) => selector + ago(agoMs));
  const others = pods(oneOf(label, neighbors), later);
  const othersBefore = pods(oneOf(label, neighbors), (selector) => selector + ago(agoMs + longestPauseMs));
  const parts = {
    own: `count(${own})`,
    continued: `count(${own} and on (${identity}) ${others})`,
    shared: countBy([label], `${others} and on (${identity}) ${own}`),
    before: groupBy([label], `${othersBefore} and on (${identity}) ${own}`),
  };
  const query = Object.entries(parts).map(([part, expression]) => withLabel('part', part, expression));
  const rows = await askDownsampled('other_clusters', query.join(' or '), question);
  const countOf = (part: keyof typeof parts, of = ''): number =>
    rows.find(({ labels }) => labels.part === part && (labels[label] ?? '') === of)?.value ?? 0;
  const successors = neighbors.filter((other) => {
    const shared = countOf('shared', other);
    // A name that begins when another ends is evidence too. Two names that run side by side need more than a few pods.
    const isHandedOver = countOf('before', other) === 0;
    return (
      isContinued({ pods: countOf('own'), shared, elsewhere: countOf('continued') - shared }) &&
      (isHandedOver || shared >= fewPods)
    );
  });
  if (successors.length === 0) return { name, neighbors, successors };
  // Most pods also continue if the name stood for two clusters, and the larger one got a name of its own.
  const atItsEnd = { ...question, timeMs: timeMs - agoMs };
  const mixed = await findUnusualClusters(narrow(scope, [isOwn]), (text) =>
    askDownsampled('other_clusters', text, atItsEnd),
  );
  return { name, neighbors, successors: mixed.length > 0 ? [] : successors };
}

interface PodCounts {
  /** The last pods of the earlier name. */
  readonly pods: number;
  /** How many of them continue under the later name, and how many only under others. */
  readonly shared: number;
  readonly elsewhere: number;
}

/** If the pods continue under several names, the earlier name stood for several clusters. */
export function isContinued({ pods, shared, elsewhere }: PodCounts): boolean {
  return shared > pods / 2 && elsewhere < fewPods;
}

/** When each name began, to a quarter of an hour. @throws PrometheusError */
async function askFirstTimes(
  names: readonly string[],
  question: NamesQuestion,
): Promise<Map<string, number>> {
  if (names.length === 0) return new Map();
  const { scope, label, windowMs } = question;
  const times = `(${groupBy([label], series(scope, 'kube_node_info', oneOf(label, names)))} * time())`;
  const query = `min_over_time(${times}[${formatDuration(windowMs)}:15m]) or ${times}`;
  const rows = await askDownsampled('other_clusters', query, question);
  return new Map(rows.map(({ labels, value }) => [labels[label] ?? '', 1000 * value]));
}
