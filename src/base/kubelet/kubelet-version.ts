/**
 * Differences between kubelet versions. All version numbers are in this table.
 *
 * In 1.38, a pod with pod-level resources keeps its containers' requests for other resources, and requests include the
 * memory of resource claims (DRA). Prometheus shows neither. Claims are not counted for OOM scores and limits.
 */

export interface KubeletRules {
  /** Pods whose containers the kernel kills last, in addition to Guaranteed ones (pkg/kubelet/qos/policy.go). */
  readonly sparedByOomKiller: 'critical' | 'node_critical';
  /** Whether imagefs.inodesFree has a default (pkg/kubelet/eviction/defaults_linux.go). */
  readonly hasImagefsInodesDefault: boolean;
  /** Whether a threshold of more than 100% is an error (pkg/kubelet/eviction/helpers.go). */
  readonly refusesOver100Percent: boolean;
  /** Whether a threshold set for allocatableMemory.available is ever met (pkg/kubelet/eviction/api/types.go). */
  readonly watchesAllocatableThreshold: boolean;
  /** Default of memoryThrottlingFactor (pkg/kubelet/apis/config/v1beta1/defaults.go). */
  readonly defaultThrottlingFactor: number | undefined;
  /** Whether memory.high is set for whole pods, and for containers without any memory request or limit. */
  readonly throttlesPods: boolean;
  /** Whether memory.available excludes memory reserved for huge pages (pkg/kubelet/eviction/helpers.go). */
  readonly subtractsHugePages: boolean;
  /** Whether the kubelet supports mergeDefaultEvictionSettings. Older ones ignore it. */
  readonly canMergeDefaults: boolean;
  /** Whether the API server fills in pod-level resources after admission, also without a pod-level limit (pkg/api/pod/util.go). */
  readonly defaultsPodLevelLate: boolean;
  /** Whether `resources: {}` in a pod's spec makes it BestEffort, whatever its containers request (`ComputePodQOS`). */
  readonly isEmptyPodLevelBestEffort: boolean;
  /** Whether a sidecar's own storage limit evicts its pod (pkg/kubelet/eviction/eviction_manager.go). */
  readonly limitsSidecarStorage: boolean;
  /** Whether ranking uses the containers' requests for a resource that the pod level leaves out (pkg/api/v1/resource/helpers.go). */
  readonly fallsBackToContainers: boolean;
  /** Whether ranking adds the memory of resource claims to the request (pkg/api/v1/resource/helpers.go). */
  readonly countsClaimedMemory: boolean;
}

/** Kubernetes 1.20, the oldest version that is tested against the real code. */
export const OLDEST_RULES: KubeletRules = {
  sparedByOomKiller: 'critical',
  hasImagefsInodesDefault: false,
  refusesOver100Percent: false,
  watchesAllocatableThreshold: false,
  defaultThrottlingFactor: 0.9,
  throttlesPods: false,
  subtractsHugePages: false,
  canMergeDefaults: false,
  defaultsPodLevelLate: false,
  isEmptyPodLevelBestEffort: false,
  limitsSidecarStorage: false,
  fallsBackToContainers: false,
  countsClaimedMemory: false,
};

/** Changes by minor version, oldest first. None was backported. */
const CHANGES: readonly (readonly [sinceMinor: number, rules: Partial<KubeletRules>])[] = [
  [21, { refusesOver100Percent: true }], // kubernetes/kubernetes#97321
  [21, { watchesAllocatableThreshold: true }], // #97493
  [22, { sparedByOomKiller: 'node_critical' }], // #99729
  [30, { hasImagefsInodesDefault: true }], // #121834
  [33, { canMergeDefaults: true }], // #127577
  [34, { isEmptyPodLevelBestEffort: true }], // feature gate PodLevelResources
  [37, { isEmptyPodLevelBestEffort: false }], // not tested with 1.35 and 1.36
  [37, { defaultThrottlingFactor: undefined }], // #140007
  [37, { throttlesPods: true }], // #140262
  [37, { subtractsHugePages: true }], // #138127
  [37, { defaultsPodLevelLate: true }], // feature gate PodLevelResourcesFixDefaulting
  [37, { limitsSidecarStorage: true }], // #138462
  [38, { fallsBackToContainers: true, countsClaimedMemory: true }], // as of 1.38.0-rc.0
];

/** The newest version whose source the table was compared with. */
export const NEWEST_MINOR = 38;

/** The rules of the newest stable release. */
export const CURRENT_RULES: KubeletRules = rulesOfMinor(37);

/**
 * The rules of a kubelet version as in `status.nodeInfo.kubeletVersion`: `v1.20.2`, `v1.30.1-eks-036c24b`. Defaults to
 * the newest stable release if the version is unknown.
 */
export function rulesOfKubelet(version: string | undefined): KubeletRules {
  const minor = minorVersion(version);
  return minor === undefined ? CURRENT_RULES : rulesOfMinor(minor);
}

/** `v1.20.2` → 20; undefined if it is not a Kubernetes 1.x version. */
export function minorVersion(version: string | undefined): number | undefined {
  const minor = /^v?1\.(\d{1,3})(?!\d)/.exec(version ?? '')?.[1];
  return minor === undefined ? undefined : Number(minor);
}

/** The API server is at least as new as every kubelet, and usually of the same version as the newest. */
export function rulesOfApiServer(kubeletVersions: readonly (string | undefined)[]): KubeletRules {
  const minors = new Set(kubeletVersions.flatMap((version) => minorVersion(version) ?? []));
  return minors.size === 0 ? CURRENT_RULES : rulesOfMinor(Math.max(...minors));
}

function rulesOfMinor(minor: number): KubeletRules {
  return Object.assign(
    {},
    OLDEST_RULES,
    ...CHANGES.filter(([sinceMinor]) => sinceMinor <= minor).map(([, rules]) => rules),
  );
}
