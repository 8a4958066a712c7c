import { type SourceBackend, withPrometheus } from '../../sources/backend.ts';
import type { PrometheusSource } from '../../sources/source.ts';
import type { CommandContext } from './command-context.ts';
import { sourceContext } from './load-source.ts';

/** Runs `ask` with a client, and shows how many queries have been answered. */
export function withBackend<T>(
  source: PrometheusSource,
  context: CommandContext,
  ask: (backend: SourceBackend) => Promise<T>,
): Promise<T> {
  return withPrometheus(source, sourceContext(context), ask);
}
