/** Which pods a ResourceQuota counts (pkg/quota/v1/evaluator/core/pods.go). */

import type { QosClass } from '../kubelet/qos.ts';
import type { QuotaScope } from './namespace-policies.ts';

export interface ScopedPod {
  readonly qosClass: QosClass | undefined;
  /** Undefined = none, and null = unknown. */
  readonly priorityClass: string | undefined | null;
  /** It has `activeDeadlineSeconds`. Undefined = unknown. */
  readonly hasDeadline: boolean | undefined;
}

function matchesScope(pod: ScopedPod, { scopeName, operator, values }: QuotaScope): boolean | undefined {
  switch (scopeName) {
    case 'Terminating':
    case 'NotTerminating':
      return pod.hasDeadline === undefined ? undefined : pod.hasDeadline === (scopeName === 'Terminating');
    case 'BestEffort':
    case 'NotBestEffort':
      return pod.qosClass && (pod.qosClass === 'BestEffort') === (scopeName === 'BestEffort');
    case 'PriorityClass': {
      if (pod.priorityClass === null) return undefined;
      const isListed = operator.endsWith('In') ? values.includes(pod.priorityClass ?? '') : true;
      return (Boolean(pod.priorityClass) && isListed) === (operator === 'In' || operator === 'Exists');
    }
    case 'VolumeAttributesClass':
      return false;
    default:
      return undefined;
  }
}

/** Undefined = unknown. */
export function isInScope(
  pod: ScopedPod,
  { scopes }: { readonly scopes: readonly QuotaScope[] },
): boolean | undefined {
  const matches = scopes.map((scope) => matchesScope(pod, scope));
  if (matches.includes(false)) return false;
  return matches.includes(undefined) ? undefined : true;
}
