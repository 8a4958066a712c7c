/** Values of the PriorityClasses that the test creates. */
export const priorityClasses = { lowest: -1000, low: -100, mid: 500, high: 1000, top: 100_000 } as const;

type PriorityClass = keyof typeof priorityClasses | 'system-cluster-critical' | 'system-node-critical';

/** All amounts of memory are in MiB. */
export interface PodRow {
  readonly name: string;
  readonly use: number;
  /** Default: no request, which makes the pod BestEffort. */
  readonly request?: number;
  readonly priority?: PriorityClass;
  readonly isGuaranteed?: true;
  /** More containers. */
  readonly more?: readonly { readonly use: number; readonly request: number }[];
  /** An init container that ends before the others start. */
  readonly init?: { readonly use: number; readonly request: number };
  /** RuntimeClass overhead. */
  readonly overhead?: number;
  /** A file that the pod keeps reading. With `hostPath`, it outlives the pod. */
  readonly cache?: { readonly size: number; readonly volume: 'emptyDir' | 'hostPath' | 'memory' };
  /** It starts after the init container. */
  readonly sidecar?: { readonly use: number; readonly request: number };
  /** Pod-level requests, as in a manifest. */
  readonly podRequests?: Readonly<Record<string, string>>;
  /** The request after an in-place resize. */
  readonly resizeTo?: number;
  /** On SIGTERM. After an eviction, the pod's phase is then Succeeded. */
  readonly exitsWithZero?: true;
  readonly controller?: 'Deployment' | 'StatefulSet' | 'DaemonSet';
  /** True if the scheduler places it, as it does all pods of a controller. */
  readonly isScheduled?: true;
  readonly isStatic?: true;
  /** Default: running. */
  readonly state?: 'crashing' | 'without image' | 'initializing';
}

/** What else happens during one eviction. */
export interface Disruption {
  /** Arguments of kubectl. NODE stands for the name of the node. */
  readonly kubectl?: string;
  readonly create?: PodRow;
  /** Number of running pods afterwards. */
  readonly running: number;
}

export interface Scenario {
  /** Also the name of the node that it runs on. */
  readonly name: string;
  /** Sentence for the proof. */
  readonly shows: string;
  readonly pods: readonly PodRow[];
  /** The pod whose memory grows; default: a process outside the pods. */
  readonly growing?: string;
  /** Extra fields of the KubeletConfiguration. */
  readonly kubelet?: Readonly<Record<string, unknown>>;
  /** True if the kubelet notices the end of a grace period only at its next check. */
  readonly reactsSlowly?: true;
  /** Why distances are expected to be wrong. The order must still be right. */
  readonly distancesDiffer?: string;
  /** The test causes one eviction for each. Default: it continues until no pod can be evicted. */
  readonly disruptions?: readonly Disruption[];
  /** True if the node is deleted afterwards, as an autoscaler does. */
  readonly isDeleted?: true;
}

export const nodeMib = 2048;
export const thresholdMib = 200;

