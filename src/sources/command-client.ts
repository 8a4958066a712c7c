/**
 * How many queries a command sends at once. A distant store is slow because of its round trips, so a small cluster gets higher
 * limits. In a large one, even short queries take seconds, and would time out if they shared the store's CPUs with many others.
 */

import pLimit from 'p-limit';
import type { Config } from '../base/config/options.ts';
import { hourMs, parseDurationMs } from '../base/foundation/time.ts';
import type { HttpPrometheusClient } from '../base/prometheus/http-client.ts';
import { concurrencyOf } from '../base/prometheus/settings.ts';
import type { InputId } from '../rank/inputs/catalogue/catalogue.ts';

/**
 * These limits apply once the list of pods has come back. Prometheus runs 20 queries at once by default, and has other users. With
 * up to 1,000 pods, a short query takes milliseconds, so most of those that are open are on their way.
 */
const limits = [
  { maxPods: 1_000, atOnce: 32 },
  { maxPods: 5_000, atOnce: 16 },
] as const;
const longAtOnce = 8;
const podList: InputId = 'pods';
/** A short query reads no more than this of each series. */
const shortMs = 3 * hourMs;

/** A command opens its source several times, but lists its pods only once. */
const knownLimits = new WeakMap<Config, number>();

/** The longest range of a selector or subquery. */
function longestRangeMs(query: string): number {
  const ranges = Array.from(
    query.matchAll(/\[(\d\w*)[:\]]/g),
    ([, range = '']) => parseDurationMs(range) ?? 0,
  );
  return Math.max(0, ...ranges);
}

/** @param connect creates a client that keeps to the limit in its settings. */
export function commandClient(
  config: Config,
  connect: (settings: Config) => HttpPrometheusClient,
): HttpPrometheusClient {
  if (config.prometheusConcurrency !== 'auto') return connect(config);
  const client = connect({ ...config, prometheusConcurrency: limits[0].atOnce });
  const [ofAll, ofLong] = [pLimit(knownLimits.get(config) ?? concurrencyOf(config)), pLimit(longAtOnce)];
  function inTurn<Answer>(readMs: number, send: () => Promise<Answer>): Promise<Answer> {
    return readMs > shortMs ? ofLong(() => ofAll(send)) : ofAll(send);
  }
  return {
    async instant(query) {
      const answer = await inTurn(longestRangeMs(query.query), () => client.instant(query));
      const limit = query.id === podList && limits.find(({ maxPods }) => answer.rows.length <= maxPods);
      if (limit) {
        knownLimits.set(config, limit.atOnce);
        ofAll.concurrency = limit.atOnce;
      }
      return answer;
    },
    range: (query) =>
      inTurn(query.endMs - query.startMs + longestRangeMs(query.query), () => client.range(query)),
    close: client.close,
  };
}
