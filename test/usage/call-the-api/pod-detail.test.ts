import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import type { QueryScope } from '../../../src/rank/inputs/queries/scope.ts';
import { createPodDetailReader } from '../../../src/sources/pods/pod-detail.ts';
import { clientFor } from '../../base/prometheus/settings.ts';
import { startWireServer } from '../../base/prometheus/wire-server.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { startApi } from '../../show/service/api/api-server.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

const keys = {
  cluster: undefined,
  namespace: 'namespace',
  pod: 'pod',
  container: 'container',
  node: 'node',
  uid: 'uid',
};
const scope: QueryScope = { labels: { ksm: keys, cadvisor: keys, scheduler: keys }, matchers: undefined };
const MIB = 2 ** 20;

/** The time of the samples below, and of the snapshots. It is long ago, as if Prometheus had stalled since. */
const nowMs = snapshotOf([]).evaluatedAtMs;
const readerFor = (url: string, timeoutMs = 5_000) =>
  createPodDetailReader({ client: clientFor(url), scope, timeoutMs });

const api = podOf({
  name: 'api',
  uid: 'uid-new',
  qosClass: 'Burstable',
  requestBytes: 300 * MIB,
  usageBytes: 310 * MIB,
});

describe('with a real Prometheus', () => {
  const of = (
    metric: string,
    labels: Record<string, string>,
    value: number,
    uid = 'uid-new',
  ): WrittenSeries => ({
    labels: { __name__: metric, namespace: 'default', pod: 'api', uid, ...labels },
    timesMs: [nowMs - 60_000, nowMs],
    values: [value, value],
  });
  const request = (container: string, resource: string, value: number, uid?: string) =>
    of('kube_pod_container_resource_requests', { container, resource, unit: 'x', node: 'n1' }, value, uid);
  const limit = (container: string, resource: string, value: number) =>
    of('kube_pod_container_resource_limits', { container, resource, unit: 'x', node: 'n1' }, value);
  let prometheus: TestPrometheus;

  beforeAll(async () => {
    prometheus = await startPrometheusWith([
      // Twice, as after a restart.
      of('kube_pod_container_info', { container: 'api', container_id: 'a' }, 1),
      of('kube_pod_container_info', { container: 'api', container_id: 'b' }, 1),
      of('kube_pod_container_info', { container: 'istio-proxy', container_id: 'c' }, 1),
      request('api', 'cpu', 0.1),
      request('api', 'memory', 256 * MIB),
      limit('api', 'cpu', 1),
      limit('api', 'memory', 256 * MIB),
      of('kube_pod_restart_policy', { type: 'OnFailure' }, 1),
      of('container_memory_working_set_bytes', { container: 'api' }, 200 * MIB),
      of('container_memory_working_set_bytes', { container: 'mesh' }, 110 * MIB),
      // An earlier pod of the same name.
      of('kube_pod_container_info', { container: 'old', container_id: 'o' }, 1, 'uid-old'),
      request('old', 'memory', 999, 'uid-old'),
      of('kube_pod_init_container_info', { container: 'mesh', restart_policy: 'Always' }, 1),
      of('kube_pod_init_container_info', { container: 'setup', restart_policy: '' }, 1),
      of('kube_pod_init_container_resource_requests', { container: 'mesh', resource: 'memory' }, 44 * MIB),
      of('kube_pod_container_status_last_terminated_reason', { container: 'api', reason: 'OOMKilled' }, 1),
      of('kube_pod_container_status_last_terminated_reason', { container: 'api', reason: 'Error' }, 0),
    ]);
  });
  afterAll(() => prometheus.stop());

  test('the advice knows the usage of containers, but not their resizePolicy', async () => {
    const calm = podOf({ name: 'calm', priority: -1, requestBytes: 200 * MIB, usageBytes: 100 * MIB });
    const node = nodeOf({
      pods: [api, calm],
      capacityBytes: 1024 * MIB,
      allocatableBytes: 1000 * MIB,
      kubeletVersion: 'v1.34.0',
    });
    const server = await startApi(snapshotOf([node]), { readPodDetail: readerFor(prometheus.url) });
    const { text } = await server.get('/api/v1/pods/default/api');
    expect(text).toContain('if its resizePolicy says so, which is unknown');
    expect(text).not.toContain('the usage of each container is unknown');
  });

  test('the explanation shows the containers, their class, scores and problems', async () => {
    const readPodDetail = readerFor(prometheus.url);
    const node = nodeOf({ pods: [api], capacityBytes: 1024 * MIB, allocatableBytes: 1000 * MIB });
    const server = await startApi(snapshotOf([node]), { readPodDetail });
    const reply = await server.get('/api/v1/pods/default/api');
    expect(reply.status, reply.text).toBe(200);
    expect(reply.body).toMatchObject({
      explanation: {
        summary: expect.stringContaining('it uses 10 MiB more than the 300 MiB it requests'),
        resources: {
          containers: [
            {
              name: 'api',
              kind: 'main',
              requests: { cpu: '100m', memory: '256Mi' },
              limits: { cpu: '1', memory: '256Mi' },
              lastTerminatedReason: 'OOMKilled',
              oomScoreAdj: 750,
            },
            { name: 'istio-proxy', kind: 'main', requests: {}, limits: {}, oomScoreAdj: 999 },
            { name: 'mesh', kind: 'sidecar', requests: { memory: '44Mi' } },
            { name: 'setup', kind: 'init' },
          ],
          restartPolicy: 'OnFailure',
          memoryQos: {
            containers: ['api', 'istio-proxy', 'mesh', 'setup'].map((container) => ({ container })),
          },
          qos: { qosClass: 'Burstable', reported: 'Burstable', difference: null },
        },
      },
    });
  });

  test('a pod unknown to Prometheus is explained without its containers, with the reason', async () => {
    const node = nodeOf({ pods: [podOf({ name: 'other' })] });
    const server = await startApi(snapshotOf([node]), { readPodDetail: readerFor(prometheus.url) });
    expect((await server.get('/api/v1/pods/default/other')).body).toMatchObject({
      explanation: {
        resources: null,
        cautions: [
          'Its containers are not shown: kube-state-metrics has no containers of this pod yet (if they have started, check that kube_pod_container_info is allowed).',
        ],
      },
    });
  });
});

