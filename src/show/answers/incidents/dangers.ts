/** The list of dangers, as the API and `-o json` serve it. */

import { z } from 'zod';
import { rankFields } from '../../../base/kubelet/place.ts';
import { signalUnits, unitOf } from '../../../explain/advice/words/signal-wording.ts';
import {
  causeTypes,
  type Danger,
  dangerKinds,
  dangerTimes,
  type HitPod,
  signalOf,
  type WatchedSnapshot,
} from '../../../explain/dangers/danger.ts';
import { countEnds, lastEndMs } from '../../../explain/dangers/end-dangers.ts';
import { findDangers, maxDetailedDangers, unknownNodes } from '../../../explain/dangers/list.ts';
import { stepFor } from '../../../explain/dangers/steps.ts';
import { hitText, subjectName, whenText } from '../../../explain/dangers/wording.ts';
import {
  answerSchemas,
  cluster,
  clusterField,
  podName,
  rankShape,
  time,
  type Unwritten,
  workload,
} from '../schema.ts';
import { actions } from '../signals/memory-order.ts';

const maxPods = 10;

const dangerRow = z
  .object({
    cluster,
    kind: z.enum(dangerKinds),
    subject: z.string().describe('The node, or the workload as namespace/name.'),
    node: z.string().nullable().describe('The subject, or the node of the first pod that is hit.'),
    namespace: z.string().nullable().describe('Null if the subject is a node, like `workload`.'),
    workload: workload.nullable(),
    when: z
      .enum(dangerTimes)
      .describe(
        'soon = at the measured rate; any_time = a spike is enough; past = in the last hour; steady = little is left, but there is nothing to do.',
      ),
    whenText: z.string(),
    secondsLeft: z.number().nullable().describe('At the measured rate. Only with soon.'),
    problem: z.string().describe('A few words.'),
    predicate: z.string().describe('The same as the rest of a sentence that starts with the subject.'),
    unit: z.enum(signalUnits),
    left: z.number().nullable().describe('Until the threshold or limit; negative = passed.'),
    leftRatio: z.number().nullable().describe('The same as a share of the capacity or limit.'),
    cause: z.object({
      type: z.enum(causeTypes),
      name: z.string().describe('A few words without amounts.'),
      amount: z.number().nullable().describe('What it uses.'),
      pod: podName.nullable().describe('The pod that contributes most.'),
      ...rankShape('If one pod is the cause: its rank for this danger.'),
      sentence: z.string(),
    }),
    hit: z.array(podName).describe(`The first ${maxPods} pods to end; after the fact, the last ones.`),
    hitText: z.string().nullable(),
    ends: z.int().describe('Known evictions or OOM kills of the last hour that belong to this entry.'),
    lastEndAt: time.nullable(),
    step: actions.element
      .nullable()
      .describe('The safest command that helps; null if none is needed or known.'),
  })
  .register(answerSchemas, { id: 'Danger' });
export type DangerRow = z.infer<typeof dangerRow>;

export const dangerList = z
  .object({
    dangers: z.array(dangerRow).describe(`By time to impact; at most ${maxDetailedDangers}.`),
    dangerCounts: z.record(z.enum(dangerTimes), z.int()).describe('Of all entries.'),
    unknownNodes: z
      .array(z.object({ cluster, node: z.string() }))
      .describe('Nodes that are not known to be in danger or fine, because data is missing.'),
    areEndsKnown: z.boolean().describe('False if recent evictions and OOM kills could not be read.'),
    evaluatedAt: time,
  })
  .register(answerSchemas, { id: 'DangerList' });
export type DangerList = z.infer<typeof dangerList>;

export function dangerListOf(snapshot: WatchedSnapshot, inCluster?: string): Unwritten<DangerList> {
  const isWanted = (one: Pick<Danger, 'cluster'>): boolean => one.cluster === (inCluster ?? one.cluster);
  const dangers = findDangers(snapshot).filter(isWanted);
  const counts = dangerTimes.map((when) => [when, dangers.filter((one) => one.when === when).length]);
  return {
    dangers: dangers.slice(0, maxDetailedDangers).map((danger) => ({
      ...factsOf(danger, snapshot),
      step: stepFor(danger, snapshot),
    })),
    dangerCounts: Object.fromEntries(counts),
    unknownNodes: unknownNodes(snapshot)
      .map(({ node }) => ({ ...clusterField(node.cluster), node: node.name }))
      .filter(({ cluster: nodeCluster }) => isWanted({ cluster: nodeCluster })),
    areEndsKnown: snapshot.recentEnds !== undefined && !snapshot.areEndsMissing,
    evaluatedAt: new Date(snapshot.evaluatedAtMs).toISOString(),
  };
}

const nameOf = ({ namespace, name }: HitPod): z.infer<typeof podName> => ({ namespace, pod: name });

function factsOf(danger: Danger, snapshot: WatchedSnapshot): Unwritten<Omit<DangerRow, 'step'>> {
  const { kind, node, workload: owner, when, secondsLeft, problem, left, leftRatio, cause } = danger;
  const endMs = lastEndMs(danger);
  return {
    ...clusterField(danger.cluster),
    kind,
    subject: subjectName(danger),
    node,
    namespace: owner?.namespace,
    workload: owner && { kind: owner.kind, name: owner.name },
    when,
    whenText: whenText(danger, snapshot.evaluatedAtMs),
    secondsLeft,
    problem,
    predicate: danger.predicate,
    unit: unitOf(signalOf(danger) ?? 'memory.available'),
    left,
    leftRatio,
    cause: { ...cause, amount: cause.amount, ...rankFields(cause.rank), pod: cause.pod && nameOf(cause.pod) },
    hit: danger.hit.slice(0, maxPods).map(nameOf),
    hitText: hitText(danger),
    ends: countEnds(danger.ends),
    lastEndAt: endMs === undefined ? undefined : new Date(endMs).toISOString(),
  };
}
