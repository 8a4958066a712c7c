/** A workload whose pods are near a memory or storage limit of their own. */

import { distanceText, nearestLimitDanger } from '../advice/limit-danger.ts';
import { nearStorageLimit } from '../advice/own-limits.ts';
import { joinKey } from '../cluster/keys.ts';
import { heldOf } from '../cluster/memory-limits.ts';
import { workloadText } from '../cluster/workload.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { groupBy } from '../foundation/maps.ts';
import { compareValues } from '../foundation/sort.ts';
import type { FoundPod, RankedNode } from '../ranking/snapshot.ts';
import type { Danger } from './danger.ts';
import { being, having } from './problem.ts';

/** Replicas are one entry, with the amounts of the pod that is hit first. */
export function limitDangers(nodes: readonly RankedNode[]): readonly Danger[] {
  const ofPods: Danger[] = [];
  for (const node of nodes) {
    for (const ranked of node.pods) {
      const memory = node.node.nearMemoryLimits && memoryLimitDanger({ node, ranked });
      const storage = ranked.pod.diskAndPids?.limits && storageLimitDanger({ node, ranked });
      if (memory) ofPods.push(memory);
      if (storage) ofPods.push(storage);
    }
  }
  ofPods.sort(
    (a, b) =>
      compareValues(a.secondsLeft, b.secondsLeft, false) || compareValues(a.leftRatio, b.leftRatio, false),
  );
  const replicas = groupBy(ofPods, ({ kind, workload }) => joinKey(kind, workload && workloadText(workload)));
  return [...replicas.values()].map((same) => ({
    ...(same[0] as Danger),
    hit: same.flatMap(({ hit }) => hit),
  }));
}

type Subject = Pick<Danger, 'cluster' | 'node' | 'workload' | 'hit' | 'ends' | 'place'>;

function subjectOf(found: FoundPod): Subject {
  const { pod } = found.ranked;
  const { cluster, namespace, node, workload } = pod;
  return { cluster, node, workload: { cluster, namespace, ...workload }, hit: [pod], ends: [], place: found };
}

function memoryLimitDanger(found: FoundPod): Danger | undefined {
  const near = nearestLimitDanger(found);
  if (near === undefined) return undefined;
  const { container, limitBytes, distanceBytes, secondsLeft } = near;
  const withoutGrowth = near.isGrowthUnknown ? 'any_time' : 'steady';
  const growth = secondsLeft
    ? `, and grows by ${readableBytes((3600 * distanceBytes) / secondsLeft)} an hour`
    : '';
  return {
    kind: 'memory_limit',
    ...subjectOf(found),
    when: secondsLeft === undefined ? withoutGrowth : 'soon',
    secondsLeft,
    left: distanceBytes,
    leftRatio: distanceBytes / limitBytes,
    ...having(`${distanceText(near)} left until an OOM kill`),
    cause: {
      type: 'limit',
      name: `${secondsLeft === undefined ? 'high' : 'growing'} usage in container ${container}`,
      amount: heldOf(near),
      pod: found.ranked.pod,
      sentence: `Container ${container} uses ${readableBytes(heldOf(near))} of its ${readableBytes(limitBytes)} limit${growth}.`,
    },
  };
}

/** The growth of volumes is not measured, so none is known to be steady. */
function storageLimitDanger(found: FoundPod): Danger | undefined {
  const near = nearStorageLimit(found.ranked.pod);
  if (near?.usedBytes === undefined) return undefined;
  const { kind, name, usedBytes, limitBytes, sentence } = near;
  const left = limitBytes - usedBytes;
  return {
    kind: 'storage_limit',
    ...subjectOf(found),
    when: left < 0 ? 'now' : 'any_time',
    left,
    leftRatio: left / Math.max(1, limitBytes),
    ...(left < 0 ? being('over its storage limit') : having(`${readableBytes(left)} of its storage left`)),
    cause: {
      type: 'limit',
      name: kind === 'pod' ? 'its files' : `${kind} ${name}`,
      amount: usedBytes,
      pod: found.ranked.pod,
      sentence,
    },
  };
}
