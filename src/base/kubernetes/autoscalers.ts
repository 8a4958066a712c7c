/** Lists what each HorizontalPodAutoscaler scales, and whether it does so on memory. */

import { z } from 'zod';
import type { KubernetesApi } from './api.ts';
import { parseList } from './documents.ts';
import { pagesOf } from './live-cluster.ts';
import { name, optional } from './objects.ts';

export interface ListedAutoscaler {
  readonly namespace: string;
  readonly name: string;
  readonly target: { readonly kind: string; readonly name: string };
  readonly isOnMemory: boolean;
}

const resource = optional(z.object({ name: z.string() }));

const autoscalerKind = {
  kind: 'HorizontalPodAutoscaler',
  command: 'kubectl get horizontalpodautoscalers -A -o json',
  // Version 1 has no field for metrics other than CPU.
  path: '/apis/autoscaling/v2/horizontalpodautoscalers',
  schema: z
    .object({
      metadata: z.object({ namespace: name, name }),
      spec: z.object({
        scaleTargetRef: z.object({ kind: z.string(), name: z.string() }),
        metrics: optional(z.array(z.object({ resource, containerResource: resource }))),
      }),
    })
    .transform(
      ({ metadata, spec: { scaleTargetRef: target, metrics = [] } }): ListedAutoscaler => ({
        ...metadata,
        target,
        isOnMemory: metrics.some(
          (metric) => (metric.resource ?? metric.containerResource)?.name === 'memory',
        ),
      }),
    ),
};

/** @throws KubernetesApiError, DocumentError */
export async function listAutoscalersIn(api: KubernetesApi): Promise<readonly ListedAutoscaler[]> {
  const found: ListedAutoscaler[] = [];
  for await (const page of pagesOf(api, autoscalerKind.path)) found.push(...parseList(page, autoscalerKind));
  return found;
}
