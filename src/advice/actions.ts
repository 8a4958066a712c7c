/** What to do about a node or a pod in danger: commands to copy, each tried in the simulator first. */

import type { Pod } from '../cluster/pod.ts';
import { readableBytes } from '../foundation/byte-text.ts';
import { mebibyte } from '../foundation/byte-units.ts';
import { formatQuantity, quantityOfBytes, quantityToNumber } from '../foundation/quantity.ts';
import { leastFreed } from '../kubelet/headroom.ts';
import { minorVersion } from '../kubelet/kubelet-version.ts';
import { hasPodLevelResources, type PodSpec } from '../kubelet/pod-spec.ts';
import { computeQosClass } from '../kubelet/qos.ts';
import { podRequest } from '../kubelet/request.ts';
import { roundUp } from '../ranking/recommendation.ts';
import { tightBytes } from '../ranking/signal-state.ts';
import type { FoundPod, RankedNode, Snapshot } from '../ranking/snapshot.ts';
import { fits, placesAfter, placeText } from './counterfactuals.ts';
import { coveringRequestOfPod, highestUsage } from './covering-request.ts';
import { findOutsideUse, isInDanger } from './node-state.ts';
import { injectorOf, memoryOf } from './review/workload-sizing.ts';
import { canSimulate, simulateEvictions } from './simulate.ts';
import { count, ordinal } from './wording.ts';

export interface Action {
  readonly command: string;
  readonly effect: string;
}

/** Names that Kubernetes allows (RFC 1123). They are safe in a shell. */
const kubernetesName = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

/**
 * Returns nothing for a name that Kubernetes doesn't allow: labels can hold anything, and a forged name must not run in
 * a shell.
 */
function act(command: string, names: readonly string[], effect: string): readonly Action[] {
  return names.every((name) => kubernetesName.test(name)) ? [{ command, effect }] : [];
}

/** Actions for a node that evicts pods or soon will; empty for others. */
export function nodeActions(node: RankedNode, { nodes, isPast }: Snapshot): readonly Action[] {
  if (isPast || !isInDanger(node)) return [];
  const { name } = node.node;
  const removal = findRemoval(node);
  const outsideUse = findOutsideUse(nodes)(node);
  return [
    ...(outsideUse === undefined
      ? []
      : act(
          `ssh ${name} systemd-cgtop --order=memory --batch --iterations=1`,
          [name],
          `shows which service to restart: no pod is the cause. ${outsideUse}`,
        )),
    ...act(
      `kubectl cordon ${name}`,
      [name],
      'new pods, including replacements of deleted ones, start on other nodes',
    ),
    ...(removal === undefined ? [] : deletePod(removal)),
  ];
}

type Removal = NonNullable<ReturnType<typeof findRemoval>>;

function deletePod({ ranked: { pod }, effect }: Removal): readonly Action[] {
  const names = [pod.namespace, pod.name];
  return act(`kubectl delete pod -n ${pod.namespace} ${pod.name}`, names, effect);
}

/** Pods that restart on the same node, or nowhere if they have no controller. */
const unmovableKinds: ReadonlySet<string> = new Set(['DaemonSet', 'Node', 'Pod']);

/** Finds the pod whose deletion saves the most others: a less important one, or one that would be evicted anyway. */
function findRemoval(node: RankedNode) {
  // Without a hard threshold, there is no eviction that a deletion could prevent.
  if (!canSimulate(node) || node.thresholdBytes === 0) return undefined;
  const atRisk = podsAtRisk(node);
  const lowest = Math.min(...atRisk.map(({ priority }) => priority));
  const removals = node.pods.flatMap((ranked) => {
    const { pod, now } = ranked;
    const freedBytes = leastFreed({ usage: pod.usageBytes, rss: pod.rssBytes });
    const isHarmless = pod.priority < lowest || (pod.priority === lowest && isAmong(atRisk, pod));
    if (!isHarmless || now.rank === undefined || unmovableKinds.has(pod.workload.kind)) return [];
    if (freedBytes === 0) return [];
    const rest = { ...node, pods: node.pods.filter((other) => other !== ranked) };
    // Pods that are still evicted if usage grows by `tightBytes`.
    return [{ ranked, freedBytes, rest, stillAtRisk: podsAtRisk(rest, -freedBytes) }];
  });
  const [best] = removals.sort(
    (a, b) =>
      a.stillAtRisk.length - b.stillAtRisk.length ||
      // The kubelet would evict this one anyway.
      (a.ranked.now.rank ?? 0) - (b.ranked.now.rank ?? 0) ||
      b.freedBytes - a.freedBytes,
  );
  if (best === undefined) return undefined;
  const { evictions, headroomBytes } = simulateEvictions(best.rest, { extraPodUsageBytes: -best.freedBytes });
  const outcome =
    evictions.length === 0
      ? `then ${readableBytes(headroomBytes)} of headroom`
      : `${count(evictions.length, 'pod')} still to be evicted`;
  return { ...best, effect: `frees ${readableBytes(best.freedBytes)}; ${outcome}` };
}

/** The pods evicted if usage on the node grows by `tightBytes`. */
function podsAtRisk(node: RankedNode, extraBytes = 0): readonly PodName[] {
  const extraPodUsageBytes = tightBytes(node) + extraBytes;
  return simulateEvictions(node, { extraPodUsageBytes }).evictions.map(({ candidate }) => candidate);
}

