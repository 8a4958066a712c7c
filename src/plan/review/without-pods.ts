import { hasRole } from '../../rank/cluster/names/role.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { idleWorkloads } from '../../rank/ranking/idle-workloads.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';

const scaledToZeroKinds = new Set(['CronJob', 'Deployment', 'DeploymentConfig', 'Rollout', 'StatefulSet']);

/** Whether an owner without pods gets them again from the same template, so that a plan must cover it. */
export function getsPodsAgain({ kind, name }: WorkloadKey): boolean {
  return scaledToZeroKinds.has(kind) && !hasRole(name);
}

export function familiesBetweenRuns(snapshot: Snapshot): readonly WorkloadKey[] {
  return idleWorkloads(snapshot).flatMap(({ family }) => family ?? []);
}
