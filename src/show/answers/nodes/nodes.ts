import { z } from 'zod';
import { finishAtOnce, type Steps } from '../../../base/foundation/steps.ts';
import { isBound, isRankOpen } from '../../../base/kubelet/place.ts';
import {
  describeSystemUse,
  findSystemUse,
  type SystemUse,
} from '../../../explain/advice/causes/system-use.ts';
import { pageCacheNote } from '../../../explain/advice/explain/distance.ts';
import { describeKernelVictim } from '../../../explain/advice/nodes/kernel-victim.ts';
import { describePast } from '../../../explain/advice/nodes/past-state.ts';
import { describeDiskCulprit, describeWorstSignal } from '../../../explain/advice/nodes/signal-sentences.ts';
import { nodeActions, signalActions } from '../../../explain/advice/planner/actions.ts';
import type { Action } from '../../../explain/advice/remedies/commands.ts';
import { nearLimits } from '../../../explain/advice/threats/own-limits.ts';
import type { Danger } from '../../../explain/dangers/danger.ts';
import { killsOnNodes, lastEndMs, outOfMemoryDangers } from '../../../explain/dangers/end-dangers.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import { kernelRankLookup, kernelVictims } from '../../../rank/ranking/kernel-order.ts';
import { isEvictionOff } from '../../../rank/ranking/memory-eviction.ts';
import { countQosClasses, countQosInversions } from '../../../rank/ranking/qos-classes.ts';
import type { Basis, RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { rowOf } from '../../../rank/ranking/signal-row.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { firstMet, worstSignal } from '../../../rank/ranking/worst-signal.ts';
import { type PoolNames, poolNamesOf } from '../pools/pool-rows.ts';
import {
  answerSchemas,
  bytes,
  bytesOrNull,
  firstKilled,
  group,
  kernelRank,
  podName,
  qosClass,
  sentences,
  time,
  type Unwritten,
  workload,
  written,
} from '../schema.ts';
import { diskAndPidFacts, diskAndPidFields, storageLimit } from '../signals/disk-and-pids.ts';
import {
  actions,
  kernelNote,
  nodeFacts,
  nodeFields,
  orderedPodFields,
  orderedPodOf,
  pageCacheField,
  podsInOrder,
} from '../signals/memory-order.ts';
import { nodeDangerFacts, nodeDangerField } from '../signals/nearest-threat.ts';
import { chosenFacts, nodesInOrder, type SignalChoice } from '../signals/signal-choice.ts';
import { signalFacts, signalFields } from '../signals/signals.ts';
import { outlookFacts, outlookFields } from './node-outlook.ts';

const verdictFields = {
  ...signalFields,
  ...outlookFields,
  pool: z.string().nullable().describe('Null until the pools are read from Prometheus.'),
  danger: nodeDangerField,
  firstKilled,
  nearLimits: z
    .array(storageLimit)
    .describe('The fullest limit of each pod that is known to be close to one.'),
  outsideUse: z
    .string()
    .nullable()
    .describe('Set if a node in danger uses far more memory outside pods than other nodes.'),
};

type Verdict = Unwritten<Pick<NodeRow, keyof typeof verdictFields>>;

function verdictsOn(
  { nodes, isPast, capacity }: Snapshot,
  pools: PoolNames = poolNamesOf(capacity),
): (ranked: RankedNode) => Verdict {
  const systemUseOf = findSystemUse(nodes);
  return (ranked: RankedNode) => ({
    ...signalFacts(ranked),
    ...(isPast && { sentence: describePast(ranked, worstSignal(ranked).signal) }),
    ...outlookFacts(ranked),
    pool: pools.get(joinKey(ranked.node.cluster, ranked.node.name)),
    danger: nodeDangerFacts(ranked),
    firstKilled: kernelVictims(ranked).map(({ namespace, name }) => ({ namespace, pod: name })),
    nearLimits: nearLimits([ranked]),
    outsideUse: unusualUseText(systemUseOf(ranked)),
  });
}

function unusualUseText(use: SystemUse | undefined): string | undefined {
  return use?.basis === 'typical' ? describeSystemUse(use) : undefined;
}

export const nodeList = z
  .object({
    nodes: z.array(
      z.object({
        ...nodeFields,
        ...verdictFields,
        capacityBytes: bytesOrNull,
        allocatableBytes: bytesOrNull,
        requestsBytes: bytesOrNull,
        peakBytes: bytesOrNull,
        pods: z.int(),
        groups: z.partialRecord(group, z.int()),
        groupUsageBytes: z
          .partialRecord(group, bytes)
          .describe('Current memory usage of the pods in each group.'),
        qosClasses: z.partialRecord(qosClass, z.int()).describe('Pods by QoS class.'),
        qosOrderInversions: z
          .int()
          .nullable()
          .describe('Pods that are evicted before a pod of a lower QoS class.'),
        firstToGo: podName.nullable().describe('Evicted first for memory.'),
        mayGoFirst: podName
          .optional()
          .describe('Instead of firstToGo, if either this pod or one of unknown priority is evicted first.'),
      }),
    ),
    evaluatedAt: time,
  })
  .register(answerSchemas, { id: 'NodeList' });
export type NodeList = z.infer<typeof nodeList>;
export type NodeRow = NodeList['nodes'][number];

export function nodeListOf(snapshot: Snapshot, cluster?: string, choice?: SignalChoice): Unwritten<NodeList> {
  return finishAtOnce(nodeListSteps(snapshot, cluster, choice));
}

/** A row of `evictrank nodes`. */
interface ListedNode extends NodeRow {
  /** The headroom of the row's signal, in the unit of that signal. */
  readonly signalHeadroom: number | null;
  /** The commands that help with the chosen signal, or with all signals if none was chosen. */
  readonly actions: readonly Action[];
}

export function listNodes(
  snapshot: Snapshot,
  choice?: SignalChoice,
  pools?: PoolNames,
): readonly ListedNode[] {
  const verdictOn = verdictsOn(snapshot, pools);
  return nodesInOrder(snapshot.nodes, choice).map((ranked) => {
    const row = written<NodeRow>(nodeRowOf(ranked, verdictOn(ranked), choice, snapshot));
    const actions =
      choice === undefined
        ? nodeActions(ranked, snapshot)
        : signalActions(ranked, [firstMet(ranked, row.signal)], snapshot);
    return { ...row, actions, signalHeadroom: rowOf(ranked, row.signal).headroom ?? null };
  });
}

const nodesAtOnce = 250;

export function* nodeListSteps(
  snapshot: Snapshot,
  cluster?: string,
  choice?: SignalChoice,
): Steps<Unwritten<NodeList>> {
  const verdictOn = verdictsOn(snapshot);
  const nodes: Unwritten<NodeRow>[] = [];
  for (const ranked of nodesInOrder(snapshot.nodes, choice)) {
    if (cluster !== undefined && ranked.node.cluster !== cluster) continue;
    if (nodes.length % nodesAtOnce === 0) yield;
    nodes.push(nodeRowOf(ranked, verdictOn(ranked), choice, snapshot));
  }
  return { nodes, evaluatedAt: new Date(snapshot.evaluatedAtMs).toISOString() };
}

function nodeRowOf(
  ranked: RankedNode,
  verdict: Verdict,
  choice: SignalChoice | undefined,
  { isPast }: Snapshot,
): Unwritten<NodeRow> {
  return {
    ...{ ...nodeFacts(ranked), ...verdict },
    ...(choice && chosenFacts(ranked, choice(ranked))),
    ...(choice && isPast && { sentence: describePast(ranked, choice(ranked)) }),
    capacityBytes: ranked.node.capacityBytes,
    allocatableBytes: ranked.node.allocatableBytes,
    requestsBytes: ranked.requestsBytes,
    peakBytes: ranked.peakBytes,
    ...ranked.podCounts,
    firstToGo: isEvictionOff(ranked) ? undefined : ranked.podCounts.firstToGo,
    ...mayGoFirst(ranked),
    qosClasses: countQosClasses(ranked),
    qosOrderInversions: countQosInversions(ranked),
  };
}

function mayGoFirst(ranked: RankedNode): Pick<NodeRow, 'mayGoFirst'> {
  const [first] = ranked.pods;
  if (first === undefined || isEvictionOff(ranked)) return {};
  const { pod, now } = first;
  return isBound(now.rank) || isRankOpen(now)
    ? { mayGoFirst: { namespace: pod.namespace, pod: pod.name } }
    : {};
}

const nodePod = z
  .object({
    ...orderedPodFields,
    priorityClass: z.string().nullable(),
    workload,
    usageNowBytes: bytesOrNull,
    usagePeakBytes: bytesOrNull,
    phase: z.enum(['Running', 'Pending']).nullable(),
    isStatic: z.boolean().describe('Static and mirror pods are never evicted.'),
    kernelRank,
  })
  .register(answerSchemas, { id: 'NodePod' });

export const nodeDetail = z
  .object({
    ...nodeFields,
    ...verdictFields,
    ...diskAndPidFields,
    signalHeadroom: z.number().nullable().describe('The headroom of `signal`, in its unit.'),
    headline: z.string().describe('`sentence` without `culprit`.'),
    culprit: z
      .string()
      .nullable()
      .describe('A sentence that names the pod that fills the disk, if it is not the next pod.'),
    pageCacheNote: pageCacheField,
    kernelNote,
    outOfMemory: z
      .object({ kills: z.int(), lastKillAt: time })
      .optional()
      .describe('The OOM kills of the last hour for which the node ran out of memory, if any are known.'),
    killedWorkloads: z
      .array(z.object({ namespace: z.string(), workload, kills: z.int() }))
      .optional()
      .describe('The workloads with OOM kills on this node in the last hour, if any are known.'),
    actions,
    capacityBytes: bytesOrNull,
    allocatableBytes: bytesOrNull,
    windowSeconds: z.number(),
    evaluatedAt: time,
    notes: sentences.describe('Notes on the data, such as current settings used for a past time.'),
    pods: z
      .array(nodePod)
      .describe('In eviction order, then pods without a rank, and last those that are never evicted.'),
  })
  .register(answerSchemas, { id: 'NodeDetail' });
export type NodeDetail = z.infer<typeof nodeDetail>;

export function nodeDetailOf(ranked: RankedNode, basis: Basis, snapshot: Snapshot): Unwritten<NodeDetail> {
  const { name, cluster } = ranked.node;
  const verdict = verdictsOn(snapshot)(ranked);
  const culprit = snapshot.isPast ? undefined : describeDiskCulprit(ranked, verdict.signal);
  const kernelRankOf = kernelRankLookup();
  const isHere = (danger: Danger): boolean => danger.node === name && danger.cluster === cluster;
  const killed = outOfMemoryDangers(snapshot).find(isHere);
  const killedWorkloads = killsOnNodes(snapshot)
    .filter(isHere)
    .flatMap(({ workload: owner, ends }) =>
      owner
        ? { namespace: owner.namespace, workload: { kind: owner.kind, name: owner.name }, kills: ends.length }
        : [],
    );
  return {
    ...nodeFacts(ranked),
    ...verdict,
    ...diskAndPidFacts(ranked),
    signalHeadroom: rowOf(ranked, verdict.signal).headroom,
    headline:
      culprit === undefined ? verdict.sentence : describeWorstSignal(ranked, { omitsCulprit: true }).sentence,
    culprit,
    pageCacheNote: pageCacheNote(ranked),
    kernelNote: describeKernelVictim(ranked, snapshot.isPast),
    ...(killed && {
      outOfMemory: { kills: killed.ends.length, lastKillAt: new Date(lastEndMs(killed) ?? 0).toISOString() },
    }),
    ...(killedWorkloads.length > 0 && { killedWorkloads }),
    actions: nodeActions(ranked, snapshot),
    capacityBytes: ranked.node.capacityBytes,
    allocatableBytes: ranked.node.allocatableBytes,
    windowSeconds: snapshot.windowSeconds,
    evaluatedAt: new Date(snapshot.evaluatedAtMs).toISOString(),
    notes: snapshot.problems
      .filter((one) => one.subject === name && (one.cluster ?? cluster) === cluster)
      .map(({ message }) => message),
    pods: podsInOrder(ranked, basis).map((one) => ({
      ...orderedPodOf(one, basis),
      priorityClass: one.pod.priorityClass,
      workload: one.pod.workload,
      usageNowBytes: one.now.usageBytes,
      usagePeakBytes: one.peak.usageBytes,
      phase: one.pod.phase,
      isStatic: one.pod.isStatic,
      kernelRank: kernelRankOf(ranked, one.pod),
    })),
  };
}
