/** Derives the requests and limits of a pod's containers from what the whole pod needs. */

import { quantityOfBytes, quantityToNumber } from '../../base/foundation/quantity.ts';
import {
  type ContainerSpec,
  hasPodLevelResources,
  listContainers,
  type PodSpec,
  type Resources,
} from '../../base/kubelet/pod-spec.ts';
import { containersRequest } from '../../base/kubelet/request.ts';
import type { EarlierPeak } from '../../rank/cluster/workloads/workload-figures.ts';
import { splitAmongContainers } from './container-split.ts';
import type { KilledContainer } from './history.ts';
import { type HourlyPeaks, summarizeHourlyPeaks } from './hourly-peaks.ts';
import type { Margin } from './margin.ts';
import { withMargin } from './margin.ts';
import { MINIMUM_REQUEST_BYTES, memoryOf, roundDown, roundUp } from './memory-amount.ts';
import { withoutEpisodes } from './rare-peak.ts';
import { coveringBytes, earlierFloorBytes } from './recommendation.ts';
import { isWorthRestart } from './worth-restart.ts';

export interface ContainerSizing {
  readonly name: string;
  readonly isSidecar: boolean;
  readonly requestBytes: number | undefined;
  readonly limitBytes: number | undefined;
  readonly peakBytes: number | undefined;
  readonly p99Bytes: number | undefined;
  readonly p95Bytes: number | undefined;
  readonly recommendedRequestBytes: number | undefined;
  /** The new limit, if it has to change with the request. */
  readonly recommendedLimitBytes: number | undefined;
  /** True if the request is tied to a limit that stays, because limits may not change or too little is known to lower it. */
  readonly isLimitHeld: boolean;
  /** True if that limit keeps the request from rising, and not from falling. */
  readonly isRaiseHeld?: boolean;
  /** Why the limit is not lowered, if the lower one might be too low. */
  readonly limitDoubt?: string;
  /** The lower limit that `limitDoubt` is about. */
  readonly doubtedLimitBytes?: number;
  /** The LimitRange bound that raised the request above the need, if any. */
  readonly floorSource?: string;
}

/** What the whole pod needs, including its overhead. */
interface PodNeed {
  readonly neededBytes: number;
  readonly margin: number;
  /** The margin on the peak of one container. A large pod's percentage would be too small for its sidecar. */
  readonly containerMargin?: Margin;
  readonly observedHours: number;
  readonly changesLimits: boolean;
  readonly onlyRaisesLimits?: boolean | undefined;
  /** True if a request may fall below a limit that it equals. */
  readonly keepsLimits?: boolean | undefined;
  /** The killed containers whose limit at the kill is known. If the list is set, even to [], no request is lowered. */
  readonly killed?: readonly KilledContainer[] | undefined;
  /** The indexes of the hours with a rare peak, whose episodes size no container. */
  readonly rareEpisodes?: readonly number[] | undefined;
  /** True if every container keeps its request. */
  readonly keepsRequests?: boolean | undefined;
  /** Set if only the killed containers are raised: the total request that the other containers keep. */
  readonly sparedBytes?: number | undefined;
  /** The peak of each container in earlier weeks. */
  readonly earlierPeaks?: ReadonlyMap<string, EarlierPeak> | undefined;
  /** What determined the need. With `limit`, each container requests its limit. With `cap`, the sum must stay within the need. */
  readonly setBy?: string | undefined;
}

interface SizedSpec {
  readonly containers: readonly ContainerSizing[];
  /** The sizing of pod-level resources, which change instead of the containers. */
  readonly podLevel?: ContainerSizing | undefined;
  readonly patched?: PodSpec;
}

/** Adjusts recommended amounts for constraints that peaks don't show, such as LimitRanges and declared heaps. */
export interface Corrections {
  ofContainers(containers: readonly ContainerSizing[], spec: PodSpec): readonly ContainerSizing[];
  ofPodLevel(podLevel: ContainerSizing): ContainerSizing;
}

export function sizeSpec(
  spec: PodSpec | undefined,
  hours: ReadonlyMap<string, readonly number[]>,
  need: PodNeed | undefined,
  corrections?: Corrections,
): SizedSpec {
  if (spec === undefined) return { containers: [] };
  if (!hasPodLevelResources(spec)) {
    const sized = sizeContainers(spec, hours, need);
    const containers = corrections?.ofContainers(sized, spec) ?? sized;
    return { containers, patched: applySizing(spec, containers) };
  }
  const asOneContainer = {
    ...spec,
    containers: [{ name: 'pod level', ...spec.resources }],
    initContainers: [],
  };
  const [sized] = sizeContainers(asOneContainer, new Map(), need && podLevelNeed(spec, need));
  const podLevel = sized && (corrections?.ofPodLevel(sized) ?? sized);
  return {
    containers: sizeContainers(spec, hours, undefined),
    podLevel,
    patched: applyPodLevel(spec, podLevel),
  };
}

