/** A pod as the Kubernetes API returns it, with only the fields that evictrank reads. */
import type { BenchPod } from './cluster.ts';

export const hostnameLabel = 'kubernetes.io/hostname';

export interface Workload {
  readonly kind: string;
  readonly name: string;
  readonly templateHash?: string;
}

export function workloadOf({ createdBy }: BenchPod): Workload {
  if (createdBy.kind !== 'ReplicaSet') return createdBy;
  const [, name = '', templateHash = ''] = /^(.+)-(\w+)$/.exec(createdBy.name) ?? [];
  return { kind: 'Deployment', name, templateHash };
}

/** Replicas of a StatefulSet avoid each other. */
export function podSpec(pod: BenchPod): object {
  const { kind, name } = workloadOf(pod);
  const requests = pod.requestBytes === 0 ? {} : { cpu: '250m', memory: String(pod.requestBytes) };
  const term = { labelSelector: { matchLabels: { app: name } }, topologyKey: hostnameLabel };
  return {
    priorityClassName: pod.priorityClass || undefined,
    priority: pod.priority,
    containers: [
      { name: 'app', resources: { requests, limits: pod.qosClass === 'Guaranteed' ? requests : {} } },
    ],
    ...(kind === 'StatefulSet' && {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } },
    }),
  };
}

export function podObject(pod: BenchPod): object {
  const { namespace, name, uid, createdBy, qosClass } = pod;
  const workload = workloadOf(pod);
  const labels = { app: workload.name, 'pod-template-hash': workload.templateHash };
  return {
    kind: 'Pod',
    metadata: { namespace, name, uid, labels, ownerReferences: [{ ...createdBy, controller: true }] },
    spec: { ...podSpec(pod), nodeName: pod.node },
    status: { phase: 'Running', qosClass, containerStatuses: [{ name: 'app', state: { running: {} } }] },
  };
}
