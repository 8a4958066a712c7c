/** Events that must change no verdict. Add each regression of this kind as a row. */

import { agent, api, broker, cart, etl, web } from './bases.ts';
import { always, type Cluster, isAlive, type Pod, quotaOf, type World, withPods } from './world.ts';

export interface HarmlessEvent {
  readonly name: string;
  /** The memory that it adds or takes, in MiB. Totals and the offer may change by this much. */
  readonly sizeMib?: number;
  readonly hoursLater?: number;
  apply?(world: World): World;
}

interface Replacement {
  readonly at: number;
  readonly isChosen: (pod: Pod) => boolean;
  /** What differs in the new pods, and in those that start later. */
  readonly next?: Partial<Pod>;
  /** What differs in the old pods, such as their end. */
  readonly old?: Partial<Pod>;
}

function replaced(world: World, { at, isChosen, next, old }: Replacement): World {
  const pods = world.pods.flatMap((pod) => {
    if (!isChosen(pod) || pod.until >= at) return pod;
    if (pod.from <= at) return { ...pod, ...next };
    return [
      { ...pod, until: at, ...old },
      { ...pod, from: at, ...next },
    ];
  });
  return { ...world, pods };
}

const of =
  (wanted: Pick<Pod, 'workload'>) =>
  ({ workload }: Pod): boolean =>
    workload === wanted.workload;

/** Each new pod runs next to its old one for three minutes. */
const rolledOut = (world: World, at: number, version: number): World =>
  replaced(world, {
    at,
    isChosen: (pod) => of(api)(pod) || of(web)(pod),
    next: { version },
    old: { until: at - 0.05 },
  });

function otherCluster(name: string, until: number, pod: Omit<Pod, 'node' | 'from' | 'until'>): Cluster {
  const life = { ...always, until };
  return withPods<Cluster>({ name, nodes: [{ name: 'n0', ...life }], pods: [] }, [{ ...pod, ...life }]);
}

function autoscalerOf(target: string, type: string): World['objects'] {
  const labels = { namespace: 'shop', horizontalpodautoscaler: target };
  const info = { scaletargetref_kind: 'Deployment', scaletargetref_name: target };
  const metric = { metric_name: 'memory', metric_target_type: type };
  return [
    [{ __name__: 'kube_horizontalpodautoscaler_info', ...labels, ...info }, 1],
    [{ __name__: 'kube_horizontalpodautoscaler_spec_target_metric', ...labels, ...metric }, 80],
  ];
}

export const events: readonly HarmlessEvent[] = [
  {
    name: 'one more replica',
    sizeMib: cart.request,
    apply: (world) => withPods(world, [{ ...cart, from: 1.5, until: -Infinity }]),
  },
  { name: 'a rollout', apply: (world) => rolledOut(world, 75, 2) },
  { name: 'a rollback', apply: (world) => rolledOut(rolledOut(world, 100, 3), 98, 1) },
  {
    name: 'an upgrade of a DaemonSet',
    apply: (world) =>
      replaced(world, { at: 5.2, isChosen: of(agent), next: { version: 2 }, old: { until: 4.6 } }),
  },
  {
    name: 'blue and green versions',
    apply: (world) => replaced(world, { at: 52, isChosen: of(cart), next: { workload: 'store/cart-green' } }),
  },
  {
    name: 'a replaced node',
    apply(world) {
      const moved = replaced(world, { at: 30, isChosen: ({ node }) => node === 'n1', next: { node: 'new' } });
      const nodes = world.nodes.map((node) => (node.name === 'n1' ? { ...node, until: 29.7 } : node));
      return { ...moved, nodes: [...nodes, { ...always, name: 'new', from: 30.3 }] };
    },
  },
  {
    name: 'a retried run',
    apply(world) {
      const retried = world.pods.find((pod) => of(etl)(pod) && pod.from > 48 && pod.from <= 72) as Pod;
      const at = retried.from - 0.15;
      const old = { hasFailed: true, usage: 100 };
      return replaced(world, { at, isChosen: (pod) => pod === retried, old });
    },
  },
  {
    name: "an operator's restart",
    apply: (world) =>
      replaced(world, {
        at: 3,
        isChosen: (pod) => of(broker)(pod) && isAlive(pod, 3),
        old: { until: 3.1, hasFailed: true },
      }),
  },
  {
    name: 'a neighbor with a similar name',
    sizeMib: 128,
    apply(world) {
      const neighbor = { ...web, workload: 'front/webhook', request: 128, usage: 100 };
      const others = [
        ...world.others,
        otherCluster('sandbox', 48, { ...neighbor, request: 4096, usage: 3500 }),
      ];
      return withPods({ ...world, others }, [{ ...neighbor, ...always }]);
    },
  },
  {
    name: 'a second cluster in the store',
    apply: (world) => ({
      ...world,
      others: [...world.others, otherCluster('staging', -Infinity, { ...api, request: 512, usage: 420 })],
    }),
  },
  {
    name: 'a quota and autoscalers for other pods or amounts',
    apply: (world) => ({
      ...world,
      objects: [
        ...world.objects,
        ...quotaOf('critical-pods', 1024, 0),
        ...autoscalerOf('search', 'utilization'),
        ...autoscalerOf('api', 'average'),
      ],
    }),
  },
  { name: 'an upgrade of kube-state-metrics', apply: (world) => ({ ...world, upgrade: { at: 80 } }) },
  {
    name: "an earlier upgrade of kube-state-metrics, whose chart fills in the exporter's node",
    apply: (world) => ({ ...world, upgrade: { at: 200, node: 'of-another-pool' } }),
  },
  { name: 'another hour of the day', hoursLater: 7 },
];