export function applyPodLevel(spec: PodSpec, podLevel: ContainerSizing | undefined): PodSpec {
  return { ...spec, resources: withSizing(spec.resources ?? {}, podLevel) };
}

/** The API server rejects a pod-level request or limit below that of the containers. */
function podLevelNeed(spec: PodSpec, need: PodNeed): PodNeed {
  const minBytes = quantityToNumber(containersRequest(spec, 'memory')) + (memoryOf(spec.overhead) ?? 0);
  const hasLimits = listContainers(spec).some(({ container }) => container.limits?.memory !== undefined);
  return {
    ...need,
    neededBytes: Math.max(need.neededBytes, minBytes),
    onlyRaisesLimits: hasLimits || need.onlyRaisesLimits,
  };
}

/** The share of the pod's hours that a container's peaks must cover. After a rollout they cover fewer, and may be too low. */
const ENOUGH_OF_HOURS = 0.9;
/** From this many hours on, peaks show the proportions of containers better than their requests do. */
const HOURS_FOR_SHARES = 6;

interface RunningContainer {
  readonly container: ContainerSpec;
  readonly isSidecar: boolean;
  readonly measured: HourlyPeaks | undefined;
  /** The peaks that size the container, without a rare peak. */
  readonly peaks: HourlyPeaks | undefined;
  /** True if the container's peaks cover about as much time as those of the pod. */
  readonly isKnown: boolean;
  /** The limit at which the container was OOM-killed. It needs more than that, whatever its peaks show. */
  readonly killedAtBytes: number | undefined;
  readonly earlier: EarlierPeak | undefined;
}

/**
 * Splits what a pod needs among its containers: by their peaks, else by their requests, else evenly. The kubelet compares
 * the sum, and containers rarely peak together, so a margin on each would be too much. But a container whose limit changes
 * gets its own peak and margin, so that the limit doesn't kill it, and no limit is lowered on too little history.
 * @param hours hourly peaks by container name.
 * @param need undefined = nothing is recommended.
 */
export function sizeContainers(
  spec: PodSpec,
  hours: ReadonlyMap<string, readonly number[]>,
  need: PodNeed | undefined,
): ContainerSizing[] {
  const wantedHours = (need?.observedHours ?? 0) * ENOUGH_OF_HOURS;
  const running = listContainers(spec)
    .filter(({ kind }) => kind !== 'init')
    .toSorted((a, b) => Number(b.kind === 'sidecar') - Number(a.kind === 'sidecar'))
    .map(({ container, kind }, _index, { length }): RunningContainer => {
      const ownHours = hours.get(container.name) ?? [];
      const seen = summarizeHourlyPeaks(ownHours, undefined);
      // In a sandbox such as gVisor, all memory counts for the pod, and each container reads 0.
      const measured = seen?.peakBytes === 0 ? undefined : seen;
      const peaks =
        measured && need?.rareEpisodes
          ? summarizeHourlyPeaks(withoutEpisodes(ownHours, need.rareEpisodes), undefined)
          : measured;
      const killedAtBytes = need?.killed?.find(({ name }) => name === container.name)?.limitBytes;
      // A single container has the peaks of the pod.
      const isKnown = length === 1 || (measured !== undefined && measured.observedHours >= wantedHours);
      const earlier = need?.earlierPeaks?.get(container.name);
      return {
        container,
        isSidecar: kind === 'sidecar',
        measured,
        peaks,
        isKnown,
        killedAtBytes,
        earlier,
      };
    });
  const totalBytes = Math.max(0, (need?.neededBytes ?? 0) - (memoryOf(spec.overhead) ?? 0));
  const shares = need && !need.keepsRequests ? newShares(totalBytes, running, need) : undefined;
  // With a single container, the pod's margin already applies to it, so it gets no second one.
  const ownNeed = need && running.length === 1 ? { ...need, containerMargin: 0 } : need;
  return running.map((container, index) => sizeContainer(container, shares?.[index], ownNeed));
}

