import Ajv from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { openApiDocument } from '../../../../src/show/service/openapi.ts';
import { operations } from '../../../../src/show/service/operations.ts';
import type { Operation } from '../../../../src/show/service/routes/operation.ts';
import { type Reply, startApi } from './api-server.ts';
import { sampleDetail, samplePast, sampleSnapshot } from './sample-data.ts';

const document = openApiDocument('1.2.3');

const ajv = new Ajv.default({
  strict: false,
  formats: { 'date-time': /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/ },
});
ajv.addSchema({ $id: 'https://evictrank.example/openapi.json', ...document });

/** Checks that an answer has exactly the documented fields. */
function problemsOf(operation: Operation, { status, type, body }: Omit<Reply, 'headers'>): string[] {
  const path = operation.path.replaceAll('~', '~0').replaceAll('/', '~1');
  const pointer = [
    path,
    operation.method,
    'responses',
    status,
    'content',
    type.replace('/', '~1'),
    'schema',
  ].join('/');
  const validate = ajv.getSchema(`https://evictrank.example/openapi.json#/paths/${encodeURI(pointer)}`);
  if (validate === undefined) return [`${operation.id} documents no ${type} with status ${status}`];
  return validate(body) === true ? [] : (validate.errors ?? []).map((error) => JSON.stringify(error));
}

const large = JSON.stringify({ node: 'x'.repeat(300_000) });
const plainText = { method: 'POST', body: 'node=n1' };

/** Operation, status, path below /api/v1, and the body if there is one: as JSON, as text, or the whole request. */
const calls: readonly (readonly [id: string, status: number, path: string, body?: unknown])[] = [
  ['getStatus', 200, 'status'],
  ['getStatus', 400, 'status?x=1'],
  ['listShards', 200, 'shards'],
  ['listShards', 400, 'shards?x=1'],
  ['listDangers', 200, 'dangers'],
  ['search', 200, 'search?text=a'],
  ['listDangers', 400, 'dangers?cluster='],
  ['search', 400, 'search?cluster='],
  ['listNodes', 200, 'nodes'],
  ['listNodes', 200, 'nodes?cluster=x'],
  ['listNodes', 400, 'nodes?cluster='],
  ['getNode', 200, 'nodes/n1'],
  ['getNode', 200, 'nodes/n1?basis=peak'],
  ['getNode', 200, 'nodes/n2'],
  ['getNode', 400, 'nodes/n1?basis=x'],
  ['getNode', 404, 'nodes/n9'],
  ['getNodeMemory', 200, 'nodes/n1/memory'],
  ['getNodeMemory', 200, 'nodes/n1/memory?at=-6h'],
  ['getNodeMemory', 400, 'nodes/n1/memory?at=soon'],
  ['getNodeMemory', 404, 'nodes/n9/memory'],
  ['getNodeDisk', 200, 'nodes/n1/disk?signal=imagefs.available'],
  ['getNodeDisk', 400, 'nodes/n1/disk?signal=pid.available'],
  ['getNodeDisk', 404, 'nodes/n9/disk'],
  ['listEvictions', 200, 'evictions?node=n1'],
  ['listEvictions', 400, 'evictions?since=yesterday'],
  ['listKills', 200, 'kills?node=n1'],
  ['listKills', 400, 'kills?since=yesterday'],
  ['explainEviction', 200, 'evictions/default/batch'],
  ['explainEviction', 400, 'evictions/default/batch?since=99d'],
  ['explainEviction', 404, 'evictions/default/nobody'],
  ['explainEviction', 404, 'evictions/default/batch?before=2020-01-01T00:00:00Z'],
  ['explainEviction', 404, 'evictions/default/batch?cluster=other'],
  ['listPods', 200, 'pods'],
  ['listPods', 200, 'pods?limit=2&group=within_request'],
  ['listPods', 200, 'pods?sort=-over_request&min_priority=-5&workload=api'],
  ['listPods', 400, 'pods?limit=100000'],
  ['explainPod', 200, 'pods/default/api'],
  ['explainPod', 200, 'pods/default/batch'],
  ['explainPod', 200, 'pods/default/quiet'],
  ['explainPod', 200, 'pods/default/web-1'],
  ['explainPod', 200, 'pods/default/web-2'],
  ['explainPod', 200, 'pods/default/blind'],
  ['explainPod', 200, 'pods/kube-system/agent'],
  ['explainPod', 404, 'pods/default/nobody'],
  ['explainPod', 400, 'pods/default/a%22%7D'],
  ['getPeaksOfWorkload', 200, 'workloads/default/Deployment/api/peaks'],
  ['getPeaksOfWorkload', 404, 'workloads/default/Deployment/nobody/peaks'],
  ['getPeaksOfWorkload', 400, 'workloads/default/Deployment/api/peaks?since=1d'],
  ['getWorkloadPeaks', 200, 'pods/default/api/workload-peaks'],
  ['getWorkloadPeaks', 404, 'pods/default/nobody/workload-peaks'],
  ['getWorkloadPeaks', 400, 'pods/default/a%22%7D/workload-peaks'],
  ['getPodPeaks', 200, 'pods/default/api/peaks'],
  ['getPodPeaks', 404, 'pods/default/nobody/peaks'],
  ['getPodPeaks', 400, 'pods/default/a%22%7D/peaks'],
  ['listPools', 200, 'pools'],
  ['listPools', 400, 'pools?pool=a'],
  ['listWorkloads', 200, 'workloads'],
  ['listWorkloads', 200, 'workloads?namespace=kube-system'],
  ['listWorkloads', 200, 'workloads?include=idle'],
  ['listWorkloadRatios', 200, 'workload-ratios'],
  ['listWorkloadRatios', 400, 'workload-ratios?limit=0'],
  ['listWorkloads', 400, 'workloads?format=xls'],
  ['listWorkloads', 404, 'workloads?format=html&namespace=nowhere'],
  ['getProtection', 200, 'protection?namespace=default&loss=1k'],
  ['getProtection', 200, 'protection?workload=Deployment/api&min_priority=-5'],
  ['getProtection', 400, 'protection'],
  ['getProtection', 404, 'protection?namespace=nowhere'],
  ['simulate', 200, 'simulations', { node: 'n1', extraNodeUsageBytes: 2000 }],
  ['simulate', 400, 'simulations', {}],
  ['simulate', 404, 'simulations', { node: 'n9' }],
  ['simulate', 409, 'simulations', { node: 'n2' }],
  ['simulate', 413, 'simulations', large],
  ['simulate', 415, 'simulations', plainText],
  ['explainEvictionMessage', 200, 'eviction-messages', { message: 'hello' }],
  ['explainEvictionMessage', 200, 'eviction-messages', { message: 'The node was low on resource: memory.' }],
  [
    'explainEvictionMessage',
    200,
    'eviction-messages',
    { message: 'The node had condition: [DiskPressure].' },
  ],
  [
    'explainEvictionMessage',
    200,
    'eviction-messages',
    { message: 'Usage of EmptyDir volume "a" exceeds the limit "1Gi".' },
  ],
  [
    'explainEvictionMessage',
    200,
    'eviction-messages',
    { message: 'pods ranked for eviction default/api default/batch' },
  ],
  [
    'explainEvictionMessage',
    200,
    'eviction-messages',
    { message: 'pods ranked for eviction default/batch default/api' },
  ],
  [
    'explainEvictionMessage',
    400,
    'eviction-messages',
    { message: 'Usage of EmptyDir volume "a" exceeds the limit "x".' },
  ],
  ['explainEvictionMessage', 404, 'eviction-messages', { message: 'hello', node: 'n9' }],
  ['explainEvictionMessage', 413, 'eviction-messages', large],
  ['explainEvictionMessage', 415, 'eviction-messages', plainText],
];

