import { expect, it, onTestFinished } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { nextRestartDelayMs } from '../../../src/show/service/restart-delays.ts';
import type { RefreshState } from '../../../src/show/service/shared/refresh-state.ts';
import { startRefreshThread } from './quick-service.ts';

it('reports that the refreshing thread ended, and restarts it', async () => {
  const states: RefreshState<unknown>[] = [];
  const delaysMs: number[] = [];
  const error = (fields: { restartDelayMs: number }) => delaysMs.push(fields.restartDelayMs);
  const flags = { 'prometheus.url': 'http://127.0.0.1:1' };
  const thread = startRefreshThread({
    // An invalid log level, so that the logger in the thread throws at the start.
    config: { ...loadConfig({ flags, environment: {} }), logLevel: 'none such' as never },
    version: '1.2.3',
    logger: Object.assign(Object.create(silentLogger), { error }),
    onRefresh: (state) => void states.push(state),
  });
  onTestFinished(() => thread.stop());
  await expect.poll(() => states.length).toBe(2);
  for (const state of states) {
    expect(state).toEqual({
      lastOutcome: 'failed',
      lastError: expect.stringMatching(/^the refresh thread stopped: .*level/i),
      lastFinishedAtMs: expect.any(Number),
    });
  }
  expect(delaysMs).toEqual([5_000, 10_000]);
  const request = { method: 'GET', url: '/api/v1/status', ifNoneMatch: undefined, body: undefined };
  await expect(thread.ask(request)).rejects.toMatchObject({
    problem: { status: 503, detail: expect.stringContaining('it will restart in a moment') },
  });
});

it('names the setting if the heap is too small', async () => {
  const states: RefreshState<unknown>[] = [];
  const config = loadConfig({ flags: { 'prometheus.url': 'http://127.0.0.1:1' }, environment: {} });
  const thread = startRefreshThread({
    // Less than the settings allow, so that loading the program fills it.
    config: { ...config, refreshHeapLimit: 4 },
    version: '1.2.3',
    logger: silentLogger,
    onRefresh: (state) => void states.push(state),
  });
  onTestFinished(() => thread.stop());
  await expect.poll(() => states[0]?.lastError).toMatch(/heap of 4 MiB is full \(raise --refresh.heap-limit/);
});

it('waits at most ten minutes for a restart, and five seconds again after a long life', () => {
  expect(nextRestartDelayMs(320_000, 60_000)).toBe(600_000);
  expect(nextRestartDelayMs(600_000, 3_600_000)).toBe(5_000);
});
