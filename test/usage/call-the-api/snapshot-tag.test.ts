import { describe, expect, it, vi } from 'vitest';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { startApi } from '../../show/service/api/api-server.ts';
import { sampleSnapshot } from '../../show/service/api/sample-data.ts';

describe('an answer that depends only on the snapshot', () => {
  it.each([
    '/api/v1/nodes',
    '/api/v1/nodes/n1?basis=peak',
    '/api/v1/pods?limit=2',
    '/api/v1/workloads',
    '/api/v1/workloads?format=csv',
  ])('%s is built only for clients that do not have it yet', async (path) => {
    const tag = (await (await startApi(sampleSnapshot())).get(path)).headers.get('etag') ?? '';
    const headers = { 'If-None-Match': `"other", ${tag}` };
    const unreadable = Object.defineProperties(sampleSnapshot(), {
      nodes: { get: () => expect.unreachable('the answer was built') },
      workloads: { get: () => expect.unreachable('the answer was built') },
    });
    const reply = await (await startApi(unreadable)).send(path, { headers });
    expect(reply).toMatchObject({ status: 304, text: '' });
    const refreshed = await startApi({ ...sampleSnapshot(), evaluatedAtMs: 5 });
    expect(await refreshed.send(path, { headers })).toMatchObject({ status: 200 });
  });

  it('differs from one about another time', async () => {
    const api = await startApi(sampleSnapshot());
    const tag = (await api.get('/api/v1/nodes/n1')).headers.get('etag') ?? '';
    const reply = await api.send('/api/v1/nodes/n1?at=-1m', { headers: { 'If-None-Match': tag } });
    expect([tag !== '', reply.status === 304]).toEqual([true, false]);
  });

  it('is built once for all clients', async () => {
    const { nodes, ...others } = sampleSnapshot();
    const build = vi.fn(() => nodes);
    const api = await startApi(Object.defineProperty(others, 'nodes', { get: build }) as Snapshot);
    const first = await api.get('/api/v1/nodes');
    const calls = build.mock.calls.length;
    const second = await api.get('/api/v1/nodes');
    expect(second.text).toBe(first.text);
    expect([calls > 0, build.mock.calls.length]).toEqual([true, calls]);
  });
});

it('other answers, and errors, have no tag of the snapshot', async () => {
  const api = await startApi(sampleSnapshot());
  for (const path of ['status', 'pods/default/api', 'nodes/nope', 'pods?limit=0']) {
    const reply = await api.send(`/api/v1/${path}`, { headers: { 'If-None-Match': '*' } });
    expect(reply.status).not.toBe(304);
    expect(reply.headers.get('etag') ?? '').not.toContain('1.2.3-');
  }
});
