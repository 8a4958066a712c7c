/** A file of patches for kustomize. Names come from labels, so they can hold any character. */

import { Document, Scalar, visit } from 'yaml';
import type { WorkloadPatch } from '../../advice/workload-patch.ts';

export interface PatchSection {
  readonly notes: readonly string[];
  readonly patch: WorkloadPatch | undefined;
}

/** Kubernetes reads YAML 1.1, in which U+0085, U+2028 and U+2029 also end a line. */
const unprintable = /[\p{C}\p{Zl}\p{Zp}]/gu;

/** One document for each patch, below its notes. */
export function patchFile(head: readonly string[], sections: readonly PatchSection[]): string {
  const documents = sections.map(({ notes, patch }) => comment(notes) + (patch ? patchYaml(patch) : ''));
  return comment(head) + documents.join('---\n');
}

function comment(lines: readonly string[]): string {
  return lines.map((line) => `# ${line.replaceAll(unprintable, ' ')}\n`).join('');
}

function patchYaml(patch: WorkloadPatch): string {
  // In YAML 1.1, names such as `no` and `on` need quotes.
  const document = new Document(patch, { compat: 'yaml-1.1' });
  visit(document, {
    Scalar(_key, scalar) {
      if (String(scalar.value).match(unprintable)) scalar.type = Scalar.QUOTE_DOUBLE;
    },
  });
  const lines = document.toString({ doubleQuotedAsJSON: true }).split('\n');
  return lines.map((line) => line.replaceAll(unprintable, escaped)).join('\n');
}

function escaped(character: string): string {
  return `\\U${(character.codePointAt(0) ?? 0).toString(16).padStart(8, '0')}`;
}
