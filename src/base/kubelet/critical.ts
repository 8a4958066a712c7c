/** `scheduling.SystemCriticalPriority` in pkg/apis/scheduling/types.go: system-cluster-critical and above. */
export const SYSTEM_CRITICAL_PRIORITY = 2_000_000_000;

/** `scheduling.SystemNodeCritical`. */
const SYSTEM_NODE_CRITICAL = 'system-node-critical';

/** `file` or `http` for static pods, `api` for others (pkg/kubelet/types/pod_update.go). */
const SOURCE_ANNOTATION = 'kubernetes.io/config.source';
const API_SOURCE = 'api';
/** Marks the mirror pod of a static pod in the API server. The value may be empty. */
const MIRROR_ANNOTATION = 'kubernetes.io/config.mirror';

export interface CriticalityFacts {
  readonly annotations?: Readonly<Record<string, string | undefined>> | undefined;
  readonly isStatic?: boolean | undefined;
  readonly priority?: number | undefined;
  /** spec.priorityClassName */
  readonly priorityClass?: string | undefined;
}

/**
 * Static, mirror or critical by priority (`IsCriticalPod` in pkg/kubelet/types/pod_update.go). Such a pod is never evicted.
 */
export function isCriticalPod({
  annotations = {},
  isStatic = false,
  priority = 0,
}: CriticalityFacts): boolean {
  const source = annotations[SOURCE_ANNOTATION];
  return (
    isStatic ||
    (source !== undefined && source !== API_SOURCE) ||
    annotations[MIRROR_ANNOTATION] !== undefined ||
    priority >= SYSTEM_CRITICAL_PRIORITY
  );
}

/**
 * A critical pod of the class system-node-critical (`IsNodeCriticalPod` in pkg/kubelet/types/pod_update.go). Without the
 * class, even a static pod is not node-critical.
 */
export function isNodeCriticalPod(facts: CriticalityFacts): boolean {
  return facts.priorityClass === SYSTEM_NODE_CRITICAL && isCriticalPod(facts);
}
