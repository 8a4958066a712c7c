import { formatDuration } from '../../../base/foundation/time.ts';
import { maxBy, overRange } from '../../../base/prometheus/promql.ts';
import { onKubelets } from '../queries/host-name.ts';
import { type LabelKeys, type QueryScope, series } from '../queries/scope.ts';
import { podsCgroups, workingSetFromMeminfo } from './node-inputs.ts';

interface NodeQueries {
  readonly keys: LabelKeys;
  /** In order of preference. */
  readonly queries: readonly string[];
  /** How many of the first queries are plain maxima, which downsampled data can answer. */
  readonly plainQueries: number;
}

type Field = 'workingSetBytes' | 'podsWorkingSetBytes' | 'capacityBytes' | 'pressureChanges';

/** Queries for the memory of all nodes: its highest values over `rangeMs`, or the values at one time. */
export function nodeUsageQueries(scope: QueryScope, rangeMs?: number): Partial<Record<Field, NodeQueries>> {
  const { ksm, cadvisor } = scope.labels;
  const range = rangeMs === undefined ? undefined : formatDuration(rangeMs);
  const highest = (metric: string, ...matchers: readonly string[]): string =>
    overRange(series(scope, metric, ...matchers), range);
  const byNode = (keys: LabelKeys, plain: readonly string[], ...others: readonly string[]): NodeQueries => ({
    keys,
    plainQueries: plain.length,
    queries: [...plain, ...others].map((one) =>
      maxBy([...new Set([keys.cluster, keys.node, 'instance'])], one),
    ),
  });
  const cgroups = 'container_memory_working_set_bytes';
  const pressure = series(scope, 'kube_node_status_condition', 'condition="MemoryPressure"', 'status="true"');
  return {
    workingSetBytes: byNode(
      cadvisor,
      [highest('node_memory_working_set_bytes'), highest(cgroups, 'id="/"')],
      overRange(`(${workingSetFromMeminfo(scope)})`, range && `${range}:1m`),
    ),
    podsWorkingSetBytes: byNode(cadvisor, [highest(cgroups, `id=~"${podsCgroups}"`)]),
    ...(range !== undefined && {
      capacityBytes: byNode(ksm, [highest('kube_node_status_capacity', 'resource="memory"')]),
      // `changes` would mark every new node, because VictoriaMetrics counts the first sample of a series as a change.
      pressureChanges: byNode(ksm, [], `ceil(stddev_over_time(${pressure}[${range}])) > 0`),
    }),
  };
}

const maxNamedNodes = 20;

/** A matcher for the nodes, if they are few. It includes '', because series that name their node by address lack the label. */
export function onFewNodes(names: readonly string[], label: string): readonly string[] {
  return names.length > maxNamedNodes || label === 'instance' ? [] : [onKubelets(label, ['', ...names])];
}
