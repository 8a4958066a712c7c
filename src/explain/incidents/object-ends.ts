/** How pods ended, from their status and from events. */

import { type EndingCause, endingCause } from '../../base/kubelet/ending-cause.ts';
import { evictedReason, evictionEvidence } from '../../base/kubelet/eviction-evidence.ts';
import { systemOomReason } from '../../base/kubelet/kill-cause.ts';
import type { ClusterObjects } from '../../base/kubernetes/cluster-objects.ts';
import type { KubernetesEvent } from '../../base/kubernetes/events.ts';
import type { KubernetesPod } from '../../base/kubernetes/objects.ts';
import { controllerNameOf } from '../../rank/cluster/names/generated-name.ts';
import type { WorkloadRef } from '../../rank/cluster/pods/pod.ts';
import { objectWorkloadLookup } from '../../rank/cluster/workloads/owner.ts';
import { type Kill, killsOfPod } from './kills.ts';
import { type EndReport, newestFirst, type PodEnd } from './pod-end.ts';

/** An end while its reports are being joined. */
type Told = Pick<PodEnd, 'namespace' | 'name' | 'uid' | 'node' | 'cause' | 'container' | 'kill'> & EndReport;

type Identity = Readonly<Record<'namespace' | 'name' | 'uid', string | undefined>>;
type WorkloadLookup = (pod: KubernetesPod) => WorkloadRef;

/** The ID includes the uid, because the pods of a StatefulSet reuse their names. */
const idOf = ({ namespace, name, uid }: Identity): string => `${namespace}/${name}/${uid}`;

/** Returns at most one end for each pod, newest first. */
export function endsInObjects({
  pods,
  events,
  jobs,
}: Pick<ClusterObjects, 'pods' | 'events' | 'jobs'>): PodEnd[] {
  const objects = new Map(pods.map((pod) => [idOf(pod), pod]));
  const endings = new Map<string, Told>();
  const systemOomEvents = events.filter(isSystemOom);
  for (const [id, pod] of objects) {
    const ending = endingOfPod(pod, systemOomEvents);
    if (ending !== undefined) endings.set(id, ending);
  }
  const podEvents = events.filter(({ subject }) => subject.kind === 'Pod');
  for (const event of podEvents) {
    const id = idOf(event.subject);
    const told = endingOfEvent(event, objects.get(id));
    if (told !== undefined) endings.set(id, merge(endings.get(id), told));
  }
  const wasCordoned = cordonLookup(events);
  for (const event of podEvents) {
    const id = idOf(event.subject);
    if (objects.has(id) || endings.has(id) || !event.message.startsWith('Stopping container')) continue;
    // A drain leaves no event of its own.
    if (wasCordoned(event)) endings.set(id, { ...placeOf(event), cause: 'drained', evidence: 'probable' });
  }
  const workloadOf = objectWorkloadLookup(jobs);
  const workloadOfDeleted = siblingLookup(podEvents.length === 0 ? [] : pods, workloadOf);
  return [...endings.values()]
    .map((one) => ({
      ...asPodEnd(one),
      workload: one.object ? workloadOf(one.object) : workloadOfDeleted(one),
    }))
    .sort(newestFirst);
}

/** The last OOM kill of each container, newest first. */
export function killsInObjects({
  pods,
  events,
  jobs,
}: Pick<ClusterObjects, 'pods' | 'events' | 'jobs'>): Kill[] {
  const workloadOf = objectWorkloadLookup(jobs);
  const systemOomEvents = events.filter(isSystemOom);
  return pods
    .flatMap((pod) =>
      killsOfPod(pod, systemOomEvents).map((kill) => ({ ...kill, workload: workloadOf(pod) })),
    )
    .sort(newestFirst);
}

const isSystemOom = ({ reason }: KubernetesEvent): boolean => reason === systemOomReason;

function asPodEnd({ atMs, evidence, message, preemptor, object, ...end }: Told): PodEnd {
  const report = { atMs, evidence, message, preemptor, object };
  return { ...end, afterMs: atMs, beforeMs: atMs, evidence, report };
}

function latestFirst(a: Pick<Told, 'atMs'>, b: Pick<Told, 'atMs'>): number {
  return (b.atMs ?? 0) - (a.atMs ?? 0);
}

