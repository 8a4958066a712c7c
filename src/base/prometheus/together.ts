/** Sends queries with the same id and times as one. Each request has a cost of its own, and some backends bill for it. */
import type { Answer, InstantQuery, Labels, PrometheusClient, RangeQuery } from './client.ts';
import { isTooLarge } from './failures.ts';
import { withLabel } from './promql.ts';

/** VictoriaMetrics rejects queries over 16 KiB. */
const maxCharacters = 12_000;
const partLabel = 'evictrank_part';

interface Waiting<Query, Row> {
  readonly original: Query;
  resolve(answer: Promise<Answer<Row>>): void;
}

/**
 * Joins queries that have the same id and times, and are sent in the same turn of the event loop. Use it only for queries with
 * small answers.
 */
export function joiningSameQueries(client: PrometheusClient): PrometheusClient {
  return {
    instant: joining((query: InstantQuery) => client.instant(query)),
    range: joining((query: RangeQuery) => client.range(query)),
  };
}

/**
 * Like `joiningSameQueries`, but also joins instant queries with different ids, so they succeed or fail together. The signals of single
 * queries are dropped, so only closing `client` cancels them.
 */
export function joiningAllQueries(client: PrometheusClient): PrometheusClient {
  const joined = joiningSameQueries(client);
  return {
    instant: ({ query, timeMs, isHistory = false }) =>
      joined.instant({ id: 'joined', query, timeMs, isHistory }),
    range: ({ signal: _own, ...query }) => joined.range(query),
  };
}

function joining<Query extends InstantQuery | RangeQuery, Row extends { readonly labels: Labels }>(
  send: (query: Query) => Promise<Answer<Row>>,
): (query: Query) => Promise<Answer<Row>> {
  const batches = new Map<string, Waiting<Query, Row>[][]>();

  function sendBatch(batch: readonly Waiting<Query, Row>[]): void {
    const [first, second] = batch;
    if (first === undefined || second === undefined) {
      first?.resolve(send(first.original));
      return;
    }
    const query = batch
      .map(({ original }, i) => withLabel(partLabel, String(i), original.query))
      .join(' or ');
    const joined = send({ ...first.original, query });
    for (const [i, { original, resolve }] of batch.entries()) {
      const alone = (error: unknown): Promise<Answer<Row>> =>
        isTooLarge(error) ? send(original) : Promise.reject(error);
      resolve(joined.then((answer) => ({ ...answer, rows: rowsOfPart(answer.rows, String(i)) }), alone));
    }
  }

  function sendAll(): void {
    for (const batch of [...batches.values()].flat()) sendBatch(batch);
    batches.clear();
  }

  return (original) =>
    new Promise((resolve) => {
      // Joining a joined query again would overwrite the label of its parts.
      if (original.query.includes(partLabel)) return resolve(send(original));
      if (batches.size === 0) setImmediate(sendAll);
      const sameTimeBatches = batches.getOrInsertComputed(
        JSON.stringify({ ...original, query: '' }),
        () => [],
      );
      const last = sameTimeBatches.at(-1);
      const length =
        last?.reduce((sum, one) => sum + one.original.query.length, original.query.length) ?? Infinity;
      if (length > maxCharacters) sameTimeBatches.push([]);
      sameTimeBatches.at(-1)?.push({ original, resolve });
    });
}

function rowsOfPart<Row extends { readonly labels: Labels }>(rows: readonly Row[], part: string): Row[] {
  return rows.flatMap((row) => {
    const { [partLabel]: rowPart, ...labels } = row.labels;
    return rowPart === part ? { ...row, labels } : [];
  });
}
