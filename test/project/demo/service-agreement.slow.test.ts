import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { caseNodes } from '../../../demo/cluster/demo-nodes.ts';
import { hasRunningContainer, runsAt, usageOf } from '../../../demo/cluster/pod.ts';
import { unmappedPriorityClass } from '../../../demo/cluster/priority-classes.ts';
import { hourMs, mi, minuteMs } from '../../../demo/cluster/units.ts';
import { findFreePort } from '../../../demo/loopback.ts';
import { type DemoService, startService } from '../../../demo/service.ts';
import { missingBuild } from '../../support/build.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const needsBuild = missingBuild();

interface AnsweredPod {
  readonly namespace: string;
  readonly pod: string;
  readonly qosClass: string | null;
  readonly priority: number;
  readonly requestBytes: number | null;
  readonly usageBytes: number | null;
}

describe.skipIf(needsBuild !== '')(`the service on the demo cluster${needsBuild}`, () => {
  const cluster = buildDemoCluster({ nowMs: Date.now() });
  const live = cluster.pods.filter((pod) => runsAt(pod, cluster.nowMs));
  let prometheus: TestPrometheus;
  let service: DemoService;
  const answered = new Map<string, AnsweredPod & { readonly node: string }>();

  beforeAll(async () => {
    prometheus = await startPrometheusWith(
      seriesOf(cluster, {
        startMs: cluster.nowMs - hourMs,
        // Includes later samples, because nothing is written during the test.
        endMs: cluster.nowMs + 2 * minuteMs,
        usageStepMs: minuteMs,
      }),
    );
    service = await startService(prometheus.url, cluster, await findFreePort());
    for (const { name } of cluster.nodes) {
      const response = await fetch(`${service.url}/api/v1/nodes/${name}`);
      const { pods } = (await response.json()) as { pods: readonly AnsweredPod[] };
      for (const pod of pods) answered.set(`${pod.namespace}/${pod.pod}`, { ...pod, node: name });
    }
  });
  afterAll(async () => {
    await service.stop();
    await prometheus.stop();
  });

  test('has the node, class, priority and request of every pod as described', () => {
    const stable = live.filter(({ workload }) => workload.kind !== 'CronJob');
    expect(stable.length).toBeGreaterThan(800);
    for (const pod of stable) {
      expect(answered.get(`${pod.namespace}/${pod.name}`)).toMatchObject({
        node: pod.node,
        qosClass: pod.qosClass,
        priority: pod.priorityClass === unmappedPriorityClass ? null : pod.priority,
        // kube-state-metrics doesn't export pod-level requests.
        requestBytes: pod.podLevel === undefined ? pod.requestBytes : null,
      });
    }
  });

  test('has the usage of every pod with stats, and none for others', () => {
    for (const pod of live.filter(({ workload }) => workload.kind !== 'CronJob')) {
      const usage = answered.get(`${pod.namespace}/${pod.name}`)?.usageBytes;
      if (!pod.hasStats || !hasRunningContainer(pod) || pod.node === caseNodes.scrapeHole) {
        expect(usage).toBeNull();
      } else {
        // The answer may be two minutes newer. The fastest leak grows by about 25Mi in that time.
        expect(Math.abs((usage ?? Number.NaN) - usageOf(pod, cluster.nowMs))).toBeLessThan(mi(60));
      }
    }
  });

  test('ranks no pod that has finished or has no node', () => {
    const others = cluster.pods.filter((pod) => !live.includes(pod) && pod.workload.kind !== 'CronJob');
    const names = new Set(live.map((pod) => `${pod.namespace}/${pod.name}`));
    expect(
      others.filter((pod) => {
        const name = `${pod.namespace}/${pod.name}`;
        return !names.has(name) && answered.has(name);
      }),
    ).toEqual([]);
  });
});
