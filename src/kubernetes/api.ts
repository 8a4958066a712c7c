import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { ClientRequest, IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { EvictrankError } from '../foundation/errors.ts';

/** Sends a GET request for a path, such as `/api/v1/nodes`, and returns the JSON. @throws KubernetesApiError */
export type KubernetesApi = (path: string, signal?: AbortSignal) => Promise<unknown>;

/** Never contains the token. */
export class KubernetesApiError extends EvictrankError {
  override readonly name = 'KubernetesApiError';
}

/** Mount path of a pod's service account (kubernetes/kubernetes `staging/src/k8s.io/client-go/rest/config.go`). */
const serviceAccountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

export interface Connection {
  readonly place: string;
  readonly timeoutMs: number;
  /** Timeout of the first request, because the user may have to log in. */
  readonly loginMs?: number;
  readonly open: (path: string, signal: AbortSignal) => Promise<ClientRequest>;
  readonly whenUnreachable: string;
  /** `permission` looks like `get nodes/proxy`. */
  readonly remedyFor: (status: number, permission: string, why: string) => string | undefined;
  /** True: errors include the server's message. Not for the service, because the message may contain the token. */
  readonly showsMessage?: true;
}

export function apiOver(connection: Connection): KubernetesApi {
  const { place, timeoutMs, open, whenUnreachable, showsMessage = false } = connection;
  let limitMs = connection.loginMs ?? timeoutMs;
  return async (path, signal) => {
    const timeout = AbortSignal.timeout(limitMs);
    const until = signal === undefined ? timeout : AbortSignal.any([timeout, signal]);
    let answer: Awaited<ReturnType<typeof answerOf>>;
    try {
      answer = await answerOf(await open(path, until), showsMessage);
      limitMs = timeoutMs;
    } catch (error) {
      if (error instanceof KubernetesApiError) throw error;
      const why = timeout.aborted ? `no answer within ${limitMs / 1000} s` : codeOf(error);
      throw new KubernetesApiError(`${place} cannot be reached (${why})`, { remedy: whenUnreachable });
    }
    if (answer.status !== 200) throw refusal(answer, path, connection);
    try {
      return JSON.parse(answer.body);
    } catch {
      throw new KubernetesApiError(`${place} did not answer with JSON`);
    }
  };
}

/** The API of the cluster in which this process runs as a pod. */
export function serviceAccountApi(...account: Parameters<typeof serviceAccountConnection>): KubernetesApi {
  return apiOver(serviceAccountConnection(...account));
}

export function serviceAccountConnection(
  environment: Readonly<Record<string, string | undefined>>,
  { folder = serviceAccountFolder, timeoutMs = 5_000 } = {},
): Connection {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = environment;
  const url = `https://${host?.includes(':') ? `[${host}]` : host}:${port}`;
  return {
    place: `the Kubernetes API at ${url}`,
    timeoutMs,
    whenUnreachable: 'allow egress to the API server',
    remedyFor: (status, permission) =>
      ({
        401: 'the service account token was rejected: check that the service account still exists',
        403: `bind the service account to a ClusterRole that allows "${permission}"`,
      })[status],
    async open(path, signal) {
      if (!host || !port) {
        throw new KubernetesApiError('no Kubernetes API to query: this is not a pod', {
          remedy:
            'set --kubernetes.priority-classes=false and --kubernetes.kubelet-thresholds=false and --kubernetes.pod-specs=false',
        });
      }
      // The kubelet rotates the token.
      const [token, ca] = await Promise.all(
        ['token', 'ca.crt'].map((name) => readAccount(`${folder}/${name}`)),
      );
      const headers = { authorization: `Bearer ${token}`, accept: 'application/json' };
      // Requests are rare, so connections are not kept open.
      return request(`${url}${path}`, { ca, signal, headers, agent: false });
    },
  };
}

async function readAccount(path: string): Promise<string> {
  try {
    return (await readFile(path, 'utf8')).trim();
  } catch (error) {
    throw new KubernetesApiError(`the service account file ${path} cannot be read (${codeOf(error)})`, {
      remedy: 'set automountServiceAccountToken: true on the pod',
    });
  }
}

async function answerOf(call: ClientRequest, keepsFailures: boolean) {
  // Later errors also end the body.
  call.on('error', () => undefined);
  call.end();
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  const { statusCode: status = 0 } = response;
  if (status === 200 || keepsFailures) return { status, body: await text(response) };
  call.destroy();
  return { status, body: '' };
}

/** In the words of `kubectl auth can-i`. */
export function permissionFor(path: string): string {
  const verb = path.includes('&watch=true') ? 'watch' : 'list';
  return path.includes('/proxy/') ? 'get nodes/proxy' : `${verb} ${/(\w+)(?:\?|$)/.exec(path)?.[1]}`;
}

export function refusal(
  { status, body }: Awaited<ReturnType<typeof answerOf>>,
  path: string,
  { place, remedyFor }: Connection,
): KubernetesApiError {
  const permission = permissionFor(path);
  // The messages of 4xx responses name the object, so equal failures would have different messages.
  const why = status < 500 || body === '' ? '' : `: ${wordsOf(body)}`;
  const remedy = remedyFor(status, permission, why);
  return new KubernetesApiError(
    `${place} answered ${status} to "${permission}"${why}`,
    remedy === undefined ? {} : { remedy },
  );
}

/** The message of a `Status`, or the whole body. */
function wordsOf(body: string): string {
  const [, message] = /"message":\s*("(?:[^"\\]|\\.)*")/.exec(body) ?? [];
  return (message === undefined ? body : String(JSON.parse(message))).trim().slice(0, 300);
}

/** Only the code, because messages of TLS and HTTP errors may contain request headers. */
export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : 'unknown error';
}
