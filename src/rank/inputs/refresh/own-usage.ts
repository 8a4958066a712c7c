import { askSamples, maxObjectsByName, type Question } from '../queries/ask-in-parts.ts';
import { askOfEach, podsCreatedIn, scopeOfName, withoutNames } from '../queries/lifetimes.ts';
import { podUsageSources } from '../queries/usage-sources.ts';
import type { CollectedInputs } from './collect.ts';

/** The last sample of a series counts as current for this long, by the default of Prometheus. */
export const staysCurrentMs = 5 * 60_000;

/**
 * Asks again for the usage of pods that are so new that the last sample of a predecessor would count as theirs.
 * @throws PrometheusError
 */
export async function withOwnUsage<Inputs extends CollectedInputs>(
  inputs: Inputs,
  question: Question,
): Promise<Inputs> {
  const { pod_created: created, pod_usage: usage } = inputs.rows;
  const source = podUsageSources.find(({ metric }) => metric === usage.source?.metric);
  const period = { startMs: question.timeMs - staysCurrentMs, endMs: question.timeMs };
  const pods = podsCreatedIn(period, created.samples, created.keys).slice(0, maxObjectsByName);
  if (source === undefined || pods.length === 0) return inputs;
  const podSamples = await askOfEach(
    pods,
    (pod) => source.query(scopeOfName(question.scope, pod), pod.createdAtMs),
    (query) => askSamples('pod_usage', query, question),
  );
  const samples = withoutNames(pods, usage.samples, usage.keys).concat(podSamples);
  return { ...inputs, rows: { ...inputs.rows, pod_usage: { ...usage, samples } } };
}
