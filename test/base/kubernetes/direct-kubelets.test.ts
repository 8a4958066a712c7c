import { expect, test } from 'vitest';
import { withDirectKubelets } from '../../../src/base/kubernetes/direct-kubelets.ts';
import { createKubeletThresholdReader } from '../../../src/base/kubernetes/kubelet-thresholds.ts';
import { sendJson } from '../prometheus/wire-server.ts';
import { otherAuthority, startApi } from './kubernetes-api.ts';

async function readThrough(status: number, account: Parameters<typeof startApi>[1] = {}) {
  const config = { kubeletconfig: { evictionHard: { 'memory.available': '5%' } } };
  const kubelet = await startApi((response) => sendJson(response, config, status), account);
  const { hostname: address, port } = new URL(kubelet.wire.url);
  const node = {
    addresses: [{ type: 'InternalIP', address }],
    daemonEndpoints: { kubeletEndpoint: { Port: Number(port) } },
  };
  const { api, wire } = await startApi((response) => sendJson(response, { status: node }));
  const direct = withDirectKubelets(api, { folder: kubelet.folder, timeoutMs: 30_000 });
  const { values, failures } = await createKubeletThresholdReader(direct, 60_000).read(['n1'], 0);
  const paths = [...wire.requests, ...kubelet.wire.requests].map(({ path }) => path);
  return { paths, threshold: values.get('n1')?.threshold, remedy: failures.get('n1')?.remedy };
}

test('reads the threshold of a kubelet without the proxy', async () => {
  expect(await readThrough(200)).toEqual({
    paths: ['/api/v1/nodes/n1', '/configz'],
    threshold: { percentage: Math.fround(0.05) },
  });
});

test('names the permission that a kubelet denies', async () => {
  expect((await readThrough(403)).remedy).toContain('"get nodes/configz"');
});

test('sends nothing to a kubelet with a certificate of another CA', async () => {
  expect(await readThrough(200, { ca: otherAuthority })).toEqual({
    paths: ['/api/v1/nodes/n1'],
    remedy: expect.stringContaining('serverTLSBootstrap'),
  });
});
