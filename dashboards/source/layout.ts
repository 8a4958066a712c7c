import type { Builder } from '@grafana/grafana-foundation-sdk/cog';
import {
  AnnotationPanelFilterBuilder,
  AnnotationQueryBuilder,
  ConstantVariableBuilder,
  CustomVariableBuilder,
  type Dashboard,
  DashboardBuilder,
  DashboardCursorSync,
  DashboardLinkBuilder,
  DashboardLinkType,
  DatasourceVariableBuilder,
  type Panel,
  QueryVariableBuilder,
  RowBuilder,
  type RowPanel,
  TimePickerBuilder,
  type VariableModel,
  type VariableOption,
  VariableRefresh,
  VariableSort,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { importantPriority } from '../../src/explain/advice/nodes/node-state.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { stateNumbers } from '../../src/show/service/metrics/overview-gauges.ts';
import { hiddenList } from './hidden-lists.ts';
import { type Board, boards, titleOf } from './links.ts';
import { colors, states, workloadGroups } from './look.ts';
import { datasource } from './panels.ts';
import { noTeam } from './pickers.ts';
import { inClusters, inNamespaces, labeled, seenWithin, stateOf } from './queries.ts';

const tag = 'evictrank';

/** Default address of the page; the Helm chart replaces it with `externalUrl`. */
const pageUrl = 'http://127.0.0.1:9896';

/** Older versions of Grafana read a constant from `current`, which the builder can't set. */
const page: VariableModel = {
  ...new ConstantVariableBuilder('page').value(pageUrl).build(),
  current: { selected: true, text: pageUrl, value: pageUrl },
};

/**
 * A variable with the values of a label. `all` allows several values and "All", `one` a single value.
 * It doesn't use `label_values`, for which Azure Monitor takes no regular expressions.
 * @param range how long before the end of the time range a value may have ended.
 */
export function choice(
  name: string,
  label: string,
  selectors: string | readonly string[],
  kind: 'all' | 'one',
  range = '1h',
): QueryVariableBuilder {
  return picker(name, label, maxBy(name, seenWithin(range, [selectors].flat())), kind);
}

function picker(name: string, label: string, expr: string, kind: 'all' | 'one'): QueryVariableBuilder {
  const query = `query_result(${expr})`;
  const variable = new QueryVariableBuilder(name)
    .label(label)
    .datasource(datasource)
    .query({ query, refId: 'StandardVariableQuery' })
    .definition(query)
    .regex(`/${name}="([^"]+)"/`)
    .refresh(VariableRefresh.OnTimeRangeChanged)
    // Grafana 13 loses the orders that ignore case when it converts a dashboard.
    .sort(VariableSort.AlphabeticalAsc);
  if (kind === 'one') return variable;
  // `.*` matches an absent label, which a list of all values would not.
  return variable
    .multi(true)
    .includeAll(true)
    .allValue('.*')
    .current({ selected: true, text: ['All'], value: ['$__all'] });
}

/** A variable with "All" and a fixed list, which needs no query. */
function fixedChoice(
  name: string,
  label: string,
  options: readonly (readonly [text: string, value: string])[],
): CustomVariableBuilder {
  return (
    new CustomVariableBuilder(name)
      .label(label)
      .values(options.map(([text, value]) => (text === value ? value : `${text} : ${value}`)).join(','))
      // Grafana 10 doesn't always derive these from the values.
      .options([
        { selected: true, text: 'All', value: '$__all' },
        ...options.map(([text, value]) => ({ selected: false, text, value })),
      ])
      .multi(true)
      .includeAll(true)
      .allValue('.*')
      .current({ selected: true, text: ['All'], value: ['$__all'] })
  );
}

/** The pickers of Workloads read a series of each workload, and its tables show only the present ones. */
const recently = '15m';
const teams = select(metrics.workloadTeam.name, inClusters);

/** Grafana chooses the first option, and a parenthesis sorts before any name. */
const nodeTexts = [
  ...[stateNumbers.evicting, stateNumbers.tight].map(
    (state) =>
      `label_replace(${stateOf(inClusters)} == ${state}, "text", "(${states[state]?.text}) $1", "node", "(.+)")`,
  ),
  `label_replace(${seenWithin('$__range', [select(metrics.nodeComplete.name, inClusters)])}, "text", "$1", "node", "(.+)")`,
].join(' or on (node) ');

const priorities = [0, 1, 100, importantPriority, 10_000, 100_000, 1_000_000, 1_000_000_000];
const priorityOption = (priority: number): VariableOption => ({
  selected: priority === importantPriority,
  text: String(priority),
  value: String(priority),
});

/** Each depends only on variables above it. */
export const variables = {
  cluster: choice('cluster', 'Cluster', metrics.clusterUp.name, 'all'),
  team: picker(
    'team',
    'Team',
    `${maxBy('team', seenWithin(recently, [teams]))} or ${labeled(`group(${teams})`, 'team', noTeam)}`,
    'all',
  ),
  namespace: choice(
    'namespace',
    'Namespace',
    select(metrics.workloadReplicas.name, inClusters),
    'all',
    recently,
  ),
  node: picker('node', 'Node', maxBy('node, text', nodeTexts), 'one').regex(
    '/node="(?<value>[^"]+)".*text="(?<text>[^"]+)"/',
  ),
  workload: choice(
    'workload',
    'Workload',
    select(metrics.workloadReplicas.name, inNamespaces),
    'all',
    recently,
  ),
  qosClass: fixedChoice(
    'qos',
    // With a longer label, the pickers of Workloads take a fourth line on a laptop.
    'QoS',
    ['Guaranteed', 'Burstable', 'BestEffort'].map((name) => [name, name]),
  ),
  group: fixedChoice(
    'group',
    'Group',
    Object.entries(workloadGroups).map(([id, { text }]) => [text, id]),
  ),
  // Queries use this value as a number, so it can't be typed.
  priority: new CustomVariableBuilder('priority')
    .label('Minimum priority')
    .values(priorities.join(','))
    .options(priorities.map(priorityOption))
    .allowCustomValue(false)
    .current(priorityOption(importantPriority)),
} as const;

const served = (matcher: string): string => select(metrics.clusterUp.name, matcher);

/** Follows a row's cluster in links. If no series has that label, the target's picker would otherwise show an empty chip. */
const anyCluster = hiddenList(
  'any_cluster',
  labeled(`${served('cluster=""')} unless on () ${served('cluster!=""')}`, 'text', 'All'),
  'text',
);

/** Grafana's schema allows only ids up to 255 in the filter of an annotation. */
export const markedPanelId = 1;

interface Marks {
  readonly name: string;
  /** Each step with a value above 0 gets a mark. */
  readonly expr: string;
  readonly text: string;
  /** Default: all graphs. */
  readonly isOnMarkedPanel?: true;
}

export function marks({ name, expr, text, isOnMarkedPanel }: Marks): AnnotationQueryBuilder {
  const annotation = new AnnotationQueryBuilder()
    .name(name)
    .datasource(datasource)
    .enable(true)
    .iconColor(colors.bad)
    .expr(expr)
    .step('1m')
    .titleFormat(name)
    .textFormat(text);
  return isOnMarkedPanel === undefined
    ? annotation
    : annotation.filter(new AnnotationPanelFilterBuilder().exclude(false).ids([markedPanelId]));
}

/** Grafana's menu, which is open by default, leaves this width of a laptop's screen of 1,366 pixels. */
export const screenPixels = 1066;

type Rows = Readonly<Record<string, readonly Builder<Panel>[]>>;

interface BoardSpec {
  readonly board: Board;
  readonly description: string;
  /** Start of the time range, e.g. `now-24h`. */
  readonly from: string;
  readonly refresh?: string;
  /** The view of the web UI that the link at the top opens. */
  readonly pagePath: string;
  readonly variables: readonly Builder<VariableModel>[];
  readonly annotations?: readonly AnnotationQueryBuilder[];
  /** The panels above all rows. The answer to the dashboard's question must be on the first screen. */
  readonly answer: readonly Builder<Panel>[];
  /** Title → panels, from the top, left to right. */
  readonly rows?: Rows;
  /** Rows that are collapsed, so that their queries run only when they are opened. */
  readonly details?: Rows;
}

/** Oldest schema of the supported range (Grafana 10.0). Newer versions migrate it; older ones misread newer schemas. */
const schemaVersion = 38;

/** A panel id that depends on its title alone, so that links to it survive changes around it (FNV-1a, 30 bits). */
export function idOf({ type, title = '' }: Pick<Panel, 'type' | 'title'>): number {
  let hash = 0x811c9dc5;
  for (const char of `${type} ${title}`) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193);
  return hash >>> 2 || 1;
}

