/** The only file of the weeks that runs `src`: the service's metrics, the review's JSON and the printed rules. */
import { Readable } from 'node:stream';
import { vi } from 'vitest';
import { loadConfig } from '../../src/config/options.ts';
import { silentLogger } from '../../src/foundation/logger.ts';
import { queryScope } from '../../src/inputs/queries/scope.ts';
import { createPrometheusClient } from '../../src/prometheus/http-client.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';
import { createStageTimes } from '../../src/sources/refresh-stages.ts';
import { createRefresher } from '../../src/sources/refresher/refresher.ts';
import { commandOutput } from '../support/review.ts';
import { type Store, scrapeDelayMs } from './store.ts';

const wire = vi.hoisted((): { store?: Store } => ({}));

// Queries go straight to Prometheus. The HTTP library and compression would take a third of the time.
vi.mock(import('../../src/prometheus/transport.ts'), async (importOriginal) => ({
  ...(await importOriginal()),
  async send({ url, body }) {
    const [status, text] = await (wire.store as Store).answer(url.pathname, new URLSearchParams(body));
    return { status, headers: {}, body: Readable.from([Buffer.from(text)]) };
  },
}));

export interface Service {
  /** Refreshes, and returns the text of /metrics. */
  scrapeAt(stepMs: number): Promise<string>;
  stop(): void;
}

export interface PoolRow {
  readonly pool: string;
  readonly verdict: string | null;
  readonly spareNodes: number | null;
  readonly isAutoscaled: boolean;
}

export interface Review {
  readonly atMs: number;
  readonly pools: readonly PoolRow[];
}

const clockAt = (stepMs: number): number => stepMs + 2 * scrapeDelayMs;

export function startService(store: Store): Service {
  wire.store = store;
  const config = loadConfig({
    flags: { 'prometheus.url': store.url, 'team-label': 'team' },
    environment: {},
  });
  const client = createPrometheusClient(config);
  const refresher = createRefresher(config, { client, scope: queryScope(config) }, silentLogger);
  return {
    async scrapeAt(stepMs) {
      const snapshot = await refresher.refresh(clockAt(stepMs), createStageTimes());
      return Buffer.concat([...renderSnapshot(snapshot)]).toString();
    },
    stop: () => client.close(),
  };
}

export async function reviewAt(store: Store, atMs: number, selector = ''): Promise<Review> {
  wire.store = store;
  const flags = [`--prometheus.url=${store.url}`, `--prometheus.selector=${selector}`, '--output=json'];
  const { capacity } = JSON.parse(await commandOutput(clockAt(atMs), ['review', '-A', ...flags]));
  return { ...capacity[0], atMs };
}

export function printedRules(): Promise<string> {
  return commandOutput(0, ['alerts', '--team-label=team']);
}
