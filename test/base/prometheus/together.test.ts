import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { joiningSameQueries } from '../../../src/base/prometheus/together.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { clientFor } from './settings.ts';

const timeMs = fixedMoment();
const series = ['a', 'b', 'c'].map((pod, i) => ({
  labels: { __name__: 'used', pod },
  timesMs: [timeMs],
  values: [i],
}));
let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(series, { flags: ['--query.max-samples=12'] });
});
afterAll(() => prometheus.stop());

test.each([
  ['as one', ['used{pod="a"}', 'max(used{pod="b"})', 'used{pod="none"}'], 1],
  ['alone if they are too much together', ['used', 'used + 1', 'used + 2', 'used + 3'], 5],
  [
    'apart if they are too long together',
    ['a', 'b'].map((pod) => `used{pod=~"${pod}|${'x'.repeat(7_000)}"}`),
    2,
  ],
])('queries of one time are sent %s, with the same answers', async (_how, queries, requests) => {
  const client = clientFor(prometheus.url);
  const ask = (through: Pick<typeof client, 'instant'>) =>
    Promise.all(queries.map(async (query) => (await through.instant({ id: 'test', query, timeMs })).rows));
  const expected = await ask(client);
  const instant = vi.spyOn(client, 'instant');
  expect(await ask(joiningSameQueries(client))).toEqual(expected);
  expect(instant).toHaveBeenCalledTimes(requests);
});
