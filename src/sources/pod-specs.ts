import { serviceAccountApi } from '../kubernetes/api.ts';
import { listPodSpecs, type PodSpecs } from '../kubernetes/pod-specs.ts';
import { withLiveApi } from './kubernetes.ts';
import type { PrometheusSource, SourceContext } from './source.ts';

/**
 * The pod specs for a command, if the settings ask for them. There are none for a past time, because a pod may have been
 * resized since.
 * @throws KubernetesApiError
 */
export async function readPodSpecs(
  { config, kubectlFlags: flags = [] }: PrometheusSource,
  context: SourceContext,
): Promise<PodSpecs | undefined> {
  const { environment, presentMs } = context;
  if (!config.kubernetesPodSpecs || presentMs !== undefined) return undefined;
  // `helm test` runs a command in the image, which has no kubectl.
  const usesAccount = environment.KUBERNETES_SERVICE_HOST && !environment.KUBECONFIG && flags.length === 0;
  return usesAccount
    ? await listPodSpecs(serviceAccountApi(environment))
    : await withLiveApi(flags, context, listPodSpecs);
}