const nothing = JSON.stringify({ status: 'success', data: { resultType: 'vector', result: [] } });
const one = JSON.stringify({
  status: 'success',
  data: { resultType: 'vector', result: [{ metric: { container: 'api' }, value: [1, '1'] }] },
});

const answering = (brokenQuery = 'none') =>
  startWireServer((response, { form }) => {
    const query = form.get('query') ?? '';
    if (query.includes(brokenQuery)) response.statusCode = 500;
    response.setHeader('content-type', 'application/json');
    response.end(/container_info|^count/.test(query) ? one : nothing);
  });

describe('a cached answer', () => {
  test('is used for the same pod, and shared by simultaneous requests', async () => {
    const server = await answering();
    const read = readerFor(server.url);
    const [first, second] = await Promise.all([read(api, nowMs), read(api, nowMs)]);
    const asked = server.requests.length;
    expect(first).toBe(second);
    expect(await read(api, nowMs)).toBe(first);
    expect(server.requests).toHaveLength(asked);
    await read(podOf({ name: 'api', uid: 'uid-next' }), nowMs);
    expect(server.requests).toHaveLength(2 * asked);
  });
});

describe('a backend that fails', () => {
  test('hides the containers, but not the explanation, and is not queried again at once', async () => {
    const broken = await startWireServer((response) => {
      response.statusCode = 500;
      response.end('no');
    });
    const readPodDetail = readerFor(broken.url);
    const server = await startApi(snapshotOf([nodeOf({ pods: [api] })]), { readPodDetail });
    const reply = await server.get('/api/v1/pods/default/api');
    expect(reply).toMatchObject({ status: 200, body: { explanation: { resources: null } } });
    expect(reply.text).toContain('Its containers are not shown: query ');
    // Requests that were running when the first one failed may still arrive.
    await delay(50);
    const asked = broken.requests.length;
    await server.get('/api/v1/pods/default/api');
    await delay(50);
    expect(broken.requests).toHaveLength(asked);
  });

  test('that hangs is canceled after a timeout', async () => {
    const hanging = await startWireServer(() => undefined);
    const read = readerFor(hanging.url, 100);
    expect(await read(api, nowMs)).toEqual({
      unavailable: 'Its containers are not shown: Prometheus did not answer within 0.1 s.',
    });
  });

  test('only in optional queries hides only their data', async () => {
    const partly = await answering('last_terminated');
    const read = readerFor(partly.url);
    expect(await read(api, nowMs)).toMatchObject({
      gaps: expect.arrayContaining([
        'The query for last terminated failed. The last termination reason of containers is missing.',
      ]),
    });
  });
});

describe('the queries', () => {
  test('contain names as values, never as PromQL', async () => {
    const server = await answering();
    const read = readerFor(server.url);
    await read(podOf({ name: 'a"} or up{b="\\', uid: undefined }), nowMs);
    for (const { form } of server.requests) {
      const query = form.get('query') ?? '';
      if (/^count|kube_resourcequota|kube_limitrange/.test(query)) continue;
      expect(query).toContain('pod="a\\"} or up{b=\\"\\\\"');
      expect(query).not.toContain('uid=');
    }
  });
});
