import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { NodeDetail } from '../../../src/show/answers/nodes/nodes.ts';
import type { MemoryOrder } from '../../../src/show/answers/signals/memory-order.ts';
import { serveRefreshed, startQuickService } from '../../show/service/quick-service.ts';
import {
  repeated,
  type Scenario,
  scenarioSeries,
  threePods,
  unlabeled,
  without,
} from '../../show/service/scenarios.ts';
import { backends, type Store } from '../../support/backends.ts';
import type { ServiceClient } from '../../support/service.ts';

const container = /^container_memory_working_set_bytes$/;
const pause = mi(1) * 0.34375;

const scenarios = {
  plain: { name: 'with nothing wrong' },
  replicas: { name: 'written twice by a high-availability pair', change: repeated(/./, { replica: 'b' }) },
  jobs: { name: 'scraped by two jobs', change: repeated(/./, { job: 'another', service: 'another' }) },
  resource: { name: 'with /metrics/resource scraped', scrape: { hasResourceMetrics: true } },
  scheduler: { name: 'with the scheduler scraped', scrape: { scheduler: 'honored' } },
  renamedScheduler: {
    name: 'with the scheduler scraped without honor_labels',
    scrape: { scheduler: 'exported' },
  },
  exported: {
    name: 'scraped without honor_labels, with matching settings',
    scrape: { honorsStateLabels: false },
    flags: ['namespace', 'pod', 'container'].map((label) => `--labels.ksm.${label}=exported_${label}`),
  },
  nodeless: { name: 'without a node label on cAdvisor series', change: unlabeled(container, 'node') },
} as const satisfies Record<string, Scenario>;

const broken = {
  renamed: { name: 'without honor_labels', scrape: { honorsStateLabels: false } },
  hole: { name: 'without cAdvisor', change: without(container) },
  phases: { name: 'without the phase of pods', change: without(/^kube_pod_status_phase$/) },
  requests: { name: 'without requests', change: without(/^kube_pod_container_resource_requests$/) },
  qos: {
    name: 'without the QoS class',
    change: without(/^kube_pod_status_qos_class$/),
    pods: () => [
      ...threePods,
      podWith('guaranteed', { request: mi(100), limit: mi(100), cpuRequest: 1, cpuLimit: 1, usage: mi(10) }),
      podWith('memory-only', { request: mi(100), limit: mi(100), usage: mi(10) }),
      podWith('cpu-differs', {
        request: mi(100),
        limit: mi(100),
        cpuRequest: 0.5,
        cpuLimit: 1,
        usage: mi(10),
      }),
    ],
  },
  empty: { name: 'without pods', pods: () => [] },
  bestEffort: {
    name: 'with BestEffort pods only, none of them static',
    pods: () => [podWith('small', { usage: mi(10) }), podWith('large', { usage: mi(90) })],
  },
  starting: {
    name: 'with pods that have not started',
    change: (series) => (/^container_/.test(series.labels.__name__ ?? '') ? [] : [notStarted(series)]),
  },
  containers: {
    name: 'without pod cgroups',
    change: (series) =>
      series.labels.container === '' || !series.labels.container ? onlyNodes(series) : [series],
  },
  cpuOnly: {
    name: 'with pods that request only CPU, from kube-scheduler',
    scrape: { scheduler: 'honored' },
    pods: () => [
      podWith('web', { cpuRequest: 0.1, usage: mi(90) }),
      { ...podWith('agent', { cpuRequest: 0.1, usage: mi(200) }), priority: 1000, priorityClass: 'agents' },
    ],
  },
  recreated: {
    name: 'with a pod recreated under its name',
    pods: (nowMs) => [
      ...threePods.slice(0, 2),
      {
        namespace: 'b',
        name: 'none',
        incarnation: 'old',
        node: 'ip-10-0-0-1',
        containers: [{ usage: mi(900) }],
        end: { atMs: nowMs - 90_000, phase: 'Failed' },
        createdMs: nowMs - 3_600_000,
      },
      {
        namespace: 'b',
        name: 'none',
        incarnation: 'new',
        node: 'ip-10-0-0-1',
        createdMs: nowMs - 60_000,
        containers: [{ usage: mi(50) }],
      },
    ],
  },
} as const satisfies Record<string, Scenario>;

/** Swaps the phases Running and Pending. */
function notStarted(series: WrittenSeries): WrittenSeries {
  const swapped = { Running: 'Pending', Pending: 'Running' }[series.labels.phase ?? ''];
  return swapped === undefined ? series : { ...series, labels: { ...series.labels, phase: swapped } };
}

