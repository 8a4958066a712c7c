/**
 * Guards queries whose empty result is good news, such as "no kills", against a store that wrongly returns nothing. A "witness"
 * series that must exist is added to the query.
 */
import type { Answer, InstantQuery, Labels, PrometheusClient, RangeQuery } from './client.ts';
import { PrometheusError } from './failures.ts';
import { withLabel } from './promql.ts';

const witnessLabel = 'evictrank_witness';

export interface Witness {
  /** A cheap query that is known to have a series at `atMs`. */
  readonly query: string;
  readonly atMs: number;
}

/** The error for an answer that lacks what another answer of the same store has shown. */
export function incompleteAnswer(id: string): PrometheusError {
  const message = 'the answer lacks series that other answers have';
  return new PrometheusError({ kind: 'partial', message }, { id, url: 'the backend' });
}

/** Adds the witness to each query that ends at or after the witness's time. A response without the witness is an error. */
export function withWitness(client: PrometheusClient, witness: Witness): PrometheusClient {
  async function ask<Query extends InstantQuery | RangeQuery, Row extends { readonly labels: Labels }>(
    send: (query: Query) => Promise<Answer<Row>>,
    original: Query,
    endMs: number,
  ): Promise<Answer<Row>> {
    if (endMs < witness.atMs) return send(original);
    const query = `${original.query} or ${withLabel(witnessLabel, 'true', witness.query)}`;
    const answer = await send({ ...original, query });
    const rows = answer.rows.filter(({ labels }) => labels[witnessLabel] === undefined);
    if (rows.length === answer.rows.length) throw incompleteAnswer(original.id);
    return { ...answer, rows };
  }
  return {
    instant: (query) => ask((witnessed) => client.instant(witnessed), query, query.timeMs),
    range: (query) => ask((witnessed) => client.range(witnessed), query, query.endMs),
  };
}
