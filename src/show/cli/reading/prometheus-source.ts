import { withPrometheus } from '../../../sources/backend.ts';
import type { PrometheusSource, Source } from '../../../sources/source.ts';
import type { SourceBackend } from '../../../sources/source-backend.ts';
import type { CommandContext } from '../options/command-context.ts';
import { sourceContext } from './load-source.ts';

/** Runs `ask` with a client, and shows how many queries have been answered. */
export function withBackend<T>(
  source: PrometheusSource,
  context: CommandContext,
  ask: (backend: SourceBackend) => Promise<T>,
): Promise<T> {
  return withPrometheus(source, sourceContext(context), ask);
}

/** Runs `read` with a source whose reads share one connection, so that they can run side by side within `--prometheus.concurrency`. */
export function whileConnected<T>(
  source: Source,
  context: CommandContext,
  read: (connected: Source) => Promise<T>,
): Promise<T> {
  if (source.kind !== 'prometheus') return read(source);
  return withBackend(source, context, (backend) => read({ ...source, backend }));
}
