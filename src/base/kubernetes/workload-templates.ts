/** What a pod doesn't show about its workload: which containers and amounts the template has, and who owns the workload. */
import { z } from 'zod';
import type { Resources } from '../kubelet/pod-spec.ts';
import type { KubernetesApi } from './api.ts';
import { parseList } from './documents.ts';
import { pagesOf } from './live-cluster.ts';
import { list, resources } from './objects.ts';

export interface WorkloadTemplate {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** The names of the containers, including init containers. */
  readonly containers: readonly string[];
  /** Each container's command line and literal environment variables (`NAME=value`), which may set the size of its heap. */
  readonly settings?: ReadonlyMap<string, string>;
  /** Each container's requests and limits, as the next pod gets them. */
  readonly resources?: ReadonlyMap<string, Resources | undefined>;
  /** Its controller, such as `Prometheus/main`. */
  readonly owner: string | undefined;
}

const named = z.object({ name: z.string() });
const container = named.extend({
  resources,
  command: list(z.string()),
  args: list(z.string()),
  env: list(named.extend({ value: z.string().nullish() })),
});
const withTemplate = z.object({
  template: z.object({ spec: z.object({ containers: list(container), initContainers: list(container) }) }),
});
const schema = z.object({
  metadata: named.extend({
    namespace: z.string(),
    ownerReferences: list(named.extend({ kind: z.string(), controller: z.boolean().nullish() })),
  }),
  spec: z.union([withTemplate, z.object({ jobTemplate: z.object({ spec: withTemplate }) })]),
});

export const templatePaths = {
  Deployment: '/apis/apps/v1/deployments',
  StatefulSet: '/apis/apps/v1/statefulsets',
  DaemonSet: '/apis/apps/v1/daemonsets',
  CronJob: '/apis/batch/v1/cronjobs',
} as const;

/** Lists the workloads of one kind in all namespaces. @throws KubernetesApiError, DocumentError */
export async function listTemplates(
  api: KubernetesApi,
  kind: keyof typeof templatePaths,
): Promise<WorkloadTemplate[]> {
  const path = templatePaths[kind];
  const found: WorkloadTemplate[] = [];
  for await (const page of pagesOf(api, path)) {
    for (const { metadata, spec } of parseList(page, {
      kind,
      path,
      schema,
      command: `kubectl get --raw ${path}`,
    })) {
      const { containers, initContainers } = ('template' in spec ? spec : spec.jobTemplate.spec).template
        .spec;
      const owner = metadata.ownerReferences.find(({ controller }) => controller);
      found.push({
        kind,
        namespace: metadata.namespace,
        name: metadata.name,
        containers: [...containers, ...initContainers].map(({ name }) => name),
        settings: new Map(
          [...containers, ...initContainers].map(({ name, command, args, env }) => [
            name,
            [...command, ...args, ...env.map((one) => `${one.name}=${one.value ?? ''}`)].join(' '),
          ]),
        ),
        resources: new Map([...containers, ...initContainers].map((one) => [one.name, one.resources])),
        owner: owner && `${owner.kind}/${owner.name}`,
      });
    }
  }
  return found;
}
