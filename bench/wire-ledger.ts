/** The stand-in's answers to the queries of the ledger, which ask about hours and about parts of the pods. */
import { type BenchCluster, type BenchPod, usageBytesAt } from './cluster.ts';
import type { Labels, Row } from './wire-rule.ts';

function specRows({ namespace, name: pod, uid, node, createdBy, requestBytes, hasSidecar }: BenchPod): Row[] {
  const row = (spec_part: string, labels: Labels, value = 1): Row => [
    { ...labels, namespace, pod, spec_part, uid },
    value,
  ];
  const app = { container: 'app' };
  return [
    row('pod', { created_by_kind: createdBy.kind, created_by_name: createdBy.name, node }),
    row('container', { ...app, image: `registry.example.com/${createdBy.name}:1.0.0` }),
    ...(requestBytes > 0 ? [row('request', app, requestBytes), row('limit', app, 4 * requestBytes)] : []),
    ...(hasSidecar
      ? [row('init_container', { container: 'proxy', image: 'proxy:1', restart_policy: 'Always' })]
      : []),
  ];
}

/** A row without a value has the pod's usage. */
type RowsOfPod = (pod: BenchPod) => readonly (Row | readonly [Labels])[];

type WireSeries = readonly [Labels, valueAt: (timeMs: number) => number];

/** The first match wins. */
const rules: readonly (readonly [RegExp, RowsOfPod])[] = [
  [/"spec_part", "pod"/, specRows],
  [/"spec_part"|"search"|"slice"|count_over_time|restarts_total.* offset 1h/, () => []],
  [
    /^max by \(namespace, pod, container\) \(max_over_time\(container_memory_working_set/,
    ({ namespace, name: pod, hasSidecar }) =>
      (hasSidecar ? ['app', 'proxy'] : ['app']).map((container) => [{ container, namespace, pod }]),
  ],
  [
    /^max by \(namespace, pod\) \(max_over_time\(pod_memory_working_set/,
    ({ namespace, name: pod }) => [[{ namespace, pod }]],
  ],
];

const witnessPart = / or label_replace\(group\(max_over_time\(kube_pod_info.*"evictrank_witness".*$/;

/** Undefined if the query is not one of the ledger's, nor about the store's lag. */
export function ledgerSeries(query: string, cluster: BenchCluster): WireSeries[] | undefined {
  if (query.startsWith('max by () (timestamp(')) return [[{}, (timeMs) => timeMs / 1000]];
  if (!witnessPart.test(query)) return seriesOfPods(query, cluster);
  const own = seriesOfPods(query.replace(witnessPart, ''), cluster) ?? [];
  return [...own, [{ evictrank_witness: 'true' }, () => 1]];
}

function seriesOfPods(query: string, { pods }: BenchCluster): WireSeries[] | undefined {
  const rowsOf = rules.find(([pattern]) => pattern.test(query))?.[1];
  if (rowsOf === undefined) return undefined;
  const selector = /\{(?:[^{}]|\{\d\})*\}/.exec(query)?.[0] ?? '';
  const tests = [...selector.matchAll(/\bpod(=~|!~|=)("[^"]+")/g)].map(([, operator, text = '']) => {
    const pattern = new RegExp(`^(${JSON.parse(text)})$`);
    return (name: string): boolean => pattern.test(name) === (operator !== '!~');
  });
  return pods.flatMap((pod, i) =>
    tests.every((test) => test(pod.name))
      ? rowsOf(pod).map(
          ([labels, value]): WireSeries => [labels, (timeMs) => value ?? usageBytesAt(pod, i, timeMs)],
        )
      : [],
  );
}

/** The same at one time. */
export function ledgerRows(query: string, cluster: BenchCluster): ((timeMs: number) => Row[]) | undefined {
  const all = ledgerSeries(query, cluster);
  return all && ((timeMs) => all.map(([labels, valueAt]) => [labels, valueAt(timeMs)]));
}
