import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { findDangers } from '../../../src/explain/dangers/list.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { serveAt } from './served.ts';
import { firingSteps, scrapesOf } from './timeline.ts';

test("the countdown of the demo's leak is never late, ends at the kill, and has no alert about the request next to it", async () => {
  const demo = buildDemoCluster({ nowMs: fixedMoment() - hourMs, nodes: 16, pods: 1 });
  const pods = demo.pods.filter(({ name }) => name.startsWith('indexer-'));
  const nodes = demo.nodes.filter(({ name }) => pods.some(({ node }) => node === name));
  const restarts = pods.flatMap(({ containers }) => containers.flatMap((one) => one.restarts ?? []));
  const killMs = Math.min(...restarts.map(({ atMs }) => atMs).filter((atMs) => atMs > demo.nowMs));
  const steps = { usageStepMs: minuteMs, stateStepMs: minuteMs };
  const period = { startMs: demo.nowMs - 30 * hourMs, endMs: demo.nowMs + hourMs, recentMs: 31 * hourMs };
  const { url, stop } = await startPrometheusWith(
    seriesOf({ ...demo, nodes, pods }, { ...period, ...steps }),
  );
  onTestFinished(stop);

  const timesMs = Array.from({ length: 50 }, (_, minute) => demo.nowMs + minute * minuteMs);
  const served = await serveAt(url, timesMs);
  const killedAt = timesMs.findIndex((timeMs) => timeMs >= killMs);
  for (const snapshot of served.slice(0, killedAt)) {
    const [{ secondsLeft = Infinity } = {}] = findDangers(snapshot);
    const earlyMinutes = (killMs - snapshot.evaluatedAtMs - 1000 * secondsLeft) / minuteMs;
    // The last sample is up to a minute old.
    expect(earlyMinutes).toBeGreaterThan(-1);
    expect(earlyMinutes).toBeLessThan(20);
  }

  const rules = readFileSync('alerts/evictrank.rules.yaml', 'utf8');
  const firing = (alert: string) => firingSteps(rules, alert, scrapesOf(served));
  // The next replica's countdown may begin meanwhile.
  const pod = served[0]?.alertState?.countdowns.toSorted((a, b) => a.killAtMs - b.killAtMs)[0]?.pod;
  const ofPod = scrapesOf(served).map((text) =>
    text.replaceAll(new RegExp(`^evictrank_container_(?!.*"${pod}").*\n`, 'gm'), ''),
  );
  expect(firingSteps(rules, 'EvictrankContainerNearingLimit', ofPod)).toEqual([[2, killedAt - 1]]);
  expect(firing('EvictrankWorkloadOomKilled').at(-1)).toEqual([killedAt, 49]);
  expect(firing('EvictrankWorkloadOverRequest')).toEqual([]);
});
