/** A workload of the cluster, and where a manifest has its amounts. */

import { podSpecPath } from '../../../explain/sizing/workload-patch.ts';
import type { WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import type { ReviewPatch } from '../../review/patch-plan.ts';
import type { WorkloadReview } from '../../review/review.ts';
import { at, bytesOf, listAt, type Path, textAt } from '../files/data.ts';

interface RunningContainer {
  readonly name: string;
  readonly requestBytes: number | undefined;
  readonly limitBytes: number | undefined;
}

export interface AmountChange {
  /** Undefined for pod-level resources. */
  readonly container: string | undefined;
  readonly field: 'requests' | 'limits';
  readonly fromBytes: number | undefined;
  readonly toBytes: number;
}

export function isCut({ fromBytes = 0, toBytes }: AmountChange): boolean {
  return toBytes < fromBytes;
}

export interface RunningWorkload {
  readonly workload: WorkloadKey;
  /** The workload's containers, without injected ones. */
  readonly containers: readonly RunningContainer[];
  /** What the LimitRanges of its namespace give a container without a request. */
  readonly defaultRequestsBytes: readonly number[];
  /** The list is empty if the workload stays as it is. Limits come first, because a missing request follows its limit. */
  readonly changes: readonly AmountChange[];
  /** The highest usage of a pod, also in earlier weeks. */
  readonly peakBytes?: number | undefined;
  /** True if the user didn't choose it. It then changes only together with a namesake that deploys the same files. */
  readonly isCompared?: boolean;
}

export function runningWorkload(
  review: WorkloadReview,
  change: ReviewPatch | undefined,
  defaultRequestsBytes: readonly number[],
): RunningWorkload {
  const changes = (change?.own ?? []).flatMap((sizing) => {
    const container = review.podLevel ? undefined : sizing.name;
    const amounts = [
      ['limits', sizing.limitBytes, sizing.recommendedLimitBytes],
      ['requests', sizing.requestBytes, sizing.recommendedRequestBytes],
    ] as const;
    return amounts.flatMap(([field, fromBytes, toBytes]) =>
      toBytes === undefined || toBytes === fromBytes ? [] : { container, field, fromBytes, toBytes },
    );
  });
  const containers = review.containers.filter(({ name }) => !review.reach.injected.includes(name));
  // The change may be that of a busier cluster.
  const peaks = [review, change?.review ?? review].flatMap(({ hourly, lookBack }) => [
    hourly?.peakBytes ?? Infinity,
    lookBack?.peakBytes ?? 0,
  ]);
  return {
    workload: review.workload,
    containers,
    defaultRequestsBytes,
    changes,
    peakBytes: Math.max(...peaks),
  };
}

export const containerLists = ['containers', 'initContainers'] as const;

/** The path of a container in a manifest, or of the pod for `undefined`. */
export function ownerPath(
  object: unknown,
  container: string | undefined,
  isNamed = (written: string, name: string): boolean => written === name,
): Path | undefined {
  const pod = podSpecPath(textAt(object, 'kind') ?? '');
  if (pod === undefined || container === undefined) return pod;
  for (const list of containerLists) {
    const names = listAt(object, ...pod, list).map((one) => textAt(one, 'name') ?? '');
    const exact = names.indexOf(container);
    const index = exact < 0 ? names.findIndex((name) => isNamed(name, container)) : exact;
    if (index >= 0) return [...pod, list, index];
  }
  return undefined;
}

export function amountPath(owner: Path, field: AmountChange['field']): Path {
  return [...owner, 'resources', field, 'memory'];
}

/** Returns the amount at a path. For a missing request it returns the limit, because Kubernetes uses that as the request. */
export function effectiveBytes(object: unknown, path: Path): number | undefined {
  const limit = path.at(-2) === 'requests' ? at(object, ...path.with(-2, 'limits')) : undefined;
  return bytesOf(at(object, ...path) ?? limit);
}
