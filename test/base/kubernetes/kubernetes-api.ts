import { type KubernetesApi, serviceAccountApi } from '../../../src/base/kubernetes/api.ts';
import { folderWith } from '../../show/service/api/access/web-config-files.ts';
import { createAuthority, issueCertificate } from '../prometheus/certificates.ts';
import { type Answerer, startWireServer, type WireServer } from '../prometheus/wire-server.ts';

export const token = 'eyJhbGciOiJSUzI1NiJ9.claims-of-the-pod.signature';
const authority = await createAuthority('CA');
export const otherAuthority = await createAuthority('Other CA');
const loopback = await issueCertificate('127.0.0.1', authority);

export interface Api {
  readonly api: KubernetesApi;
  readonly wire: WireServer;
  /** Files of the service account. */
  readonly folder: string;
}

/** Starts a Kubernetes API with TLS and a service account for one test. */
export async function startApi(
  answer: Answerer,
  account: { readonly token?: string; readonly ca?: typeof authority; readonly timeoutMs?: number } = {},
): Promise<Api> {
  const wire = await startWireServer(answer, { key: loopback.private, cert: loopback.cert });
  const folder = folderWith({
    token: `${account.token ?? token}\n`,
    'ca.crt': (account.ca ?? authority).cert,
  });
  const { hostname, port } = new URL(wire.url);
  const environment = { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port };
  return {
    wire,
    folder,
    api: serviceAccountApi(environment, { folder, timeoutMs: account.timeoutMs ?? 30_000 }),
  };
}
