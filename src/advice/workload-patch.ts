import type { WorkloadKey } from '../cluster/pod.ts';

export interface ContainerPatch {
  readonly name: string;
  readonly resources: {
    readonly requests: { readonly memory: string };
    readonly limits?: { readonly memory: string };
  };
}

export interface PodSpecPatch {
  readonly priorityClassName?: string;
  readonly initContainers?: readonly ContainerPatch[];
  readonly containers?: readonly ContainerPatch[];
}

/** A strategic merge patch. */
export interface WorkloadPatch {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: object;
}

/** Where a kind has its pod template, below `spec`. Jobs and bare pods can't be changed. */
const podTemplate = { apiVersion: 'apps/v1', path: ['template', 'spec'] };
const templates: Readonly<Record<string, typeof podTemplate>> = {
  Deployment: podTemplate,
  StatefulSet: podTemplate,
  DaemonSet: podTemplate,
  ReplicaSet: podTemplate,
  CronJob: { apiVersion: 'batch/v1', path: ['jobTemplate', 'spec', 'template', 'spec'] },
};

export function isPatchable({ kind }: WorkloadKey): boolean {
  return templates[kind] !== undefined;
}

/** Undefined for a kind that can't be changed, or without a change. */
export function workloadPatch(
  { kind, name, namespace }: WorkloadKey,
  podSpec: PodSpecPatch,
): WorkloadPatch | undefined {
  const template = templates[kind];
  if (template === undefined || Object.keys(podSpec).length === 0) return undefined;
  const spec = template.path.reduceRight<object>((inner, key) => ({ [key]: inner }), podSpec);
  return { apiVersion: template.apiVersion, kind, metadata: { name, namespace }, spec };
}
