/** The stand-in's answers to the queries of the ledger, which ask about hours and about parts of the pods. */
import { parseDurationMs } from '../src/base/foundation/time.ts';
import { endExpression } from '../src/rank/inputs/workloads/name-ends.ts';
import {
  type BenchCluster,
  type BenchPod,
  killIntervalMs,
  type PastPod,
  pastPods,
  usageBytesAt,
} from './cluster.ts';
import type { Labels, Row } from './wire-rule.ts';

/** Undefined = no point at that time. */
type ValueAt = (timeMs: number) => number | undefined;
type WireSeries = readonly [Labels, ValueAt];

/** @param rangeMs the first range in the query. */
type SeriesOfPod = (past: PastPod, rangeMs: number) => readonly WireSeries[];

/** Series with a point wherever the pod ran during the range. A row without a value has the pod's usage. */
function whileRunning(rowsOf: (pod: BenchPod) => readonly (Row | readonly [Labels])[]): SeriesOfPod {
  return ({ pod, index, fromMs, untilMs }, rangeMs) =>
    rowsOf(pod).map(([labels, value]) => [
      labels,
      (timeMs) =>
        timeMs < fromMs || timeMs - rangeMs >= untilMs
          ? undefined
          : (value ?? usageBytesAt(pod, index, timeMs)),
    ]);
}

function specRow({ namespace, name: pod, uid }: BenchPod, spec_part: string, labels: Labels, value = 1): Row {
  return [{ ...labels, namespace, pod, spec_part, uid }, value];
}

function listingOf({ createdBy, namespace, node, name: pod, uid }: BenchPod): Labels {
  return { created_by_kind: createdBy.kind, created_by_name: createdBy.name, namespace, node, pod, uid };
}

function amountRows(pod: BenchPod, prefix = ''): Row[] {
  const { requestBytes } = pod;
  if (requestBytes === 0) return [];
  return [
    specRow(pod, `${prefix}request`, { container: 'app' }, requestBytes),
    specRow(pod, `${prefix}limit`, { container: 'app' }, 4 * requestBytes),
  ];
}

function containerRows(pod: BenchPod): Row[] {
  const sidecar = { container: 'proxy', image: 'proxy:1', restart_policy: 'Always' };
  return [
    specRow(pod, 'container', {
      container: 'app',
      image: `registry.example.com/${pod.createdBy.name}:1.0.0`,
    }),
    ...amountRows(pod),
    ...(pod.hasSidecar ? [specRow(pod, 'init_container', sidecar)] : []),
  ];
}

/** Only for pods in a crash loop, since it began. */
function whileCrashing(
  labelsOf: (pod: BenchPod) => Labels,
  countAt: (timeMs: number, killedAtMs: number) => number | undefined,
): SeriesOfPod {
  return ({ pod, crashesFromMs }) => {
    if (crashesFromMs === undefined) return [];
    const lastKillMs = (timeMs: number): number => timeMs - ((timeMs - crashesFromMs) % killIntervalMs);
    return [
      [labelsOf(pod), (timeMs) => (timeMs < crashesFromMs ? undefined : countAt(timeMs, lastKillMs(timeMs)))],
    ];
  };
}

const containerOf = ({ namespace, name: pod, uid }: BenchPod): Labels => ({
  container: 'app',
  namespace,
  pod,
  uid,
});

const killedInRange: SeriesOfPod = (past, rangeMs) =>
  whileCrashing(containerOf, (timeMs, killedAtMs) => (killedAtMs > timeMs - rangeMs ? 1 : undefined))(
    past,
    rangeMs,
  );

/** A pod uses as much as each of its containers. The range is the offset of the period's start. */
const surpluses: SeriesOfPod = ({ pod: { namespace, name: pod, hasSidecar }, fromMs, untilMs }, rangeMs) =>
  Object.entries({ start: rangeMs, end: 0 }).flatMap(([edge, agoMs]) =>
    (hasSidecar ? ['app', 'proxy'] : ['app']).map(
      (container): WireSeries => [
        { container, edge, namespace, pod },
        (timeMs) => (fromMs <= timeMs - agoMs && timeMs - agoMs < untilMs ? 0 : undefined),
      ],
    ),
  );

