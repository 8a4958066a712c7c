/** What Kubernetes does for the events: it adds nodes, and starts and replaces pods. */
import { suffixOf, uidOf } from '../../../demo/cluster/random.ts';
import { gi, mi } from '../../../demo/cluster/units.ts';
import type { Random } from './random.ts';
import {
  type Cluster,
  type ContainerTemplate,
  isUp,
  type Node,
  type Pod,
  type Revision,
  runningAt,
  type Workload,
} from './truth.ts';

export interface Moment {
  readonly cluster: Cluster;
  readonly atMs: number;
  readonly random: Random;
}

export const wholeMi = (bytes: number): number => mi(Math.ceil(bytes / mi(1)));

/** Most containers request too much, because lowering is the advice that can do harm. */
export function newContainer(
  random: Random,
  { id, role, needBytes }: Pick<ContainerTemplate, 'id' | 'role' | 'needBytes'>,
): ContainerTemplate {
  const requestBytes = wholeMi(needBytes * random.pick([0.7, 1.2, 2, 3, 4, 4]));
  const limitBytes = [undefined, Math.max(requestBytes, needBytes * 2), needBytes * 5][random.between(0, 2)];
  return { id, name: id, role, needBytes, requestBytes, limitBytes };
}

export function addNode({ cluster, atMs, random }: Moment): Node {
  const number = cluster.nodes.length + 1;
  const node: Node = {
    name: `n${number}`,
    ip: `10.0.0.${number}`,
    fromMs: atMs,
    untilMs: Infinity,
    sizes: [{ atMs, bytes: gi(random.pick([32, 48])) }],
    systemShare: random.between(20, 60) / 100,
    systemLoads: [],
    reboots: [],
    shortages: [],
  };
  cluster.nodes.push(node);
  return node;
}

export const currentRevision = ({ revisions }: Workload): Revision => revisions.at(-1) as Revision;

export function ownerOf({ kind, name }: Workload, { number }: Revision): { kind: string; name: string } {
  if (kind !== 'Deployment') return { kind, name };
  return { kind: 'ReplicaSet', name: `${name}-${suffixOf(`${name}/${number}`, 9)}` };
}

export function startPod({ cluster, atMs, random }: Moment, workload: Workload, slot: number): Pod {
  const revision = currentRevision(workload);
  const key = `${workload.name}/${workload.pods.length}`;
  const hasStableName = workload.kind === 'StatefulSet' || workload.kind === 'Stack';
  const usable = cluster.nodes.filter((node) => isUp(node, atMs));
  const taken = runningAt(workload.pods, atMs).map(({ node }) => node);
  const free = usable.filter((node) => !taken.includes(node));
  const pod: Pod = {
    name: `${ownerOf(workload, revision).name}-${hasStableName ? slot : suffixOf(key, 5)}`,
    uid: uidOf(key + (cluster.name ?? '')),
    workload,
    slot,
    revision,
    node: random.pick(free.length > 0 ? free : usable),
    containers: revision.containers.map((one) => ({ ...one, resizes: [], bursts: [], killsMs: [] })),
    fromMs: atMs,
    untilMs: Infinity,
    evictedMs: Infinity,
  };
  workload.pods.push(pod);
  workload.changesMs.push(atMs);
  return pod;
}

export function replacePods(moment: Moment, pods: readonly Pod[]): void {
  for (const pod of pods) pod.untilMs = moment.atMs;
  for (const { workload, slot } of pods) startPod(moment, workload, slot);
}

/** Replaces all pods with those of a new revision. */
export function deploy(moment: Moment, workload: Workload, containers: readonly ContainerTemplate[]): void {
  workload.revisions.push({ number: workload.revisions.length, containers });
  replacePods(moment, runningAt(workload.pods, moment.atMs));
}
