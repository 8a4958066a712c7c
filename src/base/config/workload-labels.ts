import { z } from 'zod';
import { option } from './load.ts';
import { nameList } from './schemas.ts';

/** Keys of pod labels that decide which workload a pod belongs to. */
export interface WorkloadLabels {
  readonly group: readonly string[];
  readonly role: readonly string[];
}

const labelKey = /^(?:[a-z\d][a-z\d.-]*\/)?[a-zA-Z\d][\w.-]*$/;

const labelKeys = nameList.pipe(
  z
    .array(z.string())
    .readonly()
    .refine(
      (keys) => keys.every((key) => labelKey.test(key)),
      'must be keys of labels, such as dag_id or ray.io/group',
    ),
);

export const teamLabelKey = z
  .string()
  .regex(/^(?:[A-Za-z0-9][\w./-]*)?$/, 'must be the name of a label, such as team or example.com/owner');

export const workloadLabelOptions = {
  teamLabel: option({
    flag: 'team-label',
    value: 'LABEL',
    default: '',
    schema: teamLabelKey.transform((key) => key || undefined),
    help: "Kubernetes label that names a workload's team. It is read from the pods, or else from their namespace. kube-state-metrics must export it.",
  }),
  poolLabel: option({
    flag: 'labels.node-pool',
    value: 'KEY',
    default: '',
    schema: z
      .string()
      .refine(
        (key) => key === '' || labelKey.test(key),
        'must be the key of a label, such as example.com/pool',
      )
      .transform((key) => key || undefined),
    help: "Node label that names the node's pool. The labels of Karpenter, EKS, GKE, AKS and kOps are known without it. kube-state-metrics must export it.",
  }),
  podGroupLabels: option({
    flag: 'labels.pod-group',
    value: 'KEY,…',
    schema: labelKeys,
    help: 'Pod labels that group pods without a lasting owner into workloads, such as dag_id,task_id for Airflow. kube-state-metrics must export them.',
    isList: true,
  }),
  podRoleLabels: option({
    flag: 'labels.pod-role',
    value: 'KEY,…',
    schema: labelKeys,
    help: "Pod labels with the role of an operator's pods, such as ray.io/group. Without them, roles are read from the names and containers of the pods.",
    isList: true,
  }),
} as const;

/** Undefined if neither setting is used. */
export function workloadLabelsOf(
  settings: Readonly<Record<'podGroupLabels' | 'podRoleLabels', readonly string[]>>,
): WorkloadLabels | undefined {
  const { podGroupLabels: group, podRoleLabels: role } = settings;
  return group.length + role.length === 0 ? undefined : { group, role };
}
