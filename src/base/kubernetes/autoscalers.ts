/** What each autoscaler scales, and whether a memory request matters to it. */

import { z } from 'zod';
import { name, optional } from './objects.ts';

export interface ListedAutoscaler {
  readonly namespace: string;
  readonly name: string;
  readonly target: { readonly kind: string; readonly name: string };
  readonly isOnMemory: boolean;
}

const resource = optional(
  z.object({ name: z.string(), target: optional(z.object({ type: optional(z.string()) })) }),
);

/** A target that is an absolute amount doesn't depend on the request. */
const isShareOfMemory = (metric: z.output<typeof resource>): boolean =>
  metric?.name === 'memory' && !metric.target?.type?.endsWith('Value');

export const autoscalerKind = {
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
        isOnMemory: metrics.some((metric) => isShareOfMemory(metric.resource ?? metric.containerResource)),
      }),
    ),
};

export const verticalVersion = '/apis/autoscaling.k8s.io/v1';

const containerPolicy = z.object({
  containerName: optional(z.string()),
  mode: optional(z.string()),
  controlledResources: optional(z.array(z.string())),
});

/** A container without a policy of its own follows the one named `*`. Without that, the autoscaler sets its memory. */
function setsMemory(policies: readonly z.output<typeof containerPolicy>[] = []): boolean {
  return (
    !policies.some(({ containerName }) => containerName === '*') ||
    policies.some(
      ({ mode, controlledResources }) => mode !== 'Off' && (controlledResources?.includes('memory') ?? true),
    )
  );
}

export const verticalKind = {
  kind: 'VerticalPodAutoscaler',
  command: 'kubectl get verticalpodautoscalers -A -o json',
  path: `${verticalVersion}/verticalpodautoscalers`,
  schema: z
    .object({
      metadata: z.object({ namespace: name, name }),
      spec: z.object({
        targetRef: optional(z.object({ kind: z.string(), name: z.string() })),
        updatePolicy: optional(z.object({ updateMode: optional(z.string()) })),
        resourcePolicy: optional(z.object({ containerPolicies: optional(z.array(containerPolicy)) })),
      }),
    })
    .transform(({ metadata, spec }) => ({
      ...metadata,
      target: spec.targetRef,
      // Without a mode, it changes pods. In the mode Off, it only recommends.
      setsMemory:
        spec.updatePolicy?.updateMode !== 'Off' && setsMemory(spec.resourcePolicy?.containerPolicies),
    })),
};
