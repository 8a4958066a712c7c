/** Joins OOM kills, and the limits at which they happened, to workloads. */
import { groupBy, valueAt } from '../foundation/maps.ts';
import type { LabelKeys } from '../inputs/scope.ts';
import type { OomKillInputs } from '../inputs/sizing-inputs.ts';
import type { Sample } from '../prometheus/client.ts';
import { clusterOf, joinKey, podKey } from './keys.ts';
import type { OwnedPod } from './pod.ts';
import {
  type KilledContainer,
  ownerText,
  type SizingFacts,
  workloadLookup,
  workloadText,
} from './workload.ts';

/** The kills of one workload. */
interface Kills {
  count: number;
  /** The highest limit at which each container was killed. */
  readonly limits: Map<string, number>;
}

/** By `workloadText`. Workloads without kills have no entry. */
export type KillsByWorkload = ReadonlyMap<string, Readonly<Kills>>;

export type KillFacts = Pick<SizingFacts, 'oomKills' | 'killedContainers'>;

const keyOfPod = ({ cluster, namespace, name }: OwnedPod): string => joinKey(cluster, namespace, name);

function containerKey(sample: Sample, keys: LabelKeys): string {
  return joinKey(podKey(sample, keys), sample.labels[keys.container]);
}

/** @param pods existing pods; the owners of deleted ones are in the inputs. */
export function joinOomKills(inputs: OomKillInputs, pods: readonly OwnedPod[]): KillsByWorkload {
  const { keys, restarted, ended, events } = inputs;
  const sources = [{ keys, samples: restarted }, { keys, samples: ended }, events];
  const limitsAtKills = highestBy(inputs.limitsAtRestarts, keys);
  const lastLimits = highestBy(inputs.lastLimits, keys);
  const byPod = new Map<string, Kills>();
  for (const source of sources) {
    for (const [pod, samples] of groupBy(source.samples, (sample) => podKey(sample, source.keys) ?? '')) {
      const kills = valueAt(byPod, pod, noKills);
      // The maximum, not the sum: one kill may be in each source.
      kills.count = Math.max(
        kills.count,
        samples.reduce((sum, { value }) => sum + value, 0),
      );
      for (const sample of samples) {
        const key = containerKey(sample, source.keys);
        const bytes = limitsAtKills.get(key) ?? lastLimits.get(key);
        if (bytes !== undefined) raise(kills.limits, sample.labels[source.keys.container] ?? '', bytes);
      }
    }
  }
  const owners = deletedOwners(inputs);
  for (const pod of pods) if (byPod.has(keyOfPod(pod))) owners.set(keyOfPod(pod), ownerText(pod));
  const byWorkload = new Map<string, Kills>();
  for (const [pod, { count, limits }] of byPod) {
    const workload = owners.get(pod);
    if (workload === undefined) continue;
    const kills = valueAt(byWorkload, workload, noKills);
    kills.count += count;
    for (const [name, bytes] of limits) raise(kills.limits, name, bytes);
  }
  return byWorkload;
}

/**
 * Compares the limits of kills with those of today.
 * @param today a current pod of each killed workload that has one, and the limits of their containers.
 */
export function killFactsOf(
  kills: KillsByWorkload,
  { keys, isKnown }: OomKillInputs,
  today: { readonly pods: readonly OwnedPod[]; readonly limits: readonly Sample[] },
): KillFacts {
  const limits = highestBy(today.limits, keys);
  const pods = new Map(today.pods.map((pod) => [ownerText(pod), keyOfPod(pod)]));
  const none = isKnown ? 0 : undefined;
  return {
    oomKills: (workload) => kills.get(workloadText(workload))?.count ?? none,
    killedContainers(workload) {
      const key = workloadText(workload);
      const pod = pods.get(key);
      return [...(kills.get(key)?.limits ?? [])].map(
        ([name, limitBytes]): KilledContainer => ({
          name,
          limitBytes,
          isLimitRaised: pod !== undefined && (limits.get(joinKey(pod, name)) ?? Infinity) > limitBytes,
        }),
      );
    },
  };
}

const noKills = (): Kills => ({ count: 0, limits: new Map() });

function raise(highest: Map<string, number>, key: string, bytes: number): void {
  highest.set(key, Math.max(bytes, highest.get(key) ?? 0));
}

function highestBy(limits: readonly Sample[], keys: LabelKeys): ReadonlyMap<string, number> {
  const highest = new Map<string, number>();
  // Kubernetes takes a limit of 0 for none.
  for (const sample of limits) if (sample.value > 0) raise(highest, containerKey(sample, keys), sample.value);
  return highest;
}

function deletedOwners({ owners, keys }: OomKillInputs): Map<string, string> {
  if (owners === undefined) return new Map();
  const workloadOf = workloadLookup(owners);
  return new Map(
    owners.rows.pods.samples.map((sample) => {
      const { [keys.namespace]: namespace = '' } = sample.labels;
      const workload = { cluster: clusterOf(sample, keys), namespace, ...workloadOf(sample) };
      return [podKey(sample, keys) ?? '', workloadText(workload)];
    }),
  );
}
