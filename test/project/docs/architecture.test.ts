import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { deployed, nowMs, world } from '../../rank/ledger/world.ts';
import { startHoldingProxy } from '../../support/holding-proxy.ts';
import { commandOutput } from '../../support/review.ts';

it('the architecture page shows the queries that Prometheus receives', async () => {
  const { url } = await world([deployed('api-a1-x', [4], { request: mi(200), usage: mi(100) })]);
  const proxy = await startHoldingProxy(url);
  onTestFinished(proxy.stop);
  await commandOutput(nowMs, ['pods', '--peaks', '--window.duration=3h', `--prometheus.url=${proxy.url}`]);
  const shown = readFileSync('docs/architecture.md', 'utf8').match(/(?<=```promql\n).*/g) ?? [];
  expect(shown).toHaveLength(3);
  expect(proxy.queries.map(({ query }) => query)).toEqual(expect.arrayContaining(shown));
});