type PodName = Pick<Pod, 'namespace' | 'name' | 'priority'>;

function isAmong(pods: readonly PodName[], { namespace, name }: PodName): boolean {
  return pods.some((other) => other.name === name && other.namespace === namespace);
}

/**
 * What keeps a pod from being evicted: a request that covers its usage, or deleting a less important pod.
 * @param spec the pod's containers; without them no request can be changed.
 */
export function podActions(found: FoundPod, snapshot: Snapshot, spec?: PodSpec): readonly Action[] {
  const { ranked, node } = found;
  if (snapshot.isPast || ranked.now.rank === undefined) return [];
  const isAtRisk = canSimulate(node) && isInDanger(node) && isAmong(podsAtRisk(node), ranked.pod);
  const removal = isAtRisk ? findRemoval(node) : undefined;
  const isSaved =
    removal !== undefined && removal.ranked !== ranked && !isAmong(removal.stillAtRisk, ranked.pod);
  return [
    ...(spec === undefined ? [] : raiseRequest(found, snapshot, spec)),
    ...(isSaved ? deletePod(removal) : []),
  ];
}

/** Kinds whose pods `kubectl set resources` can change permanently. */
const changeableKinds: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'DaemonSet']);
/** From this minor version on, the request of a running pod can be changed (KEP-1287). */
const firstWithResize = 33;

/** For a pod that exceeds its request, now or at its peak: in place if the kubelet supports it, and in its workload. */
function raiseRequest({ ranked, node }: FoundPod, snapshot: Snapshot, spec: PodSpec): readonly Action[] {
  const { pod, now, peak } = ranked;
  const isOver = now.group === 'exceeds_request' || peak.group === 'exceeds_request';
  if (!isOver || pod.requestBytes === undefined || hasPodLevelResources(spec)) return [];
  // A limit may leave room for only part of the margin.
  const requestBytes = Math.min(coveringRequestOfPod(ranked, snapshot), highestRequest(spec));
  if (requestBytes < highestUsage(ranked)) return [];
  const raised = raiseContainer(spec, requestBytes);
  if (raised === undefined) return [];
  const place = placesAfter(ranked, node, { requestBytes }).now;
  if (place?.rank === now.rank) return [];
  const effect = `covers its usage: ${placeText(place)} to be evicted instead of ${ordinal(now.rank ?? 0)}`;
  const { container, memory } = raised;
  const hasRoom = fits(ranked, node, requestBytes);
  const restart = hasRoom === false ? 'restarts its pods, which no longer fit here' : 'restarts its pods';
  const canResize =
    (minorVersion(node.node.kubeletVersion) ?? 0) >= firstWithResize &&
    // A resize can't change the QoS class, and the node must have room for the new request.
    computeQosClass(raised.spec) === pod.qosClass &&
    hasRoom === true;
  const patch = `{"spec":{"containers":[{"name":"${container}","resources":{"requests":{"memory":"${memory}"}}}]}}`;
  const { kind, name } = pod.workload;
  return [
    ...(canResize
      ? act(
          `kubectl patch pod -n ${pod.namespace} ${pod.name} --subresource resize --patch '${patch}'`,
          [pod.namespace, pod.name, container],
          `${effect}; without a restart by default`,
        )
      : []),
    ...(changeableKinds.has(kind)
      ? act(
          `kubectl set resources -n ${pod.namespace} ${kind.toLowerCase()} ${name} -c ${container} --requests=memory=${memory}`,
          [pod.namespace, name, container],
          canResize ? 'changes all its pods permanently; restarts them' : `${effect}; ${restart}`,
        )
      : []),
  ];
}

/** The request of a pod once its init containers have finished. */
function runningRequest(spec: PodSpec): number {
  const running = { ...spec, initContainers: spec.initContainers.filter(({ isSidecar }) => isSidecar) };
  return quantityToNumber(podRequest(running, 'memory'));
}

/** The most that a pod can request if one of its own containers is raised to its limit, in whole MiB. */
function highestRequest(spec: PodSpec): number {
  const rooms = spec.containers
    .filter(({ name }) => injectorOf(name) === undefined)
    .map(({ requests, limits }) => {
      const limitBytes = memoryOf(limits) ?? Number.POSITIVE_INFINITY;
      return Math.floor(limitBytes / mebibyte) * mebibyte - (memoryOf(requests) ?? 0);
    });
  return runningRequest(spec) + Math.max(0, ...rooms);
}

/** Raises the largest container request that its limit allows, so that the pod requests `requestBytes`. */
export function raiseContainer(spec: PodSpec, requestBytes: number) {
  const addedBytes = requestBytes - runningRequest(spec);
  const [chosen] = spec.containers
    .map((container) => ({ container, bytes: (memoryOf(container.requests) ?? 0) + addedBytes }))
    .filter(({ container, bytes }) => bytes <= (memoryOf(container.limits) ?? Number.POSITIVE_INFINITY))
    .filter(({ container }) => injectorOf(container.name) === undefined)
    .sort((a, b) => b.bytes - a.bytes);
  if (chosen === undefined) return undefined;
  const memory = quantityOfBytes(roundUp(chosen.bytes));
  const containers = spec.containers.map((one) =>
    one === chosen.container ? { ...one, requests: { ...one.requests, memory } } : one,
  );
  return { container: chosen.container.name, memory: formatQuantity(memory), spec: { ...spec, containers } };
}
