import { capacity } from './boards/capacity.ts';
import { cluster } from './boards/cluster.ts';
import { node } from './boards/node.ts';
import { service } from './boards/service.ts';
import { oneWorkload } from './boards/workload.ts';
import { workloads } from './boards/workloads.ts';

/** The builders write these, although they are Grafana's defaults. */
const defaults: Readonly<Record<string, unknown>> = {
  allowCustomValue: true,
  auto: false,
  auto_count: 30,
  auto_min: '10s',
  showPercentChange: false,
  percentChangeColorMode: 'standard',
  inspect: false,
  range: false,
  repeatDirection: 'h',
  transparent: false,
};
const withoutDefaults = (key: string, value: unknown): unknown =>
  defaults[key] === value ? undefined : value;

/** Every file below `dashboards/` with its text. A wider indent would fill the annotation of 256 KiB that `kubectl apply` adds. */
export function generateFiles(): ReadonlyMap<string, string> {
  return new Map(
    Object.entries({
      capacity,
      cluster,
      node,
      workloads,
      workload: oneWorkload,
      'evictrank-itself': service,
    }).map(([name, board]) => [`${name}.json`, `${JSON.stringify(board, withoutDefaults, 1)}\n`]),
  );
}
