import { z } from 'zod';
import { type KubernetesApi, KubernetesApiError } from '../../base/kubernetes/api.ts';
import { pagesOf } from '../../base/kubernetes/live-cluster.ts';
import { PrometheusError } from '../../base/prometheus/failures.ts';
import { groupBy } from '../../base/prometheus/promql.ts';
import { askSamples } from '../../rank/inputs/queries/ask-in-parts.ts';
import { series } from '../../rank/inputs/queries/scope.ts';
import { withPrometheus } from '../backend.ts';
import { withLiveApi } from '../kubernetes.ts';
import type { PrometheusSource, Source, SourceContext } from '../source.ts';

/** The namespaces that exist, including empty ones. Undefined if they can't be listed, such as without the permission. */
export async function readNamespaces(
  source: Extract<Source, { kind: 'live' | 'prometheus' }>,
  context: SourceContext,
): Promise<readonly string[] | undefined> {
  try {
    return await (source.kind === 'live'
      ? withLiveApi(source.flags, context, fromApi)
      : fromPrometheus(source, context));
  } catch (error) {
    if (error instanceof KubernetesApiError || error instanceof PrometheusError) return undefined;
    throw error;
  }
}

const namespaceList = z.object({ items: z.array(z.object({ metadata: z.object({ name: z.string() }) })) });

async function fromApi(api: KubernetesApi): Promise<readonly string[] | undefined> {
  const names: string[] = [];
  for await (const page of pagesOf(api, '/api/v1/namespaces')) {
    const { data } = namespaceList.safeParse(page);
    if (data === undefined) return undefined;
    names.push(...data.items.map(({ metadata }) => metadata.name));
  }
  return names;
}

function fromPrometheus(source: PrometheusSource, context: SourceContext): Promise<readonly string[]> {
  return withPrometheus(source, context, async (backend) => {
    const label = backend.scope.labels.ksm.namespace;
    const query = ['kube_namespace_status_phase', 'kube_pod_info']
      .map((metric) => groupBy([label], series(backend.scope, metric)))
      .join(' or ');
    const samples = await askSamples('namespaces', query, { ...backend, timeMs: context.clock() });
    return samples.flatMap(({ labels }) => labels[label] ?? []);
  });
}
