import type { WorkloadLabels } from '../config/workload-labels.ts';
import { collectLabeledPods } from '../inputs/workloads/pod-labels.ts';
import type { Finding, Probing } from './findings.ts';

/** The labels of the settings that no pod has in Prometheus. @throws PrometheusError */
export async function findUnexportedLabels(probing: Probing): Promise<Finding[]> {
  const { group, role }: WorkloadLabels = probing.scope.workloadLabels ?? { group: [], role: [] };
  const keys = [...new Set([...group, ...role])];
  const question = { ...probing, timeMs: probing.evaluatedAtMs };
  const pods = await Promise.all(
    keys.map((key) => collectLabeledPods([{ key, operator: 'Exists', values: [] }], question)),
  );
  return keys
    .filter((_, i) => pods[i] === undefined)
    .map((key) => ({
      severity: 'note',
      subject: group.includes(key) ? '--labels.pod-group' : '--labels.pod-role',
      message: `kube_pod_labels has no pod with the label ${key}: it is not exported, or no such pod exists now. Pods are only grouped by labels that are exported`,
      remedy: `start kube-state-metrics with --metric-labels-allowlist=pods=[${keys.join(',')}], and let the collector keep kube_pod_labels`,
    }));
}
