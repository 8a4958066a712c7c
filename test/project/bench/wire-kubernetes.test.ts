import { expect, it, onTestFinished } from 'vitest';
import { briefPods, lastingPods, makeCluster } from '../../../bench/cluster.ts';
import { serveKubernetes } from '../../../bench/wire-kubernetes.ts';
import { apiOver, serviceAccountConnection } from '../../../src/base/kubernetes/api.ts';
import { createKubeletThresholdReader } from '../../../src/base/kubernetes/kubelet-thresholds.ts';
import { createPodSpecWatch } from '../../../src/base/kubernetes/pod-spec-watch.ts';
import { createPriorityClassReader } from '../../../src/base/kubernetes/priority-classes.ts';
import { folderWith } from '../../show/service/api/access/web-config-files.ts';

const cluster = makeCluster({ pods: 1_200, nodes: 40 });

it('serves the pods, kubelets and priority classes of the cluster that the stand-in for Prometheus has', async () => {
  const folder = folderWith({});
  const server = await serveKubernetes(cluster, { port: 0, folder });
  onTestFinished(() => void server.close().closeAllConnections());
  const { port } = server.address() as { port: number };
  const address = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(port) };
  const connection = serviceAccountConnection(address, { folder, timeoutMs: 60_000 });
  const api = apiOver(connection);

  const readSpecs = createPodSpecWatch(connection);
  const specOf = async (uid = '') => (await readSpecs()).byUid.get(uid);
  await expect.poll(() => specOf(briefPods(cluster, Date.now()).pods[0]?.uid)).toBeDefined();
  const { byUid } = await readSpecs();
  for (const { uid, requestBytes, priority } of lastingPods(cluster).pods) {
    expect(byUid.get(uid)).toEqual({ requestBytes, priority });
  }

  const { values } = await createKubeletThresholdReader(api, 60_000).read(['n1'], 0);
  expect(values.get('n1')?.threshold).toBeDefined();
  expect((await createPriorityClassReader(api, new Map())()).values.get('business-critical')).toBe(100_000);
});
