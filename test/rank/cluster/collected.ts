import type { Labels } from '../../../src/base/prometheus/client.ts';
import { buildCluster } from '../../../src/rank/cluster/build.ts';
import type { Cluster } from '../../../src/rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { type InputId, inputCatalogue, inputIds } from '../../../src/rank/inputs/catalogue/catalogue.ts';
import type { CollectedInput, CollectedInputs } from '../../../src/rank/inputs/refresh/collect.ts';
import { plainScope } from '../../support/plain-scope.ts';

type Row = readonly [labels: Labels, value?: number];
type Rows = Partial<Record<InputId, readonly Row[]>>;

interface Options {
  /** Uses another source than the first. */
  readonly sources?: Partial<Record<InputId, number>>;
  readonly clusterLabel?: string;
}

/** Inputs of a refresh. Missing rows are empty. */
export function collected(rows: Rows, { sources, clusterLabel }: Options = {}): CollectedInputs {
  const build = (id: InputId): CollectedInput => {
    const samples = (rows[id] ?? []).map(([labels, value = 1]) => ({ labels, value }));
    return {
      id,
      outcome: samples.length > 0 ? 'ok' : 'empty',
      source: samples.length > 0 ? inputCatalogue[id].sources[sources?.[id] ?? 0] : undefined,
      samples,
      keys: { ...plainScope.labels.ksm, cluster: clusterLabel },
      notices: [],
      error: undefined,
    };
  };
  return {
    evaluatedAtMs: 1_700_000_000_000,
    rows: Object.fromEntries(inputIds.map((id) => [id, build(id)])) as CollectedInputs['rows'],
  };
}

/** Uses requests from kube-state-metrics, not kube-scheduler. */
export const ksmRequests = { sources: { pod_request: 1 } } as const;

export const api = { namespace: 'prod', pod: 'api', uid: 'u-1' };
export const web = { namespace: 'prod', pod: 'web', uid: 'u-2' };
const byName = ({ namespace, pod }: Labels): Labels => ({ namespace: namespace ?? '', pod: pod ?? '' });

/** Two pods on one node. */
export const twoPods = {
  node_info: [[{ node: 'n1', internal_ip: '10.0.0.1', kubelet_version: 'v1.37.1' }]],
  node_capacity: [[{ node: 'n1' }, 1000]],
  node_allocatable: [[{ node: 'n1' }, 800]],
  pods: [[{ ...api, node: 'n1' }], [{ ...web, node: 'n1' }]],
  pod_phase: [[{ ...api, phase: 'Running' }], [{ ...web, phase: 'Running' }]],
  pod_qos: [[{ ...api, qos_class: 'Burstable' }]],
  pod_usage: [
    [byName(api), 30],
    [byName(web), 50],
  ],
  pod_request: [
    [api, 10],
    [web, 10],
  ],
} as const satisfies Rows;

/** Joins the two pods and their node with these rows. */
export function join(rows: Rows, options: Options = ksmRequests): Cluster {
  return buildCluster(collected({ ...twoPods, ...rows }, options), {
    priorityClasses: new Map([['high', 1000]]),
  });
}

export function podsOf({ nodes }: Cluster): readonly Pod[] {
  return nodes.flatMap(({ pods }) => pods);
}

export function kindsOf({ problems }: Cluster): string[] {
  return problems.map(({ kind, subject }) => `${kind} ${subject}`);
}
