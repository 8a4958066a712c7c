import type { Source } from '../../sources/source.ts';
import type { CommandContext } from './command-context.ts';

/** For an answer from the running cluster that history would improve. Silent if the user has turned the search off. */
export function noteUnusedHistory(source: Source, purpose: string, { note }: CommandContext): void {
  if (source.kind === 'live' && source.prometheus !== undefined)
    note(`if the cluster has a Prometheus, add --prometheus.service=auto to ${purpose}`);
}
