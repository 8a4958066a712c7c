import { buildKubernetesCluster } from '../../cluster/kubernetes-cluster.ts';
import type { MemoryThreshold } from '../../config/schemas.ts';
import { describeError } from '../../foundation/errors.ts';
import { permissionFor } from '../../kubernetes/api.ts';
import { readFromApi, readLiveCluster } from '../../kubernetes/live-cluster.ts';
import { evictionEventsPath } from '../../kubernetes/live-endings.ts';
import { kinds } from '../../kubernetes/objects.ts';
import { evictionProblems } from '../../ranking/eviction-problems.ts';
import { thresholdLookup } from '../../ranking/node-thresholds.ts';
import { describeFailures, withLiveApi } from '../../sources/kubernetes.ts';
import type { CommandContext } from '../command-context.ts';
import { sourceContext } from '../load-source.ts';
import type { Finding } from './findings.ts';
import { type CheckReport, type InputReport, problemFinding } from './report.ts';

export type InputRow = Pick<InputReport, 'source' | 'series' | 'coverage' | 'isRequired'> & {
  readonly id: string;
  readonly outcome: InputReport['outcome'] | 'unchecked';
};
export type SourceReport = Pick<CheckReport, 'runningPods' | 'nodes' | 'findings'> &
  Partial<Pick<CheckReport, 'collector' | 'settings'>> & { readonly inputs: readonly InputRow[] };

/** In a running cluster, the inputs depend on permissions, and on kubelets that answer. */
export async function checkCluster(
  flags: readonly string[],
  threshold: MemoryThreshold,
  context: CommandContext,
): Promise<SourceReport> {
  const [objects, extras] = await withLiveApi(flags, sourceContext(context), async (api) => {
    const live = await readLiveCluster(api);
    // Without nodes, these lists have not been tried.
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
  const row = (id: string, permission: string, series: number): InputRow => ({
    ...{ id, source: permission, series, isRequired: true },
    outcome: series > 0 ? 'ok' : hasFailed(permission) ? 'failed' : 'empty',
    coverage: undefined,
  });
  const kubeletRow = (id: string, series: number): InputRow => ({
    ...row(id, 'get nodes/proxy', series),
    ...(nodes.length === 0
      ? { outcome: 'unchecked' }
      : { coverage: { of: 'nodes', covered: series, total: nodes.length, isExpectedFull: true } }),
  });
  /** A healthy cluster may have none of these objects. */
  const optionalRow = (id: string, permission: string, series: number): InputRow => ({
    ...row(id, permission, series),
    isRequired: false,
    outcome: hasFailed(permission) ? 'failed' : 'ok',
  });
  const thresholds = [...kubelets.failures].map(([file, error]) => ({ file, message: describeError(error) }));
  return {
    runningPods: pods.filter(({ phase }) => phase === 'Running').length,
    nodes: nodes.length,
    inputs: [
      row('nodes', 'list nodes', nodes.length),
      row('pods', 'list pods', pods.length),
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
    ],
  };
}
