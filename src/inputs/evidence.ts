/** Collects the inputs of a refresh together with what their audit needs. */
import { mebibyte } from '../foundation/byte-units.ts';
import type { Sample } from '../prometheus/client.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { groupBy, oneOf, quoteRegex } from '../prometheus/promql.ts';
import { askByName, askInParts, askSamples, mostByName, type Question } from './ask-in-parts.ts';
import type { Evidence, PodEvidence } from './audit-answers.ts';
import {
  auditQueries,
  clusterLabelsQuery,
  earlierSeconds,
  openTelemetryQuery,
  unlabeledClusterQuery,
} from './audit-queries.ts';
import type { CollectedInputs } from './collect.ts';
import { onKubelets } from './host-name.ts';
import { valuesOf } from './owner-inputs.ts';
import { renamedLabels } from './renamed-labels.ts';
import { type LabelKeys, narrow, type QueryScope } from './scope.ts';
import { findUnusualClusters } from './unusual-clusters.ts';
import { containerSeries, podUsageSources, type UsageSource, usageKeys } from './usage-sources.ts';

export interface AuditedInputs extends CollectedInputs {
  readonly evidence: Evidence;
  /** With the label names that the inputs were read with. */
  readonly scope: QueryScope;
}

export type AuditedCollector = (question: Question) => Promise<AuditedInputs>;

/** Less is normal on any node: kernel memory and page cache of deleted pods. */
export const leastUnexplainedBytes = 256 * mebibyte;

/**
 * Adds the evidence to the results of `collect`. If the scrape renamed kube-state-metrics' label `node`, reads the original.
 * @param node the only node that `collect` reads.
 */
export function withEvidence(
  collect: (question: Question) => Promise<CollectedInputs>,
  node?: string,
): AuditedCollector {
  let isNodeRenamed = false;
  return async (given) => {
    const { labels } = given.scope;
    const corrected = {
      ...given,
      scope: { ...given.scope, labels: { ...labels, ksm: { ...labels.ksm, node: 'exported_node' } } },
    };
    let inputs = await collect(isNodeRenamed ? corrected : given);
    const wasRenamed = isNodeRenamed;
    isNodeRenamed =
      labels.ksm.node === 'node' && renamedLabels(inputs.rows.renamed_labels.samples, 'ksm').includes('node');
    const question = isNodeRenamed ? corrected : given;
    if (isNodeRenamed !== wasRenamed) inputs = await collect(question);
    const evidence = { ...(await collectEvidence(inputs, question, node)), givenLabels: labels };
    return { ...inputs, scope: question.scope, evidence };
  };
}

type Rows = Promise<readonly Sample[]>;
/** Turns a failure into an empty answer, and records it. */
type Attempt = (rows: Rows) => Rows;

async function collectEvidence(
  inputs: CollectedInputs,
  question: Question,
  node: string | undefined,
): Promise<Omit<Evidence, 'givenLabels'>> {
  const { scope } = question;
  const { pods: listed, pod_usage: usage } = inputs.rows;
  const failures: PrometheusError[] = [];
  const attempt: Attempt = (rows) =>
    rows.catch((error: unknown) => {
      if (!(error instanceof PrometheusError) || error.kind === 'partial' || error.kind === 'canceled')
        throw error;
      failures.push(error);
      return [];
    });
  const source = podUsageSources.find(({ metric }) => metric === usage.source?.metric);
  const canCompare = listed.outcome === 'ok' && source !== undefined;
  const mayBeMixed = scope.labels.ksm.cluster === undefined;
  const askClusters = (query: string): Rows => attempt(askSamples('audit_clusters', query, question));
  const [clusterLabels, unusualClusters, openTelemetry, pods] = await Promise.all([
    mayBeMixed ? askClusters(clusterLabelsQuery(scope)) : [],
    mayBeMixed ? findUnusualClusters(scope, askClusters) : undefined,
    canCompare ? [] : attempt(askSamples('audit_names', openTelemetryQuery(scope), question)),
    canCompare ? collectPodEvidence({ inputs, question, source, node, attempt }) : undefined,
  ]);
  const mayBeTwo =
    clusterLabels.length > 1 && clusterLabels.some(({ labels }) => !Object.values(labels).some(Boolean));
  const hasUnlabeledCluster = mayBeTwo && (await askClusters(unlabeledClusterQuery(scope))).length > 0;
  return { clusterLabels, hasUnlabeledCluster, unusualClusters, openTelemetry, pods, failures };
}

