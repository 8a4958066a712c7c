/**
 * The patches of a review as a kustomize component, with one file per workload. A patch without a `target` must repeat the
 * namespace of its base, or its lack of one, and fails if the workload is missing. One with a `target` does neither.
 */

import type { WorkloadPatch } from '../../explain/sizing/workload-patch.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { PatchSections } from './patch.ts';
import { patchFile } from './patch-file.ts';
import { yamlText } from './yaml-text.ts';

interface PatchFolder {
  /** Texts by file name. */
  readonly files: ReadonlyMap<string, string>;
  /** Patches that apply only if the manifest has its namespace, because another workload has the same name. */
  readonly needNamespace: readonly string[];
}

/** @param running all workloads of the cluster. */
export function patchFolder({ head, sections }: PatchSections, running: readonly WorkloadKey[]): PatchFolder {
  const patched = sections.flatMap(({ notes, patch }) =>
    patch ? { notes, patch, path: fileOf(patch) } : [],
  );
  const byHand = sections.flatMap(({ notes, patch }) => (patch ? [] : notes));
  const byKindAndName = Map.groupBy(
    [
      ...running.filter(({ namespace }) => namespace === 'default'),
      ...patched.map(({ patch }) => ({ kind: patch.kind, ...patch.metadata })),
    ],
    ({ kind, name }) => `${kind}/${name}`,
  );
  const hasNamesake = ({ kind, metadata: { namespace, name } }: WorkloadPatch): boolean =>
    namespace !== 'default' && (byKindAndName.get(`${kind}/${name}`)?.length ?? 0) > 1;
  const component = {
    apiVersion: 'kustomize.config.k8s.io/v1alpha1',
    kind: 'Component',
    patches: patched.map(({ path, patch }) => ({ path, target: targetOf(patch, hasNamesake(patch)) })),
  };
  return {
    files: new Map([
      ...patched.map((one) => [one.path, patchFile([], [one])] as const),
      ['kustomization.yaml', patchFile([...head, ...byHand], []) + yamlText(component)],
    ]),
    needNamespace: patched.filter(({ patch }) => hasNamesake(patch)).map(({ path }) => path),
  };
}

function fileOf({ kind, metadata: { namespace, name } }: WorkloadPatch): string {
  return `${[namespace, kind.toLowerCase(), name].join('_').replaceAll(/[^\w.-]/g, '-')}.yaml`;
}

/** A target's fields are regular expressions. kustomize treats an object that has no namespace yet as being in `default`. */
function targetOf({ kind, metadata: { namespace, name } }: WorkloadPatch, hasNamesake: boolean): object {
  return {
    kind,
    name: name.replaceAll('.', '\\.'),
    namespace: hasNamesake ? namespace : `${namespace}|default`,
  };
}
