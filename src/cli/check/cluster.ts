import { describeError } from '../../foundation/errors.ts';
import { permissionFor } from '../../kubernetes/api.ts';
import { describeFailures } from '../../sources/kubernetes.ts';
import type { CommandContext } from '../command-context.ts';
import { readLive } from '../load-source.ts';
import type { CheckReport, InputReport } from './report.ts';

export type InputRow = Pick<InputReport, 'source' | 'series' | 'coverage' | 'outcome' | 'isRequired'> & {
  readonly id: string;
};
export type SourceReport = Pick<CheckReport, 'runningPods' | 'nodes' | 'findings'> &
  Partial<Pick<CheckReport, 'collector' | 'settings'>> & { readonly inputs: readonly InputRow[] };

/** In a running cluster, the inputs depend on permissions, and on kubelets that answer. */
export async function checkCluster(flags: readonly string[], context: CommandContext): Promise<SourceReport> {
  const { nodes, pods, priorityClasses, summaries, kubelets, unusable } = await readLive(flags, context, {});
  const row = (id: string, permission: string, series: number, isOfNodes = false): InputRow => ({
    ...{ id, source: permission, series, isRequired: true },
    outcome:
      series > 0
        ? 'ok'
        : unusable.some(({ file }) => permissionFor(file) === permission)
          ? 'failed'
          : 'empty',
    coverage:
      isOfNodes && nodes.length > 0
        ? { of: 'nodes', covered: series, total: nodes.length, isExpectedFull: true }
        : undefined,
  });
  const thresholds = [...kubelets.failures].map(([file, error]) => ({ file, message: describeError(error) }));
  return {
    runningPods: pods.filter(({ phase }) => phase === 'Running').length,
    nodes: nodes.length,
    inputs: [
      row('nodes', 'list nodes', nodes.length),
      row('pods', 'list pods', pods.length),
      row('priority classes', 'list priorityclasses', priorityClasses.length),
      row('memory usage', 'get nodes/proxy', summaries.length, true),
      row('thresholds', 'get nodes/proxy', summaries.length - kubelets.failures.size, true),
    ],
    findings: describeFailures([...unusable, ...thresholds]).map((message) => ({
      severity: message.includes('priorityclasses') ? 'note' : 'problem',
      subject: 'cluster',
      message,
    })),
  };
}
