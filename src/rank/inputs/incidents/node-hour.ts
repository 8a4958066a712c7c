import type { Filesystem } from '../../../base/config/disk-settings.ts';
import { hourMs } from '../../../base/foundation/time.ts';
import type { Series } from '../../../base/prometheus/client.ts';
import {
  groupBy,
  labelList,
  labelMatcher,
  maxBy,
  oneOf,
  overRange,
} from '../../../base/prometheus/promql.ts';
import { rangeUntil, type Steps } from '../../../base/prometheus/range-until.ts';
import { inputCatalogue } from '../catalogue/catalogue.ts';
import { nodeInputs } from '../catalogue/node-inputs.ts';
import { askByName, askSamples, type Question } from '../queries/ask-in-parts.ts';
import { atHosts, onKubelets } from '../queries/host-name.ts';
import {
  askOfEach,
  type CreatedPod,
  creationQuery,
  podsCreatedIn,
  scopeOfName,
  withoutNames,
} from '../queries/lifetimes.ts';
import { inCluster, type LabelKeys, labelNames, narrow, type QueryScope, series } from '../queries/scope.ts';
import { ofPod } from '../queries/source.ts';
import { creationTime } from '../queries/substitutes.ts';
import { podUsageSources, type UsageSource } from '../queries/usage-sources.ts';
import { staysCurrentMs } from '../refresh/own-usage.ts';
import { valuesOf } from '../workloads/owner-inputs.ts';

/** The memory usage of one node, at each whole minute of the hour before `endMs`, and at `endMs`. */
export interface NodeHour {
  readonly keys: LabelKeys;
  readonly endMs: number;
  /** Working set of the whole node. All fields have one series per scrape job. */
  readonly node: readonly Series[];
  /** Working set of the cgroup of all pods; empty if no source has it. */
  readonly allPods: readonly Series[];
  /** Active page cache of pods and other processes. */
  readonly cache: readonly Series[];
  /** The usage of each pod, without the samples of earlier pods with the same name, or those from after the pod had ended. */
  readonly pods: readonly Series[];
  /** The samples of earlier pods with the same name. They count only for the sum of all pods. */
  readonly earlierPods?: readonly Series[];
  /** The creation times of the node's pods, including pods that were never sampled. */
  readonly podsCreatedMs: readonly number[];
  /** Memory used outside of pods on the median node. */
  readonly usualOutsideBytes: number | undefined;
}

/** The period of a `NodeHour`. */
export function minutesUntil(endMs: number): Steps {
  return { startMs: endMs - hourMs, endMs, stepMs: 60_000 };
}

type NodeName = { readonly name: string; readonly cluster: string | undefined };
type InputOfNode = 'node_working_set' | 'pods_working_set' | 'node_active_cache' | Filesystem;

/** The queries of an input for one node, in order of preference. @throws PrometheusError */
export async function nodeQueries(
  { name: node, cluster }: NodeName,
  question: Question,
): Promise<(id: InputOfNode) => readonly string[]> {
  const scope = inCluster(question.scope, cluster);
  const info = series(scope, 'kube_node_info', labelMatcher(scope.labels.ksm.node, '=', node));
  const addresses = await askSamples('node_hour', groupBy(['internal_ip'], info), question);
  // Series have either the node's name or its address.
  const hosts = [node, ...valuesOf(addresses, 'internal_ip').filter(Boolean)];
  const byName = narrow(scope, [onKubelets(scope.labels.cadvisor.node, [node])]);
  const byInstance = narrow(scope, [atHosts(hosts)]);
  return (id) => inputCatalogue[id].sources.map(({ query }) => `(${query(byName)} or ${query(byInstance)})`);
}

