import { setTimeout as delay } from 'node:timers/promises';
import type { KubernetesApi } from '../../kubernetes-api.ts';

export const podsPath = '/api/v1/namespaces/default/pods';

interface ScheduledPod {
  readonly spec: { readonly nodeName?: string };
  readonly status: { readonly conditions?: readonly { readonly reason?: string }[] };
}

/** Waits for the scheduler's decision. */
export async function isBound(name: string, api: KubernetesApi): Promise<boolean> {
  return (await chosenNode(`${podsPath}/${name}`, api)) !== undefined;
}

/** Undefined if the scheduler finds no node. */
export async function chosenNode(path: string, api: KubernetesApi): Promise<string | undefined> {
  const deadlineMs = performance.now() + 120_000;
  while (performance.now() < deadlineMs) {
    const { spec, status } = await api.get<ScheduledPod>(path);
    if (spec.nodeName !== undefined) return spec.nodeName;
    if (status.conditions?.some(({ reason }) => reason === 'Unschedulable')) return undefined;
    await delay(50);
  }
  throw new Error(`The scheduler made no decision about ${path}`);
}
