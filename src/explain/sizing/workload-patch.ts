import { formatQuantity, quantityOfBytes } from '../../base/foundation/quantity.ts';
import { unknownOwnerOf } from '../../rank/cluster/names/pod-names.ts';
import { hasRole } from '../../rank/cluster/names/role.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';

interface MemoryList {
  readonly memory: string;
}

interface ResourcesPatch {
  readonly requests: MemoryList;
  readonly limits?: MemoryList;
}

interface ContainerPatch {
  readonly name: string;
  readonly resources: ResourcesPatch;
}

export interface ContainerChange {
  readonly name: string;
  readonly isSidecar: boolean;
  readonly requestBytes: number;
  /** Undefined = unchanged. */
  readonly limitBytes?: number | undefined;
}

type MemoryChange = Pick<ContainerChange, 'requestBytes' | 'limitBytes'>;

export interface PodSpecPatch {
  readonly priorityClassName?: string;
  readonly resources?: ResourcesPatch;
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

/** Undefined for a kind that can't be changed. */
export function podSpecPath(kind: string): readonly string[] | undefined {
  const path = templates[kind]?.path;
  return path && ['spec', ...path];
}

export function memoryList(bytes: number): MemoryList {
  return { memory: formatQuantity(quantityOfBytes(bytes)) };
}

export function containersPatch(changes: readonly ContainerChange[]): PodSpecPatch {
  const initContainers = changes.filter(({ isSidecar }) => isSidecar).map(containerPatch);
  const containers = changes.filter(({ isSidecar }) => !isSidecar).map(containerPatch);
  return {
    ...(initContainers.length > 0 && { initContainers }),
    ...(containers.length > 0 && { containers }),
  };
}

export function podLevelPatch(change: MemoryChange): PodSpecPatch {
  return { resources: resourcesPatch(change) };
}

function containerPatch(change: ContainerChange): ContainerPatch {
  return { name: change.name, resources: resourcesPatch(change) };
}

function resourcesPatch({ requestBytes, limitBytes }: MemoryChange): ResourcesPatch {
  const limits = limitBytes === undefined ? {} : { limits: memoryList(limitBytes) };
  return { requests: memoryList(requestBytes), ...limits };
}

/** One revision of an unknown owner is in no repository, and its owner would replace it. */
export function isPatchable({ kind, name }: Pick<WorkloadKey, 'kind' | 'name'>): boolean {
  return templates[kind] !== undefined && !hasRole(name) && unknownOwnerOf({ kind, name }) === undefined;
}

/** Undefined for a kind that can't be changed, for pods of another template, or without a change. */
export function workloadPatch(
  { kind, name, namespace }: WorkloadKey,
  podSpec: PodSpecPatch,
): WorkloadPatch | undefined {
  const template = templates[kind];
  if (template === undefined || !isPatchable({ kind, name }) || Object.keys(podSpec).length === 0)
    return undefined;
  const spec = template.path.reduceRight<object>((inner, key) => ({ [key]: inner }), podSpec);
  return { apiVersion: template.apiVersion, kind, metadata: { name, namespace }, spec };
}
