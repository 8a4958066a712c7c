/** The only file of the weeks that runs `src`: the service's metrics, the review's JSON and the printed rules. */
import { loadConfig } from '../../src/config/options.ts';
import { silentLogger } from '../../src/foundation/logger.ts';
import { queryScope } from '../../src/inputs/queries/scope.ts';
import { createPrometheusClient } from '../../src/prometheus/http-client.ts';
import { renderSnapshot } from '../../src/service/metrics/render.ts';
import { createStageTimes } from '../../src/sources/refresh-stages.ts';
import { createRefresher } from '../../src/sources/refresher/refresher.ts';
import { commandOutput } from '../support/review.ts';
import { scrapeDelayMs, selectors } from './store.ts';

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
  readonly spareNodes: number | null;
  readonly pools: readonly PoolRow[];
}

const clockAt = (stepMs: number): number => stepMs + 2 * scrapeDelayMs;

export function startService(url: string): Service {
  const config = loadConfig({ flags: { 'prometheus.url': url, 'team-label': 'team' }, environment: {} });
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

export async function reviewAt(
  url: string,
  atMs: number,
  course: keyof typeof selectors = 'actual',
): Promise<Review> {
  const flags = [`--prometheus.url=${url}`, `--prometheus.selector=${selectors[course]}`, '--output=json'];
  const { capacity } = JSON.parse(await commandOutput(clockAt(atMs), ['review', '-A', ...flags]));
  return { ...capacity[0], atMs };
}

export function printedRules(): Promise<string> {
  return commandOutput(0, ['alerts', '--team-label=team']);
}
