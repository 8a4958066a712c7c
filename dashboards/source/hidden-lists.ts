/** Variables that only queries use. They keep a graph from reading the history of every pod. */
import type { Builder } from '@grafana/grafana-foundation-sdk/cog';
import {
  QueryVariableBuilder,
  VariableHide,
  type VariableModel,
  VariableRefresh,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { maxBy } from '../../src/base/prometheus/promql.ts';
import { datasource } from './panels.ts';
import { labeled } from './queries.ts';

/** All values of a label in the answer of `expr`. Keep them few: VictoriaMetrics rejects a query over 16 KiB. */
export function hiddenList(name: string, expr: string, label = 'pods'): Builder<VariableModel> {
  const query = `query_result(${maxBy(label, expr)})`;
  const variable = new QueryVariableBuilder(name)
    .hide(VariableHide.HideVariable)
    .datasource(datasource)
    .query({ query, refId: 'StandardVariableQuery' })
    .regex(`/${label}="([^"]+)"/`)
    .refresh(VariableRefresh.OnTimeRangeChanged)
    .multi(true)
    .includeAll(true)
    .current({ selected: true, text: ['All'], value: ['$__all'] });
  return { build: () => ({ ...variable.build(), skipUrlSync: true }) };
}

/** The part of a value that tells it from most others, and how many of those fit into a query. */
const shortened = {
  pod: { from: '.*?(.{1,5})', to: '.*$1', most: 500 },
  instance: { from: '.*?([a-zA-Z0-9.-]{1,40}).*', to: '.*$1.*', most: 300 },
} as const;

/** Patterns that match at least the values of a label in `vector`, and everything if those are too many. */
export function narrowingList(
  name: string,
  label: keyof typeof shortened,
  vector: string,
): Builder<VariableModel> {
  const { from, to, most } = shortened[label];
  const all = labeled(`count(${vector}) > ${most}`, 'pattern', '.+');
  return hiddenList(
    name,
    `${all} or on () label_replace(${vector}, "pattern", "${to}", "${label}", "${from}")`,
    'pattern',
  );
}
