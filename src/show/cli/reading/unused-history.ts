import type { Source } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';

/**
 * Suggests Prometheus for an answer from the running cluster that history would improve. It adds no note if the user has set
 * `--prometheus.service=none`.
 */
export function noteUnusedHistory(source: Source, purpose: string, { note }: CommandContext): void {
  if (source.kind === 'live' && source.prometheus !== undefined)
    note(`if the cluster has a Prometheus, add --prometheus.service=auto to ${purpose}`);
}