interface Comparison {
  readonly inputs: CollectedInputs;
  readonly question: Question;
  readonly source: UsageSource;
  readonly node: string | undefined;
  readonly attempt: Attempt;
}

type Query = (queries: ReturnType<typeof auditQueries>) => string;

async function collectPodEvidence(comparison: Comparison): Promise<PodEvidence> {
  const { inputs, question, source, node, attempt } = comparison;
  const { scope, timeMs } = question;
  const { ksm, cadvisor } = scope.labels;
  const allParts = await podParts(comparison);

  function aboutPods(id: string, query: Query, { atMs = timeMs, parts = allParts } = {}): Rows {
    const ask = (matchers: readonly string[]): Rows => {
      const renamed = matchers.map((matcher) => cadvisor.pod + matcher.slice(ksm.pod.length));
      const scopes = { whole: scope, ksm: narrow(scope, matchers), cadvisor: narrow(scope, renamed) };
      return askSamples(id, query(auditQueries(scopes, source)), { ...question, timeMs: atMs });
    };
    const answers = parts.map((part) => askInParts(ksm.pod, (more) => ask([...part, ...more])));
    return attempt(Promise.all(answers).then((all) => all.flat()));
  }

  function unexplainedAt(atMs: number): Rows {
    const own = narrow(scope, node === undefined ? [] : [onKubelets(cadvisor.node, [node])]);
    const { unexplained } = auditQueries({ whole: scope, ksm: scope, cadvisor: own }, source);
    return attempt(askSamples('audit_unexplained', unexplained, { ...question, timeMs: atMs }));
  }

  /** The proof reads more series than the sign. */
  async function proven(id: string, kind: 'gone' | 'twoUsages'): Rows {
    const signs = await aboutPods(id, (queries) => queries[kind].sign);
    return signs.length === 0 ? [] : aboutPods(id, (queries) => queries[kind].proof);
  }

  /** The rows that were also there a few minutes ago, with the smaller value. */
  async function lasting(now: readonly Sample[], askAt: (atMs: number) => Rows): Rows {
    if (now.length === 0) return [];
    const keyOf = ({ labels }: Sample): string => Object.entries(labels).sort().join();
    const before = new Map(
      (await askAt(timeMs - 1000 * earlierSeconds)).map((row) => [keyOf(row), row.value]),
    );
    return now.flatMap((row) => {
      const value = before.get(keyOf(row));
      return value === undefined ? [] : [{ labels: row.labels, value: Math.min(value, row.value) }];
    });
  }

  const kubelets = await unexplainedAt(timeMs);
  // If kubelets don't name their nodes as kube-state-metrics does, every pod would be a stray.
  const nodes = new Set(valuesOf(inputs.rows.node_info.samples, ksm.node));
  const comparesNodes =
    kubelets.every(({ labels }) => labels[ksm.node]) &&
    kubelets.some(({ labels }) => nodes.has(labels[ksm.node] ?? ''));
  const requestsAt = (atMs: number): Rows =>
    aboutPods('audit_requests', ({ twoRequests }) => twoRequests, { atMs });
  const twice = partsNaming(namesListedTwice(inputs.rows.pod_created), ksm);
  const [unexplained, strays, gone, withoutUsage, ...ambiguous] = await Promise.all([
    lasting(
      kubelets.filter(({ value }) => value > leastUnexplainedBytes),
      unexplainedAt,
    ),
    aboutPods('audit_strays', ({ strays }) => strays(comparesNodes)),
    proven('audit_gone', 'gone'),
    aboutPods('audit_unmeasured', ({ unmeasured }) => unmeasured),
    proven('audit_usages', 'twoUsages'),
    requestsAt(timeMs).then((now) => lasting(now, requestsAt)),
    aboutPods('audit_nodes', ({ twoNodes }) => twoNodes, { parts: twice.length > 1 ? allParts : twice }),
  ]);
  const unmeasured = await attempt(withLostSeries(withoutUsage, comparison));
  const lost = new Set(unmeasured);
  const withoutStats = withoutUsage.filter((row) => !lost.has(row));
  return { unexplained, strays, gone, unmeasured, withoutStats, ambiguous: ambiguous.flat() };
}

