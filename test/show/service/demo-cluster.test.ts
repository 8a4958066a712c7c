import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { requireTool } from '../../../demo/tools.ts';
import type { PodList } from '../../../src/show/answers/pods/pods.ts';
import { metrics } from '../../../src/show/service/metrics/catalogue.ts';
import { compactGauges } from '../../../src/show/service/metrics/compact-gauges.ts';
import { withoutWaiting } from '../../support/eager-rules.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';
import { until } from '../../support/until.ts';
import { cluster, flags, startDemoPrometheus } from './demo-store.ts';

let prometheus: TestPrometheus;
let service: TestService;
let metricsText: string;

beforeAll(async () => {
  prometheus = await startDemoPrometheus();
  service = await startServiceAt(cluster.nowMs, prometheus.url, flags);
  await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
  metricsText = (await service.get('/metrics')).body;
});
afterAll(async () => {
  await service?.stop();
  await prometheus?.stop();
});

/** Value of the one series that has these labels. */
function seriesValue(name: string, labels: Record<string, string>): number | undefined {
  const line = metricsText
    .split('\n')
    .find(
      (text) =>
        text.startsWith(`${name}{`) &&
        Object.entries(labels).every(([label, value]) => text.includes(`${label}="${value}"`)),
    );
  return line === undefined ? undefined : Number(line.slice(line.lastIndexOf(' ') + 1));
}

describe('the service on the demo cluster', () => {
  it.each(['now', 'peak'])('ranks the seed node like the kubelet, basis %s', (basis) => {
    const order = 'log-shipper ingress-nginx batch-import api-7d9f metrics-agent redis-cache'.split(' ');
    const ranks = order.map((pod) => seriesValue('evictrank_pod_eviction_risk_rank', { pod, basis }));
    expect(ranks).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it('raises an alert for the node under pressure in a Prometheus that scrapes it', async ({
    onTestFinished,
  }) => {
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-rules-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    // The scrape's timeout equals its interval, and a busy machine needs more than a second.
    const ruler = await startPrometheusWith([], {
      scrapeTargets: { evictrank: new URL(service.url).host },
      ruleFiles: [withoutWaiting('alerts/evictrank.rules.yaml', folder)],
      intervalSeconds: 2,
    });
    onTestFinished(ruler.stop);
    const firing = 'ALERTS{alertname="EvictrankNodeUnderMemoryPressure",alertstate="firing"}';
    await expect
      .poll(async () => (await ruler.query(firing, Date.now())).map(({ labels }) => labels.node))
      .toEqual([caseNodes.underPressure]);
  });

  it('measures available memory and distances in bytes', () => {
    const node = caseNodes.seed;
    expect(seriesValue('evictrank_node_memory_available_bytes', { node })).toBe(922 * 2 ** 20);
    expect(seriesValue('evictrank_node_eviction_headroom_bytes', { node })).toBe(822 * 2 ** 20);
    expect(seriesValue('evictrank_pod_eviction_distance_bytes', { pod: 'ingress-nginx' })).toBe(
      1122 * 2 ** 20,
    );
  });

  it('does not rank the node without cAdvisor, and says why', async () => {
    const node = caseNodes.scrapeHole;
    expect(seriesValue('evictrank_node_complete', { node })).toBe(0);
    expect(metricsText).not.toMatch(new RegExp(`evictrank_pod_eviction_risk_rank\\{.*node="${node}"`));
    const { data } = await service.statusWhen(() => true);
    expect(data?.problems).toContainEqual(
      expect.objectContaining({ kind: 'node_without_usage', subject: node }),
    );
  });

  it('has every family of the catalogue with data', () => {
    const silent = Object.values(metrics)
      .map(({ name }) => name)
      .filter((name) => !new RegExp(`^${name}(_count)?(\\{.*\\})? `, 'm').test(metricsText));
    // All nodes of the demo run Linux and have a memory threshold, no workload has an exception, and an hour shows no leak.
    expect(silent).toEqual([
      metrics.podKernelRank.name,
      // No countdown has paused, no node lacks a threshold, and none hangs.
      metrics.containerPausedTimeLeft.name,
      metrics.containerGrowingAgain.name,
      metrics.nodeOtherVictim.name,
      metrics.nodeHung.name,
      metrics.nodeMemoryException.name,
      // So short a history lowers no request.
      metrics.workloadMemoryUnused.name,
      metrics.workloadMemoryLeak.name,
      metrics.workloadException.name,
      metrics.workloadRunningPodsRatio.name,
      // The replicas of each workload have one request.
      metrics.workloadHigherPodRatio.name,
      metrics.workloadIdlePlanStatus.name,
      metrics.workloadPlanPending.name,
      metrics.workloadCutNote.name,
      metrics.workloadSaving.name,
      // There is only one cluster.
      metrics.workloadSharedChange.name,
      metrics.workloadEarlierPeak.name,
      metrics.workloadCoveredDays.name,
      // No request was raised, and no workload that is never evicted is over its request.
      metrics.workloadAdjustedPeakRatio.name,
      metrics.workloadLeakKills.name,
      // The value of each PriorityClass is known.
      metrics.workloadExcessPriorityBound.name,
      // No workload has opted out, and the service has no --team-label.
      'evictrank_workload_exempt',
      'evictrank_workload_team_info',
      'evictrank_container_team_info',
      ...Object.values(compactGauges).map(({ name }) => name),
      // The heap was never full.
      metrics.advisedLimit.name,
    ]);
  });

  it('passes promtool check metrics', () => {
    expect(
      execFileSync(requireTool('promtool'), ['check', 'metrics'], { input: metricsText, encoding: 'utf8' }),
    ).toBe('');
  });

  it('sends the same metrics compressed and uncompressed', async () => {
    // Metrics of the process differ between scrapes, and a refresh in between changes all others.
    const own = /^(# \w+ )?(process_|nodejs_).*\n/gm;
    await until(async () => {
      const plain = await service.get('/metrics', { 'Accept-Encoding': 'identity' });
      const packed = await service.get('/metrics', { 'Accept-Encoding': 'gzip' });
      expect(plain.headers.get('content-encoding')).toBeNull();
      expect(packed.headers.get('content-encoding')).toBe('gzip');
      expect(packed.body.replaceAll(own, '')).toBe(plain.body.replaceAll(own, ''));
    });
  });

  it('lists every living pod once', async () => {
    const { pods, total } = await service.json<PodList>('/api/v1/pods?limit=1000');
    const { data } = await service.statusWhen(() => true);
    expect(new Set(pods.map(({ namespace, pod }) => `${namespace}/${pod}`)).size).toBe(total);
    expect(total).toBe(data?.pods);
    expect(total).toBeGreaterThan(200);
  });

  it('ranks pods without a running container first, and no pod with an unknown request', async () => {
    const { pods } = await service.json<PodList>('/api/v1/pods?limit=1000');
    const placeOf = (start: string) => {
      const found = pods.find(({ pod }) => pod.startsWith(start));
      return [found?.rank, found?.group];
    };
    expect(placeOf('coupon-sync-')).toEqual([1, 'no_stats']);
    expect(placeOf('nightly-report-')).toEqual([1, 'no_stats']);
    expect(placeOf('live-mixer-')).toEqual([null, null]);
  });
});
