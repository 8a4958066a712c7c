import { printable } from '../../foundation/text.ts';
import type { Answer } from './output.ts';
import { patchFile } from './patch-file.ts';
import { escapeMarkdown } from './table.ts';

/** Starts the formats for people with the cluster, for answers that have no column for it. */
export function withClusterHead(cluster: string | null | undefined, answer: Answer): Answer {
  if (!cluster) return answer;
  const head = `Cluster: ${cluster}`;
  const { table, markdown, patch } = answer;
  return {
    ...answer,
    ...(table && { table: (layout) => `${printable(head)}\n${table(layout)}` }),
    ...(markdown && { markdown: (layout) => `${escapeMarkdown(head)}\n\n${markdown(layout)}` }),
    ...(patch && { patch: (layout) => patchFile([head], []) + patch(layout) }),
  };
}
