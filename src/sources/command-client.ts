/**
 * How many queries a command sends at once. A distant store is slow because of its round trips, so a small cluster gets higher
 * limits. In a large one, even short queries take seconds, and would time out if they shared the store's CPUs with many others.
 *
 * At the first refusal of a busy store, the limit returns to the usual one. If the store keeps refusing, it gets one query at a time.
 */

import { setTimeout as delay } from 'node:timers/promises';
import pLimit from 'p-limit';
import type { Config } from '../base/config/options.ts';
import { hourMs } from '../base/foundation/time.ts';
import { isBusy, PrometheusError } from '../base/prometheus/failures.ts';
import type { HttpPrometheusClient } from '../base/prometheus/http-client.ts';
import { concurrencyOf } from '../base/prometheus/settings.ts';
import { longestRangeMs } from '../base/prometheus/store-limits.ts';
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

interface Pace {
  atOnce: number;
  hasRefused: boolean;
  /** A store that refuses a single query is not merely busy, so it is not given one at a time again. */
  hasRefusedOne: boolean;
}

/** A command opens its source several times, but lists its pods only once. */
const paces = new WeakMap<Config, Pace>();

/** @param connect creates a client that keeps to the limit in its settings. */
export function commandClient(
  config: Config,
  connect: (settings: Config) => HttpPrometheusClient,
): HttpPrometheusClient {
  if (config.prometheusConcurrency !== 'auto') return connect(config);
  const client = connect({ ...config, prometheusConcurrency: limits[0].atOnce });
  const usual = concurrencyOf(config);
  const pace = paces.get(config) ?? { atOnce: usual, hasRefused: false, hasRefusedOne: false };
  paces.set(config, pace);
  const [ofAll, ofLong] = [pLimit(pace.atOnce), pLimit(longAtOnce)];
  const closed = new AbortController();

  function limitTo(atOnce: number): void {
    pace.atOnce = ofAll.concurrency = atOnce;
  }

  /** Adjusts the limit after a refusal, and returns whether it is now lower than when the query was sent. */
  function slowDown(sentAtOnce: number): boolean {
    pace.hasRefused = true;
    pace.hasRefusedOne ||= sentAtOnce === 1;
    if (pace.hasRefusedOne) limitTo(usual);
    else if (sentAtOnce > usual) limitTo(Math.min(usual, pace.atOnce));
    else if (ofAll.activeCount > 1) limitTo(1);
    return pace.atOnce < sentAtOnce;
  }

  async function untilAdmitted<Answer>(send: (failsIfBusy: boolean) => Promise<Answer>): Promise<Answer> {
    let sentAtOnce = 0;
    let waitMs: number | undefined;
    try {
      return await ofAll(async () => {
        sentAtOnce = ofAll.concurrency;
        // The limit must be lower before the next query gets this one's place.
        return await send(sentAtOnce > usual).catch((error: unknown) => {
          if (error instanceof PrometheusError && isBusy(error) && slowDown(sentAtOnce))
            waitMs = error.waitMs ?? 0;
          throw error;
        });
      });
    } catch (error) {
      if (waitMs === undefined) throw error;
      // A longer pause would end the command, although the store may well accept fewer queries.
      if (waitMs < config.prometheusTimeoutMs)
        await delay(waitMs, undefined, { signal: closed.signal }).catch(() => undefined);
      return untilAdmitted(send);
    }
  }

  function inTurn<Answer>(readMs: number, send: (failsIfBusy: boolean) => Promise<Answer>): Promise<Answer> {
    return readMs > shortMs ? ofLong(() => untilAdmitted(send)) : untilAdmitted(send);
  }

  return {
    ...client,
    async instant(query) {
      const answer = await inTurn(longestRangeMs(query.query), (failsIfBusy) =>
        client.instant({ ...query, failsIfBusy }),
      );
      const limit = query.id === podList && limits.find(({ maxPods }) => answer.rows.length <= maxPods);
      if (limit && !pace.hasRefused) limitTo(limit.atOnce);
      return answer;
    },
    range: (query) =>
      inTurn(query.endMs - query.startMs + longestRangeMs(query.query), (failsIfBusy) =>
        client.range({ ...query, failsIfBusy }),
      ),
    close() {
      closed.abort();
      client.close();
    },
  };
}
