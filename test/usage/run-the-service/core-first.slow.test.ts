import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { buildDemoCluster } from '../../../demo/cluster/demo-cluster.ts';
import { hourMs, mi } from '../../../demo/cluster/units.ts';
import { remoteWrite, type WrittenSeries } from '../../../demo/remote-write.ts';
import { extraInputIds, inputIds } from '../../../src/rank/inputs/catalogue/catalogue.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { parseGauges } from '../../long/simulation/views.ts';
import { ago, deployed, nowMs, world } from '../../rank/ledger/world.ts';
import { loopAt, minutesAgo, named } from '../../show/service/loop-at.ts';
import { clusterOf } from '../../support/cluster.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { startServiceAt } from '../../support/service.ts';

const api = deployed('api-a1-x', [99], { request: mi(500), limit: mi(2000), usage: mi(900) });
const off = { 'extras.disable': 'true' };

const coreOf = ({ nodes }: Snapshot) =>
  nodes.map(({ headroom, pods }) => ({
    headroom,
    pods: pods.map(({ pod, now, peak }) => [pod.name, pod.qosClass, now, peak]),
  }));
const ratioOf = ({ nodes }: Snapshot) => nodes[0]?.pods[0]?.peak.usageRequestRatio;

const ofExtras: readonly string[] = Object.values(extraInputIds).flat();
/** The audit decides whether a rank is certain. */
const isOfCore = (id: string) =>
  /^(audit_.*|store_lag|metric_exists|changed_pods|pod_peak|recent_peaks|pod_requests)$/.test(id) ||
  (inputIds.some((one) => one === id) && !ofExtras.includes(id));

let demo: Awaited<ReturnType<typeof remembering>>;
beforeAll(async () => {
  const series = seriesOf(buildDemoCluster({ nowMs, pods: 400 }), {
    startMs: nowMs - 4 * hourMs,
    endMs: nowMs,
  });
  const operated = { ...api, name: 'db-0', owner: { kind: 'Database', name: 'db' } };
  const more = seriesOf(clusterOf({ nowMs, nodes: [{ name: 'n1' }], pods: [operated] }), {
    startMs: nowMs - hourMs,
    endMs: nowMs,
  });
  const own = [...more].filter(({ labels }) => labels.pod === 'db-0' || labels.node === 'n1');
  demo = await remembering(await startPrometheusWith([...series, ...own]));
});
afterAll(() => demo.stop());

async function runDemo(faults: Partial<ReturnType<typeof loopAt>['wire']>, flags = {}) {
  const { wire, at } = loopAt(demo.url, { 'window.duration': '3h', ...flags });
  Object.assign(wire, faults);
  const snapshots = [(await at(17)).snapshot, (await at(1)).snapshot, (await at(0)).snapshot];
  return { cores: snapshots.map(coreOf), ids: [...new Set(wire.asked)] };
}

test('no other query changes or withholds a ratio or rank if it fails or hangs', {
  timeout: 900_000,
}, async () => {
  const { cores, ids } = await runDemo({});
  const others = ids.filter((id) => !isOfCore(id));
  expect(others).toEqual(
    expect.arrayContaining([
      'pod_restarts',
      'container_peak',
      'owner_history',
      'quotas',
      'nodefs',
      'operator_containers',
      'node_days',
    ]),
  );
  for (const id of others)
    for (const fault of ['fails', 'hangs'])
      expect((await runDemo({ [fault]: (one: string) => one === id })).cores, `${id} ${fault}`).toEqual(
        cores,
      );
});

test.for([0.1, 0.95])(
  'until the peaks are read, only the pod killed %s hours ago is, and the week of nodes waits',
  async (hours) => {
    const restarts = [{ atMs: ago(hours), reason: 'OOMKilled' as const }];
    const killed = deployed('job-a1-x', [99, hours - 0.05], { limit: mi(500), usage: mi(400), restarts });
    const { wire, at } = loopAt((await world([api, killed])).url);
    wire.hangs = (id) => id === 'pod_requests';
    const { snapshot } = await at(0);
    expect(ratioOf(snapshot)).toBeUndefined();
    expect(snapshot.recentEnds).toMatchObject([
      { node: 'n1', workload: { kind: 'Deployment', name: 'job' } },
    ]);
    expect(snapshot.extras?.find(({ name }) => name === 'history')).toMatchObject({ ageSeconds: undefined });
    expect(wire.asked).not.toContain('node_days');
  },
);

test('without extras, ratios and ranks are the same, and only owners are read in addition', async () => {
  const { cores, ids } = await runDemo({}, off);
  expect(cores).toEqual((await runDemo({})).cores);
  expect(ids.filter((id) => !isOfCore(id) && !/_owners?$|^operator_containers$/.test(id))).toEqual([]);
});

