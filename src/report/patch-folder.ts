/**
 * The patches of a review as a kustomize component, with one file per workload. A patch without a `target` must repeat the
 * namespace of its base, or its lack of one, and fails if the workload is missing. One with a `target` does neither.
 */
import type { WorkloadPatch } from '../sizing/workload-patch.ts';
import type { PatchSections } from './patch.ts';
import { patchFile } from './patch-file.ts';
import { yamlText } from './yaml-text.ts';

/** Texts by file name. */
export function patchFolder({ head, sections }: PatchSections): ReadonlyMap<string, string> {
  const patched = sections.flatMap(({ notes, patch }) =>
    patch ? { notes, patch, path: fileOf(patch) } : [],
  );
  const byHand = sections.flatMap(({ notes, patch }) => (patch ? [] : notes));
  const component = {
    apiVersion: 'kustomize.config.k8s.io/v1alpha1',
    kind: 'Component',
    patches: patched.map(({ path, patch }) => ({ path, target: targetOf(patch) })),
  };
  return new Map([
    ...patched.map((one) => [one.path, patchFile([], [one])] as const),
    ['kustomization.yaml', patchFile([...head, ...byHand], []) + yamlText(component)],
  ]);
}

function fileOf({ kind, metadata: { namespace, name } }: WorkloadPatch): string {
  return `${[namespace, kind.toLowerCase(), name].join('_').replaceAll(/[^\w.-]/g, '-')}.yaml`;
}

/** These are regular expressions. kustomize counts an object that has no namespace yet as one of `default`. */
function targetOf({ kind, metadata: { namespace, name } }: WorkloadPatch): object {
  return { kind, name: name.replaceAll('.', '\\.'), namespace: `${namespace}|default` };
}
