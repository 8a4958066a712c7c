import { NameMap } from '../cluster/name-map.ts';
import type { Pod } from '../cluster/pod.ts';

/** The pods that run now, by `keyOfPod`. */
export type RunningKeys = Pick<ReadonlySet<string>, 'has' | 'size'>;

/** Shares the names of the pods. A set of keys would take three times the memory, for as long as hours are read. */
export function runningKeys(pods: readonly Pod[]): RunningKeys {
  const names = new NameMap<true>();
  for (const { cluster, namespace, name } of pods) names.within(cluster, namespace).set(name, true);
  return {
    size: pods.length,
    has(key) {
      const [cluster, namespace, name] = key.split('\0');
      return names.get(cluster, namespace, name) ?? false;
    },
  };
}
