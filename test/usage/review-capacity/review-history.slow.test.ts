import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { ago, nowMs } from '../../rank/ledger/world.ts';
import { type MeteredStore, startMeteredStore } from '../../show/cli/metered-store.ts';
import { startSession } from '../../show/cli/session.ts';
import { on, seriesFor } from '../../sources/pool-store.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';

function storeWith(earlyMi: number): Promise<MeteredStore> {
  const usage = (atMs: number): number => mi(atMs < ago(6) ? earlyMi : 300);
  const pods = [on('web-1', 'db-b1-x', [10], { request: mi(900), usage })];
  return startMeteredStore(seriesFor({ 'web-1': [10] }, pods), nowMs);
}

const session = startSession({ nowMs });
let first: MeteredStore;
let second: MeteredStore;
beforeAll(async () => {
  [first, second] = await Promise.all([storeWith(300), storeWith(700)]);
});
afterAll(() => Promise.all([first.stop(), second.stop(), session.end()]));

it('does not use a cache if an old hour differs, which only its digests show', async () => {
  const review = `review -o json --window.duration=8h --window.cache=${session.file('cache', '')}`;
  await first.run(review);
  expect((await first.run(review)).stderr).not.toContain('was not used');
  const { stdout, stderr } = await second.run(review);
  expect(stderr).toContain('other data');
  expect(JSON.parse(stdout).workloads[0].peakBytes).toBeGreaterThanOrEqual(mi(700));
});

it("prints Prometheus' error if it refuses the query for peaks", async () => {
  const series = seriesFor({ 'web-1': [4] }, [
    on('web-1', 'db-b1-x', [4], { request: mi(900), usage: mi(300) }),
  ]);
  // The present fits into this limit, but an hour of one series does not.
  const { url, stop } = await startPrometheusWith(series, { flags: ['--query.max-samples=40'] });
  onTestFinished(() => stop());
  const { status, stderr } = await session.run('review', '--window.duration=3h', `--prometheus.url=${url}`);
  expect(status).toBe(1);
  expect(stderr).toMatch(/peaks are unknown.*would load too many samples/);
  expect(stderr).not.toContain('use --prometheus.url');
});