export const scenarios: readonly Scenario[] = [
  // First, because the crash loop takes minutes.
  {
    name: 'not-running',
    shows: 'Pods without a running container are evicted first.',
    pods: [
      { name: 'crashing', use: 0, state: 'crashing' },
      { name: 'no-image', use: 0, request: 150, priority: 'high', state: 'without image' },
      { name: 'besteffort', use: 125 },
      { name: 'within', use: 150, request: 200 },
      { name: 'initializing', use: 150, request: 250, state: 'initializing' },
    ],
  },
  {
    name: 'controllers',
    shows: 'A StatefulSet’s pod returns with the same name, and a DaemonSet’s pod with another one.',
    pods: [
      { name: 'db', use: 250, request: 50, controller: 'StatefulSet', exitsWithZero: true },
      { name: 'agent', use: 150, request: 50, controller: 'DaemonSet' },
      { name: 'within', use: 100, request: 200 },
    ],
    disruptions: [
      { running: 3 },
      { kubectl: 'set resources statefulset/db --requests=memory=300Mi', running: 3 },
      { running: 3 },
      { running: 3 },
    ],
  },
  {
    name: 'rollout',
    shows: 'A StatefulSet, a Deployment and a DaemonSet are rolled out while other pods are evicted.',
    pods: [
      { name: 'filler', use: 300, exitsWithZero: true },
      { name: 'worker', use: 250, request: 50, controller: 'Deployment', exitsWithZero: true },
      { name: 'db', use: 150, request: 50, controller: 'StatefulSet' },
      { name: 'web', use: 100, request: 50, controller: 'Deployment', exitsWithZero: true },
      { name: 'agent', use: 75, request: 50, controller: 'DaemonSet' },
    ],
    disruptions: [
      { kubectl: 'rollout restart statefulset/db', running: 4 },
      { kubectl: 'rollout restart deployment/web', running: 4 },
      { kubectl: 'rollout restart daemonset/agent', running: 4 },
    ],
  },
  {
    name: 'preemption',
    shows: 'The scheduler preempts one pod while the kubelet evicts another.',
    pods: [
      { name: 'cache', use: 250, request: 50, controller: 'StatefulSet' },
      { name: 'preempted', use: 100, request: 1000, priority: 'lowest', exitsWithZero: true },
      { name: 'within', use: 100, request: 200 },
    ],
    disruptions: [
      { create: { name: 'urgent', use: 100, request: 1000, priority: 'top', isScheduled: true }, running: 3 },
    ],
  },
  {
    name: 'drain',
    shows: 'The node is drained during the second eviction, and then deleted.',
    pods: [
      { name: 'filler', use: 300 },
      { name: 'worker', use: 250, request: 50, controller: 'Deployment' },
      { name: 'web', use: 100, request: 50, controller: 'Deployment', exitsWithZero: true },
      { name: 'db', use: 100, request: 200, controller: 'StatefulSet' },
    ],
    disruptions: [
      { running: 3 },
      { kubectl: 'drain NODE --force --delete-emptydir-data --timeout=3m', running: 0 },
    ],
    isDeleted: true,
  },
  {
    name: 'pod-level',
    shows: 'Pod-level requests replace those of the containers, even if they name only CPU.',
    pods: [
      { name: 'only-cpu', use: 160, request: 200, podRequests: { cpu: '10m' }, exitsWithZero: true },
      { name: 'over', use: 180, podRequests: { memory: '100Mi' }, exitsWithZero: true },
      { name: 'plain-over', use: 130, request: 100 },
      { name: 'within', use: 150, podRequests: { memory: '300Mi' } },
      { name: 'both', use: 200, request: 50, podRequests: { memory: '400Mi' }, exitsWithZero: true },
    ],
  },
  {
    name: 'resize',
    shows: 'A resized request counts once the kubelet accepts it. A memory-backed emptyDir counts as usage.',
    pods: [
      { name: 'infeasible', use: 220, request: 100, resizeTo: 9000, exitsWithZero: true },
      { name: 'down', use: 150, request: 300, resizeTo: 80 },
      { name: 'shm', use: 100, request: 150, cache: { size: 80, volume: 'memory' } },
      { name: 'plain-within', use: 100, request: 150, exitsWithZero: true },
      { name: 'up', use: 200, request: 50, resizeTo: 400, exitsWithZero: true },
    ],
  },
  {
    name: 'sidecars',
    shows: 'A sidecar’s request is added to the containers’, but not to that of an earlier init container.',
    pods: [
      { name: 'side-over', use: 100, request: 100, sidecar: { use: 150, request: 50 }, exitsWithZero: true },
      {
        name: 'init-then-side',
        use: 160,
        request: 50,
        init: { use: 25, request: 200 },
        sidecar: { use: 100, request: 100 },
      },
      { name: 'plain-over', use: 130, request: 100, exitsWithZero: true },
      {
        name: 'side-within',
        use: 150,
        request: 100,
        sidecar: { use: 50, request: 200 },
        exitsWithZero: true,
      },
    ],
  },
  {
    name: 'mixed',
    shows: 'Neither the QoS class nor the excess alone decides.',
    pods: [
      { name: 'log-shipper', use: 150, exitsWithZero: true },
      { name: 'ingress', use: 250, request: 128, priority: 'high' },
      { name: 'batch', use: 275, request: 350, priority: 'low' },
      { name: 'api', use: 225, exitsWithZero: true, request: 256, isGuaranteed: true },
      { name: 'agent', use: 150, request: 192, priority: 'mid' },
      { name: 'redis', use: 270, request: 300, priority: 'high' },
    ],
  },
  {
    name: 'guaranteed-first',
    shows: 'A Guaranteed pod of low priority is evicted before Burstable pods below their request.',
    pods: [
      { name: 'besteffort-top', use: 100, priority: 'top' },
      { name: 'guaranteed-low', use: 150, request: 200, isGuaranteed: true, priority: 'low' },
      { name: 'burstable-near', use: 185, request: 200 },
      { name: 'burstable-far', use: 150, request: 400 },
      { name: 'guaranteed-high', use: 240, request: 256, isGuaranteed: true, priority: 'high' },
    ],
  },
  {
    name: 'page-cache',
    shows: 'Active page cache counts as usage.',
    pods: [
      { name: 'cached', use: 50, request: 100, cache: { size: 300, volume: 'emptyDir' } },
      { name: 'anonymous', use: 300, request: 100 },
      { name: 'small', use: 130, request: 100 },
      { name: 'within', use: 150, request: 200 },
    ],
  },
  {
    name: 'page-cache-stays',
    shows: 'Page cache of a file that outlives its pod is not freed by the eviction.',
    pods: [
      { name: 'cached', use: 50, request: 100, cache: { size: 300, volume: 'hostPath' } },
      { name: 'anonymous', use: 250, request: 100 },
      { name: 'small', use: 130, request: 100 },
      { name: 'within', use: 150, request: 200 },
    ],
  },
  {
    name: 'several-containers',
    shows: 'Requests of several containers, of an init container, and RuntimeClass overhead.',
    pods: [
      { name: 'several-over', use: 150, request: 250, more: [{ use: 225, request: 50 }] },
      { name: 'without-init', use: 100, request: 50 },
      { name: 'overhead', use: 180, request: 100, overhead: 100 },
      { name: 'several', use: 150, request: 50, more: [{ use: 75, request: 250 }] },
      { name: 'with-init', use: 200, request: 50, init: { use: 25, request: 300 } },
      { name: 'plain', use: 130, request: 256 },
    ],
  },
  {
    name: 'protected',
    shows: 'Static pods and pods of the system’s priority classes are never evicted.',
    pods: [
      { name: 'static', use: 250, isStatic: true },
      { name: 'critical', use: 250, priority: 'system-cluster-critical' },
      { name: 'small-besteffort', use: 75 },
      { name: 'over', use: 200, request: 150 },
      { name: 'within', use: 150, request: 200, priority: 'low' },
    ],
  },
  {
    name: 'one-grows',
    shows: 'A pod that grows past its request moves forward in the order.',
    growing: 'grower',
    pods: [
      { name: 'grower', use: 150, request: 500, priority: 'high' },
      { name: 'besteffort', use: 125 },
      { name: 'within-low', use: 200, request: 250, priority: 'low' },
      { name: 'within', use: 200, request: 250 },
      { name: 'over-top', use: 175, request: 150, priority: 'top' },
    ],
  },
  {
    name: 'reserved',
    shows: 'With memory reserved for the system, the pods’ own limit is reached before the node’s.',
    growing: 'grower',
    kubelet: { systemReserved: { memory: '400Mi' } },
    pods: [
      { name: 'grower', use: 150, priority: 'system-node-critical' },
      { name: 'besteffort', use: 125 },
      { name: 'over-high', use: 175, exitsWithZero: true, request: 150, priority: 'high' },
      { name: 'within', use: 200, request: 250 },
    ],
  },
  {
    name: 'soft-threshold',
    shows: 'A soft threshold evicts in the same order after its grace period.',
    kubelet: {
      evictionHard: { 'memory.available': '50Mi' },
      evictionSoft: { 'memory.available': `${thresholdMib}Mi` },
      evictionSoftGracePeriod: { 'memory.available': '2s' },
      evictionMaxPodGracePeriod: 1,
    },
    reactsSlowly: true,
    pods: [
      { name: 'besteffort', use: 150 },
      { name: 'over', use: 250, request: 100, priority: 'high' },
      { name: 'within', use: 200, request: 300, priority: 'low' },
    ],
  },
  {
    name: 'minimum-reclaim',
    shows: 'With a minimum reclaim, one crossing of the threshold may evict several pods.',
    kubelet: { evictionMinimumReclaim: { 'memory.available': '150Mi' } },
    distancesDiffer:
      'Later pods are evicted up to 150 MiB earlier if memory grows fast, so their distances are not compared.',
    pods: [
      { name: 'besteffort', use: 75 },
      { name: 'over', use: 250, request: 150 },
      { name: 'within-low', use: 150, request: 200, priority: 'low' },
      { name: 'within', use: 200, request: 300 },
    ],
  },
];
