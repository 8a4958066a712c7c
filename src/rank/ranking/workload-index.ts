import { ownerNameOf } from '../cluster/names/role.ts';
import type { Snapshot } from './snapshot.ts';

type Workloads = Snapshot['workloads'];

const indexes = new WeakMap<Workloads, ReadonlyMap<string, Workloads>>();

/** The workloads of all namespaces and kinds whose owner has the same name as this one's, with each of its roles. */
export function workloadsNamedLike(name: string, { workloads }: Pick<Snapshot, 'workloads'>): Workloads {
  const index = indexes.getOrInsertComputed(workloads, () =>
    Map.groupBy(workloads, ({ workload }) => ownerNameOf(workload.name)),
  );
  return index.get(ownerNameOf(name)) ?? [];
}
