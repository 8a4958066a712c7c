/**
 * A Deployment rolls a new template out at once, but a job's pods show it only in the next run. Until then, advice from the last
 * run would overwrite what its owner has just set.
 */

import type { WorkloadTemplate } from '../../base/kubernetes/workload-templates.ts';
import type { TemplateSpec } from '../../rank/ledger/ledger.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { isSameAmount, memoryOf } from './memory-amount.ts';

/** Whether a change of the workload's template can be missing from its pods for long. */
export function startsPodsLater({
  workload,
  replicas,
}: Pick<WorkloadSummary, 'workload' | 'replicas'>): boolean {
  return workload.kind === 'CronJob' || replicas === 0;
}

/**
 * An amount that the template lacks is no difference, because a LimitRange may have added it to the pod.
 * @param areLimitsKnown false if a container without a known limit may have had one.
 */
export function hasOtherAmounts(
  template: WorkloadTemplate | undefined,
  last: TemplateSpec | undefined,
  areLimitsKnown: boolean,
): boolean {
  return (last?.containers ?? []).some(
    ({ name, requestBytes = 0, limitBytes = areLimitsKnown ? 0 : undefined }) => {
      const { requests, limits } = template?.resources?.get(name) ?? {};
      const [request, limit] = [memoryOf(requests) ?? memoryOf(limits), memoryOf(limits)];
      return differ(request, requestBytes) || differ(limit, limitBytes);
    },
  );
}

function differ(bytes: number | undefined, lastBytes: number | undefined): boolean {
  return bytes !== undefined && lastBytes !== undefined && !isSameAmount(bytes, lastBytes);
}
