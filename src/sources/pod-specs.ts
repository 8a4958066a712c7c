import { type KubernetesApi, serviceAccountApi } from '../base/kubernetes/api.ts';
import { listPodSpecs, type PodSpecs } from '../base/kubernetes/pod-specs.ts';
import { withLiveApi } from './kubernetes.ts';
import type { PrometheusSource, SourceContext } from './source.ts';

/**
 * The pod specs for a command, if the settings ask for them. There are none for a past time, because a pod may have been
 * resized since.
 * @throws KubernetesApiError
 */
export async function readPodSpecs(
  source: PrometheusSource,
  context: SourceContext,
): Promise<PodSpecs | undefined> {
  if (source.podSpecs !== undefined) return source.podSpecs;
  if (!source.config.kubernetesPodSpecs || context.presentMs !== undefined) return undefined;
  return await withClusterApi(source, context, listPodSpecs);
}

/** Runs `read` with the API of the cluster that a Prometheus watches. @throws KubernetesApiError */
export function withClusterApi<Result>(
  { kubectlFlags: flags = [] }: PrometheusSource,
  context: SourceContext,
  read: (api: KubernetesApi) => Promise<Result>,
): Promise<Result> {
  const { environment } = context;
  // `helm test` runs a command in the image, which has no kubectl.
  const usesAccount = environment.KUBERNETES_SERVICE_HOST && !environment.KUBECONFIG && flags.length === 0;
  return usesAccount ? read(serviceAccountApi(environment)) : withLiveApi(flags, context, read);
}