/** The first match wins. Null = no series. */
const rules: readonly (readonly [RegExp, SeriesOfPod | null])[] = [
  [/^label_replace\(sum by \(spec_part,/, null],
  // Every pod runs for whole hours, and none has ended.
  [/time\(\) \/ 300 %|qos_class="BestEffort"/, null],
  [/"edge", "start"/, surpluses],
  [
    /"spec_part", "pod".*"spec_part", "container"/,
    whileRunning((pod) => [specRow(pod, 'pod', listingOf(pod)), ...containerRows(pod)]),
  ],
  [
    /^\(?group by \([^)]*node[^)]*\) \(max_over_time\(kube_pod_info/,
    whileRunning((pod) => [[listingOf(pod), 1]]),
  ],
  [
    /"spec_part", "container".*"spec_part", "lowest_/,
    whileRunning((pod) => [...containerRows(pod), ...amountRows(pod, 'lowest_')]),
  ],
  [/"spec_part", "lowest_/, whileRunning((pod) => amountRows(pod, 'lowest_'))],
  [/"spec_part", "container"/, whileRunning(containerRows)],
  [
    /"search"/,
    whileCrashing(
      ({ name: pod }) => ({ pod, search: '0' }),
      () => 1,
    ),
  ],
  [
    /^max by \(namespace, pod\) \((max|sum) by .*restarts_total.* offset 1h/,
    whileCrashing(
      ({ namespace, name: pod }) => ({ namespace, pod }),
      () => 3_600_000 / killIntervalMs,
    ),
  ],
  [/min_over_time\(kube_pod_container_status_restarts_total/, whileCrashing(containerOf, () => 1)],
  [
    /abs\(avg_over_time|"spec_part"|"slice"|"areLimitsStored"|count_over_time|restarts_total.* offset 1h/,
    null,
  ],
  [
    /^max by \([^)]*\) \(max_over_time\(kube_pod_container_status_restarts_total.* unless |restarts_total.*"after_gap"/,
    killedInRange,
  ],
  [
    /^max by \(namespace, pod, container\) \(max_over_time\(container_memory_working_set/,
    whileRunning(({ namespace, name: pod, hasSidecar }) =>
      (hasSidecar ? ['app', 'proxy'] : ['app']).map((container) => [{ container, namespace, pod }]),
    ),
  ],
  [
    /^max by \(namespace, pod\) \(max_over_time\(pod_memory_working_set/,
    whileRunning(({ namespace, name: pod }) => [[{ namespace, pod }]]),
  ],
];

const ofPrefixes = /working_set_bytes\{.*namespace="([^"]+)",pod=~"\(([^)]+)\)/;
const witnessPart = / or label_replace\(group\(max_over_time\(kube_pod_info.*"evictrank_witness".*$/;

/** Undefined if the query is not one of the ledger's, nor about the store's lag. */
export function ledgerSeries(query: string, cluster: BenchCluster): WireSeries[] | undefined {
  if (query.startsWith('max by () (timestamp(')) return [[{}, (timeMs) => timeMs / 1000]];
  if (/^group by \([^)]*\) \(max_over_time\(kube_replicaset_owner/.test(query))
    return ownerSeries(query, cluster);
  if (ofPrefixes.test(query)) return prefixSeries(query, cluster);
  if (!witnessPart.test(query)) return seriesOfPods(query, cluster);
  const own = seriesOfPods(query.replace(witnessPart, ''), cluster) ?? [];
  return [...own, [{ evictrank_witness: 'true' }, () => 1]];
}

function seriesOfPods(query: string, cluster: BenchCluster): WireSeries[] | undefined {
  const seriesOf = rules.find(([pattern]) => pattern.test(query))?.[1];
  if (seriesOf === undefined) return undefined;
  if (seriesOf === null) return [];
  const rangeMs =
    parseDurationMs(/\[(\d\w+)(?::\w+)?\]\)/.exec(query)?.[1] ?? / offset (\w+)/.exec(query)?.[1] ?? '5m') ??
    0;
  return podsIn(query, cluster).flatMap((past) => seriesOf(past, rangeMs));
}

/** For the time over requests. The baseline asks for one series per prefix, and gets that of one pod. */
function prefixSeries(query: string, cluster: BenchCluster): WireSeries[] {
  const [, namespace = '', prefixes = ''] = ofPrefixes.exec(query) ?? [];
  const pods = indexOf(cluster).byNamespace.get(namespace);
  return prefixes.split('|').flatMap((prefix): WireSeries[] => {
    const own = pods?.filter(({ pod }) => pod.name.startsWith(prefix)) ?? [];
    if (query.startsWith('max by (prefix)'))
      return own
        .slice(0, 1)
        .map(({ pod, index }) => [{ prefix }, (timeMs) => usageBytesAt(pod, index, timeMs)]);
    return own.flatMap((past) => whileRunning(({ name: pod }) => [[{ namespace, pod }]])(past, 0));
  });
}

function ownerSeries(query: string, cluster: BenchCluster): WireSeries[] {
  const { byCreator } = indexOf(cluster);
  const names = /replicaset=~?"([^"]+)"/.exec(query)?.[1]?.split('|') ?? [...byCreator.keys()];
  return names.flatMap((replicaset): WireSeries[] => {
    const { namespace = '', createdBy } = byCreator.get(replicaset)?.[0]?.pod ?? {};
    const owner_name = replicaset.slice(0, replicaset.lastIndexOf('-'));
    return createdBy?.kind === 'ReplicaSet'
      ? [[{ namespace, owner_kind: 'Deployment', owner_name, replicaset }, () => 1]]
      : [];
  });
}

interface PodIndex {
  readonly byName: ReadonlyMap<string, readonly PastPod[]>;
  readonly byNamespace: ReadonlyMap<string, readonly PastPod[]>;
  readonly byCreator: ReadonlyMap<string, readonly PastPod[]>;
  /** By the matchers that split a large cluster. The stand-in must not be slower than the service. */
  readonly parts: Map<string, readonly PastPod[]>;
}

const indexes = new WeakMap<BenchCluster['pods'], PodIndex>();

function indexOf(cluster: BenchCluster): PodIndex {
  return indexes.getOrInsertComputed(cluster.pods, () => {
    const all = pastPods(cluster);
    return {
      byName: Map.groupBy(all, ({ pod }) => pod.name),
      byNamespace: Map.groupBy(all, ({ pod }) => pod.namespace),
      byCreator: Map.groupBy(all, ({ pod }) => pod.createdBy.name),
      parts: new Map([['', all]]),
    };
  });
}

/** The pods that the first selector of a query selects by name. */
function podsIn(query: string, cluster: BenchCluster): readonly PastPod[] {
  const { byName, parts } = indexOf(cluster);
  const selector = /\{(?:"[^"]*"|[^"{}])*\}/.exec(query)?.[0] ?? '';
  const names = /\bpod=~?"([\w|-]+)"/.exec(selector)?.[1]?.split('|');
  if (names !== undefined) return names.flatMap((name) => byName.get(name) ?? []);
  let [key, pods] = ['', parts.get('') ?? []];
  for (const [matcher, operator, text = ''] of selector.matchAll(/\bpod(=~|!~)("[^"]+")/g)) {
    const pattern = endExpression(`(?:${JSON.parse(text)})`);
    key += matcher;
    pods = parts.getOrInsertComputed(key, () =>
      pods.filter(({ pod }) => pattern.test(pod.name) === (operator === '=~')),
    );
  }
  return pods;
}

/** The same at one time. */
export function ledgerRows(query: string, cluster: BenchCluster): ((timeMs: number) => Row[]) | undefined {
  const all = ledgerSeries(query, cluster);
  return (
    all &&
    ((timeMs) =>
      all.flatMap(([labels, pointAt]): Row[] => {
        const value = pointAt(timeMs);
        return value === undefined ? [] : [[labels, value]];
      }))
  );
}
