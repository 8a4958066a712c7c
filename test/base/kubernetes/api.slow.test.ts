import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { serviceAccountApi } from '../../../src/base/kubernetes/api.ts';
import { createCurrentThresholds } from '../../../src/base/kubernetes/current-thresholds.ts';
import { sendJson } from '../prometheus/wire-server.ts';
import { startApi } from './kubernetes-api.ts';

const configz = '/api/v1/nodes/a/proxy/configz';

it('waits as long as a busy server asks, and then succeeds', async () => {
  const times: number[] = [];
  const { api } = await startApi((response) => {
    if (times.push(performance.now()) === 1) response.writeHead(429, { 'retry-after': '1' }).end();
    else sendJson(response, { items: [] });
  });
  expect(await api('/api/v1/pods')).toEqual({ items: [] });
  expect(Number(times[1]) - Number(times[0])).toBeGreaterThan(950);
});

it.each([
  [429, '0', 11],
  [503, '0', 11],
  [429, '3600', 1],
  [503, 'soon', 1],
  [403, '0', 1],
])('gives up on %i with Retry-After: %s after %i requests', async (status, header, requests) => {
  const { api, wire } = await startApi((response) =>
    response.writeHead(status, { 'retry-after': header }).end(),
  );
  await expect(api('/api/v1/pods')).rejects.toThrow(`answered ${status} to "list pods"`);
  expect(wire.requests).toHaveLength(requests);
});

it('reuses a connection for requests in a row, and closes it when they end', async () => {
  const sockets = new Set();
  const { api, wire } = await startApi((response) => {
    sockets.add(response.socket);
    sendJson(response, {});
  });
  for (let i = 0; i < 10; i++) await api(configz);
  // A busy machine may pause between two requests.
  expect(sockets.size).toBeLessThan(5);
  await expect.poll(wire.openConnections).toBe(0);
});

it('waits for an answer for longer than it keeps an idle connection', async () => {
  const { api } = await startApi((response) => void setTimeout(sendJson, 1_500, response, { items: [] }));
  expect(await api('/api/v1/pods')).toEqual({ items: [] });
});

it('blames the kubelet for its silence, and the API for its own', async () => {
  const { api, folder } = await startApi(() => undefined, { timeoutMs: 1_000 });
  const withoutTls = createServer((socket) => socket.on('error', () => undefined).resume()).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => void withoutTls.close());
  await once(withoutTls, 'listening');
  const port = String((withoutTls.address() as AddressInfo).port);
  const address = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: port };
  const dead = serviceAccountApi(address, { folder, timeoutMs: 1_000 });
  await Promise.all([
    expect(api(configz)).rejects.toThrow(/^the kubelet gave no answer within 1 s$/),
    expect(api('/api/v1/namespaces/proxy/pods')).rejects.toThrow(/^the Kubernetes API .* cannot be reached/),
    expect(dead(configz)).rejects.toThrow(/^the Kubernetes API .* cannot be reached/),
  ]);
});

it('queries each existing kubelet once for a command that ranks many moments', async () => {
  const { api, wire } = await startApi((response) => sendJson(response, { kubeletconfig: {} }));
  const reader = createCurrentThresholds(api, new Set(['a', 'b']), false);
  const read = await Promise.all([['a', 'gone'], ['b'], ['a']].map((nodes, i) => reader.read(nodes, -i)));
  expect(read.map(({ failures }) => failures.size)).toEqual([0, 0, 0]);
  expect(wire.requests.map(({ path }) => path?.split('/')[4])).toEqual(['a', 'b']);
});
