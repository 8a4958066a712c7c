import type { Config } from '../config/options.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { withPrometheus } from '../sources/prometheus.ts';
import { type Terminal, withProgress } from './terminal/terminal.ts';

/** Runs `ask` with a client, and shows how many queries have been answered. */
export function withBackend<T>(
  config: Config,
  terminal: Terminal,
  ask: (backend: Backend) => Promise<T>,
): Promise<T> {
  return withPrometheus(config, (task) => withProgress(terminal, task), ask);
}
