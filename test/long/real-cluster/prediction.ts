import { evictrankUrl } from './observers.ts';

const mib = 1024 * 1024;

/** How much more memory the pods can use before an eviction, in MiB. Undefined if a bound is unknown. */
export interface Distance {
  readonly atLeast: number | undefined;
  readonly atMost: number | undefined;
}

/** A pod as evictrank nodes it. */
export interface PredictedPod {
  readonly pod: string;
  /** Undefined: never evicted, or unknown. */
  readonly rank: number | undefined;
  readonly distance: Distance;
  readonly usageMib: number | undefined;
}

/** A node in an answer of evictrank's API or in `evictrank node --output json`. */
export interface AnsweredNode {
  readonly complete: boolean;
  readonly pods: readonly {
    readonly pod: string;
    readonly rank: number | null;
    readonly distanceBytes: number | null;
    readonly distanceAtMostBytes: number | null;
    readonly usageBytes: number | null;
  }[];
}

/** Undefined as long as evictrank does not know the node, or has not refreshed since `sinceMs`. */
export async function predict(node: string, sinceMs = 0): Promise<readonly PredictedPod[] | undefined> {
  const response = await fetch(`${evictrankUrl}/api/v1/nodes/${node}`);
  const answer = (await response.json()) as AnsweredNode & { readonly evaluatedAt: string };
  return response.ok && Date.parse(answer.evaluatedAt) >= sinceMs ? predictionIn(answer) : undefined;
}

export function predictionIn({ complete, pods }: AnsweredNode): readonly PredictedPod[] | undefined {
  if (!complete) return undefined;
  return pods.map(({ pod, rank, distanceBytes, distanceAtMostBytes, usageBytes }) => ({
    pod,
    rank: rank ?? undefined,
    distance: { atLeast: inMib(distanceBytes), atMost: inMib(distanceAtMostBytes) },
    usageMib: inMib(usageBytes),
  }));
}

function inMib(bytes: number | null): number | undefined {
  return bytes === null ? undefined : Math.round(bytes / mib);
}

/** How many MiB outside the predicted range the eviction happened: 0 if within it, negative if too early. */
export function missedBy(actualMib: number, { atLeast, atMost }: Distance): number | undefined {
  if (atLeast !== undefined && actualMib < atLeast) return actualMib - atLeast;
  if (atMost === undefined) return atLeast === undefined ? undefined : 0;
  return Math.max(0, actualMib - atMost);
}

export const unknownDistance: Distance = { atLeast: undefined, atMost: undefined };

export function distanceOf(pod: string, predicted: readonly PredictedPod[]): Distance {
  return predicted.find((one) => one.pod === pod)?.distance ?? unknownDistance;
}

export function distanceText({ atLeast, atMost }: Distance): string {
  if (atLeast === atMost) return atLeast === undefined ? 'unknown' : String(atLeast);
  return `${atLeast ?? '?'} to ${atMost ?? '?'}`;
}
