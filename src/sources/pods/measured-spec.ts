import type { MeasuredSpec } from '../../explain/sizing/request-change.ts';
import type { PodResources } from '../../rank/cluster/kubernetes-cluster.ts';

/** The spec of a pod with the usage of each container, from the kubelet's summary. */
export function measuredSpec({ object, stats }: PodResources): MeasuredSpec {
  const usage = (stats?.disk.containers ?? []).flatMap(({ name, memory }) =>
    memory?.workingSetBytes === undefined ? [] : [[name, memory.workingSetBytes] as const],
  );
  return { ...object.spec, containerUsage: new Map(usage) };
}
