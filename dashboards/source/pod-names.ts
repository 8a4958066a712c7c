/**
 * cAdvisor knows pods, but not their workloads. Panels therefore select pods by the names that controllers give them, which
 * also finds those that were replaced before evictrank was installed.
 */

import { maxBy, select, sumBy } from '../../src/base/prometheus/promql.ts';
import { everyPod, podNameKey, workloadKey } from '../../src/show/alerts/promql.ts';
import { inStep } from './queries.ts';

/** Random characters lack vowels, so the pods of `api` never match those of `api-gateway`. */
const random = '[b-df-hj-np-tv-xz24-9]';

/** Kinds → what they append to their own name. */
const suffixes = {
  'Deployment|Rollout': `-${random}{6,10}-${random}{5}`,
  StatefulSet: '-[0-9]+',
  'DaemonSet|ReplicaSet': `-${random}{5}`,
  Job: `(?:-[0-9]+)?-${random}{5}`,
  CronJob: `-[0-9]{8,}(?:-[0-9]+)?-${random}{5}`,
} as const;

/** Without roles and groups. Kubernetes shortens longer names in those of pods. */
const plainName = '[a-z0-9.-]{1,46}';

const withId = (vector: string): string => `label_join(${vector}, "id", "/", "workload_kind", "workload")`;

/** For each workload whose pods have regular names, a regular expression in the label `pods`. Its group is the workload. */
export function namePatterns(workloads: string): string {
  return Object.entries(suffixes).reduce(
    (inner, [kind, suffix]) =>
      `label_replace(${inner}, "pods", "($1)${suffix}", "id", "(?:${kind})/(${plainName})")`,
    withId(workloads),
  );
}

/**
 * The name of each pod that evictrank has seen, in the same label.
 * @param range includes the pods that existed within it.
 */
export const podNames = (matchers: string, range?: string): string =>
  `label_replace(${maxBy(`${workloadKey}, pod`, everyPod(matchers, range))}, "pods", "$1", "pod", "(.+)")`;

/** So many names of 63 characters fit three times into the 16 KiB that VictoriaMetrics allows for a query. */
export const maxNames = 75;

/** Those that the variable `patterns` misses. */
export const otherNames = (matchers: string, range?: string): string =>
  podNames(`${matchers},pod!~"\${${'patterns:pipe'}}"`, range);

/** Names that differ only in their random end count as one. Those with the highest values are kept. */
export const fewNames = (names: string, most = maxNames): string =>
  `topk(${most}, ${maxBy('pods', `label_replace(${names}, "pods", "$1.....", "pods", "(.+-|.{58})${random}{5}")`)})`;

/** Matches the pods in a variable of such names. */
export const podsIn = (variable: string): string => `pod=~"\${${variable}:pipe}"`;

const peaks = (...matchers: readonly string[]): string =>
  inStep('max', select('container_memory_working_set_bytes', ...matchers));

/** The highest working set of each pod's cgroup in each step. The pause container has an image. */
export const cgroupPeaks = (matchers: string): string => maxBy(podNameKey, peaks(matchers, 'image=""'));

/** Some collectors drop the cgroups of pods. The sum of the containers' peaks can be higher, because they may not coincide. */
export function podPeaks(matchers: string): string {
  const containers = maxBy(`${podNameKey}, container`, peaks(matchers, 'container!~"|POD"'));
  return `${cgroupPeaks(matchers)} or ${sumBy(podNameKey, containers)}`;
}
