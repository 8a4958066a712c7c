/** Reads the workloads in manifests that have not been applied yet. */

import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { describeError } from '../foundation/errors.ts';
import { DocumentError, parseObject } from './documents.ts';
import { type KubernetesPod, kinds } from './objects.ts';

export interface ManifestObject {
  readonly kind: string;
  readonly name: string;
}

export interface ManifestWorkload extends ManifestObject {
  readonly namespace: string;
  /** Undefined if the manifest leaves it open. */
  readonly replicas: number | undefined;
  /** The pod that its template describes. */
  readonly pod: KubernetesPod;
}

export interface Manifests {
  readonly workloads: readonly ManifestWorkload[];
  /** Objects of other kinds that have pods, such as DaemonSets. */
  readonly unsupported: readonly ManifestObject[];
}

const supported = z.looseObject({
  kind: z.enum(['Deployment', 'StatefulSet', 'ReplicaSet', 'Job', 'CronJob', 'Pod']),
});
const isSupported = (object: unknown): object is z.output<typeof supported> =>
  supported.safeParse(object).success;
const controller = z.looseObject({
  replicas: z.int().optional(),
  parallelism: z.int().optional(),
  template: z.object({ spec: z.looseObject({}) }).optional(),
});
const manifest = z.object({
  kind: z.string(),
  // Jobs may have a generateName instead.
  metadata: z.object({ name: z.string().default('unnamed'), namespace: z.string().optional() }),
  spec: controller.extend({ jobTemplate: z.object({ spec: controller }).optional() }),
});

/** @throws DocumentError if the text is invalid or has no workload of a supported kind. */
export function parseManifests(file: string, text: string, defaultNamespace: string): Manifests {
  const objects = readObjects(file, text);
  const workloads = objects.filter(isSupported).map((object) => readWorkload(object, defaultNamespace));
  if (workloads.length === 0) {
    throw new DocumentError(`${file} has none of the kinds ${supported.shape.kind.options.join(', ')}`);
  }
  return { workloads, unsupported: objects.flatMap((object) => unsupportedWorkload(object) ?? []) };
}

/** The objects of all documents, and of the lists in them. @throws DocumentError */
function readObjects(file: string, text: string): readonly unknown[] {
  try {
    return parseAllDocuments(text).flatMap((document) => {
      if (document.errors[0] !== undefined) throw document.errors[0];
      const content = document.toJS() as { items?: unknown } | null;
      return content?.items ?? content;
    });
  } catch (cause) {
    // The other lines quote the file.
    const [reason] = describeError(cause).split(/:?\n/);
    throw new DocumentError(`${file}: is not valid YAML: ${reason}`, { cause });
  }
}

function readWorkload(object: z.output<typeof supported>, defaultNamespace: string): ManifestWorkload {
  const { kind, metadata, spec: own } = parseObject(object, manifest, [object.kind]);
  const { name, namespace = defaultNamespace } = metadata;
  const spec = own.jobTemplate?.spec ?? own;
  const podObject = { metadata: { name, namespace }, spec: spec.template?.spec ?? spec };
  const pod = parseObject(podObject, kinds.pods.schema, [kind, name]);
  return { kind, name, namespace, replicas: spec.replicas ?? spec.parallelism, pod };
}

function unsupportedWorkload(object: unknown): ManifestObject | undefined {
  const { data } = manifest.safeParse(object);
  if (isSupported(object) || data?.spec.template === undefined) return undefined;
  return { kind: data.kind, name: data.metadata.name };
}