function podWith(name: string, container: PodSpec['containers'][number]): PodSpec {
  return { namespace: 'c', name, node: 'ip-10-0-0-1', containers: [container] };
}

function onlyNodes(series: Parameters<NonNullable<Scenario['change']>>[0]) {
  const isPodCgroup =
    series.labels.__name__ === 'container_memory_working_set_bytes' && series.labels.pod !== undefined;
  return isPodCgroup ? [] : [series];
}

describe.each(Object.entries(backends))('on %s', (name, start) => {
  let store: Store;
  let service: ServiceClient;

  beforeAll(async () => {
    const nowMs = Date.now();
    const all = Object.entries<Scenario>({ ...scenarios, ...broken });
    store = await start(all.flatMap(([id, scenario]) => [...scenarioSeries(id, scenario, nowMs)]));
  });
  afterAll(() => store?.stop());

  function serveAll(...flags: readonly string[]): Promise<ServiceClient> {
    return serveRefreshed(store.url, [
      `--prometheus.dialect=${store.dialect}`,
      '--window.duration=1h',
      ...flags,
    ]);
  }

  async function serve(id: string, scenario: Scenario): Promise<void> {
    service = await serveAll(`--prometheus.selector=scenario="${id}"`, ...(scenario.flags ?? []));
  }

  it.each(
    Object.entries<Scenario>(scenarios).map(([id, scenario]) => [scenario.name, id, scenario] as const),
  )('a cluster %s is ranked correctly', async (_name, id, scenario) => {
    await serve(id, scenario);
    const ladder = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
    expect(ladder).toMatchObject({ complete: true, availableBytes: expect.any(Number) });
    expect(
      ladder.pods.map(({ rank, pod, group, usageBytes, requestBytes }) => [
        rank,
        pod,
        group,
        usageBytes,
        requestBytes,
      ]),
    ).toEqual([
      [1, 'over', 'exceeds_request', mi(300) + pause, mi(100)],
      [2, 'none', 'exceeds_request', mi(50) + pause, 0],
      [3, 'within', 'within_request', mi(300) + pause, mi(500)],
    ]);
  });

  it('clusters with equal names are ranked separately, even if one lacks data, which is reported', async () => {
    service = await serveAll(
      '--labels.cluster=scenario',
      '--prometheus.selector=scenario=~"plain|jobs|requests|phases|hole"',
    );
    expect((await service.get('/api/v1/nodes/ip-10-0-0-1')).status).toBe(400);
    const ranksOf = async (cluster: string) => {
      const ladder = await service.json<MemoryOrder>(`/api/v1/nodes/ip-10-0-0-1?cluster=${cluster}`);
      return [ladder.complete, ...ladder.pods.map(({ rank, pod }) => `${String(rank)} ${pod}`)];
    };
    expect(await ranksOf('plain')).toEqual([true, '1 over', '2 none', '3 within']);
    expect(await ranksOf('jobs')).toEqual([true, '1 over', '2 none', '3 within']);
    expect(await ranksOf('requests')).toEqual([false, 'null over', 'null within', 'null none']);
    expect(await ranksOf('phases')).toEqual([false]);
    const notesOf = async (cluster: string) =>
      (await service.json<NodeDetail>(`/api/v1/nodes/ip-10-0-0-1?cluster=${cluster}`)).notes;
    expect(await notesOf('plain')).toEqual([]);
    expect(await notesOf('hole')).toEqual([expect.stringContaining('none of the 3 pods')]);
    const { body } = await service.get('/metrics');
    expect(body).toContain('evictrank_node_complete{cluster="phases",node="ip-10-0-0-1"} 0');
    expect(body.match(/^evictrank_pod_eviction_risk_rank\{cluster="plain".*basis="now"\} 1$/gm)).toHaveLength(
      1,
    );
    const { data } = await service.statusWhen(() => true);
    expect(data?.problems).toContainEqual(
      expect.objectContaining({
        kind: 'input_empty',
        subject: 'pod_phase',
        message: expect.stringContaining('kube_pod_status_phase of cluster phases'),
      }),
    );
  });

  // Missing metrics have the same effect on every backend.
  if (name !== 'prometheus') return;

  it('with renamed labels nothing is ranked, and the error names the setting that fixes it', async () => {
    service = await startQuickService(
      store.url,
      [`--prometheus.dialect=${store.dialect}`, '--prometheus.selector=scenario="renamed"'],
      ({ lastRefresh }) => lastRefresh.outcome === 'failed',
    );
    const { lastRefresh } = await service.statusWhen(() => true);
    expect(lastRefresh.error).toContain('--labels.ksm.namespace=exported_namespace');
    expect((await service.get('/metrics')).body).not.toContain('evictrank_pod_eviction_risk_rank{');
  });

  it('pods that request only CPU have the priority from kube-scheduler, and no memory request', async () => {
    await serve('cpuOnly', broken.cpuOnly);
    const ladder = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
    const facts = ladder.pods.map(({ pod, rank, priority, requestBytes }) => [
      pod,
      rank,
      priority,
      requestBytes,
    ]);
    expect(facts).toEqual([
      ['web', 1, 0, 0],
      ['agent', 2, 1000, 0],
    ]);
  });

  it('without cAdvisor data a node is incomplete and unranked', async () => {
    await serve('hole', broken.hole);
    expect(await service.json('/api/v1/nodes/ip-10-0-0-1')).toMatchObject({
      complete: false,
      // node-exporter still answers.
      availableBytes: expect.any(Number),
    });
    const { data } = await service.statusWhen(() => true);
    expect(data?.problems.map(({ kind, subject }) => `${kind} ${subject}`)).toEqual(
      expect.arrayContaining(['input_empty pod_usage', 'node_without_usage ip-10-0-0-1']),
    );
  });

  it('a cluster without pods is ready, and its node is empty', async () => {
    await serve('empty', broken.empty);
    expect(await service.json('/api/v1/nodes/ip-10-0-0-1')).toMatchObject({ complete: true, pods: [] });
    const { data } = await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
    expect(data).toMatchObject({ pods: 0, incompleteNodes: 0, problems: [] });
  });

  it('BestEffort pods are ranked if no pod requests anything', async () => {
    await serve('bestEffort', broken.bestEffort);
    const ladder = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
    expect(ladder.pods.map(({ rank, pod, requestBytes }) => [rank, pod, requestBytes])).toEqual([
      [1, 'large', 0],
      [2, 'small', 0],
    ]);
    expect((await service.statusWhen(() => true)).data?.problems).toEqual([]);
  });

  it('pods that have not started need no usage', async () => {
    await serve('starting', broken.starting);
    const ladder = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
    expect(ladder).toMatchObject({ complete: true, pods: Array(3).fill({ group: 'no_stats' }) });
    expect((await service.statusWhen(() => true)).data?.problems).toEqual([]);
  });

  it('without requests nothing is ranked, because unknown is not zero', async () => {
    await serve('requests', broken.requests);
    const ladder = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
    expect(ladder).toMatchObject({ complete: false });
    expect(
      Object.fromEntries(ladder.pods.map(({ pod, rank, requestBytes }) => [pod, [rank, requestBytes]])),
    ).toEqual(
      // Only a BestEffort pod certainly requests nothing.
      { over: [null, null], within: [null, null], none: [null, 0] },
    );
  });

  it('a missing QoS class is derived from requests and limits', async () => {
    await serve('qos', broken.qos);
    const { data } = await service.statusWhen(() => true);
    expect(data?.inputs.find(({ id }) => id === 'pod_qos')?.source).toContain('derived');
    const ladder = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
    expect(Object.fromEntries(ladder.pods.map(({ pod, qosClass }) => [pod, qosClass]))).toEqual({
      over: 'Burstable',
      none: 'BestEffort',
      within: 'Burstable',
      guaranteed: 'Guaranteed',
      'memory-only': 'Burstable',
      'cpu-differs': 'Burstable',
    });
  });

  it('without pod cgroups, usage is the sum of the containers, without the pause container', async () => {
    await serve('containers', broken.containers);
    const ladder = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
    expect(ladder.pods.map(({ pod, usageBytes }) => [pod, usageBytes])).toEqual([
      ['over', mi(300)],
      ['none', mi(50)],
      ['within', mi(300)],
    ]);
  });

  it('a recreated pod is shown once, with the usage of its new generation', async () => {
    await serve('recreated', broken.recreated);
    const ladder = await service.json<MemoryOrder>('/api/v1/nodes/ip-10-0-0-1');
    expect(ladder.pods.map(({ pod, usageBytes }) => [pod, usageBytes])).toEqual([
      ['over', mi(300) + pause],
      ['none', mi(50) + pause],
      ['within', mi(300) + pause],
    ]);
  });
});
