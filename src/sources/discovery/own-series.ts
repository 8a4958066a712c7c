/** Finds the series of one cluster in a store that may have several, or only others. */

import { targetLabel, usualClusterLabels } from '../../base/config/cluster-selector.ts';
import { EvictrankError } from '../../base/foundation/errors.ts';
import { count, enumerate } from '../../base/foundation/words.ts';
import type { ClusterIdentity, KnownPod } from '../../base/kubernetes/cluster-identity.ts';
import type { Sample } from '../../base/prometheus/client.ts';
import { countBy, labelMatcher, oneOf } from '../../base/prometheus/promql.ts';
import { joiningSameQueries } from '../../base/prometheus/together.ts';
import { inputCatalogue } from '../../rank/inputs/catalogue/catalogue.ts';
import { askSamples, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { type LabelKeys, narrow, series } from '../../rank/inputs/queries/scope.ts';
import { valuesOf } from '../../rank/inputs/workloads/owner-inputs.ts';

/** The store answers, but its data cannot be used for this cluster. */
export class WrongStoreError extends EvictrankError {
  override readonly name = 'WrongStoreError';
}

export interface OwnSeries {
  /** The label matchers that exclude the series of other clusters. */
  readonly matchers: readonly string[];
  /** Nodes that the matchers select, but the cluster doesn't have. */
  readonly strangers: readonly string[];
  /** Says which pods the store lacks, if it lacks many, as a team's Prometheus does. */
  readonly shortfall?: string | undefined;
}

/** The series whose pod name matches a pod of this cluster. They are `foreign` if they belong to another pod with that name. */
interface Namesakes {
  readonly own: readonly Sample[];
  readonly foreign: readonly Sample[];
}

type Label = readonly [name: string, value: string];

const usageMetrics = ['container_memory_working_set_bytes', 'pod_memory_working_set_bytes'];
/** The series of a deleted pod may outlive it by this long. */
const overlapMs = 600_000;
/**
 * Nodes that were just deleted still have series. Above this share of unknown nodes, `mayBeDeleted` needs evidence of a deletion.
 */
const maxStrangersRatio = 0.2;
/** A pod that is younger than this may not have reached the store yet. */
const scrapedAfterMs = 600_000;
/** A store of the whole cluster may still leave out a namespace, or miss a pod that has just ended. */
const maxLackingRatio = 0.25;

/** @throws WrongStoreError, PrometheusError */
export async function findOwnSeries(identity: ClusterIdentity, question: Question): Promise<OwnSeries> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const clusterLabels = [...new Set([keys.cluster ?? 'cluster', ...usualClusterLabels])];
  const namesakes = await askNamesakes(identity.pods, question);
  // Without UIDs, a pod of another cluster may match by chance.
  const clusters = Map.groupBy(namesakes.own, ({ labels }) =>
    clusterLabels.map((name) => labels[name]).join(),
  );
  const [clusterSamples] = [...clusters.values()].sort((a, b) => b.length - a.length);
  if (clusterSamples === undefined) throw await whyMissing(question);

  const common = commonLabels(clusterSamples, clusterLabels, keys);
  const nodeQuery = countBy(
    [keys.node, 'instance', ...common.map(([name]) => name)],
    series(scope, 'kube_node_info'),
  );
  const [shared, allNodes] = await Promise.all([
    askSharedLabels(clusterSamples, { common, clusterLabels }, question),
    askSamples('discovery_nodes', nodeQuery, question),
  ]);
  let nodes = allNodes;
  let { foreign } = namesakes;
  const matchers: string[] = [];
  for (const label of shared) {
    const [name, value] = label;
    // Another cluster may have series only in the past, so a label that names the cluster always becomes a matcher.
    const isName = clusterLabels.includes(name) && value !== '';
    if (!isName && nodes.every(has(label))) continue;
    matchers.push(labelMatcher(name, '=', value));
    nodes = nodes.filter(has(label));
    foreign = foreign.filter(has(label));
  }

  const strangers = valuesOf(nodes, keys.node).filter((name) => !identity.nodes.has(name));
  const selected = { ...question, scope: narrow(scope, matchers) };
  if (foreign.length === 0 && (await mayBeDeleted(strangers, nodes, selected)))
    return { matchers, strangers, shortfall: shortfallOf(identity.pods, clusterSamples, question) };
  const others =
    foreign.length > 0
      ? `other pods named ${enumerate([...new Set(foreign.map((sample) => podName(sample, keys)))])}`
      : `nodes that this cluster does not have: ${enumerate(strangers)}`;
  throw new WrongStoreError(`it seems to mix several clusters, because it has ${others}`, {
    remedy: 'select this cluster with --prometheus.selector',
  });
}

function shortfallOf(
  pods: readonly KnownPod[],
  found: readonly Sample[],
  { scope, timeMs }: Question,
): string | undefined {
  const names = new Set(found.map((sample) => podName(sample, scope.labels.ksm)));
  const expected = pods.filter(({ startedAtMs }) => startedAtMs < timeMs - scrapedAfterMs);
  const lacking = expected.filter(({ namespace, name }) => !names.has(`${namespace}/${name}`));
  if (lacking.length <= maxLackingRatio * expected.length) return undefined;
  const namespaces = [...new Set(lacking.map(({ namespace }) => namespace))];
  return `it lacks ${lacking.length} of ${count(expected.length, 'sampled pod')}, in ${enumerate(namespaces, 3)}`;
}

/**
 * Returns whether the unknown nodes may be deleted nodes of this cluster. Another cluster would have its own kube-state-metrics,
 * and its nodes would run more than DaemonSet pods and static pods.
 */