function operationOf(id: string): Operation {
  const operation = operations.find((one) => one.id === id);
  if (operation === undefined) throw new Error(`no operation ${id}`);
  return operation;
}

describe('answers match /openapi.json', () => {
  for (const [id, status, path, body] of calls) {
    test(`${id} ${status}: ${path}`, async () => {
      const readPodDetail = () => Promise.resolve(sampleDetail);
      const api = await startApi(sampleSnapshot(), { readPodDetail, past: samplePast });
      const reply =
        body === undefined || body === plainText
          ? await api.send(`/api/v1/${path}`, body === undefined ? {} : plainText)
          : await api.post(`/api/v1/${path}`, body);
      expect(reply.status, reply.text).toBe(status);
      expect(problemsOf(operationOf(id), reply)).toEqual([]);
      if (status !== 200) return;
      const early = await startApi(undefined);
      const refused = await (body === undefined
        ? early.get(`/api/v1/${path}`)
        : early.post(`/api/v1/${path}`, body));
      expect(refused.status, 'before the first refresh').toBe(
        ['getStatus', 'listShards', 'explainEvictionMessage'].includes(id) ? 200 : 503,
      );
      expect(problemsOf(operationOf(id), refused)).toEqual([]);
    });
  }

  test('every status of every operation is tested, except for internal errors', () => {
    const seen = new Set(calls.map(([id, status]) => `${id} ${status}`));
    const documented = operations.flatMap(({ id, problems }) =>
      [200, ...problems].map((status) => `${id} ${status}`),
    );
    expect(documented.filter((one) => !seen.has(one))).toEqual([]);
  });

  test('the check detects missing and additional fields', () => {
    const operation = operationOf('getStatus');
    const reply = { status: 200, type: 'application/json', text: '' };
    expect(problemsOf(operation, { ...reply, body: {} })).not.toEqual([]);
    const problemReply = { ...reply, status: 400, type: 'application/problem+json' };
    const body = { title: 'a', detail: 'b', status: 400 };
    expect(problemsOf(operation, { ...problemReply, body })).toEqual([]);
    expect(problemsOf(operation, { ...problemReply, body: { ...body, more: 1 } })).not.toEqual([]);
  });
});

describe('/openapi.json', () => {
  test('is served as built', async () => {
    const api = await startApi(sampleSnapshot());
    const reply = await api.get('/openapi.json');
    expect(reply).toMatchObject({ status: 200, type: 'application/json' });
    expect(reply.body).toEqual(JSON.parse(JSON.stringify(document)));
  });

  test('refers only to schemas that it contains', () => {
    const text = JSON.stringify(document);
    const schemas = (document.components as { schemas: Record<string, unknown> }).schemas;
    const references = [...text.matchAll(/"\$ref":"([^"]+)"/g)].map(([, reference]) => reference ?? '');
    expect(references.length).toBeGreaterThan(30);
    expect(
      references.filter((one) => schemas[one.replace('#/components/schemas/', '')] === undefined),
    ).toEqual([]);
  });
});

test.each([
  ['utf-16le', Buffer.from('{"node":"n1"}', 'utf16le'), 200],
  ['gbk', Buffer.from('{"node":"n1"}'), 200],
  ['none', Buffer.from('{"node":"n1"}'), 415],
])('a body in the charset %s', async (charset, body, status) => {
  const api = await startApi(sampleSnapshot());
  const headers = { 'content-type': `application/json; charset=${charset}` };
  const reply = await api.send('/api/v1/simulations', { method: 'POST', headers, body });
  expect(reply.status, reply.text).toBe(status);
});