function namesListedTwice({ samples, keys }: CollectedInputs['rows']['pod_created']): ReadonlySet<string> {
  const seen = new Set<string>();
  const twice = new Set<string>();
  for (const { labels } of samples) {
    const name = labels[keys.pod] ?? '';
    const key = [labels[keys.cluster ?? ''], labels[keys.namespace], name].join();
    if (seen.has(key)) twice.add(name);
    seen.add(key);
  }
  return twice;
}

/**
 * The kubelet itself may have no stats of a pod, and then evicts it first. The series were lost instead if the pod has or
 * had some, if its whole namespace has none, or if there are very many such pods.
 */
async function withLostSeries(pods: readonly Sample[], { question, source }: Comparison): Rows {
  if (pods.length > mostByName) return pods;
  const { scope } = question;
  const { ksm, cadvisor } = scope.labels;
  const find = (label: 'namespace' | 'pod', query: (own: QueryScope) => string): Rows =>
    askByName(valuesOf(pods, ksm[label]), (names) =>
      askSamples('audit_lost', query(narrow(scope, [oneOf(cadvisor[label], names)])), question),
    );
  const found = await Promise.all([
    find('namespace', (own) => groupBy([cadvisor.cluster, cadvisor.namespace], source.selector(own))),
    find('pod', (own) =>
      groupBy(usageKeys(own), `last_over_time(${source.selector(own)}[1d]) or ${containerSeries(own)}`),
    ),
  ]);
  const keyOf = ({ labels }: Sample, keys: LabelKeys, pod = labels[keys.pod]): string =>
    [keys.cluster && labels[keys.cluster], labels[keys.namespace], pod].join();
  const seen = new Set(found.flat().map((row) => keyOf(row, cadvisor)));
  return pods.filter((row) => seen.has(keyOf(row, ksm)) || !seen.has(keyOf(row, ksm, '')));
}

/** A query repeats the names up to ten times, and VictoriaMetrics rejects queries over 16 KiB. */
const longestNamesBytes = 1_200;

/** Matchers that together select the pods in question: all, or those that either source has on the node. */
async function podParts({ inputs, question, source, node, attempt }: Comparison): Promise<string[][]> {
  if (node === undefined) return [[]];
  const { ksm, cadvisor } = question.scope.labels;
  const usage = source.selector(narrow(question.scope, [onKubelets(cadvisor.node, [node])]));
  const measured = await attempt(askSamples('audit_pods', groupBy(cadvisor.pod, usage), question));
  const names = new Set([
    ...valuesOf(inputs.rows.pods.samples, ksm.pod),
    ...valuesOf(measured, cadvisor.pod),
  ]);
  return partsNaming(names, ksm);
}

function partsNaming(names: ReadonlySet<string>, ksm: LabelKeys): string[][] {
  const chunks: string[][] = [];
  for (const name of names) {
    const last = chunks.at(-1);
    if (last !== undefined && quoteRegex(last.join()).length < longestNamesBytes) last.push(name);
    else chunks.push([name]);
  }
  return chunks.map((chunk) => [oneOf(ksm.pod, chunk)]);
}
