import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { MemoryOrder } from '../../../src/show/answers/signals/memory-order.ts';
import { collectors } from '../../../src/show/check/collectors.ts';
import type { CheckReport } from '../../../src/show/check/report.ts';
import { type Backend, PROMETHEUS, startBackend } from '../../base/prometheus/start-prometheus.ts';
import {
  byDefault,
  type CollectorId,
  fullOfPageCache,
  scrapeConfigs,
  withSettings,
} from '../../rank/collectors/collectors.ts';
import { startSession } from '../../show/cli/session.ts';
import { until } from '../../support/until.ts';

/** The order in which the real kubelet evicted these pods. */
const evicted = ['log-shipper', 'ingress', 'batch', 'api', 'agent', 'redis'];
/** How much more memory they could use before the first eviction, which came within 40Mi of it. */
const headroomMi = 1968;
const threshold = '--kubelet.memory-threshold=500Mi';
/** What the chart reads from the Kubernetes API. */
const priorityClasses = ['high=1000', 'mid=500', 'low=-100'].map((value) => `--priority-classes=${value}`);

let prometheus: Backend;
beforeAll(async () => {
  const all = { ...byDefault, ...withSettings, ...fullOfPageCache };
  prometheus = await startBackend(PROMETHEUS, {
    byPath: (path) => readFileSync(`test/rank/collectors/exposition${path}.prom`, 'utf8'),
    jobs: (target) => scrapeConfigs(all, target),
  });
  const jobs = Object.values(all).flat().length;
  await vi.waitUntil(async () => (await countUp()) === jobs, { timeout: 120_000, interval: 100 });
});
afterAll(() => prometheus?.stop());

async function countUp(): Promise<number> {
  const answer = await fetch(`${prometheus.url}/api/v1/query?query=up==1`);
  return ((await answer.json()) as { data: { result: unknown[] } }).data.result.length;
}

async function run(command: string, id: CollectorId, ...flags: readonly string[]) {
  const session = startSession({ nowMs: Date.now() });
  try {
    const selector = `--prometheus.selector=collector="${id}"`;
    return await session.run(command, '--prometheus.url', prometheus.url, selector, ...flags);
  } finally {
    session.end();
  }
}

async function expectRanked(id: CollectorId, isBound: boolean, flags = priorityClasses): Promise<void> {
  const { stdout } = await run('node', id, '--output=json', threshold, ...flags);
  const [ladder] = (JSON.parse(stdout) as { nodes: [MemoryOrder] }).nodes;
  expect(ladder.pods.map(({ pod }) => pod)).toEqual(evicted);
  expect(Math.abs((ladder.headroomBytes ?? 0) / 2 ** 20 - headroomMi)).toBeLessThan(5);
  expect(ladder.headroomIsUpperBound).toBe(isBound);
}

async function check(id: CollectorId, flags = priorityClasses): Promise<CheckReport> {
  return JSON.parse((await run('check', id, '--output=json', ...flags)).stdout) as CheckReport;
}

const { kubePrometheusStack, grafana, azure, google, amazon } = collectors;

/** Notes with a remedy of their own. */
const beyondSettings: Partial<Record<CollectorId, readonly string[]>> = {
  'azure-managed': ['cluster'],
  'azure-with-settings': ['cluster'],
  'google-managed-with-kube-state-metrics': ['oom_events', 'cluster'],
  'google-with-settings': ['oom_events', 'cluster'],
};

describe('with its defaults', () => {
  test.each([
    ['kube-prometheus-stack', false],
    ['kube-prometheus-stack-without-node-exporter', true],
    ['grafana-k8s-monitoring', false],
    ['azure-managed', false],
    ['google-managed-with-kube-state-metrics', false],
    ['amazon-managed', false],
  ] as const)('%s has enough data to rank pods like the kubelet', expectRanked);

  test.each([
    ['kube-prometheus-stack', kubePrometheusStack, ['cgroup_limits', 'pod_mapped']],
    [
      'kube-prometheus-stack-without-node-exporter',
      kubePrometheusStack,
      ['node_working_set', 'cgroup_limits', 'pod_mapped'],
    ],
    [
      'grafana-k8s-monitoring',
      grafana,
      [
        'pod_created',
        'pods_not_running',
        'pod_level_resources',
        'pod_overhead',
        'oom_events',
        'cgroup_limits',
        'pod_mapped',
        'high_water_marks',
      ],
    ],
    [
      'azure-managed',
      azure,
      ['pod_level_resources', 'pod_overhead', 'oom_events', 'pod_mapped', 'high_water_marks'],
    ],
    ['google-managed', google, ['kube-state-metrics']],
    ['google-managed-with-kube-state-metrics', google, []],
    ['amazon-managed', amazon, []],
  ] as const)(
    'check recognizes %s, and prints settings that add missing metrics',
    async (id, collector, missing) => {
      const report = await check(id);
      expect(report.collector).toBe(collector.name);
      expect(report.findings.map(({ subject }) => subject)).toEqual([
        ...missing,
        ...(beyondSettings[id] ?? []),
        // These stores have less than a day of data. Without kube-state-metrics, its days are not counted.
        ...(id === 'google-managed' ? [] : ['look_back']),
      ]);
      if (id !== 'google-managed')
        expect(report.facts?.find((fact) => fact.id === 'evictions')?.state).toBe(
          collector === kubePrometheusStack ? 'read' : 'unchecked',
        );
      // Google's list for a kube-state-metrics of one's own lacks the owners of Jobs.
      const isComplete = missing.length === 0 && id !== 'google-managed-with-kube-state-metrics';
      expect(report.settings?.text).toBe(isComplete ? undefined : collector.settings());
    },
  );

  test('check names one cause and one remedy for a scrape without honor_labels', async () => {
    const { findings } = await check('plain-without-honor-labels');
    expect(findings).toEqual([
      expect.objectContaining({
        subject: 'ksm',
        remedy:
          'set honor_labels: true in the scrape job, or --labels.ksm.namespace=exported_namespace --labels.ksm.pod=exported_pod --labels.ksm.container=exported_container',
      }),
    ]);
  });
});

describe('with the settings that check prints', () => {
  test.each(Object.keys(withSettings) as (keyof typeof withSettings)[])('%s has all inputs', async (id) => {
    await expectRanked(id, false);
    const findings = [...(beyondSettings[id] ?? []), 'look_back'].map((subject) => ({
      subject,
      severity: 'note',
    }));
    expect(await check(id)).toMatchObject({ findings, settings: null });
  });

  test('kube-prometheus-stack has requests and priorities, so --priority-classes is not needed', async () => {
    await expectRanked('kube-prometheus-stack-with-settings', false, []);
    const { inputs } = await check('kube-prometheus-stack-with-settings', []);
    const sources = Object.fromEntries(inputs.map(({ id, source }) => [id, source]));
    expect(sources).toMatchObject({
      node_working_set: 'node_memory_working_set_bytes',
      pod_usage: 'pod_memory_working_set_bytes',
      pod_request: 'kube_pod_resource_request',
    });
  });
});

test('rank reports if page cache uses up the memory of a node, and how long its processes waited', async () => {
  // The time is known after the second scrape.
  await until(async () => {
    const { stdout } = await run('node', 'page-cache', threshold, ...priorityClasses);
    expect(stdout).toContain('67% of the memory in use on real-node (3Gi) is page cache.');
    expect(stdout).toContain('processes waited for memory 0.0% of the time');
  });
});
