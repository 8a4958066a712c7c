/**
 * Writes the commands that users paste. There is no command for a name that Kubernetes doesn't allow: labels can hold
 * anything, and a forged name must not run in a shell.
 *
 * A resize in place is offered from Kubernetes 1.33 on, if the node has room, the QoS class stays the same, and the pod has
 * no pod-level resources.
 */

import { enumerate, sentences } from '../../../base/foundation/words.ts';
import { minorVersion } from '../../../base/kubelet/kubelet-version.ts';
import { listContainers } from '../../../base/kubelet/pod-spec.ts';
import { computeQosClass } from '../../../base/kubelet/qos.ts';
import type { Node } from '../../../rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import { toleratedLagMs } from '../../../rank/cluster/problems/store-lag.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import { inItsCluster, type Target } from '../../commands/spelling.ts';
import type { RequestChange } from '../../sizing/request-change.ts';
import {
  memoryList,
  type PodSpecPatch,
  type WorkloadPatch,
  workloadPatch,
} from '../../sizing/workload-patch.ts';

export const actionKinds = ['delete_pod', 'set_memory'] as const;

export interface Action {
  /** Set for the commands that other advice has to recognize. */
  readonly kind?: (typeof actionKinds)[number];
  readonly command: string;
  readonly effect: string;
  /** The part of the effect that an alert must not drop, as a sentence. */
  readonly caution?: string;
  /** The command that reverts a temporary action. */
  readonly undo?: string;
  /** Set if nothing brings back what it removes. */
  readonly isFinal?: true;
  /** An alternative with the same result that removes less, or checks more. */
  readonly instead?: Pick<Action, 'command' | 'effect'>;
}

/** Alerts, the runbook and commands all use these same words for their cautions. */
export const cautions = {
  files: 'Ask its owner which files can go',
  restart: 'Take a heap dump first',
} as const;

/** Kubernetes names follow RFC 1123. */
const kubernetesName = /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/;

export function ifValid(names: readonly string[], action: Action): readonly Action[] {
  return names.every((name) => kubernetesName.test(name)) ? [action] : [];
}

export type NodeName = Pick<Node, 'cluster' | 'name' | 'conditions'>;

/** A program to run on a node, in a container of busybox and on the host. */
interface NodeProgram {
  readonly inContainer: string;
  readonly onHost: string;
  readonly effect: string;
}

/**
 * Runs a program on a node with `kubectl debug`, because many managed nodes have no SSH. Under disk or PID pressure it uses SSH,
 * because the kubelet would reject the debug pod.
 */
export function runOnNode(
  { cluster, name, conditions = [] }: NodeName,
  program: NodeProgram,
  target: Target,
): readonly Action[] {
  const command = conditions.some((condition) => condition !== 'MemoryPressure')
    ? `ssh ${name} ${program.onHost}`
    : `${inItsCluster({ words: ['debug', `node/${name}`, '-it', '--image=busybox'], cluster }, target)} -- ${program.inContainer}`;
  return ifValid([name], { command, effect: program.effect });
}

export function listProcesses(node: NodeName, target: Target): readonly Action[] {
  const effect = "lists the node's processes by memory: restart the service that has grown";
  return runOnNode(node, { inContainer: 'top -m', onHost: 'ps aux --sort=-rss', effect }, target);
}

export function cordon({ cluster, name }: NodeName, target: Target): readonly Action[] {
  return ifValid([name], {
    command: inItsCluster({ words: ['cordon', name], cluster }, target),
    effect: 'keeps new pods off the node',
    undo: inItsCluster({ words: ['uncordon', name], cluster }, target),
  });
}

const notRetried = 'Its Job counts this as a failure, and may not start it again';

/** Warnings for the kinds whose deleted pods don't simply start on another node. */
const afterDeletion: ReadonlyMap<string, string> = new Map([
  ['Pod', 'The pod will NOT come back: it has no controller'],
  ['Job', notRetried],
  ['CronJob', notRetried],
  ['DaemonSet', 'It comes back on this node'],
]);

/** A Deployment starts the new pod of a rollout first, but a StatefulSet can't. */
const kindsWithDowntime = { deletion: ['Deployment', 'StatefulSet'], rollout: ['StatefulSet'] };

