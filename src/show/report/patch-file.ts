/** A file of patches for kustomize. Names come from labels, so they can hold any character. */

import type { WorkloadPatch } from '../../explain/sizing/workload-patch.ts';
import { unprintable, yamlText } from './yaml-text.ts';

export interface PatchSection {
  readonly notes: readonly string[];
  readonly patch: WorkloadPatch | undefined;
}

/** One document for each patch, below its notes. */
export function patchFile(head: readonly string[], sections: readonly PatchSection[]): string {
  const documents = sections.map(({ notes, patch }) => comment(notes) + (patch ? yamlText(patch) : ''));
  return comment(head) + documents.join('---\n');
}

function comment(lines: readonly string[]): string {
  return lines.map((line) => `# ${line.replaceAll(unprintable, ' ')}\n`).join('');
}
