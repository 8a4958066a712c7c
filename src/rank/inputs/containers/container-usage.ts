import { maxBy } from '../../../base/prometheus/promql.ts';
import { askSamples, type Question } from '../queries/ask-in-parts.ts';
import { scopeOfName } from '../queries/lifetimes.ts';
import { containerSeries, sampledSince } from '../queries/usage-sources.ts';

interface MeasuredPod {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly createdAtMs?: number | undefined;
}

/** The working set of a pod's containers, by name. @throws PrometheusError */
export async function collectContainerUsage(
  pod: MeasuredPod,
  question: Question,
): Promise<ReadonlyMap<string, number>> {
  const keys = question.scope.labels.cadvisor;
  const podSeries = sampledSince(containerSeries(scopeOfName(question.scope, pod)), pod.createdAtMs);
  const samples = await askSamples('container_usage', maxBy([keys.container], podSeries), question);
  return new Map(samples.map(({ labels, value }) => [labels[keys.container] ?? '', value]));
}