/**
 * Warns that a command stops the only replica. evictrank may have read only some nodes, so the warning says "only known replica".
 */
function downtimeWarnings(
  pod: Pod,
  cause: keyof typeof kindsWithDowntime,
  { workloads }: Target,
): readonly string[] {
  const { kind, name } = pod.workload;
  if (!kindsWithDowntime[cause].includes(kind)) return [];
  const workloadSummary = workloads?.find(
    ({ workload }) =>
      workload.name === name &&
      workload.kind === kind &&
      workload.namespace === pod.namespace &&
      workload.cluster === pod.cluster,
  );
  return workloadSummary?.replicas === 1 ? ['This stops the only known replica'] : [];
}

export const interruption = 'but interrupts its work and deletes its emptyDir files';

/**
 * Returns the command that deletes a pod. A StatefulSet reuses its pod names, so no command is offered if the store lags: old
 * samples may be those of an earlier pod. The effect names the cluster, because others may have a pod of the same name.
 */
export function deletePod(pod: Pod, effect: string, target: Target): readonly Action[] {
  if (1000 * (target.storeLagSeconds ?? 0) > toleratedLagMs) return [];
  const { cluster, namespace, name, workload } = pod;
  const place = cluster && `Run it only in the cluster ${cluster}`;
  const command = inItsCluster({ words: ['delete', 'pod', '-n', namespace, name], cluster }, target);
  return ifValid([namespace, name], {
    kind: 'delete_pod',
    command,
    effect: withWarnings(
      effect,
      sentences(afterDeletion.get(workload.kind), ...downtimeWarnings(pod, 'deletion', target), place),
    ),
    ...(workload.kind === 'Pod' && { isFinal: true }),
  });
}

export function restartWorkload(pod: Pod, effect: string, target: Target): readonly Action[] {
  const { cluster, namespace, workload } = pod;
  if (!rollingKinds.has(workload.kind)) return [];
  const object = `${workload.kind.toLowerCase()}/${workload.name}`;
  const command = inItsCluster({ words: ['rollout', 'restart', '-n', namespace, object], cluster }, target);
  return ifValid([namespace, workload.name], {
    command,
    effect: withWarnings(effect, downtimeWarnings(pod, 'rollout', target)),
  });
}

/** A new request and limit of one container. */
interface LimitOffer {
  readonly container: string;
  readonly bytes: number;
  readonly effect: string;
  /** Why the API server would refuse it. */
  readonly exceeded: readonly string[];
}

export function raiseLimit(pod: Pod, offer: LimitOffer, target: Target): readonly Action[] {
  const { cluster, namespace, workload } = pod;
  if (!rollingKinds.has(workload.kind)) return [];
  const { memory } = memoryList(offer.bytes);
  const object = ['-n', namespace, workload.kind.toLowerCase(), workload.name, '-c', offer.container];
  const amounts = [`--requests=memory=${memory}`, `--limits=memory=${memory}`];
  return ifValid([namespace, workload.name, offer.container], {
    kind: 'set_memory',
    command: inItsCluster({ words: ['set', 'resources', ...object, ...amounts], cluster }, target),
    effect: withWarnings(offer.effect, [...offer.exceeded, ...downtimeWarnings(pod, 'rollout', target)]),
  });
}

/** A higher request that is worth offering. */
interface RequestOffer {
  readonly change: RequestChange;
  /** What it achieves. */
  readonly effect: string;
  /** Whether the node can reserve it; undefined = unknown. */
  readonly hasRoom: boolean | undefined;
  /** Why the API server would refuse it for this pod, and for all pods of its workload. */
  readonly exceeded?: { readonly byPod: readonly string[]; readonly byWorkload: readonly string[] };
  /** The plan's commands for the template, which replace the offer's own. */
  readonly planned?: readonly Action[] | undefined;
}

