import { expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { createPrometheusClient } from '../../../src/base/prometheus/http-client.ts';
import { createEvictionSearch } from '../../../src/sources/incidents/eviction-search.ts';
import { fixedMoment } from '../../support/moment.ts';
import { plainScope as scope } from '../../support/plain-scope.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';

it('asks one query a refresh until a kubelet counts an eviction, and finds that at once', async () => {
  const timesMs = Array.from({ length: 100 }, (_, minute) => fixedMoment() + (minute - 100) * 60_000);
  const labels = { __name__: 'kubelet_evictions', node: 'n1', eviction_signal: 'memory.available' };
  const values = timesMs.map((_, minute) => (minute < 88 ? 1 : 3));
  const { url, stop } = await startPrometheusWith([{ labels, timesMs, values }]);
  onTestFinished(stop);
  let queries = 0;
  const config = loadConfig({ flags: { 'prometheus.url': url }, environment: {} });
  const client = createPrometheusClient(config, { observer: { queryDone: () => queries++ } });
  const search = createEvictionSearch({ client, scope });
  const searchedAt: number[] = [];
  for (let minute = 70; minute < 100; minute++) {
    queries = 0;
    const { unattributed } = await search(timesMs[minute] as number);
    expect(unattributed.map(({ count }) => count)).toEqual(minute < 88 ? [] : [2]);
    if (queries > 1) searchedAt.push(minute);
  }
  expect(searchedAt).toEqual([70, 80, 88, 89, 90, 91, 92]);
});
