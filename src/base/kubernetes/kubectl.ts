import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { join } from 'node:path';
import { inScratchFolder, withCleanup } from '../foundation/scratch-folder.ts';
import { sentences } from '../foundation/words.ts';
import { apiOver, type KubernetesApi, KubernetesApiError } from './api.ts';

/** The effect of each missing permission. */
const uses: Readonly<Record<string, string>> = {
  'list pods': 'without it, no pod can be ranked',
  'list nodes': 'without it, no pod can be ranked',
  'get nodes/proxy':
    'without it, usage must come from a Prometheus, and thresholds from --kubelet.memory-threshold',
  'list services': 'without it, a Prometheus must be named',
  'get services': 'without it, --prometheus.service needs a port',
  'list jobs': 'without it, ranks are right, but workloads are shown as Jobs instead of CronJobs',
  'list events': 'without it, evictions of deleted pods are missing',
  'list limitranges': 'without it, their defaults and bounds are not checked',
  'list resourcequotas': 'without it, quotas are not checked',
  'list horizontalpodautoscalers':
    'without it, their minimum is not checked, and their metrics may be unknown',
  'list priorityclasses': 'without it, only the priority classes of existing pods are known',
};

/** A running `kubectl proxy`. */
export interface KubectlProxy {
  readonly api: KubernetesApi;
  readonly socketPath: string;
}

interface KubectlOptions {
  readonly flags: readonly string[];
  readonly environment: NodeJS.ProcessEnv;
  /** Shows login prompts, such as the address to open. */
  readonly show: (text: string) => void;
  /** Timeout of each request after the first. The API server itself waits longer for a kubelet that is down. */
  readonly timeoutMs?: number;
}

/** kubectl's log lines, which repeat its responses. */
const logLine = /^(?:[EIW]\d{4}|\d{4}\/\d\d\/\d\d) /;

/**
 * Runs `kubectl proxy` during `use`, so all login methods of kubectl work. Only this user can open its socket, and it
 * rejects all methods except GET.
 */
export function withKubectl<T>(
  options: KubectlOptions,
  use: (api: KubernetesApi, socketPath: string) => Promise<T>,
): Promise<T> {
  return inScratchFolder((folder) => withProxy(join(folder, 'api'), options, use));
}

async function withProxy<T>(
  socketPath: string,
  options: KubectlOptions,
  use: (api: KubernetesApi, socketPath: string) => Promise<T>,
  /** A server whose URL has a path, such as Rancher, needs this flag. kubectl supports it since 1.23. */
  pathFlags: readonly string[] = ['--append-server-path'],
): Promise<T> {
  const { flags, environment, show, timeoutMs = 10_000 } = options;
  const words = ['proxy', `--unix-socket=${socketPath}`, '--reject-methods=^[^G]', ...pathFlags, ...flags];
  const proxy = spawn('kubectl', words, { env: environment, stdio: ['inherit', 'pipe', 'pipe'] });
  let isReady = false;
  let complaint = '';
  let hasShown = false;
  proxy.stderr.setEncoding('utf8').on('data', (text: string) => {
    // kubectl may prompt for a login. Errors that end it are thrown below.
    if (!isReady && (complaint !== '' || /^error\b/i.test(text))) complaint += text;
    else if (!logLine.test(text)) {
      hasShown = true;
      show(text);
    }
  });
  const run = async (): Promise<T> => {
    await Promise.race([
      once(proxy.stdout, 'data'),
      once(proxy, 'close').then(() => {
        throw new KubernetesApiError(
          `kubectl: ${complaint.trim().replace(/^error: /i, '') || (hasShown ? 'exited after the message above' : 'exited without a message')}`,
        );
      }),
    ]);
    isReady = true;
    return await use(apiOfProxy(socketPath, timeoutMs), socketPath);
  };
  try {
    return await withCleanup(() => proxy.kill(), run);
  } catch (error) {
    if (complaint.includes(`unknown flag: ${pathFlags[0]}`))
      return await withProxy(socketPath, options, use, []);
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    throw new KubernetesApiError('kubectl is not in the PATH, but is needed to access the cluster', {
      remedy: 'install it, or use --prometheus.url or --snapshot without any --kubernetes option',
    });
  }
}

function apiOfProxy(socketPath: string, timeoutMs: number): KubernetesApi {
  return apiOver({
    place: 'the Kubernetes API',
    timeoutMs,
    loginMs: 900_000,
    whenUnreachable: 'try kubectl get nodes, or pass --prometheus.url',
    showsMessage: true,
    remedyFor: (status, permission, why) => {
      if (why.includes('dial tcp 127.0.0.1:8080'))
        return 'kubectl found no kubeconfig; set --kubeconfig, or pass --prometheus.url';
      if (status === 401) return 'log in again, for example with kubectl get nodes';
      if (status !== 403) return undefined;
      return sentences(`you need permission to ${permission}`, uses[permission]).join('; ');
    },
    open: async (path, signal) => request({ socketPath, path, signal }),
  });
}
