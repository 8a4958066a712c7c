/** Follows advice, and finds the harm that it does. Nothing here comes from `src`. */
import type { Advice } from './advice.ts';
import { type Cluster, type Node, type Pod, sumOf } from './cluster.ts';
import type { Schedule } from './scheduling.ts';

export interface State {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
}

const podsOn = ({ name }: Node, pods: readonly Pod[]): readonly Pod[] =>
  pods.filter(({ node }) => node === name);

/** Pods that stay Pending or would nearly fill their node are left out, so that any later harm is due to the advice. */
export async function healthyState({ nodes, pods }: Cluster, schedule: Schedule): Promise<State> {
  const kept: Pod[] = [];
  for (const pod of await schedule(pods, nodes)) {
    const node = nodes.find(({ name }) => name === pod.node);
    if (node && sumOf(podsOn(node, kept), 'peak') + pod.peak < 0.9 * node.memory) kept.push(pod);
  }
  return { nodes, pods: kept };
}

/** Tries the removal, the patches, and both. Returns a line for each harm. */
export async function followAdvice(
  today: State,
  { patches, removableNodes }: Advice,
  schedule: Schedule,
): Promise<readonly string[]> {
  const unknown = removableNodes.find((name) => !today.nodes.some((node) => node.name === name));
  if (unknown !== undefined) throw new Error(`The review offers ${unknown}, which is not a node`);
  const ofRemoval = await removalHarm(today, removableNodes, schedule);
  const patched = await rollOut(today, patches, schedule);
  const ofPatches = harmIn(patched);
  const ofBoth = ofPatches ? undefined : await removalHarm(patched, removableNodes, schedule);
  return Object.entries({ removal: ofRemoval, patches: ofPatches, both: ofBoth }).flatMap(([step, harm]) =>
    harm ? `${step}: ${harm}` : [],
  );
}

/** Replaces the pods of one workload at a time, without surge pods. Pending pods are tried again at each step. */
async function rollOut(state: State, patches: Advice['patches'], schedule: Schedule): Promise<State> {
  let { pods } = state;
  for (const { workload, memory } of patches) {
    if (!pods.some((pod) => pod.workload === workload))
      throw new Error(`The review patches ${workload}, which has no pods`);
    pods = await schedule(
      pods.map((pod) => (pod.workload === workload ? { ...pod, memory, node: undefined } : pod)),
      state.nodes,
    );
  }
  return { ...state, pods };
}

/** Drains the nodes of all pools at once. Then each pool that shrank has a failure, one at a time. */
async function removalHarm(
  state: State,
  removed: readonly string[],
  schedule: Schedule,
): Promise<string | undefined> {
  if (removed.length === 0) return undefined;
  const drained = await without(state, removed, schedule);
  const ofDrain = harmIn(drained);
  if (ofDrain !== undefined) return ofDrain;
  for (const pool of new Set(state.nodes.flatMap((node) => (removed.includes(node.name) ? node.pool : [])))) {
    const nodes = drained.nodes.filter((node) => node.pool === pool);
    for (const name of fullestNodes({ ...drained, nodes })) {
      const harm = harmIn(await without(drained, [name], schedule));
      if (harm !== undefined) return `${harm} after the loss of ${name}`;
    }
  }
  return undefined;
}

/** The node with the most memory to move, and the one with the most CPU. */
function fullestNodes({ nodes, pods }: State): ReadonlySet<string> {
  const loads = [
    (node: Node) => sumOf(podsOn(node, pods), 'memory') + sumOf(podsOn(node, pods), 'peak'),
    (node: Node) => sumOf(podsOn(node, pods), 'cpu'),
  ];
  return new Set(loads.flatMap((loadOf) => nodes.toSorted((a, b) => loadOf(b) - loadOf(a))[0]?.name ?? []));
}

async function without(state: State, gone: readonly string[], schedule: Schedule): Promise<State> {
  const nodes = state.nodes.filter(({ name }) => !gone.includes(name));
  const pods = state.pods
    .filter(({ daemonOf = '' }) => !gone.includes(daemonOf))
    .map((pod) => (gone.includes(pod.node ?? '') ? { ...pod, node: undefined } : pod));
  return { nodes, pods: await schedule(pods, nodes) };
}

function harmIn({ nodes, pods }: State): string | undefined {
  const pending = pods.find(({ node }) => node === undefined);
  if (pending) return `${pending.workload} (${pending.memory}Mi, ${pending.cpu}m) is Pending`;
  const overfull = nodes.find((node) => sumOf(podsOn(node, pods), 'peak') > node.memory);
  return overfull && `${overfull.name} is overfull`;
}
