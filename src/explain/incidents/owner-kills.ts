/** Counts the OOM kills of a period by owner, including the owners that have no pod now. */

import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { History } from '../sizing/history.ts';
import type { PodEnd } from './pod-end.ts';

export interface OwnerKills {
  readonly owner: WorkloadKey;
  readonly count: number;
}

/** A kill doesn't always name its pod's role, so all roles of an owner count together. So do the runs of a family. */
export function countedOwnerOf(workload: WorkloadKey, family: WorkloadKey | undefined): WorkloadKey {
  const owner = family ?? workload;
  return { ...owner, name: ownerNameOf(owner.name) };
}

export function killsByOwner(
  kills: readonly PodEnd[],
  { familyOf }: Pick<History, 'familyOf'>,
): readonly OwnerKills[] {
  const owners = kills.map(({ cluster, namespace, name, workload = { kind: 'Pod', name } }) => {
    const key = { cluster, namespace, ...workload };
    return countedOwnerOf(key, familyOf?.(key));
  });
  return [...Map.groupBy(owners, workloadKeyText).values()].flatMap((same) =>
    same.slice(0, 1).map((owner) => ({ owner, count: same.length })),
  );
}
