/** Which parts of a pod's spec change so that the pod requests more memory. */

import { quantityOfBytes, quantityToNumber } from '../../base/foundation/quantity.ts';
import {
  hasPodLevelResources,
  listContainers,
  type PodSpec,
  type Resources,
} from '../../base/kubelet/pod-spec.ts';
import { containersRequest, podRequest } from '../../base/kubelet/request.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { splitAmongContainers } from './container-split.ts';
import { injectorOf } from './injected-containers.ts';
import { memoryOf, roundDown, roundUp } from './memory-amount.ts';
import { type ContainerChange, containersPatch, type PodSpecPatch, podLevelPatch } from './workload-patch.ts';

export interface MeasuredSpec extends PodSpec {
  /** Working set in bytes by container name, if the source has it. */
  readonly containerUsage?: ReadonlyMap<string, number>;
  /** True if the spec comes from series, because no series has the resizePolicy. */
  readonly isResizePolicyUnknown?: boolean;
}

export interface RequestChange {
  /** Empty if the request is set at pod level. */
  readonly containers: readonly ContainerChange[];
  readonly patch: PodSpecPatch;
  /** The spec with the change applied. */
  readonly spec: MeasuredSpec;
  /** True if there are several containers, and it is unknown which of them uses the memory. */
  readonly isSplitByRequests: boolean;
}

/** A running container that the pod's template defines. */
interface OwnContainer extends ContainerChange {
  /** How much more it can request within its limit. */
  readonly roomBytes: number;
  /** How much more than its request it uses; 0 if unknown. */
  readonly excessBytes: number;
}

/** False if the pod has a request that the spec doesn't show, such as a pod-level one in data from Prometheus. */
export function explainsRequest(spec: PodSpec, pod: Pod): boolean {
  return quantityToNumber(podRequest(spec, 'memory')) === pod.requestBytes;
}

/** The most that a pod can request without a higher limit; Infinity if nothing limits it. */
export function highestRequest(spec: PodSpec): number {
  if (hasPodLevelResources(spec)) return limitOf(spec.resources) + overheadOf(spec);
  return runningRequest(spec) + sumOf(ownContainers(spec).map(({ roomBytes }) => roomBytes));
}

/**
 * Makes a pod request `requestBytes`, including its overhead, in whole MiB. No request is lowered and no limit changes.
 * Undefined if the limits don't allow it, or the pod already requests that much.
 */
export function raiseRequestTo(spec: MeasuredSpec, requestBytes: number): RequestChange | undefined {
  if (requestBytes > highestRequest(spec)) return undefined;
  if (requestBytes <= quantityToNumber(podRequest(spec, 'memory'))) return undefined;
  return hasPodLevelResources(spec) ? raisePodLevel(spec, requestBytes) : raiseContainers(spec, requestBytes);
}

function raisePodLevel(
  spec: PodSpec & { readonly resources: Resources },
  requestBytes: number,
): RequestChange {
  // The API server rejects a pod-level request below that of the containers.
  const leastBytes = quantityToNumber(containersRequest(spec, 'memory'));
  const bytes = Math.max(roundUp(requestBytes - overheadOf(spec)), leastBytes);
  return {
    containers: [],
    patch: podLevelPatch({ requestBytes: bytes }),
    spec: { ...spec, resources: withRequest(spec.resources, bytes) },
    isSplitByRequests: false,
  };
}

function raiseContainers(spec: MeasuredSpec, requestBytes: number): RequestChange | undefined {
  const declared = ownContainers(spec);
  const containers = raisedContainers(requestBytes - runningRequest(spec), declared);
  if (containers.length === 0) return undefined;
  const apply = (all: PodSpec['containers']): PodSpec['containers'] =>
    all.map((container) => {
      const change = containers.find(({ name }) => name === container.name);
      return change === undefined ? container : withRequest(container, change.requestBytes);
    });
  return {
    containers,
    patch: containersPatch(containers),
    spec: { ...spec, containers: apply(spec.containers), initContainers: apply(spec.initContainers) },
    isSplitByRequests: declared.length > 1 && declared.every(({ name }) => !spec.containerUsage?.has(name)),
  };
}

/**
 * Splits the added memory among containers in proportion to how far each exceeds its request. What a container's limit doesn't
 * allow goes to the others, largest first.
 */
function raisedContainers(addedBytes: number, declared: readonly OwnContainer[]): readonly ContainerChange[] {
  const sorted = declared.toSorted(
    (a, b) => b.excessBytes - a.excessBytes || b.requestBytes - a.requestBytes,
  );
  const claims = sorted.map(({ excessBytes, roomBytes }) => ({ weight: excessBytes, mostBytes: roomBytes }));
  const shares = splitAmongContainers(addedBytes, claims, roundDown);
  return sorted.flatMap(({ name, isSidecar, requestBytes }, index) => {
    const bytes = shares[index] ?? 0;
    return bytes > 0 ? { name, isSidecar, requestBytes: roundUp(requestBytes + bytes) } : [];
  });
}

function ownContainers(spec: MeasuredSpec): readonly OwnContainer[] {
  return listContainers(spec)
    .filter(({ container, kind }) => kind !== 'init' && injectorOf(container.name) === undefined)
    .map(({ container, kind }) => {
      const requestBytes = memoryOf(container.requests) ?? 0;
      return {
        name: container.name,
        isSidecar: kind === 'sidecar',
        requestBytes,
        roomBytes: Math.max(0, limitOf(container) - requestBytes),
        excessBytes: Math.max(0, (spec.containerUsage?.get(container.name) ?? 0) - requestBytes),
      };
    });
}

/** The request of a pod once its init containers have finished. */
function runningRequest(spec: PodSpec): number {
  const running = { ...spec, initContainers: spec.initContainers.filter(({ isSidecar }) => isSidecar) };
  return quantityToNumber(containersRequest(running, 'memory')) + overheadOf(spec);
}

function withRequest<Owner extends Resources>(owner: Owner, bytes: number): Owner {
  return { ...owner, requests: { ...owner.requests, memory: quantityOfBytes(bytes) } };
}

const limitOf = ({ limits }: Resources): number => roundDown(memoryOf(limits) ?? Number.POSITIVE_INFINITY);
export const overheadOf = ({ overhead }: PodSpec): number => memoryOf(overhead) ?? 0;
const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);
