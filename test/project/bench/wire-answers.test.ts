import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makeCluster } from '../../../bench/cluster.ts';
import { storedSeries } from '../../../bench/stored-series.ts';
import { matrixBody, ruleFor, vectorHead, vectorRows, vectorTail } from '../../../bench/wire-answers.ts';
import { type InputId, inputCatalogue, inputIds } from '../../../src/rank/inputs/catalogue/catalogue.ts';
import { narrow } from '../../../src/rank/inputs/queries/scope.ts';
import type { InputSpec } from '../../../src/rank/inputs/queries/source.ts';
import { podUsageSources } from '../../../src/rank/inputs/queries/usage-sources.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const cluster = makeCluster({ pods: 60, nodes: 3 });
const endMs = Math.floor(fixedMoment() / 3_600_000) * 3_600_000;

interface Body {
  readonly status: string;
  readonly data: {
    readonly resultType: string;
    readonly result: readonly { readonly metric: object }[];
    readonly stats: object;
  };
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(storedSeries(cluster, [endMs - 60_000, endMs]));
});
afterAll(() => prometheus?.stop());

async function ask(path: string, parameters: Record<string, string>): Promise<Body> {
  const body = new URLSearchParams({ ...parameters, stats: 'all' });
  const response = await fetch(`${prometheus.url}/api/v1/${path}`, { method: 'POST', body });
  return comparable(await response.text());
}

/** Prometheus guarantees neither the order of series nor the values of the statistics. */
function comparable(text: string): Body {
  const { status, data } = JSON.parse(text) as Body;
  const result = data.result.toSorted((a, b) =>
    JSON.stringify(a.metric) < JSON.stringify(b.metric) ? -1 : 1,
  );
  return { status, data: { ...data, result, stats: Object.keys(data.stats).map((name) => [name]) } };
}

/** The queries of a refresh: a source is queried only if earlier ones have no data. */
const queries = inputIds.flatMap((id: InputId) => {
  const spec: InputSpec = inputCatalogue[id];
  const withData = spec.sources.findIndex((source) => rowsFor(source.query(scope)).length > 0);
  return spec.sources
    .slice(0, withData < 0 ? undefined : withData + 1)
    .map((source): [string, string] => [`${id} from ${source.metric}`, source.query(scope)]);
});

function rowsFor(query: string) {
  return [...(ruleFor(query)?.rows(cluster, endMs) ?? [])];
}

describe('the stand-in for Prometheus in the benchmarks', () => {
  it.each([...queries, ['the peaks', podUsageSources[0].peakQuery(scope, '3m')]])(
    'answers %s like a real Prometheus with that cluster',
    async (_, query) => {
      const ours = comparable([vectorHead, ...vectorRows(rowsFor(query), endMs), vectorTail].join(''));
      expect(ours).toEqual(await ask('query', { query, time: String(endMs / 1000) }));
    },
  );

  it.each([
    ['all pods', scope],
    [
      'the names of one workload',
      narrow(scope, [`pod=~"${cluster.pods[0]?.createdBy.name}-[a-z0-9]{5,10}"`]),
    ],
  ])('answers a range query about %s in the same form', async (_, some) => {
    const query = podUsageSources[0].peakQuery(some, '1h');
    const seconds = String(endMs / 1000);
    const ours = comparable(
      [...matrixBody(query, cluster, { startMs: endMs, endMs, stepMs: 3_600_000 })].join(''),
    );
    expect(ours.data.result).not.toEqual([]);
    expect(ours).toEqual(await ask('query_range', { query, start: seconds, end: seconds, step: '3600' }));
  });
});
