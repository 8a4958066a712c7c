import { quantityOfBytes } from '../../../src/base/foundation/quantity.ts';
import type { PodSpec } from '../../../src/base/kubelet/pod-spec.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts, type ReviewFacts } from '../../../src/plan/review/workload-sizing.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

export const mi = (count: number): number => count * 1_048_576;
export const memory = (count: number) => ({ memory: quantityOfBytes(mi(count)) });

export const settings = {
  margin: 0.15,
  changesLimits: false,
};

/** The review of one pod with a peak of 100Mi, all of it known. */
export function reviewOf(
  pod: Parameters<typeof podOf>[0],
  spec: PodSpec,
  facts: Partial<ReviewFacts> = {},
  changesLimits = false,
) {
  const snapshot = snapshotOf(
    [nodeOf({ capacityBytes: mi(4096), allocatableBytes: mi(4096), pods: [podOf(pod)] })],
    {
      peaks: { [pod.name]: mi(100) },
    },
  );
  return reviewCapacity(
    { ...snapshot, workloads: snapshot.workloads.map((one) => ({ ...one, oomKills: 0 })) },
    {
      ...noFacts,
      source: 'prometheus',
      unchecked: [],
      nodeCpuCores: () => 4,
      specOf: () => spec,
      historyOf: () => ({ facts: {}, isStartSeen: true }),
      ...facts,
    },
    { ...settings, changesLimits },
  );
}

/** One container, sizes in Mi. */
export const app = (request: number, limit?: number): PodSpec => ({
  containers: [
    { name: 'app', requests: memory(request), ...(limit === undefined ? {} : { limits: memory(limit) }) },
  ],
  initContainers: [],
});
