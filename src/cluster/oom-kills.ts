/** Joins OOM kills, and the limits at which they happened, to workloads. */
import { groupBy, valueAt } from '../foundation/maps.ts';
import type { LabelKeys } from '../inputs/scope.ts';
import type { OomKillInputs } from '../inputs/sizing-inputs.ts';
import type { Sample } from '../prometheus/client.ts';
import { clusterOf, joinKey, podKey } from './keys.ts';
import type { OwnedPod, WorkloadKey } from './pod.ts';
import { findSuccessors } from './successors.ts';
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
  /** The highest limit at which each container was killed; 0 = it had none. Without plain init containers, which no patch changes. */
  readonly limits: Map<string, number>;
  /** The last limits of all containers of the killed pods. */
  readonly podLimits: Map<string, number>;
}

/** By `workloadText`. Workloads without kills have no entry. */
export type KillsByWorkload = ReadonlyMap<string, Readonly<Kills> & { readonly workload: WorkloadKey }>;

export interface KillFacts extends Pick<SizingFacts, 'oomKills'> {
  /** @param removed containers that the template no longer has under any name. They are left out. */
  killedContainers(workload: WorkloadKey, removed: readonly string[]): readonly KilledContainer[];
  /** The names that its killed containers had, with or without a limit, except plain init containers. */
  killedNames(workload: WorkloadKey): readonly string[];
}

export const noKillFacts: KillFacts = {
  oomKills: () => undefined,
  killedContainers: () => [],
  killedNames: () => [],
};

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
  const plainInits = new Set(inputs.plainInits.map((sample) => containerKey(sample, keys)));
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
        if (plainInits.has(key)) continue;
        const bytes = limitsAtKills.get(key) ?? lastLimits.get(key) ?? 0;
        raise(kills.limits, sample.labels[source.keys.container] ?? '', bytes);
      }
    }
  }
  const owners = deletedOwners(inputs);
  for (const pod of pods)
    if (byPod.has(keyOfPod(pod)))
      owners.set(keyOfPod(pod), { cluster: pod.cluster, namespace: pod.namespace, ...pod.workload });
  const limitsOfPods = limitsByPod(inputs.lastLimits, keys);
  const byWorkload = new Map<string, Kills & { readonly workload: WorkloadKey }>();
  for (const [pod, { count, limits }] of byPod) {
    const workload = owners.get(pod);
    if (workload === undefined) continue;
    const kills = valueAt(byWorkload, workloadText(workload), () => ({ ...noKills(), workload }));
    kills.count += count;
    for (const [name, bytes] of limits) raise(kills.limits, name, bytes);
    for (const [name, bytes] of limitsOfPods.get(pod) ?? []) raise(kills.podLimits, name, bytes);
  }
  return byWorkload;
}

/**
 * Compares the limits of kills with those of today.
 * @param today a current pod of each killed workload, or else its last one, and the limits of their containers.
 */
export function killFactsOf(
  kills: KillsByWorkload,
  { keys, isKnown }: OomKillInputs,
  today: { readonly pods: readonly OwnedPod[]; readonly limits: readonly Sample[] },
): KillFacts {
  const limits = limitsByPod(today.limits, keys);
  const pods = new Map(today.pods.map((pod) => [ownerText(pod), keyOfPod(pod)]));
  const none = isKnown ? 0 : undefined;
  return {
    oomKills: (workload) => kills.get(workloadText(workload))?.count ?? none,
    killedNames: (workload) => [...(kills.get(workloadText(workload))?.limits.keys() ?? [])],
    killedContainers(workload, removed) {
      const key = workloadText(workload);
      const own = kills.get(key);
      if (own === undefined) return [];
      const pod = pods.get(key);
      const now = limits.get(pod ?? '') ?? new Map<string, number>();
      const successors = findSuccessors(own.podLimits, now);
      const killed = new Map<string, number>();
      for (const [name, bytes] of own.limits)
        if (bytes > 0 && !removed.includes(name)) raise(killed, successors.get(name) ?? name, bytes);
      return [...killed].map(([name, limitBytes]) => ({
        name,
        limitBytes,
        isLimitRaised: pod !== undefined && (now.get(name) ?? Infinity) > limitBytes,
      }));
    },
  };
}

const noKills = (): Kills => ({ count: 0, limits: new Map(), podLimits: new Map() });

/** By pod and container. */
function limitsByPod(
  limits: readonly Sample[],
  keys: LabelKeys,
): ReadonlyMap<string, ReadonlyMap<string, number>> {
  const pods = new Map<string, Map<string, number>>();
  for (const sample of limits) {
    if (sample.value > 0)
      raise(
        valueAt(pods, podKey(sample, keys) ?? '', () => new Map()),
        sample.labels[keys.container] ?? '',
        sample.value,
      );
  }
  return pods;
}

function raise(highest: Map<string, number>, key: string, bytes: number): void {
  highest.set(key, Math.max(bytes, highest.get(key) ?? 0));
}

function highestBy(limits: readonly Sample[], keys: LabelKeys): ReadonlyMap<string, number> {
  const highest = new Map<string, number>();
  // Kubernetes takes a limit of 0 for none.
  for (const sample of limits) if (sample.value > 0) raise(highest, containerKey(sample, keys), sample.value);
  return highest;
}

function deletedOwners({ owners, keys }: OomKillInputs): Map<string, WorkloadKey> {
  if (owners === undefined) return new Map();
  const workloadOf = workloadLookup(owners);
  return new Map(
    owners.rows.pods.samples.map((sample) => {
      const { [keys.namespace]: namespace = '' } = sample.labels;
      const workload = { cluster: clusterOf(sample, keys), namespace, ...workloadOf(sample) };
      return [podKey(sample, keys) ?? '', workload];
    }),
  );
}
