import { TableSortByFieldStateBuilder } from '@grafana/grafana-foundation-sdk/common';
import {
  type DataTransformerConfig,
  type DynamicConfigValue,
  MappingType,
  type ValueMapping,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { PanelBuilder } from '@grafana/grafana-foundation-sdk/table';
import { select } from '../../src/base/prometheus/promql.ts';
import type { DataLink } from './links.ts';
import { type Level, mappings, steps, type Worded } from './look.ts';
import { common, decimalsOf, type PanelSpec, refIdAt, tableQuery } from './panels.ts';

interface ColumnLook {
  readonly links?: readonly DataLink[];
  readonly shown?: Worded;
  readonly hasFractions?: true;
  /** By default, a value gets the width of its title, and labels share what is left. */
  readonly pixels?: number;
}

/** A label of the rows. */
interface LabelColumn extends ColumnLook {
  readonly label: string;
  /** The query that has this label, if not all do. The column then exists even if that answer lacks it. */
  readonly from?: string;
  /** A filter in the header takes 20 pixels. */
  readonly isFiltered?: false;
}

/** The value of a query. */
export interface ValueColumn extends ColumnLook {
  readonly expr: string;
  readonly unit?: string;
  readonly level?: Level;
  readonly decimals?: number;
}

type Column = LabelColumn | ValueColumn;

/** Columns are keyed by title, from left to right. All queries share the labels that name a row. */
export type Columns = Readonly<Record<string, Column>>;

interface Table extends PanelSpec {
  readonly columns: Columns;
  /** A query with the value 1 for each row that is left out. */
  readonly hiddenRows?: string;
  /** The title of a column, or a query whose values are not shown. */
  readonly sortBy: string | { readonly expr: string };
  /** Grafana's estimate of a row's height can be a line too low. With this, it draws all rows, so they must be few. */
  readonly hasSentences?: true;
  readonly descending?: boolean;
  /** The labels that order rows with equal values, the first one first. */
  readonly tiesBy?: readonly string[];
}

const isValue = (column: Column): column is ValueColumn => 'expr' in column;

/** Labels that any query may carry; those that no column shows are dropped. */
const knownLabels = ['namespace', 'pod', 'node', 'group', 'kind', 'workload', 'workload_kind', 'cause'];

/** It is absent if the store has no such label. */
const clusterColumn: LabelColumn = { label: 'cluster', pixels: 90, isFiltered: false };

/** The title "Namespace" fits this width. */
const minPixels = 102;

const dash = '–';

/** No Kubernetes object has this name. */
export const placeholder = '-';

/**
 * Grafana joins rows by the labels that all answers have. An empty answer has none, and then every pair of rows is compared. So
 * it gets a row with the table's first label, which is dropped after the join.
 */
function neverEmpty(expr: string, subject: string): string {
  const labels = subject === 'workload' ? [subject, 'namespace'] : [subject];
  const row = select('none', ...labels.map((label) => `${label}="${placeholder}"`));
  return `${expr} or on () absent(${row})`;
}

function withoutRows(fieldName: string, value: string | number): DataTransformerConfig {
  const filters = [{ fieldName, config: { id: 'equal', options: { value } } }];
  return { id: 'filterByValue', options: { type: 'exclude', match: 'any', filters } };
}

/** All rows have the same time, so this keeps the table whole. It drops one without rows, and Grafana then shows `noValue`. */
export const withoutEmptyTable: DataTransformerConfig = {
  id: 'partitionByValues',
  options: { fields: ['Time'], naming: { asLabels: false } },
};

/**
 * Grafana clips the end of a text, which is where the long names of GKE's nodes differ. No other name is mapped, because filters and
 * exports read the mapped text.
 */
const gkeNodeEnd: ValueMapping = {
  type: MappingType.RegexToText,
  options: {
    pattern: '/^(?=.{31})gk[e3]-.*?-(.{0,15}[0-9a-f]{8}-\\w{4})$/',
    result: { text: '…$1', index: 0 },
  },
};

function valueLook(title: string, { unit = 'none', level, ...column }: ValueColumn): DynamicConfigValue[] {
  const decimals = column.decimals ?? decimalsOf(unit);
  return [
    { id: 'displayName', value: title },
    { id: 'unit', value: unit },
    { id: 'decimals', value: decimals ?? null },
    ...(level === undefined ? [] : [{ id: 'thresholds', value: { mode: 'absolute', steps: steps(level) } }]),
    { id: 'custom.width', value: column.pixels ?? Math.max(76, 24 + 7 * title.length) },
  ];
}

function labelLook({ label, pixels, isFiltered }: LabelColumn): DynamicConfigValue[] {
  return [
    ...(isFiltered === false ? [] : [{ id: 'custom.filterable', value: true }]),
    ...(pixels === undefined ? [] : [{ id: 'custom.width', value: pixels }]),
    // A column of nodes with its own width has room for any name.
    ...(label === 'node' && pixels === undefined ? [{ id: 'mappings', value: [gkeNodeEnd] }] : []),
  ];
}

function lookOf(title: string, column: Column): DynamicConfigValue[] {
  const { shown, links, hasFractions } = column;
  const isColored = shown !== undefined || 'level' in column;
  return [
    ...(isValue(column) ? valueLook(title, column) : labelLook(column)),
    ...(isColored ? [{ id: 'custom.cellOptions', value: { type: 'color-text' } }] : []),
    ...(shown === undefined ? [] : [{ id: 'mappings', value: mappings(shown, hasFractions) }]),
    ...(links === undefined ? [] : [{ id: 'links', value: links }]),
  ];
}

const cellLook: DynamicConfigValue[] = [
  // Otherwise, Grafana prints the panel's `noValue` text in each empty cell.
  { id: 'noValue', value: dash },
  // "Filter for value" would add a filter at the top, which fails on queries with joins.
  { id: 'filterable', value: false },
  { id: 'custom.minWidth', value: minPixels },
  { id: 'custom.wrapText', value: true },
  { id: 'custom.wrapHeaderText', value: true },
];

/** One row per set of labels, one column per label or query, at the end of the time range. */
export function table({
  columns,
  hiddenRows,
  hasSentences,
  sortBy,
  descending = false,
  tiesBy = [],
  ...spec
}: Table): PanelBuilder {
  const all = Object.entries<Column>({ Cluster: clusterColumn, ...columns });
  const labels = Object.values(columns).filter((column): column is LabelColumn => !isValue(column));
  const values = Object.values(columns)
    .filter(isValue)
    .map(({ expr }) => expr);
  const sorting = typeof sortBy === 'string' ? undefined : sortBy.expr;
  const others = new Set(
    [sorting, ...labels.map(({ from }) => from), hiddenRows].filter((expr) => expr !== undefined),
  );
  // Grafana exports the first query, so that of a column comes first.
  const queries = [...values, ...others.difference(new Set(values))];
  const fieldOf = (expr: string): string =>
    queries.length === 1 ? 'Value' : `Value #${refIdAt(queries.indexOf(expr))}`;
  const names = all.map(
    ([title, column]) => [isValue(column) ? fieldOf(column.expr) : column.label, title] as const,
  );
  const subject = queries.length > 1 ? labels[0]?.label : undefined;
  const noValue = `${spec.noValue ? `${spec.noValue}, or ` : ''}evictrank has no data for this time`;

  const panel = common(new PanelBuilder(), { ...spec, noValue }).overrideByRegexp('.*', cellLook);
  if (hasSentences)
    panel.overrideByRegexp('.*', [
      { id: 'custom.cellOptions', value: { type: 'auto', dynamicHeight: true } },
    ]);
  for (const [i, expr] of queries.entries()) {
    const withLabels = labels
      .filter(({ from }) => from === expr)
      .reduce(
        (inner, { label }) => `label_replace(${inner}, "${label}", "${dash}", "${label}", "")`,
        subject === undefined ? expr : neverEmpty(expr, subject),
      );
    panel.withTarget(tableQuery(refIdAt(i), withLabels));
  }
  // A value is matched by the name that Grafana gives it, so that an export without the transformations has its unit too.
  for (const [title, column] of all) {
    const look = lookOf(title, column);
    if (look.length > 0) panel.overrideByName(isValue(column) ? fieldOf(column.expr) : title, look);
  }

  panel.withTransformation({ id: 'merge', options: {} });
  if (subject !== undefined) panel.withTransformation(withoutRows(subject, placeholder));
  if (hiddenRows !== undefined) panel.withTransformation(withoutRows(fieldOf(hiddenRows), 1));
  // A single empty answer has no columns anyway.
  if (queries.length > 1) panel.withTransformation(withoutEmptyTable);
  // Grafana sorts by one field at a time, and keeps the order of equal rows.
  for (const field of tiesBy.toReversed())
    panel.withTransformation({ id: 'sortBy', options: { sort: [{ field }] } });
  if (typeof sortBy === 'string') {
    panel.sortBy([new TableSortByFieldStateBuilder().displayName(sortBy).desc(descending)]);
  } else {
    panel.withTransformation({
      id: 'sortBy',
      options: { sort: [{ field: fieldOf(sortBy.expr), desc: descending }] },
    });
  }
  const dropped = new Set(['Time', ...queries.map(fieldOf), ...knownLabels]).difference(
    new Set(names.map(([field]) => field)),
  );
  return panel.withTransformation({
    id: 'organize',
    options: {
      excludeByName: Object.fromEntries([...dropped].map((name) => [name, true])),
      indexByName: Object.fromEntries(names.map(([field], index) => [field, index])),
      renameByName: Object.fromEntries(names),
    },
  });
}
