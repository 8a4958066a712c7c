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

type RowsOfPod = (pod: BenchPod, usageBytes: number) => readonly Row[];

/** The first match wins. */
const rules: readonly (readonly [RegExp, RowsOfPod])[] = [
  [/"spec_part", "pod"/, specRows],
  [/"spec_part"|"search"|"slice"|count_over_time|restarts_total.* offset 1h/, () => []],
  [
    /^max by \(namespace, pod, container\) \(max_over_time\(container_memory_working_set/,
    ({ namespace, name: pod, hasSidecar }, bytes) =>
      (hasSidecar ? ['app', 'proxy'] : ['app']).map((container) => [{ container, namespace, pod }, bytes]),
  ],
  [
    /^max by \(namespace, pod\) \(max_over_time\(pod_memory_working_set/,
    ({ namespace, name: pod }, bytes) => [[{ namespace, pod }, bytes]],
  ],
];

/** The rows at one time; undefined if the query is not one of the ledger's. */
export function ledgerRows(
  query: string,
  { pods }: BenchCluster,
): ((timeMs: number) => Generator<Row>) | undefined {
  const rowsOf = rules.find(([pattern]) => pattern.test(query))?.[1];
  if (rowsOf === undefined) return undefined;
  const selector = /\{(?:[^{}]|\{\d\})*\}/.exec(query)?.[0] ?? '';
  const tests = [...selector.matchAll(/\bpod(=~|!~|=)("[^"]+")/g)].map(([, operator, text = '']) => {
    const pattern = new RegExp(`^(${JSON.parse(text)})$`);
    return (name: string): boolean => pattern.test(name) === (operator !== '!~');
  });
  const chosen = [...pods.entries()].filter(([, { name }]) => tests.every((test) => test(name)));
  return function* rows(timeMs) {
    for (const [i, pod] of chosen) yield* rowsOf(pod, usageBytesAt(pod, i, timeMs));
  };
}
