/** Parts shared by several answers and requests. All of this appears in /openapi.json. */

import { z } from 'zod';
import { readAmount, readSize } from '../../base/foundation/amount.ts';
import { describeError } from '../../base/foundation/errors.ts';
import { nullForUnknown } from '../../base/foundation/json.ts';
import type { Sealed } from '../../base/foundation/sealed.ts';

/** Schemas with a name in the OpenAPI document. */
export const answerSchemas = z.registry<{ readonly id: string }>();
export const requestSchemas = z.registry<{ readonly id: string }>();

/** Kubernetes names have at most 253 characters (DNS subdomain), but labels in Prometheus may contain anything. */
export const name = z.string().min(1).max(253);
/** Names in paths must be valid in Kubernetes (RFC 1123 subdomains), because they are put into queries. */
const kubernetesName = z
  .string()
  .max(253)
  .regex(/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/, 'is not a name that Kubernetes allows');
export const podPath = z.strictObject({ namespace: kubernetesName, pod: kubernetesName });
/** See `snapshotAt` in operation.ts. */
export const at = z.string().max(40).optional().describe('Time in the past: 03:10 (UTC), -6h, or RFC 3339.');
export const since = z
  .string()
  .max(20)
  .default('7d')
  .describe('How far back, such as 12h or 7d; at most 31d.');
export const clusterParameter = z.strictObject({ cluster: name.optional() });
export const clusterAndTime = z.strictObject({ cluster: name.optional(), at });

export const basis = z.enum(['now', 'peak']);
export const qosClass = z.enum(['Guaranteed', 'Burstable', 'BestEffort']);
export const group = z.enum(['no_stats', 'exceeds_request', 'within_request', 'protected']);
export const decidedBy = z.enum(['no_stats', 'exceeds_request', 'priority', 'over_request', 'tie']);
export const memorySignal = z.enum(['memory.available', 'allocatableMemory.available']);
export const cluster = z.string().optional().describe('Only if a cluster label is configured.');
export const workload = z.object({ kind: z.string(), name: z.string() });
export const podName = z.object({ namespace: z.string(), pod: z.string() });
export const time = z.iso.datetime();
export const bytes = z.number();
/** Absent numbers are null, never 0. */
export const bytesOrNull = bytes.nullable();
export const sentences = z.array(z.string());

/** Hides a number from the views, which print it through its type. The JSON has the plain number. */
export function sealed(number: z.ZodNullable<z.ZodNumber>): z.ZodType<Sealed | null> {
  return number as never;
}

/** The schema of `RankFields`. */
export function rankShape(description?: string) {
  const rank = z.int().nullable();
  return {
    rank: sealed(description === undefined ? rank : rank.describe(description)),
    rankIsLowerBound: z
      .literal(true)
      .optional()
      .describe(
        'Set if a pod of unknown priority may be evicted earlier. The rank is then the earliest possible.',
      ) as z.ZodType<true | undefined>,
  };
}

export const kernelRank = z
  .int()
  .nullable()
  .describe(
    "Place in the kernel's order if the node runs out of memory at current usage; 1 is killed first. An estimate if containers have several processes. Null if the pod is not running or its score is unknown.",
  );

export const firstKilled = z
  .array(podName)
  .describe(
    'The pod that the kernel kills first, or both candidates if shared memory decides. Empty if that is unknown, or if the node has a memory threshold.',
  );

export const problem = z
  .object({
    title: z.string(),
    detail: z.string(),
    clusters: z.array(z.string()).optional().describe('The clusters that have an ambiguous name.'),
    status: z.int(),
    errors: z
      .array(
        z.object({
          field: z.string().describe('A parameter, or a path in the body such as pods.0.requestBytes.'),
          message: z.string(),
        }),
      )
      .optional()
      .describe('Set if the error is in certain fields of the request.'),
  })
  .describe('RFC 9457 problem details.')
  .register(answerSchemas, { id: 'Problem' });
/** RFC 9457 problem details. */
export type ProblemDetails = z.infer<typeof problem>;

export type FieldError = NonNullable<ProblemDetails['errors']>[number];

/** Reads a text of a request, and reports an error as an issue of its field. */
export function readInput<T>(text: string, read: (text: string) => T, context: z.RefinementCtx): T {
  try {
    return read(text);
  } catch (error) {
    context.addIssue(describeError(error));
    return z.NEVER;
  }
}

/** Bytes as a number or as a Kubernetes quantity (`1408Mi`); a fraction of a byte is rounded up. */
export function bytesInput({ min }: { readonly min: number }) {
  const expected = `must be whole bytes${min === 0 ? ' from 0' : ''} or a quantity such as 512Mi`;
  return z
    .union([z.number().int(expected).min(min), z.string().min(1).max(64)], expected)
    .transform((given, context) =>
      typeof given === 'number' ? given : readInput(given, min === 0 ? readSize : readAmount, context),
    )
    .describe('Bytes as a whole number, or a Kubernetes quantity such as 1408Mi.');
}

/** An answer before it is serialized. Fields that are null in its schema may be undefined. */
export type Unwritten<Answer> = Answer extends null
  ? null | undefined
  : Answer extends readonly (infer Item)[]
    ? readonly Unwritten<Item>[]
    : Answer extends object
      ? { readonly [Key in keyof Answer]: Unwritten<Answer[Key]> }
      : Answer;

/** An answer as clients get it. */
export function written<Answer>(answer: Unwritten<Answer>): Answer {
  return JSON.parse(JSON.stringify(answer, nullForUnknown)) as Answer;
}

/** `cluster` exists only if a cluster label is configured. */
export function clusterField(cluster: string | undefined): { cluster?: string } {
  return cluster === undefined ? {} : { cluster };
}
