/** The verdict on the advice for all clusters, and its text. */
import type { Advice } from './advice.ts';
import { type PoolName, poolNames, sumOf } from './cluster.ts';
import type { State } from './trial.ts';

export interface Trial {
  readonly seed: number;
  readonly today: State;
  readonly advice: Advice;
  readonly harms: readonly string[];
}

/** Empty if the suite passes. A review that advises nothing does no harm, but doesn't pass. */
export function failuresOf(trials: readonly Trial[]): readonly string[] {
  const isPatched = (trial: Trial): boolean => trial.advice.patches.length >= workloadsIn(trial) / 3;
  return [
    ...trials.flatMap(({ seed, harms }) => harms.map((harm) => `Seed ${seed}, ${harm}`)),
    ...(trials.some(isPatched) ? [] : ['No cluster had patches for a third of its workloads']),
    ...(trials.some(({ advice }) => advice.removableNodes.length > 0) ? [] : ['No node was removable']),
  ];
}

const workloadsIn = ({ today }: Trial): number => new Set(today.pods.map(({ workload }) => workload)).size;

export function harmText(trials: readonly Trial[]): string {
  const harmed = trials.filter(({ harms }) => harms.length > 0).length;
  return `Pending pods or an overfull node in ${harmed} of ${trials.length} clusters`;
}

function summaryOf(trials: readonly Trial[]): string {
  const total = (countOf: (trial: Trial) => number): number =>
    trials.reduce((sum, trial) => sum + countOf(trial), 0);
  const patched = `${total(({ advice }) => advice.patches.length)} of ${total(workloadsIn)}`;
  const removed = `${total(({ advice }) => advice.removableNodes.length)} of ${total(({ today }) => today.nodes.length)}`;
  return `${harmText(trials)}, after patching ${patched} workloads and removing ${removed} nodes`;
}

function poolCells({ today, advice }: Trial, pool: PoolName): readonly string[] {
  const nodes = today.nodes.filter((node) => node.pool === pool);
  const pods = today.pods.filter((pod) => nodes.some(({ name }) => name === pod.node));
  const share = (field: 'memory' | 'cpu'): string =>
    `${Math.round((100 * sumOf(pods, field)) / sumOf(nodes, field))}%`;
  const removed = nodes.filter(({ name }) => advice.removableNodes.includes(name));
  return [`${share('memory')}, ${share('cpu')}`, `${removed.length} of ${nodes.length}`];
}

export const tableHead =
  '| Seed | Requested in `general` (memory, CPU) | Nodes removed | Requested in `compute` | Nodes removed | Workloads patched | Harm |';

export function rowOf(trial: Trial): string {
  const { seed, advice, harms } = trial;
  const cells = [
    seed,
    ...poolNames.flatMap((pool) => poolCells(trial, pool)),
    `${advice.patches.length} of ${workloadsIn(trial)}`,
    harms.join('; ') || 'none',
  ];
  return `| ${cells.join(' | ')} |`;
}

export function proofOf(trials: readonly Trial[], version: string): string {
  return `## Following a review

\`npm run test:cluster -- pools advice [FIRST_SEED [LAST_SEED]]\` does what a review advises, and lets the scheduler of Kubernetes ${version} place the pods.
Each cluster has two fixed pools with nodes of 8 and 16 GiB, two DaemonSets, and Deployments whose requests are missing, too low, too high or right.
CPU fills the pool \`compute\`, which is tainted. In every fourth cluster, the pools share their pods instead.

The suite applies every \`ready\` change, lower requests first. Both before and after that, it drains the \`removableNodes\` of both pools, and then loses
the fullest node that is left in each pool that shrank, by memory and by CPU. It fails if a pod stays Pending, if the peaks on a node exceed its allocatable memory, if no node is offered,
or if no cluster has patches for a third of its workloads.

${summaryOf(trials)}:

${tableHead}
|--:|--:|--:|--:|--:|--:|---|
${trials.map(rowOf).join('\n')}

The nodes have no kubelets, so the two days in Prometheus are synthetic, and all pods peak together. There are no surge pods, priorities, pod affinities or volumes.
The scheduler breaks ties at random, so runs differ a little.`;
}
