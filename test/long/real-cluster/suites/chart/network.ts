/** A pod network inside the namespaces of the suite. The restricted Pod Security level forbids `hostNetwork`. */
import { execFileSync } from 'node:child_process';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { obtain } from '../../../../support/tool-cache.ts';
import type { PodNetwork } from '../../node.ts';
import { unpackPackages } from '../../parts/parts.ts';

/** The first address of the service range. The kubelet gives it to pods as that of the API server. */
export const serviceIp = '10.96.0.1';

export async function obtainNetworkPlugins(): Promise<string> {
  const name = 'containernetworking-plugins';
  return join(await obtain(name, (folder) => unpackPackages(folder, name)), 'usr/lib/cni');
}

/** Pods reach the API server and Prometheus at `serviceIp`. There is no kube-proxy and no DNS. */
export function startPodNetwork(programs: string): PodNetwork {
  execFileSync('ip', ['address', 'add', `${serviceIp}/32`, 'dev', 'lo']);
  forward(443, 6443);
  forward(9090, 9090);
  const ipam = { type: 'host-local', subnet: '10.244.0.0/24', routes: [{ dst: '0.0.0.0/0' }] };
  return { programs, plugin: { type: 'ptp', ipam } };
}

function forward(port: number, loopbackPort: number): void {
  createServer((client) => {
    pipeline(client, connect(loopbackPort, '127.0.0.1'), client, () => client.destroy());
  })
    .listen(port, serviceIp)
    .unref();
}