/** Commands that change a request: permanently in the pod's workload, and in place if the kubelet supports that. */
export function requestActions(found: FoundPod, offer: RequestOffer, target: Target): readonly Action[] {
  const { pod } = found.ranked;
  const { change, hasRoom, exceeded, planned } = offer;
  const effect = change.isSplitByRequests
    ? `${offer.effect}; the usage of each container is unknown, so the largest request is raised`
    : offer.effect;
  const isResized = hasRoom === true && canResize(found, change);
  const restart =
    hasRoom === false
      ? 'restarts its pods, which stay Pending unless another node has room'
      : 'restarts its pods';
  const names = [pod.namespace, ...change.containers.map(({ name }) => name)];
  const patch = workloadPatch(
    { cluster: pod.cluster, namespace: pod.namespace, ...pod.workload },
    change.patch,
  );
  const warnings = [...(exceeded?.byWorkload ?? []), ...downtimeWarnings(pod, 'rollout', target)];
  const words = { cluster: pod.cluster, effect: `${effect}; ${restart}`, warnings };
  const rollout = planned ?? (patch ? applyPatch(patch, words, target) : []);
  const resize = ifValid([...names, pod.name], {
    kind: 'set_memory',
    command: inItsCluster({ words: resizeWords(pod, change), cluster: pod.cluster }, target),
    effect: withWarnings(
      `${rollout.length > 0 ? 'does the same for this pod only, until it is replaced' : effect}; ${resizeRestarts(change)}`,
      exceeded?.byPod,
    ),
  });
  return [...rollout, ...(isResized ? resize : [])];
}

function withWarnings(effect: string, warnings: readonly string[] = []): string {
  return [effect, ...warnings.map((warning) => warning.replace(/\.$/, ''))].join('. ');
}

/** Kinds that replace their pods when the template changes. */
export const rollingKinds: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'DaemonSet']);
/** From this minor version on, the request of a running container or sidecar can be changed (KEP-1287). */
const firstWithResize = 33;

/** The API server rejects a resize that changes the QoS class and, as of 1.34, one of a pod with pod-level resources. */
function canResize({ ranked: { pod }, node: { node } }: FoundPod, change: RequestChange): boolean {
  return (
    (minorVersion(node.kubeletVersion) ?? 0) >= firstWithResize &&
    node.platform !== 'windows' &&
    change.patch.resources === undefined &&
    computeQosClass(change.spec) === pod.qosClass
  );
}

function resizeRestarts({ spec, containers }: RequestChange): string {
  if (spec.isResizePolicyUnknown)
    return 'restarts a container only if its resizePolicy says so, which is unknown';
  const changed = listContainers(spec)
    .map(({ container }) => container)
    .filter(({ name }) => containers.some((container) => container.name === name));
  const restarted = changed.filter(({ restartsOnResize }) => restartsOnResize).map(({ name }) => name);
  return restarted.length === 0
    ? 'without a restart by default'
    : `restarts ${enumerate(restarted)} because of the resizePolicy`;
}

function resizeWords({ namespace, name }: Pod, { patch }: RequestChange): readonly string[] {
  const text = JSON.stringify({ spec: patch });
  return ['patch', 'pod', '-n', namespace, name, '--subresource', 'resize', '--patch', text];
}

interface PatchEffect {
  readonly cluster: string | undefined;
  readonly effect: string;
  readonly warnings: readonly string[] | undefined;
}

/** Returns one command for all containers, so that the pods restart only once. Kinds that don't replace their pods get none. */
export function applyPatch(
  { kind, metadata: { namespace, name }, spec }: WorkloadPatch,
  { cluster, effect, warnings }: PatchEffect,
  target: Target,
): readonly Action[] {
  if (!rollingKinds.has(kind)) return [];
  const { containers = [], initContainers = [] } = (spec as { template: { spec: PodSpecPatch } }).template
    .spec;
  const changed = [...containers, ...initContainers];
  const only = changed.length === 1 ? containers[0] : undefined;
  const object = ['-n', namespace, kind.toLowerCase(), name];
  const amounts = Object.entries(only?.resources ?? {}).map(
    ([list, { memory }]) => `--${list}=memory=${memory}`,
  );
  const words = only
    ? ['set', 'resources', ...object, '-c', only.name, ...amounts]
    : ['patch', ...object, '--patch', JSON.stringify({ spec })];
  return ifValid([namespace, name, ...changed.map((container) => container.name)], {
    kind: 'set_memory',
    command: inItsCluster({ words, cluster }, target),
    effect: withWarnings(effect, warnings),
  });
}
