import type { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import { groups } from './look.ts';
import type { PanelSpec } from './panels.ts';
import { type Columns, table } from './table.ts';

interface QosTable extends PanelSpec {
  /** Numbers of pods with the label `qos_class`, for a matcher of the label `group`. */
  readonly pods: (groupMatcher: string) => string;
  /** Title → pods to count in a further column, with the label `qos_class`. */
  readonly warnings?: Readonly<Record<string, string>>;
}

/** Pods by QoS class and comparator group, as bars on one scale. */
export function qosTable({ pods, warnings = {}, ...spec }: QosTable): PanelBuilder {
  const perClass = (vector: string): string =>
    `sum by (qos_class) (${vector}) or 0 * sum by (qos_class) (${pods('group!=""')})`;
  const counts: Columns = Object.fromEntries([
    ...Object.entries(groups).map(([group, { text, color }]) => [
      text,
      { expr: perClass(pods(`group="${group}"`)), barColor: color },
    ]),
    ...Object.entries(warnings).map(([title, vector]) => [
      title,
      { expr: perClass(vector), level: 'anyIsWarning' },
    ]),
  ]);
  return table({ ...spec, sortBy: 'QoS class', columns: { 'QoS class': { label: 'qos_class' }, ...counts } });
}
