import { labelMatcher, maxBy } from '../prometheus/promql.ts';
import { askSamples, type Question } from './ask-in-parts.ts';
import { inCluster, narrow } from './scope.ts';
import { containerSeries } from './usage-sources.ts';

interface PodName {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
}

/** The working set of a pod's containers, by name. @throws PrometheusError */
export async function collectContainerUsage(
  { cluster, namespace, name }: PodName,
  question: Question,
): Promise<ReadonlyMap<string, number>> {
  const keys = question.scope.labels.cadvisor;
  const ofPod = narrow(inCluster(question.scope, cluster), [
    labelMatcher(keys.namespace, '=', namespace),
    labelMatcher(keys.pod, '=', name),
  ]);
  const samples = await askSamples(
    'container_usage',
    maxBy([keys.container], containerSeries(ofPod)),
    question,
  );
  return new Map(samples.map(({ labels, value }) => [labels[keys.container] ?? '', value]));
}
