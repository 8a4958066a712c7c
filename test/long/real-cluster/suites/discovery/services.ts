import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { service } from '../../../../base/kubernetes/chart-services.ts';
import type { KubernetesApi } from '../../kubernetes-api.ts';

export interface Publisher {
  /** What the API server has sent to the Services. */
  readonly received: readonly IncomingMessage[];
  /** Creates a Service that leads to a server on loopback, or to nothing. */
  publish(object: ReturnType<typeof service>, url?: string): Promise<void>;
}

/** The API server proxies only to the address of a pod. So a relay listens on that of a pod with `hostNetwork`. */
export function createPublisher(api: KubernetesApi, pod: string, ip: string): Publisher {
  const received: IncomingMessage[] = [];
  return {
    received,
    async publish(object, url) {
      const { namespace, name } = object.metadata;
      await api.create(`/api/v1/namespaces/${namespace}/services`, object);
      const endpoints = `/api/v1/namespaces/${namespace}/endpoints`;
      if (url === undefined) return api.create(endpoints, { metadata: { name } });
      const relay = createServer((incoming, response) => {
        received.push(incoming);
        const { method, headers } = incoming;
        const outgoing = request(`${url}${incoming.url}`, { method, headers }, (answer) =>
          answer.pipe(response.writeHead(Number(answer.statusCode), answer.headers)),
        );
        incoming.pipe(outgoing.on('error', () => response.destroy()));
      });
      await once(relay.listen(0, ip).unref(), 'listening');
      const ports = [{ name: object.spec.ports[0]?.name, port: (relay.address() as AddressInfo).port }];
      const addresses = [{ ip, targetRef: { kind: 'Pod', namespace, name: pod } }];
      await api.create(endpoints, { metadata: { name }, subsets: [{ addresses, ports }] });
    },
  };
}
