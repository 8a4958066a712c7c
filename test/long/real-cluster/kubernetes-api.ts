import { Agent, type AgentOptions } from 'node:https';
import axios, { type AxiosInstance } from 'axios';

export interface PodObject {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly status: {
    readonly phase: string;
    readonly reason?: string;
    readonly message?: string;
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly containerStatuses?: readonly ContainerStatus[];
  };
}

interface ContainerStatus {
  readonly ready: boolean;
  readonly restartCount: number;
  readonly state: { readonly waiting?: { readonly reason: string }; readonly running?: object };
}

export interface KubernetesApi {
  get<T>(path: string): Promise<T>;
  create(path: string, object: object): Promise<void>;
  /** A strategic merge patch. */
  patch(path: string, patch: object): Promise<void>;
  remove(path: string): Promise<void>;
}

export interface ApiAccess {
  readonly server: string;
  readonly tls: AgentOptions;
  readonly token?: string;
}

export function kubernetesApi({ server, tls, token }: ApiAccess): KubernetesApi {
  const client: AxiosInstance = axios.create({
    baseURL: server,
    httpsAgent: new Agent({ ...tls, keepAlive: true }),
    headers: token === undefined ? {} : { Authorization: `Bearer ${token}` },
    proxy: false,
    timeout: 90_000,
  });
  // The API server explains errors in the body of its response.
  client.interceptors.response.use(undefined, (error: unknown) => {
    if (!axios.isAxiosError(error)) throw error;
    throw new Error(
      `${error.config?.method} ${error.config?.url}: ${JSON.stringify(error.response?.data) ?? error.message}`,
    );
  });
  return {
    get: async <T>(path: string) => (await client.get<T>(path)).data,
    create: async (path, object) => {
      await client.post(path, object);
    },
    patch: async (path, patch) => {
      await client.patch(path, patch, {
        headers: { 'Content-Type': 'application/strategic-merge-patch+json' },
      });
    },
    remove: async (path) => {
      await client.delete(path, { data: { gracePeriodSeconds: 0 } });
    },
  };
}