async function mayBeDeleted(
  strangers: readonly string[],
  listed: readonly Sample[],
  question: Question,
): Promise<boolean> {
  const { scope } = question;
  const { node } = scope.labels.ksm;
  const ratio = strangers.length / Math.max(1, valuesOf(listed, node).length);
  if (ratio <= maxStrangersRatio) return true;
  const unknown = new Set(strangers);
  const ownExporters = valuesOf(
    listed.filter(({ labels }) => !unknown.has(labels[node] ?? '')),
    'instance',
  );
  // Two clusters can have the same exporter address, so a shared address counts only if fewer than half of the nodes are unknown.
  if (ratio < 0.5 && listed.every(({ labels }) => ownExporters.includes(labels.instance ?? ''))) return true;
  const movable = series(scope, 'kube_pod_info', 'created_by_kind!~"DaemonSet|Node"');
  const busy = await askSamples('discovery_nodes', countBy([node], movable), question);
  return !valuesOf(busy, node).some((name) => unknown.has(name));
}

function has([name, value]: Label): (sample: Sample) => boolean {
  return ({ labels }) => (labels[name] ?? '') === value;
}

function podName({ labels }: Sample, keys: LabelKeys): string {
  return `${labels[keys.namespace]}/${labels[keys.pod]}`;
}

/** Pods are recognized by their UID, or by their start time if the collector drops UIDs. The queries contain neither value. */
async function askNamesakes(pods: readonly KnownPod[], question: Question): Promise<Namesakes> {
  const { scope, timeMs } = question;
  const keys = scope.labels.ksm;
  const byName = new Map(pods.map((pod) => [`${pod.namespace}/${pod.name}`, pod]));
  const names = oneOf(
    keys.pod,
    pods.map(({ name }) => name),
  );
  const joined = { ...question, client: joiningSameQueries(question.client) };
  const ask = (metric: string, uid: '=' | '!='): Promise<readonly Sample[]> =>
    askSamples('discovery_pods', series(scope, metric, names, labelMatcher(keys.uid, uid, '')), joined);
  const own: Sample[] = [];
  const foreign: Sample[] = [];
  const answers = await Promise.all([ask('kube_pod_info', '!='), ask('kube_pod_start_time', '=')]);
  for (const sample of answers.flat()) {
    const pod = byName.get(podName(sample, keys));
    if (pod === undefined) continue;
    const uid = sample.labels[keys.uid];
    if (uid === undefined ? sample.value * 1000 === pod.startedAtMs : uid === pod.uid) own.push(sample);
    else if (pod.startedAtMs < timeMs - overlapMs) foreign.push(sample);
  }
  return { own, foreign };
}

/** Returns the labels that all these pods share. */
function commonLabels(
  clusterSamples: readonly Sample[],
  clusterLabels: readonly string[],
  keys: LabelKeys,
): readonly Label[] {
  const first = clusterSamples[0]?.labels ?? {};
  const objectLabels = [keys.namespace, keys.pod, keys.node, keys.uid];
  const others = Object.keys(first).filter((name) => !targetLabel.test(name) && !objectLabels.includes(name));
  return [...new Set([...clusterLabels, ...others])]
    .map((name): Label => [name, first[name] ?? ''])
    .filter((label) => clusterSamples.every(has(label)));
}

/** Returns the common labels that the usage series of these pods have too. Only such labels can be added to every query. */
async function askSharedLabels(
  clusterSamples: readonly Sample[],
  { common, clusterLabels }: { readonly common: readonly Label[]; readonly clusterLabels: readonly string[] },
  question: Question,
): Promise<readonly Label[]> {
  const { scope } = question;
  const { ksm, cadvisor } = scope.labels;
  const names = oneOf(cadvisor.pod, [...new Set(clusterSamples.map(({ labels }) => labels[ksm.pod] ?? ''))]);
  const by = [cadvisor.pod, ...common.map(([name]) => name)];
  const ownName = common.filter(([name]) => clusterLabels.includes(name));
  const mayBeOwn = ({ labels }: Sample): boolean =>
    ownName.every(([name, value]) => (labels[name] ?? value) === value);
  for (const metric of usageMetrics) {
    const usage = await askSamples('discovery_usage', countBy(by, series(scope, metric, names)), question);
    const ofPods = [
      ...Map.groupBy(usage.filter(mayBeOwn), ({ labels }) => labels[cadvisor.pod] ?? '').values(),
    ];
    if (ofPods.length > 0)
      return common.filter((label) => ofPods.every((samples) => samples.some(has(label))));
  }
  throw new WrongStoreError("it has this cluster's pods, but not their memory usage", {
    remedy: inputCatalogue.pod_usage.remedy,
  });
}

async function whyMissing(question: Question): Promise<WrongStoreError> {
  const { scope } = question;
  const exists = async (selector: string): Promise<boolean> =>
    (await askSamples('discovery_pods', `count(${selector})`, question)).length > 0;
  const pods = series(scope, 'kube_pod_info');
  if (!(await exists(pods))) return new WrongStoreError(`it has no current series of ${pods}`);
  if (scope.labels.ksm.pod === 'pod' && (await exists(series(scope, 'kube_pod_info', 'exported_pod!=""')))) {
    return new WrongStoreError('it scrapes kube-state-metrics without honor_labels', {
      remedy:
        'set --labels.ksm.namespace=exported_namespace --labels.ksm.pod=exported_pod --labels.ksm.container=exported_container',
    });
  }
  return new WrongStoreError(`its series of ${pods} do not match the pods of this cluster`);
}