test.for([30, 0.1])(
  'without extras, a pod resized %s hours ago is judged by the request of each hour',
  async (hours) => {
    const { url } = await world([api], (all) =>
      all.map((one) =>
        /resource_requests?$/.test(one.labels.__name__ ?? '') && one.labels.resource === 'memory'
          ? { ...one, values: one.timesMs.map((ms) => mi(ms < ago(hours) ? 300 : 1000)) }
          : one,
      ),
    );
    const { at } = loopAt(url, off);
    await at(10);
    expect(ratioOf((await at(0)).snapshot)).toBeCloseTo(3, 1);
  },
);

test('without extras, a peak that arrives late is found within a day', async () => {
  let late: WrittenSeries[] = [];
  const { url } = await world([api], (all) => {
    const usage = all.filter(
      ({ labels }) => labels.pod === api.name && labels.__name__?.endsWith('working_set_bytes'),
    );
    late = usage.map(({ labels }) => ({ labels, timesMs: [minutesAgo(30 * 60) + 7], values: [mi(1500)] }));
    return all;
  });
  const { at } = loopAt(url, off);
  expect(ratioOf((await at(24 * 60)).snapshot)).toBeCloseTo(1.8, 1);
  await remoteWrite(late, { url });
  for (const hours of [18, 12, 6]) await at(hours * 60);
  expect(ratioOf((await at(0)).snapshot)).toBe(3);
});

test.for(['quotas', 'container_peak'])(
  'ratios survive a programming error at the query %s',
  async (broken) => {
    const { wire, at } = loopAt((await world([api])).url);
    wire.fails = (id) => {
      if (id === broken) throw new TypeError('injected');
      return false;
    };
    const { snapshot } = await at(0);
    expect(ratioOf(snapshot)).toBeCloseTo(1.8, 1);
    expect(snapshot.extras?.filter(({ error }) => error?.includes('injected'))).toHaveLength(1);
  },
);

/** The built service, behind a proxy that answers some queries late. */
async function slowService(isSlow: RegExp, lateMs: number, flags: string[] = []) {
  const { url } = await world([api]);
  const proxy = createServer(async (request, response) => {
    const body = new URLSearchParams(await text(request));
    if (isSlow.test(body.get('query') ?? '')) await delay(lateMs, 0, { ref: false });
    const answer = await fetch(url + request.url, { method: 'POST', body }).catch(() => undefined);
    response.sendDate = false;
    response
      .writeHead(answer?.status ?? 502, { 'content-type': 'application/json' })
      .end(await answer?.text());
  });
  await new Promise<void>((done) => proxy.listen(0, '127.0.0.1', done));
  const service = await startServiceAt(
    minutesAgo(10),
    `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    flags,
  );
  onTestFinished(async () => {
    await service.stop();
    proxy.closeAllConnections();
    proxy.close();
  });
  return {
    service,
    gauge: async (name: string) => named(parseGauges((await service.get('/metrics')).body), name),
  };
}

const soon = { timeout: 25_000, interval: 250 };

test.for([0, 6000])(
  'the ratio appears if the search for kills takes %s ms, at an interval of 5 s',
  async (lateMs) => {
    const { gauge } = await slowService(/OOMKilled|container_oom_events_total/, lateMs, [
      '--refresh.interval=5s',
    ]);
    await expect
      .poll(
        async () => (await gauge('pod_memory_usage_request_ratio')).map(({ labels }) => labels.basis),
        soon,
      )
      .toContain('peak');
  },
);

test.for([0, 600_000])(
  'ranks are on time if quotas, CPU and the earlier alerts take %s ms',
  async (lateMs) => {
    const { gauge } = await slowService(
      /kube_resourcequota|kube_node_status_allocatable\{resource!~"memory|evictrank_ends_known/,
      lateMs,
    );
    await expect.poll(() => gauge('pod_eviction_risk_rank'), soon).not.toEqual([]);
    const failed = async () =>
      (await gauge('extra_success')).filter(({ value }) => value === 0).map(({ labels }) => labels.extra);
    await expect.poll(failed, soon).toEqual(lateMs === 0 ? [] : ['cpu', 'earlier_alerts', 'policies']);
  },
);

test('without extras, the API answers, and calls no pod safe', async () => {
  const { service } = await slowService(/^$/, 0, ['--extras.disable']);
  await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
  for (const path of ['pods', 'nodes', 'nodes/n1', 'workloads', 'dangers'])
    expect((await service.get(`/api/v1/${path}`)).status, path).toBe(200);
  expect((await service.get(`/api/v1/pods/shop/${api.name}`)).body).toContain('its limits were not read');
});