function withId<T extends Panel | RowPanel>(panel: T): Builder<T> {
  const built = { ...panel, id: panel.id || idOf(panel) };
  return { build: () => built };
}

/** Builds a dashboard from rows, with the settings and links that all dashboards share. */
export function layOut(spec: BoardSpec): Dashboard {
  const dashboard = new DashboardBuilder(titleOf(spec.board))
    .uid(boards[spec.board].uid)
    .description(spec.description)
    // The links at the top lead to this tag, and can't choose a workload.
    .tags([spec.board === 'workload' ? `${tag}-detail` : tag])
    .editable()
    .tooltip(DashboardCursorSync.Crosshair)
    .time({ from: spec.from, to: 'now' })
    .refresh(spec.refresh ?? '1m')
    // Grafana's own list lacks 2m.
    .timepicker(new TimePickerBuilder().refreshIntervals(['30s', '1m', '2m', '5m', '15m', '1h']))
    .variables([
      new DatasourceVariableBuilder('datasource')
        .label('Data source')
        .type('prometheus')
        .current({ text: 'default', value: 'default' }),
      { build: () => page },
      ...spec.variables,
      // The dashboard of the service has no links in its panels.
      ...(spec.board === 'service' ? [] : [anyCluster]),
    ])
    .annotations([...(spec.annotations ?? [])])
    .links([
      new DashboardLinkBuilder('Dashboards')
        .type(DashboardLinkType.Dashboards)
        .icon('external link')
        .tags([tag])
        .asDropdown(true)
        .targetBlank(false)
        .includeVars(true)
        .keepTime(true),
      new DashboardLinkBuilder('Open in evictrank')
        .type(DashboardLinkType.Link)
        .icon('bolt')
        .url(`$page/#/${spec.pagePath}`),
    ]);
  for (const panel of spec.answer) dashboard.withPanel(withId(panel.build()));
  for (const [row, panels] of Object.entries(spec.rows ?? {})) {
    dashboard.withRow(withId(new RowBuilder(row).build()));
    for (const panel of panels) dashboard.withPanel(withId(panel.build()));
  }
  for (const [title, panels] of Object.entries(spec.details ?? {})) {
    const row = new RowBuilder(title).collapsed(true);
    for (const panel of panels) row.withPanel(withId(panel.build()));
    dashboard.withRow(withId(row.build()));
  }
  const built = dashboard.build();
  // The SDK's default would hide them in a menu.
  for (const control of [...(built.links ?? []), ...(built.annotations?.list ?? [])])
    delete control.placement;
  return { ...built, schemaVersion };
}
