/** Collects the inputs of a refresh, and the evidence for the audit, which checks whether their sources contradict each other. */
import type { Sample } from '../../../base/prometheus/client.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import { askSamples, type Question } from '../queries/ask-in-parts.ts';
import { hasRenamedNode, withExportedNode } from '../queries/renamed-labels.ts';
import type { QueryScope } from '../queries/scope.ts';
import { podUsageSources } from '../queries/usage-sources.ts';
import type { Evidence, PodEvidence } from '../refresh/audit-answers.ts';
import type { CollectedInputs } from '../refresh/collect.ts';
import { createTimer } from '../refresh/schedule.ts';
import { clusterLabelsQuery, openTelemetryQuery, unlabeledClusterQuery } from './audit-queries.ts';
import { type Attempt, collectPodEvidence } from './pod-evidence.ts';
import { findUnusualClusters } from './unusual-clusters.ts';

export interface AuditedInputs extends CollectedInputs {
  readonly evidence: Evidence;
  /** The scope that the inputs were read with, including corrected label names. */
  readonly scope: QueryScope;
}

/** Adds to the inputs while they are audited. The audit doesn't see what it adds. */
type Completion = (inputs: CollectedInputs, question: Question) => Promise<CollectedInputs>;

export type AuditedCollector = (question: Question, complete?: Completion) => Promise<AuditedInputs>;

/**
 * Wraps `collect` so that it also gathers the evidence for the audit. If the scrape renamed kube-state-metrics' label `node`, the
 * inputs are read again with `exported_node`.
 * @param node the only node that `collect` reads.
 */
export function withEvidence(
  collect: (question: Question) => Promise<CollectedInputs>,
  node?: string,
): AuditedCollector {
  let isNodeRenamed = false;
  const resync = createTimer('resync');
  let last: { readonly evidence: Evidence; readonly nodes: number } | undefined;
  return async (given, complete) => {
    const { labels } = given.scope;
    const corrected = { ...given, scope: withExportedNode(given.scope) };
    let inputs = await collect(isNodeRenamed ? corrected : given);
    const wasRenamed = isNodeRenamed;
    isNodeRenamed = hasRenamedNode(given.scope, inputs.rows.renamed_labels.samples);
    const question = isNodeRenamed ? corrected : given;
    if (isNodeRenamed !== wasRenamed) inputs = await collect(question);
    const isResync = resync.isDue(question.timeMs);
    if (isResync) resync.succeeded(question.timeMs);
    if (isResync || isNodeRenamed !== wasRenamed) last = undefined;
    // Reuse the evidence about clusters while the number of nodes is the same, because a new cluster would add nodes.
    const nodes = inputs.rows.node_info.samples.length;
    const earlier = {
      clusters: last?.nodes === nodes ? last.evidence : undefined,
      pods: last?.evidence.pods,
    };
    const [found, completed] = await Promise.all([
      collectEvidence({ inputs, question, node, earlier }),
      complete?.(inputs, question) ?? inputs,
    ]);
    const evidence = { ...found, givenLabels: labels };
    last = evidence.failures.length === 0 ? { evidence, nodes } : undefined;
    return { ...completed, scope: question.scope, evidence };
  };
}

interface Audit {
  readonly inputs: CollectedInputs;
  readonly question: Question;
  readonly node: string | undefined;
  /** The parts of the last audit that are still valid. */
  readonly earlier: {
    readonly clusters: ClusterEvidence | undefined;
    readonly pods: PodEvidence | undefined;
  };
}

type ClusterEvidence = Pick<Evidence, 'clusterLabels' | 'hasUnlabeledCluster' | 'unusualClusters'>;

async function collectEvidence({
  inputs,
  question,
  node,
  earlier,
}: Audit): Promise<Omit<Evidence, 'givenLabels'>> {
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
  const [clusters, openTelemetry, pods] = await Promise.all([
    earlier.clusters ?? findClusters(question, attempt),
    canCompare ? [] : attempt(askSamples('audit_names', openTelemetryQuery(question.scope), question)),
    canCompare
      ? collectPodEvidence({ inputs, question, source, node, attempt, earlier: earlier.pods })
      : undefined,
  ]);
  return { ...clusters, openTelemetry, pods, failures };
}

async function findClusters(question: Question, attempt: Attempt): Promise<ClusterEvidence> {
  const { scope } = question;
  const ask = (query: string): Promise<readonly Sample[]> =>
    attempt(askSamples('audit_clusters', query, question));
  const [clusterLabels, unusualClusters] = await Promise.all([
    scope.labels.ksm.cluster === undefined ? ask(clusterLabelsQuery(scope)) : [],
    findUnusualClusters(scope, ask),
  ]);
  const mayBeTwo =
    clusterLabels.length > 1 && clusterLabels.some(({ labels }) => !Object.values(labels).some(Boolean));
  const hasUnlabeledCluster = mayBeTwo && (await ask(unlabeledClusterQuery(scope))).length > 0;
  return { clusterLabels, hasUnlabeledCluster, unusualClusters };
}
