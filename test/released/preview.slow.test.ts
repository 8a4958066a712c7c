import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../demo/cluster/demo-cluster.ts';
import { hourMs, minuteMs } from '../../demo/cluster/units.ts';
import { startSession } from '../show/cli/session.ts';
import { fixedMoment } from '../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../support/prometheus.ts';
import { fieldsOf, missingFields } from './fields.ts';
import { lastRelease, recorded } from './releases.ts';

const nowMs = fixedMoment();
const session = startSession({ nowMs });
let prometheus: TestPrometheus;

beforeAll(async () => {
  const cluster = buildDemoCluster({ nowMs, nodes: 16, pods: 1 });
  const period = { startMs: nowMs - 27 * hourMs, endMs: nowMs, usageStepMs: 4 * minuteMs };
  prometheus = await startPrometheusWith(seriesOf(cluster, period));
});
afterAll(async () => {
  session.end();
  await prometheus?.stop();
});

it('the preview of alerts keeps the fields of the last release', async () => {
  const released = JSON.parse(readFileSync(`${recorded}/${lastRelease}/preview.json`, 'utf8'));
  const fields = new Set([...fieldsOf(released)].map(([path]) => path));
  const args = ['alerts', '--preview', '--team-label=team', '--window.duration=1d', '-o', 'json'];
  const { stdout } = await session.run(...args, `--prometheus.url=${prometheus.url}`);
  expect(missingFields([...fields], JSON.parse(stdout))).toEqual([]);
});
