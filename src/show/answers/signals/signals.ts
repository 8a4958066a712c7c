/** The signals of a node: which is worst, and how much is left of each. */

import { z } from 'zod';
import { PRESSURE_CONDITIONS } from '../../../base/kubelet/conditions.ts';
import { DISK_AND_PID_SIGNALS } from '../../../base/kubelet/threshold.ts';
import { describeWorstSignal } from '../../../explain/advice/nodes/signal-sentences.ts';
import { signalUnits, unitOf } from '../../../explain/advice/words/signal-wording.ts';
import { mountOf } from '../../../rank/cluster/pods/disk-and-pids.ts';
import { thresholdSources } from '../../../rank/ranking/node-thresholds.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import {
  nextPodOf,
  nodeStates,
  type RowSignal,
  rowOf,
  type SignalRow,
} from '../../../rank/ranking/signal-row.ts';
import { urgencyOf, worstSignal } from '../../../rank/ranking/worst-signal.ts';
import { answerSchemas, podName, type Unwritten } from '../schema.ts';
import { byHeadroom } from './memory-order.ts';

const rowSignals = ['memory.available', ...DISK_AND_PID_SIGNALS] as const;
export const rowSignal = z.enum(rowSignals);
const nextPod = podName.nullable();
const amount = z.number().nullable();

export const nodeSignal = z
  .object({
    signal: rowSignal.describe('memory.available stands for both memory signals.'),
    state: z.enum(nodeStates),
    unit: z.enum(signalUnits),
    mount: z
      .object({ mountPoint: z.string(), isAssumed: z.boolean() })
      .optional()
      .describe('Where node-exporter measured it.'),
    capacity: amount,
    available: amount,
    threshold: amount.describe('Hard threshold; 0 if the kubelet has none.'),
    thresholdSource: z.enum(thresholdSources).nullable().describe('default: the threshold is assumed.'),
    headroom: amount.describe('Left until the hard threshold; negative if it is met.'),
    softHeadroom: z
      .number()
      .optional()
      .describe('Left until a soft threshold, if that is known and met first.'),
    nextPod,
  })
  .register(answerSchemas, { id: 'NodeSignal' });
export type NodeSignal = z.infer<typeof nodeSignal>;

export const signalFields = {
  state: z
    .enum(nodeStates)
    .describe(
      'Of the worst signal. evicting: a threshold is met. tight: less than 5% of the capacity is left until then, growth uses up the rest within an hour, or the node reports pressure.',
    ),
  sentence: z.string().describe('How much is left, and which pod is evicted next.'),
  signal: rowSignal.describe('The worst signal: memory.available, unless another is in greater danger.'),
  nextPod: nextPod.describe('Evicted first for the worst signal; null if there is none, or it is unknown.'),
  conditions: z
    .array(z.enum(PRESSURE_CONDITIONS))
    .nullable()
    .describe('Pressure that the node reports; null if unknown.'),
  signals: z.array(nodeSignal).describe('Memory, then every other signal with a known headroom.'),
  unknownSignals: z.array(rowSignal).describe('Signals without data, which the state does not cover.'),
};
export type SignalFacts = z.infer<z.ZodObject<typeof signalFields>>;

export function signalFacts(ranked: RankedNode): Unwritten<SignalFacts> {
  const verdict = describeWorstSignal(ranked);
  const isKnown = (signal: RowSignal): boolean => ranked.signals[signal]?.headroom !== undefined;
  return {
    ...verdict,
    nextPod: nextPodName(rowOf(ranked, verdict.signal)),
    conditions: ranked.node.conditions,
    signals: rowSignals
      .filter((signal) => signal === 'memory.available' || isKnown(signal))
      .map((signal) => nodeSignalOf(ranked, signal)),
    // containerfs is always one of the other two filesystems.
    unknownSignals: rowSignals.filter((signal) => !(isKnown(signal) || signal.startsWith('containerfs.'))),
  };
}

export function nodeSignalOf(ranked: RankedNode, signal: RowSignal): Unwritten<NodeSignal> {
  const row = rowOf(ranked, signal);
  const { state, capacity, available, threshold, thresholdSource, headroom, softHeadroom } = row;
  const mount = mountOf(ranked.node.diskAndPids, signal);
  return {
    signal,
    state,
    unit: unitOf(signal),
    ...(mount && { mount }),
    capacity,
    available,
    threshold,
    thresholdSource,
    headroom,
    ...(softHeadroom !== undefined && { softHeadroom }),
    nextPod: nextPodName(row),
  };
}

function nextPodName(row: SignalRow): Unwritten<NodeSignal['nextPod']> {
  const pod = nextPodOf(row);
  return pod && { namespace: pod.namespace, pod: pod.name };
}

/** Nodes that evict, then tight ones, then the rest; each by memory headroom. */
export function byUrgency(nodes: readonly RankedNode[]): readonly RankedNode[] {
  return byHeadroom(nodes)
    .map((ranked) => ({ ranked, urgency: urgencyOf(worstSignal(ranked).state) }))
    .sort((a, b) => a.urgency - b.urgency)
    .map(({ ranked }) => ranked);
}
