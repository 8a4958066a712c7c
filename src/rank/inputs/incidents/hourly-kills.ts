/**
 * The hours in which a container was certainly OOM-killed, from the highest values of each hour alone. Downsampled data has
 * these, but not the single scrapes that date a kill.
 */
import { oomKilledReason } from '../../../base/kubelet/ending-cause.ts';
import { labelList, labelMatcher, maxBy } from '../../../base/prometheus/promql.ts';
import { labelNames, type QueryScope, series } from '../queries/scope.ts';
import { ofContainer, ofPod } from '../queries/source.ts';

export const containerFamilies = ['kube_pod_container', 'kube_pod_init_container'] as const;
export type ContainerFamily = (typeof containerFamilies)[number];

/**
 * A lower bound on the number of kills in the hour before each step.
 * @param pods matchers that select the pods.
 */
export function hourlyKillsQuery(
  scope: QueryScope,
  family: ContainerFamily,
  pods: readonly string[],
): string {
  const keys = scope.labels.ksm;
  const highest = (metric: string, matcher: string, offset = '', by = ofContainer): string =>
    maxBy(labelNames(keys, by), `max_over_time(${series(scope, metric, matcher, ...pods)}[1h]${offset})`);
  const before = ' offset 1h';
  const [isOom, isOther] = [
    labelMatcher('reason', '=', oomKilledReason),
    labelMatcher('reason', '!=', oomKilledReason),
  ];
  const [restarts, last] = [`${family}_status_restarts_total`, `${family}_status_last_terminated_reason`];
  const ended = `${family}_status_terminated_reason`;
  const isNew = `${highest('kube_pod_created', '', '', ofPod)} > time() - 3600`;
  // Require a restart count from the hour before, or a new pod. Otherwise the termination reason could be arbitrarily old.
  const count = highest(restarts, '');
  const earlier = `(${highest(restarts, '', before)} or 0 * ${count} and on (${labelList(labelNames(keys, ofPod))}) ${isNew})`;
  const onlyKills = `(${count} - ${earlier} > 0) and ${highest(last, isOom)} == 1 unless ${highest(last, isOther)} == 1`;
  const reasons = (offset = ''): string =>
    `(${highest(last, isOom, offset)} == 1 or ${highest(ended, isOom, offset)} == 1)`;
  return `(${onlyKills}) or (${reasons()} and ${earlier} unless ${reasons(before)})`;
}
