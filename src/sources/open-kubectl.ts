import { type KubectlProxy, withKubectl } from '../base/kubernetes/kubectl.ts';
import type { SourceContext } from './source.ts';

/** Starts the command's kubectl, unless it is running. @throws KubernetesApiError */
export function openKubectl(
  flags: readonly string[],
  { kubectl, environment, prompt }: SourceContext,
): Promise<KubectlProxy> {
  return kubectl.open(JSON.stringify(flags), (use) =>
    withKubectl({ flags, environment, show: prompt }, (api, socketPath) => use({ api, socketPath })),
  );
}
