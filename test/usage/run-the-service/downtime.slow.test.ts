import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hourMs, mi } from '../../../demo/cluster/units.ts';
import { ago, deployed, nowMs, service, world } from '../../rank/ledger/world.ts';

test('knows the limit and the peak of a rollout during a short downtime at once', async () => {
  // In the middle of an hour, because all pods are read at its end anyway.
  const hours = (nowMs % hourMs) / hourMs + 0.5;
  const { url } = await world([
    deployed('api-a1-x', [99, hours], { request: mi(512), limit: mi(4096), usage: mi(400) }),
    deployed('api-b2-x', [hours], {
      request: mi(512),
      limit: mi(1024),
      usage: (atMs) => mi(atMs < ago(hours - 0.05) ? 900 : 400),
    }),
  ]);
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-downtime-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const flags = { 'window.duration': '6h', 'window.file': join(folder, 'window') };
  await (await service(url, ago(hours + 0.05), flags)).refresher.ledger.save();
  const restartMs = ago(hours - 0.15);
  const [api] = (await (await service(url, restartMs, flags)).until(restartMs)).workloads;
  expect(api?.limitBytes).toBe(mi(1024));
  expect(api?.peakBytes).toBeGreaterThanOrEqual(mi(900));
});
