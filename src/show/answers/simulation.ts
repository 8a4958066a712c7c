import { z } from 'zod';
import { OLDEST_RULES } from '../../base/kubelet/kubelet-version.ts';
import { readMinimumReclaim, readThreshold } from '../../base/kubelet/threshold.ts';
import {
  answerSchemas,
  bytes,
  bytesInput,
  bytesOrNull,
  decidedBy,
  firstKilled,
  group,
  kernelRank,
  memorySignal,
  name,
  rankShape,
  readInput,
  requestSchemas,
  sentences,
} from './schema.ts';

const priorityHint = 'The priority must be a 32-bit whole number, such as 1000.';

const thresholdText = (read: (text: string) => unknown) =>
  z
    .string()
    .min(1)
    .max(64)
    .superRefine((text, context) => void readInput(text, read, context));

export const simulationRequest = z
  .strictObject({
    node: name,
    cluster: name.optional(),
    extraNodeUsageBytes: bytesInput({ min: Number.MIN_SAFE_INTEGER })
      .optional()
      .describe('Additional memory used outside pods; negative for less.'),
    extraPodUsageBytes: bytesInput({ min: Number.MIN_SAFE_INTEGER })
      .optional()
      .describe('Additional memory used by pods.'),
    threshold: thresholdText((text) => readThreshold(text, OLDEST_RULES))
      .optional()
      .describe('Hard threshold of memory.available, such as 100Mi or 5%.'),
    minimumReclaim: thresholdText(readMinimumReclaim)
      .optional()
      .describe('evictionMinimumReclaim of memory.available.'),
    pods: z
      .array(
        z.strictObject({
          namespace: name,
          pod: name,
          priority: z
            .int(priorityHint)
            .min(-2_147_483_648, priorityHint)
            .max(2_147_483_647, priorityHint)
            .optional(),
          requestBytes: bytesInput({ min: 0 }).optional(),
          usageBytes: bytesInput({ min: 0 }).optional(),
        }),
      )
      .max(1000)
      .optional(),
  })
  .describe('Changes to simulate. Everything else stays as measured.')
  .register(requestSchemas, { id: 'SimulationRequest' });
export type SimulationRequest = z.input<typeof simulationRequest>;

const simulatedPodFields = {
  namespace: z.string(),
  pod: z.string(),
  group: group.nullable().describe('null if the rank of the pod is unknown.'),
  decidedBy: decidedBy.nullable(),
  ...rankShape('With the changes, like usage and request.'),
  usageBytes: bytesOrNull,
  requestBytes: bytesOrNull,
};

export const simulation = z
  .object({
    cluster: z.string().optional(),
    evictions: z.array(
      z.object({
        ...simulatedPodFields,
        isCertain: z
          .boolean()
          .describe('False if the pod survives when earlier evictions also free page cache.'),
        headroomBeforeBytes: bytes,
        headroomAfterBytes: bytes,
        availableBeforeBytes: bytesOrNull,
        availableAfterBytes: bytesOrNull,
      }),
    ),
    survivors: z
      .array(z.object({ ...simulatedPodFields, kernelRank }))
      .describe('The pods that the kubelet does not evict.'),
    firstKilled: firstKilled.describe(
      'If the node has no hard threshold and runs out of memory: the pod that the kernel kills first, or both candidates.',
    ),
    podOutcomes: sentences.describe(
      'What happens to each changed pod, with and without the changes of pods.',
    ),
    headroomBytes: bytes,
    limitedBy: memorySignal,
    availableBytes: bytesOrNull,
    thresholdBytes: bytes,
    underPressure: z.boolean(),
    oomLikely: z.boolean(),
    oomKills: z
      .array(z.object({ namespace: z.string(), pod: z.string(), limitBytes: bytes }))
      .describe('Pods whose usage would exceed their memory limit. They count with that limit.'),
    notes: sentences,
  })
  .register(answerSchemas, { id: 'Simulation' });
export type Simulation = z.infer<typeof simulation>;