/**
 * Returns each container's share of the total. A smaller container, such as a sidecar, gets no share if its request covers its
 * peak and a change is not worth a restart. It then stays as it is, because in Git, its request is often shared or hard to find.
 * If its share would have been higher, the largest container takes the difference, because the kubelet compares the sum.
 */
function newShares(
  totalBytes: number,
  running: readonly RunningContainer[],
  need: PodNeed,
): (number | undefined)[] {
  const shares = sharesAfterKills(totalBytes, running, need);
  if (need.setBy === 'cap') return withinCap(shares, totalBytes);
  if (need.setBy === 'limit') return shares;
  const largest = shares.indexOf(Math.max(...shares));
  let restBytes = 0;
  const changed = running.map(({ container, peaks, killedAtBytes }, index) => {
    const change = { fromBytes: memoryOf(container.requests) ?? 0, toBytes: shares[index] ?? 0 };
    const isCovered =
      peaks !== undefined && killedAtBytes === undefined && peaks.peakBytes <= change.fromBytes;
    if (index === largest || !isCovered || isWorthRestart({ replicas: 1, hourly: peaks }, change))
      return change.toBytes;
    restBytes += change.toBytes - change.fromBytes;
    return undefined;
  });
  return changed.map((bytes, index) =>
    index === largest && bytes && restBytes > 0 ? roundUp(bytes + restBytes) : bytes,
  );
}

/** After OOM kills, only the killed containers get a share. `leastAfterKill` keeps the requests of the others. */
function sharesAfterKills(totalBytes: number, running: readonly RunningContainer[], need: PodNeed): number[] {
  const { sparedBytes, neededBytes, setBy } = need;
  const claims = running.map(({ killedAtBytes = 0 }) => ({ weight: killedAtBytes }));
  if (sparedBytes === undefined || setBy === 'cap' || claims.every(({ weight }) => weight === 0))
    return sharesOf(totalBytes, running, need);
  return splitAmongContainers(neededBytes - sparedBytes, claims, roundUp);
}

function sharesOf(totalBytes: number, running: readonly RunningContainer[], need: PodNeed): number[] {
  const isOfEarlier = need.setBy === 'earlier_peak' && !need.killed?.length;
  const peaks = running.map(({ isKnown, peaks, killedAtBytes = 0, earlier }) =>
    peaks && (isKnown || peaks.observedHours >= HOURS_FOR_SHARES)
      ? Math.max(peaks.peakBytes, killedAtBytes, (isOfEarlier && earlier?.peakBytes) || 0)
      : undefined,
  );
  const weights = peaks.every((bytes) => bytes !== undefined)
    ? peaks
    : running.map(({ container }) => memoryOf(container.requests) ?? 0);
  const isEven = weights.every((weight) => weight === 0);
  const claims = running.map((one, i) => ({
    weight: isEven ? 1 : (weights[i] ?? 0),
    mostBytes: isOfEarlier ? mostForEarlierPeak(one, need) : Infinity,
  }));
  return splitAmongContainers(totalBytes, claims, (bytes) => totalBytes && roundUp(Math.max(bytes, 1)));
}

/** An earlier peak raises no container. Only the window does, so the others keep what the pod needs beyond that. */
function mostForEarlierPeak({ container, peaks }: RunningContainer, { margin }: PodNeed): number {
  const requestBytes = memoryOf(container.requests);
  if (peaks === undefined) return requestBytes ?? Infinity;
  return requestBytes !== undefined && peaks.peakBytes <= requestBytes
    ? requestBytes
    : withMargin(peaks.peakBytes, margin);
}

/** Rounding up can take the sum of the shares above the cap. The excess is subtracted from the largest share. */
function withinCap(shares: readonly number[], capBytes: number): number[] {
  const excessBytes = shares.reduce((sum, bytes) => sum + bytes, 0) - roundDown(capBytes);
  const largest = shares.indexOf(Math.max(...shares));
  return shares.map((bytes, i) => (i === largest && bytes > excessBytes ? bytes - excessBytes : bytes));
}

/** A container's lowest request after an OOM kill in its pod: it covers today's request, its peak and the limit of its kills. A killed one also covers its earlier peak. */
function leastAfterKill(
  { container, peaks, killedAtBytes, earlier }: RunningContainer,
  need: PodNeed,
): number {
  if (need.killed === undefined) return 0;
  const margins = killedAtBytes === undefined ? [0] : [need.margin, need.containerMargin ?? 0];
  const bytes = Math.max(peaks?.peakBytes ?? 0, killedAtBytes ?? 0);
  const isCovered = earlier && killedAtBytes !== undefined && need.setBy === 'earlier_peak';
  const earlierBytes = isCovered
    ? coveringBytes({ peakBytes: earlier.peakBytes }, need.containerMargin ?? 0)
    : 0;
  return Math.max(
    memoryOf(container.requests) ?? 0,
    earlierBytes,
    ...margins.map((margin) => withMargin(bytes, margin)),
  );
}