/** @throws PrometheusError */
export async function collectNodeHour(node: NodeName, question: Question): Promise<NodeHour> {
  const { client, timeMs, signal } = question;
  const scope = inCluster(question.scope, node.cluster);
  const { ksm, cadvisor } = scope.labels;
  const ask = (query: string) => askSamples('node_hour', query, question);
  const isOnNode = labelMatcher(ksm.node, '=', node.name);
  const onNode = series(scope, 'kube_pod_info', isOnNode);
  const [queriesOf, pods, created] = await Promise.all([
    nodeQueries(node, question),
    ask(groupBy([ksm.pod], overRange(onNode, '1h'))),
    ask(creationTime((metric) => `(${creationQuery(scope, metric, isOnNode)})`)),
  ]);
  const newPods = podsCreatedIn({ startMs: timeMs - hourMs - staysCurrentMs, endMs: timeMs }, created, ksm);

  const look = (query: string): Promise<readonly Series[]> =>
    rangeUntil(client, { id: 'node_hour', query, ...minutesUntil(timeMs), signal });
  async function firstWithData<Source>(
    sources: readonly Source[],
    ask: (source: Source) => Promise<readonly Series[]>,
  ): Promise<readonly Series[]> {
    for (const source of sources) {
      const rows = await ask(source);
      if (rows.length > 0) return rows;
    }
    return [];
  }
  const earlier: Series[] = [];
  async function usageOfPods({ query }: UsageSource): Promise<readonly Series[]> {
    const [byName, ofNewPods] = await Promise.all([
      askByName(valuesOf(pods, ksm.pod), (some) => look(query(narrow(scope, [oneOf(cadvisor.pod, some)])))),
      askOfEach(newPods, (pod) => query(scopeOfName(question.scope, pod), pod.createdAtMs), look),
    ]);
    earlier.push(...beforeCreation(byName, newPods, cadvisor));
    return [...withoutNames(newPods, byName, cadvisor), ...ofNewPods];
  }
  const livingPods = (some: readonly string[]): string => {
    const named = oneOf(ksm.pod, some);
    const ended = series(scope, 'kube_pod_status_phase', named, 'phase=~"Failed|Succeeded"');
    const living = `${series(scope, 'kube_pod_info', isOnNode, named)} unless on (${labelList(labelNames(ksm, ofPod))}) ${ended} == 1`;
    return groupBy([ksm.namespace, ksm.pod], living);
  };
  const creationsOf = (some: readonly string[]): string => {
    const named = oneOf(ksm.pod, some);
    const name = labelNames(ksm, ofPod);
    const times = creationTime((metric) => maxBy(name, series(scope, metric, named)));
    return `(${times}) and on (${labelList(name)}) ${series(scope, 'kube_pod_info', isOnNode, named)}`;
  };
  // Both are from cAdvisor, so their labels match.
  const [root, kubepods] = [nodeInputs.node_working_set.sources[1], nodeInputs.pods_working_set.sources[0]];
  const [whole, allPods, cache, sampled, living, creations, listed, usual] = await Promise.all([
    firstWithData(queriesOf('node_working_set'), look),
    firstWithData(queriesOf('pods_working_set'), look),
    firstWithData(queriesOf('node_active_cache'), look),
    firstWithData(podUsageSources, usageOfPods),
    askByName(valuesOf(pods, ksm.pod), (some) => look(livingPods(some))),
    askByName(valuesOf(pods, ksm.pod), (some) => look(creationsOf(some))),
    look(`group(${series(scope, 'kube_node_info', isOnNode)})`),
    root === undefined ? [] : ask(`quantile(0.5, ${root.query(scope)} - ${kubepods.query(scope)})`),
  ]);
  const whileListed = (usage: readonly Series[]): readonly Series[] =>
    whileLiving(usage, living, listed[0]?.timesMs ?? [], scope.labels);
  const usualOutsideBytes = usual[0]?.value;
  const podsCreatedMs = [...new Set(creations.flatMap(({ values }) => values))].map(
    (seconds) => seconds * 1000,
  );
  return {
    keys: cadvisor,
    endMs: timeMs,
    node: whole,
    allPods,
    cache,
    pods: whileListed(sampled),
    earlierPods: whileListed(earlier),
    podsCreatedMs,
    usualOutsideBytes,
  };
}

/** Returns the samples from before each new pod was created. They belong to an earlier pod with the same name. */
function beforeCreation(
  usage: readonly Series[],
  newPods: readonly CreatedPod[],
  keys: LabelKeys,
): readonly Series[] {
  return newPods.flatMap(({ namespace, name, createdAtMs }) =>
    usage
      .filter(({ labels }) => labels[keys.namespace] === namespace && labels[keys.pod] === name)
      .map(({ labels, timesMs, values }) => {
        const earlierMs = timesMs.filter((atMs) => atMs < createdAtMs);
        return { labels, timesMs: earlierMs, values: values.slice(0, earlierMs.length) };
      }),
  );
}

/**
 * Drops the samples from after a pod had ended. Series of usage have their own timestamps, so they get no staleness marker and
 * outlive their pod by five minutes.
 * @param listedMs the times at which kube-state-metrics answered. At other times, nothing shows that a pod had ended.
 */
function whileLiving(
  usage: readonly Series[],
  living: readonly Series[],
  listedMs: readonly number[],
  { ksm, cadvisor }: QueryScope['labels'],
): readonly Series[] {
  const nameIn = ({ labels }: Series, keys: LabelKeys): string =>
    `${labels[keys.namespace]}/${labels[keys.pod]}`;
  const lives = new Map(living.map((one) => [nameIn(one, ksm), new Set(one.timesMs)]));
  const listed = new Set(listedMs);
  return usage.map((one) => {
    const life = lives.get(nameIn(one, cadvisor));
    // A new pod can be sampled before it is listed.
    const isCounted = one.timesMs.map(
      (atMs, i) => !listed.has(atMs) || life?.has(atMs) || life?.has(one.timesMs[i + 1] ?? atMs),
    );
    const counted = (_value: number, i: number): boolean => isCounted[i] === true;
    return { labels: one.labels, timesMs: one.timesMs.filter(counted), values: one.values.filter(counted) };
  });
}

/** The sizes of the mounts that may hold a filesystem, at each step of the hour before. @throws PrometheusError */
export async function collectDiskHour(
  node: NodeName,
  filesystem: Filesystem,
  question: Question,
  stepMs = 600_000,
): Promise<readonly Series[]> {
  const { client, timeMs, signal } = question;
  const query = (await nodeQueries(node, question))(filesystem).join(' or ');
  return rangeUntil(client, { id: 'node_hour', query, ...minutesUntil(timeMs), stepMs, signal });
}
