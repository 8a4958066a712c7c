import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { scenarioSeries } from '../../show/service/scenarios.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { startTestService, type TestService } from '../../support/service.ts';

const dayMs = 24 * hourMs;
const preload = fileURLToPath(new URL('../../support/shifted-clock.mjs', import.meta.url));

/** Servers to stop at the end. The tests run concurrently, because they mostly wait. */
const started: (() => unknown)[] = [];
let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(scenarioSeries('clock', { name: '' }, Date.now()));
  started.push(prometheus.stop);
});
afterAll(() => Promise.all(started.map((stop) => stop())));

/** A service whose clock, in every thread, is off by the value given to `setClock`. */
async function start(url: string): Promise<{ service: TestService; setClock(offByMs: number): void }> {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-clock-'));
  const file = join(folder, 'off-by-ms');
  const setClock = (offByMs: number): void => writeFileSync(file, String(offByMs));
  setClock(0);
  const service = await startTestService(url, {
    flags: ['--refresh.interval=5s', '--window.duration=1h'],
    environment: { ...process.env, NODE_OPTIONS: `--import=${preload}`, EVICTRANK_TEST_CLOCK: file },
  });
  started.push(() => service.stop().then(() => rmSync(folder, { recursive: true })));
  return { service, setClock };
}

describe.concurrent('a clock that is set', () => {
  it('forward by a day makes the data stale until it is corrected', async () => {
    const { service, setClock } = await start(prometheus.url);
    setClock(dayMs);
    const { lastRefresh, ready } = await service.statusWhen((status) => status.stale);
    expect(ready).toBe(true);
    expect((await service.get('/-/ready')).status).toBe(200);
    expect(lastRefresh.outcome).not.toBeNull();
    const failed = await service.statusWhen((status) => status.lastRefresh.outcome === 'failed');
    expect(failed.lastRefresh.error).toContain('has no current Kubernetes metrics');
    expect((await service.get('/metrics')).body).toContain('evictrank_source_up 0');
    expect(failed.data?.problems[0]?.message).toMatch(/clock is 86\d{3} s ahead/);
    setClock(0);
    await service.statusWhen((status) => !status.stale && status.lastRefresh.outcome === 'ok');
    expect((await service.get('/-/ready')).status).toBe(200);
  });

  it('back by a few minutes is accepted, and the window continues', async () => {
    const { service, setClock } = await start(prometheus.url);
    setClock(-2 * minuteMs);
    const before = (await service.statusWhen(() => true)).data?.evaluatedAt ?? '';
    const after = await service.statusWhen(
      ({ data }) => data !== null && Date.parse(data.evaluatedAt) < Date.parse(before),
    );
    expect(after).toMatchObject({ ready: true, lastRefresh: { outcome: 'ok' } });
    expect(after.data?.problems.find(({ kind }) => kind === 'clock_differs')?.message).toMatch(
      /1\d\d s behind/,
    );
    setClock(0);
    await service.statusWhen(
      ({ data }) => data !== null && Date.parse(data.evaluatedAt) > Date.parse(before),
    );
  });
});
