import type { MemoryThreshold } from '../../base/config/schemas.ts';
import { describeError } from '../../base/foundation/errors.ts';
import { permissionFor } from '../../base/kubernetes/api.ts';
import { readFromApi, readLiveCluster } from '../../base/kubernetes/live-cluster.ts';
import { evictionEventsPath } from '../../base/kubernetes/live-endings.ts';
import { kinds } from '../../base/kubernetes/objects.ts';
import { buildKubernetesCluster } from '../../rank/cluster/kubernetes-cluster.ts';
import { evictionProblems } from '../../rank/ranking/eviction-problems.ts';
import { thresholdLookup } from '../../rank/ranking/node-thresholds.ts';
import { describeFailures, withLiveApi } from '../../sources/kubernetes.ts';
import type { SourceContext } from '../../sources/source.ts';
import { countIfRead, type InputOutcome } from './counts.ts';
import type { Finding } from './findings.ts';
import { findNewerKubelets } from './kubelet-versions.ts';
import { type CheckReport, type InputReport, problemFinding } from './report.ts';

export type InputRow = Pick<InputReport, 'source' | 'series' | 'coverage' | 'isRequired'> & {
  readonly id: string;
  readonly outcome: InputOutcome;
};
export type SourceReport = Pick<CheckReport, 'runningPods' | 'nodes' | 'findings'> &
  Partial<Pick<CheckReport, 'collector' | 'settings' | 'storeLagSeconds' | 'backend' | 'storedDays'>> & {
    readonly inputs: readonly InputRow[];
  };

/** In a running cluster, the inputs depend on permissions, and on kubelets that answer. */
export async function checkCluster(
  flags: readonly string[],
  threshold: MemoryThreshold,
  context: SourceContext,
): Promise<SourceReport> {
  const [objects, extras] = await withLiveApi(flags, context, async (api) => {
    const live = await readLiveCluster(api);
    // `readLiveCluster` skips these lists if it finds no nodes, so they are requested here to test their permissions.
    const skipped = live.nodes.length === 0 && {
      pods: [kinds.pods.path],
      priorityClasses: [kinds.priorityClasses.path],
    };
    return [
      live,
      await readFromApi(api, { ...skipped, jobs: [kinds.jobs.path], events: [evictionEventsPath] }),
    ] as const;
  });
  const { nodes, summaries, kubelets } = objects;
  const { pods, priorityClasses } = nodes.length === 0 ? extras : objects;
  const { cluster } = buildKubernetesCluster(objects, {
    priorityClasses: new Map(),
    evaluatedAtMs: context.clock(),
  });
  const virtual = cluster.nodes.filter(({ platform }) => platform === 'virtual');
  /** Virtual nodes need not answer as a kubelet does. `file` is a node's name or a path of the API. */
  const isNeeded = ({ file }: { readonly file: string }): boolean =>
    !virtual.some(({ name }) => file === name || file.includes(`/nodes/${name}/proxy/`));
  const unusable = [...objects.unusable, ...extras.unusable];
  const hasFailed = (permission: string): boolean =>
    unusable.some(({ file }) => permissionFor(file) === permission);
  const outcomeOf = (found: number, isFailed: boolean): InputOutcome =>
    found > 0 ? 'ok' : isFailed ? 'failed' : 'empty';
  const row = (
    id: string,
    permission: string,
    found: number,
    outcome = outcomeOf(found, hasFailed(permission)),
  ): InputRow => ({
    ...{ id, source: permission, series: countIfRead(outcome, found), isRequired: true, outcome },
    coverage: undefined,
  });
  const kubeletRow = (id: string, found: number): InputRow => {
    if (nodes.length === 0) return row(id, 'get nodes/proxy', found, 'unchecked');
    // Every node has a kubelet, so the result is never empty.
    const read = row(id, 'get nodes/proxy', found, outcomeOf(found, true));
    const coverage = { of: 'nodes', covered: read.series, total: nodes.length, isExpectedFull: true };
    return { ...read, coverage };
  };
  /** A healthy cluster may have none of these objects. */
  const optionalRow = (id: string, permission: string, found: number): InputRow => ({
    ...row(id, permission, found, hasFailed(permission) ? 'failed' : 'ok'),
    isRequired: false,
  });
  const nodeRow = row('nodes', 'list nodes', nodes.length);
  const podRow = row('pods', 'list pods', pods.length);
  const thresholds = [...kubelets.failures].map(([file, error]) => ({ file, message: describeError(error) }));
  return {
    runningPods: countIfRead(podRow.outcome, pods.filter(({ phase }) => phase === 'Running').length),
    nodes: nodeRow.series,
    inputs: [
      nodeRow,
      podRow,
      row('priority classes', 'list priorityclasses', priorityClasses.length),
      optionalRow('jobs', 'list jobs', extras.jobs.length),
      optionalRow('eviction events', 'list events', extras.events.length),
      kubeletRow('memory usage', summaries.length),
      kubeletRow('thresholds', summaries.length - kubelets.failures.size),
    ],
    findings: [
      ...describeFailures([...unusable, ...thresholds].filter(isNeeded)).map(
        (message): Finding => ({
          severity: /^(?:(?:priorityclasses|jobs|events)(?:, | and )?)+:/.test(message) ? 'note' : 'problem',
          subject: 'cluster',
          message,
        }),
      ),
      ...evictionProblems(cluster.nodes, thresholdLookup(threshold, kubelets)).map(problemFinding),
      ...findNewerKubelets(cluster.nodes),
    ],
  };
}
