/** Reads `configz` from the kubelets themselves. Since 1.33, that needs only `nodes/configz` (pkg/kubelet/server/auth.go). */
import { isIP } from 'node:net';
import { z } from 'zod';
import { apiOver, type KubernetesApi, KubernetesApiError, serviceAccountConnection } from './api.ts';

const node = z.object({
  status: z.object({
    addresses: z.array(z.object({ type: z.string(), address: z.string() })),
    daemonEndpoints: z.object({ kubeletEndpoint: z.object({ Port: z.int().min(1).max(65_535) }) }),
  }),
});

/**
 * Answers the proxy path of `configz` without the proxy. The token is sent only to a kubelet with a certificate of the
 * cluster's CA.
 */
export function withDirectKubelets(
  api: KubernetesApi,
  account?: Parameters<typeof serviceAccountConnection>[1],
): KubernetesApi {
  return async (path, signal) => {
    const [, nodePath] = /^(\/api\/v1\/nodes\/[^/]+)\/proxy\/configz$/.exec(path) ?? [];
    if (nodePath === undefined) return api(path, signal);
    const status = node.safeParse(await api(nodePath, signal)).data?.status;
    const host = status?.addresses.find(
      ({ type, address }) => type === 'InternalIP' && isIP(address),
    )?.address;
    if (status === undefined || host === undefined)
      throw new KubernetesApiError('the node has no internal IP address or kubelet port');
    const port = String(status.daemonEndpoints.kubeletEndpoint.Port);
    const kubelet = apiOver({
      ...serviceAccountConnection({ KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port }, account),
      place: 'the kubelet',
      whenUnreachable: `allow egress to port ${port} of the nodes, and have the cluster's CA sign their certificates (serverTLSBootstrap)`,
    });
    return kubelet('/configz', signal);
  };
}
