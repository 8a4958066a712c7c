import type { ServerResponse } from 'node:http';
import { expect, it } from 'vitest';
import { serviceAccountConnection } from '../../../src/base/kubernetes/api.ts';
import { createPodSpecWatch } from '../../../src/base/kubernetes/pod-spec-watch.ts';
import { sendJson } from '../prometheus/wire-server.ts';
import { startApi } from './kubernetes-api.ts';

const pod = (uid: string, memory: string) => ({
  metadata: { name: uid, uid, resourceVersion: '2' },
  spec: { containers: [{ name: 'main', resources: { requests: { memory } } }] },
});
const event = (type: string, object: object) => `${JSON.stringify({ type, object })}\n`;

async function start(status = 200) {
  const server = {
    status,
    lists: 0,
    versions: [] as unknown[],
    watch: undefined as ServerResponse | undefined,
  };
  const { wire, folder } = await startApi((response, { path = '' }) => {
    const query = new URL(path, 'http://api').searchParams;
    if (query.has('watch')) {
      server.versions.push(query.get('resourceVersion'));
      server.watch = response;
      response.writeHead(server.status).flushHeaders();
    } else if (query.has('continue')) {
      sendJson(response, { kind: 'PodList', metadata: { resourceVersion: '1' }, items: [pod('b', '2')] });
    } else {
      server.lists++;
      sendJson(response, { kind: 'PodList', metadata: { continue: 'b' }, items: [pod('a', '1'), {}] });
    }
  });
  const { hostname, port } = new URL(wire.url);
  const environment = { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port };
  const read = createPodSpecWatch(serviceAccountConnection(environment, { folder }));
  const requests = async () => [...(await read()).byUid].map(([uid, spec]) => `${uid}=${spec.requestBytes}`);
  return { server, read, requests };
}

it('lists once, follows changes and resumes at the last bookmark', async () => {
  const { server, requests } = await start();
  expect(await requests()).toEqual(['a=1', 'b=2']);
  server.watch?.write(event('MODIFIED', pod('a', '5')) + event('DELETED', pod('b', '2')));
  server.watch?.end(
    event('ADDED', pod('c', '3')) + event('BOOKMARK', { metadata: { resourceVersion: '9' } }),
  );
  await expect.poll(() => server.versions).toEqual(['1', '9']);
  expect(await requests()).toEqual(['a=5', 'c=3']);
  expect(server.lists).toBe(1);
});

it.each([event('ERROR', { code: 410 }), '<html>\n'])('lists again after %j', async (text) => {
  const { server, read, requests } = await start();
  await read();
  server.watch?.write(event('ADDED', pod('c', '3')) + text);
  await expect.poll(async () => [await requests(), server.lists]).toEqual([['a=1', 'b=2'], 2]);
});

it('has no specs while it may not watch, and recovers without another list', async () => {
  const { server, read, requests } = await start(403);
  expect((await read()).failure?.remedy).toContain('"watch pods"');
  expect(await requests()).toEqual([]);
  server.status = 200;
  expect(await requests()).toEqual(['a=1', 'b=2']);
  expect(server.lists).toBe(1);
});
