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

/** Prometheus runs 20 queries at once by default, and has other users. */
const allAtOnce = 16;
const longAtOnce = 8;
/** These limits apply once the list of pods has come back with no more rows than this. */
const maxPods = 5_000;
const podList: InputId = 'pods';
/** A short query reads no more than this of each series. */
const shortMs = 3 * hourMs;

/** A command opens its source several times, but lists its pods only once. */
const smallClusters = new WeakSet<Config>();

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
  const client = connect({ ...config, prometheusConcurrency: allAtOnce });
  const [ofAll, ofLong] = [pLimit(concurrencyOf(config)), pLimit(longAtOnce)];
  if (smallClusters.has(config)) ofAll.concurrency = allAtOnce;
  function inTurn<Answer>(readMs: number, send: () => Promise<Answer>): Promise<Answer> {
    return readMs > shortMs ? ofLong(() => ofAll(send)) : ofAll(send);
  }
  return {
    async instant(query) {
      const answer = await inTurn(longestRangeMs(query.query), () => client.instant(query));
      if (query.id === podList && answer.rows.length <= maxPods) {
        smallClusters.add(config);
        ofAll.concurrency = allAtOnce;
      }
      return answer;
    },
    range: (query) =>
      inTurn(query.endMs - query.startMs + longestRangeMs(query.query), () => client.range(query)),
    close: client.close,
  };
}
