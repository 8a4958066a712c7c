import { askSamples, type Question } from './ask-in-parts.ts';
import { series } from './scope.ts';

/**
 * Whether the store has a limit of any container. Without one, a collector may drop them all, so a missing limit proves nothing.
 * @throws PrometheusError
 */
export async function hasAnyLimit(id: string, question: Question): Promise<boolean> {
  const query = `group(${series(question.scope, 'kube_pod_container_resource_limits')})`;
  return (await askSamples(id, query, question)).length > 0;
}
