/** Whether a container that was killed near its limit had stopped growing. */
import { type KillEvidence, nearRatio } from '../../kubelet/kill-cause.ts';
import { maxBy, minBy, oneOf, overRange } from '../../prometheus/promql.ts';
import { askSamples, type Question } from '../ask-in-parts.ts';
import { inCluster, type LabelKeys, series } from '../scope.ts';
import type { KilledAt } from './kill-evidence.ts';

/** A kill may show only after the longest wait for a restart, a step and a scrape. */
const before = '8m';

/** Usage counts only above the request, because the kernel otherwise prefers other containers. @throws PrometheusError */
export async function collectSteadyUsage(
  kill: KilledAt,
  limitBytes: number,
  question: Question,
): Promise<KillEvidence['steadyOverRequestBytes']> {
  const scope = inCluster(question.scope, kill.cluster);
  const { ksm, cadvisor } = scope.labels;
  const own = (keys: LabelKeys): string[] => [
    oneOf(keys.namespace, [kill.namespace]),
    oneOf(keys.pod, [kill.name]),
    oneOf(keys.container, [kill.container]),
  ];
  const usage = series(scope, 'container_memory_working_set_bytes', ...own(cadvisor));
  const request = series(scope, 'kube_pod_container_resource_requests', 'resource="memory"', ...own(ksm));
  const steadyPeak = `max_over_time((${usage} and abs(idelta(${usage}[3m])) < 0.01 * ${usage})[${before}:5s])`;
  const nearLimit = `${steadyPeak} >= 0.99 * max_over_time(${usage}[${before}]) >= ${nearRatio * limitBytes}`;
  // Each run of the container has its own series. Any of them may be the one that was killed.
  const query = minBy([], `${nearLimit} > scalar(${maxBy([], overRange(request, before))})`);
  const timeMs = Math.min(question.timeMs, kill.beforeMs);
  const [sample] = await askSamples('oom_kill_evidence', query, { ...question, timeMs });
  return sample?.value;
}