function endingOfPod(object: KubernetesPod, systemOomEvents: readonly KubernetesEvent[]): Told | undefined {
  const { namespace, name, uid, node, end } = object;
  const cause = end && endingCause(end);
  if (end !== undefined && cause !== undefined) {
    const [statusReason] = end.reasons;
    const evidence = evictionEvidence(end) ?? (statusReason === undefined ? 'condition' : 'status');
    return { namespace, name, uid, node, object, cause, evidence, atMs: end.atMs, message: end.message };
  }
  const [last] = killsOfPod(object, systemOomEvents);
  if (last === undefined) return undefined;
  const { container, kill, beforeMs: atMs } = last;
  return {
    namespace,
    name,
    uid,
    node,
    object,
    cause: 'oom_killed',
    evidence: 'status',
    container,
    kill,
    atMs,
  };
}

function endingOfEvent(event: KubernetesEvent, object: KubernetesPod | undefined): Told | undefined {
  const cause = causeOfEvent(event);
  if (cause === undefined) return undefined;
  const { message, related } = event;
  const preemptor = cause === 'preempted' && related ? `${related.namespace}/${related.name}` : undefined;
  return { ...placeOf(event), cause, evidence: 'event', message, preemptor, object };
}

function causeOfEvent({ reason, message, component }: KubernetesEvent): EndingCause | undefined {
  // The same reason also reports a canceled deletion.
  if (reason === 'TaintManagerEviction')
    return message.startsWith('Marking for deletion') ? 'tainted' : undefined;
  if (component === 'kubelet' || reason === 'Preempted') return endingCause({ reasons: [reason], message });
  // Other components can only evict through the Eviction API.
  return reason === evictedReason && component ? 'drained' : undefined;
}

function placeOf({
  subject,
  host,
  message,
  atMs,
}: KubernetesEvent): Pick<Told, 'namespace' | 'name' | 'uid' | 'node' | 'atMs'> {
  const node = host ?? / on node (\S+)$/.exec(message)?.[1];
  return {
    namespace: subject.namespace ?? 'default',
    name: subject.name ?? '',
    uid: subject.uid,
    node,
    atMs,
  };
}

/**
 * Merges an event into what is known about an end. The event's time is preferred, because it is that of the decision: the status
 * changes only after the containers have stopped.
 */
function merge(known: Told | undefined, told: Told): Told {
  if (known === undefined) return told;
  if (known.cause !== told.cause)
    return told.cause === 'evicted' || known.cause === 'oom_killed' ? told : known;
  return {
    ...known,
    atMs: told.atMs ?? known.atMs,
    message: known.message ?? told.message,
    preemptor: told.preemptor,
  };
}

/** A kubelet reports a cordon with its next status update, every 10 s by default. */
const cordonDelayMs = 15_000;

/** Whether the node of an event was cordoned at that time. */
function cordonLookup(events: readonly KubernetesEvent[]): (event: KubernetesEvent) => boolean {
  const changes = events.filter(
    ({ reason }) => reason === 'NodeNotSchedulable' || reason === 'NodeSchedulable',
  );
  const byNode = Map.groupBy(changes.sort(latestFirst), ({ subject }) => subject.name ?? '');
  return ({ host = '', atMs = 0 }) =>
    byNode.get(host)?.find((one) => one.atMs !== undefined && one.atMs <= atMs + cordonDelayMs)?.reason ===
    'NodeNotSchedulable';
}

/** The workload of a deleted pod is that of the controller whose name, plus a suffix, is the pod's name. */
function siblingLookup(
  pods: readonly KubernetesPod[],
  workloadOf: WorkloadLookup,
): (ending: Told) => WorkloadRef | undefined {
  const owned = pods.filter(({ owner }) => owner !== undefined);
  const byOwner = new Map(owned.map((pod) => [`${pod.namespace}/${pod.owner?.name}`, pod]));
  return ({ namespace, name }) => {
    const owner = controllerNameOf(name);
    const sibling = owner === undefined ? undefined : byOwner.get(`${namespace}/${owner}`);
    return sibling && workloadOf(sibling);
  };
}
