import { serviceAccountApi } from '../kubernetes/api.ts';
import { withKubectl } from '../kubernetes/kubectl.ts';
import { listPodSpecs, type PodSpecs } from '../kubernetes/pod-specs.ts';
import type { PrometheusSource, SourceContext } from './source.ts';

/**
 * The pod specs for a command, if the settings ask for them. There are none for a past time, because a pod may have been
 * resized since.
 * @throws KubernetesApiError
 */
export async function readPodSpecs(
  { config, kubectlFlags: flags = [] }: PrometheusSource,
  { environment, prompt, presentMs }: SourceContext,
): Promise<PodSpecs | undefined> {
  if (!config.kubernetesPodSpecs || presentMs !== undefined) return undefined;
  // `helm test` runs a command in the image, which has no kubectl.
  const usesAccount = environment.KUBERNETES_SERVICE_HOST && !environment.KUBECONFIG && flags.length === 0;
  return usesAccount
    ? await listPodSpecs(serviceAccountApi(environment))
    : await withKubectl({ flags, environment, show: prompt }, listPodSpecs);
}