function sizeContainer(
  running: RunningContainer,
  shareBytes: number | undefined,
  need: PodNeed | undefined,
): ContainerSizing {
  const { container, isSidecar, measured, peaks, isKnown, earlier } = running;
  const requestBytes = memoryOf(container.requests);
  const limitBytes = memoryOf(container.limits);
  const { peakBytes, p99Bytes, p95Bytes } = measured ?? {};
  const kept: ContainerSizing = {
    name: container.name,
    isSidecar,
    requestBytes,
    limitBytes,
    peakBytes,
    p99Bytes,
    p95Bytes,
    recommendedRequestBytes: need && requestBytes,
    recommendedLimitBytes: undefined,
    isLimitHeld: false,
  };
  if (need === undefined || shareBytes === undefined) return kept;
  // A share by earlier peaks can be below what a container uses today.
  const usedBytes = Math.max(
    earlier?.peakBytes ?? 0,
    (need.setBy === 'earlier_peak' && peaks?.peakBytes) || 0,
  );
  const leastBytes = Math.max(MINIMUM_REQUEST_BYTES, roundUp(usedBytes));
  const wantedBytes =
    (need.setBy === 'limit' ? limitBytes : undefined) ??
    Math.max(shareBytes, leastAfterKill(running, need), Math.min(requestBytes ?? 0, leastBytes));
  // The margin after a kill is only for the containers that were killed.
  const isSpared =
    need.sparedBytes !== undefined && running.killedAtBytes === undefined && wantedBytes === requestBytes;
  if (
    isSpared ||
    limitBytes === undefined ||
    (need.keepsLimits && wantedBytes < limitBytes) ||
    limitFor(wantedBytes, requestBytes, limitBytes) === undefined
  )
    return { ...kept, recommendedRequestBytes: wantedBytes };
  if (!need.changesLimits)
    return {
      ...kept,
      recommendedRequestBytes: limitBytes,
      isLimitHeld: wantedBytes !== limitBytes,
      isRaiseHeld: wantedBytes > limitBytes,
    };
  const isLimitHeld = wantedBytes < limitBytes && (!isKnown || need.onlyRaisesLimits === true);
  const recommendedRequestBytes = Math.max(
    isLimitHeld ? limitBytes : wantedBytes,
    earlierFloorBytes(earlier, limitBytes, need.containerMargin ?? 0),
    withMargin(peaks?.peakBytes ?? 0, need.margin),
    withMargin(peaks?.peakBytes ?? 0, need.containerMargin ?? 0, peaks),
  );
  const recommendedLimitBytes = limitFor(recommendedRequestBytes, requestBytes, limitBytes);
  return { ...kept, recommendedRequestBytes, recommendedLimitBytes, isLimitHeld };
}

/** The spec with the recommended requests and limits in place. */
export function applySizing(spec: PodSpec, sizing: readonly ContainerSizing[]): PodSpec {
  const apply = (container: ContainerSpec): ContainerSpec =>
    withSizing(
      container,
      sizing.find(({ name }) => name === container.name),
    );
  return { ...spec, containers: spec.containers.map(apply), initContainers: spec.initContainers.map(apply) };
}

function withSizing<Owner extends Resources>(owner: Owner, sizing: ContainerSizing | undefined): Owner {
  if (sizing?.recommendedRequestBytes === undefined) return owner;
  const { recommendedRequestBytes, recommendedLimitBytes } = sizing;
  const memory = recommendedLimitBytes && quantityOfBytes(recommendedLimitBytes);
  return {
    ...owner,
    requests: { ...owner.requests, memory: quantityOfBytes(recommendedRequestBytes) },
    ...(memory ? { limits: { ...owner.limits, memory } } : {}),
  };
}

/** A limit equal to its request stays equal, because the QoS class depends on it. A limit below its request is invalid. */
function limitFor(
  recommended: number,
  requestBytes: number | undefined,
  limitBytes: number,
): number | undefined {
  return limitBytes === requestBytes || limitBytes < recommended ? recommended : undefined;
}
