/** Stable names: uids are part of bookmarks and of links between dashboards, so they never change. */
export const boards = {
  cluster: { uid: 'evictrank-cluster', title: 'Cluster' },
  node: { uid: 'evictrank-node', title: 'Node' },
  workloads: { uid: 'evictrank-workloads', title: 'Workloads' },
  workload: { uid: 'evictrank-workload', title: 'One workload' },
  capacity: { uid: 'evictrank-capacity', title: 'Capacity' },
  service: { uid: 'evictrank-itself', title: 'evictrank itself' },
} as const;

export type Board = keyof typeof boards;

/** The title in Grafana. It names the project, because two equal titles in a folder stop the provisioning of both. */
export function titleOf(board: Board): string {
  const { title } = boards[board];
  return title.startsWith('evictrank') ? title : `evictrank / ${title}`;
}

export interface DataLink {
  readonly title: string;
  readonly url: string;
}

/** A value of the same row, by the title of its column; empty if there is no such column. */
const cell = (column: string): string => `\${__data.fields["${column}"]}`;

/** The whole name in the clicked cell. `cell` gives the text that is shown, which may be shortened. */
const clicked = `\${${'__value.raw'}}`;
const shortenedColumns: readonly string[] = ['Node', 'Pod'];

/** A link can read a shortened column only if it starts there. */
const wholeCell = (column: string): string => (shortenedColumns.includes(column) ? clicked : cell(column));

/** Grafana shows the title as a tooltip, or in the menu of the cell. */
const named = ({ title, url }: DataLink): DataLink => ({ title: `${title}: ${clicked}`, url });

/** A label of the series, by the same title. */
const label = (column: string): string => `\${__field.labels.${column.toLowerCase()}}`;

/** By default, Grafana leaves a plus as it is, which a query string reads as a space. Only the names of workloads can have one. */
const encoded = (name: string, variable: string): string =>
  name === 'workload' ? variable.replace(/}$/, ':percentencode}') : variable;

/** Every link keeps the time range, so that it still contains what was clicked. */
const range = `&\${${'__url_time_range'}}`;
/** layout.ts explains this variable. */
const anyCluster = `\${${'any_cluster:pipe'}}`;
const kept = (name: string): string => `\${${name}:queryparam}`;

/** @param set variable → title of the column it is set from */
function toBoard(board: Board, set: Readonly<Record<string, string>>, read = wholeCell): DataLink {
  const values = Object.entries({ ...set, cluster: 'Cluster' }).map(
    ([name, column]) => `var-${name}=${encoded(name, read(column))}`,
  );
  const { uid, title } = boards[board];
  return { title, url: `/d/${uid}?${[kept('datasource'), ...values].join('&')}${anyCluster}${range}` };
}

const ofWorkload = { namespace: 'Namespace', workload: 'Workload' };

/** To the page of evictrank, at the end of the time range. */
function toPage(view: string, ...columns: readonly string[]): DataLink {
  const path = [view, ...columns.map(wholeCell)].join('/');
  const at = `\${${'__to:date:iso'}}`;
  return { title: 'Open in evictrank', url: `\${${'page'}}/#/${path}?at=${at}&cluster=${cell('Cluster')}` };
}

/** The time range of a dashboard can be older than the week with which the page's history opens. */
const history = (path: string, query = ''): string =>
  `\${${'page'}}/#/evictions${path}?${query}since=30d&cluster=${cell('Cluster')}`;

/** To the explanation of the pod's last eviction. */
const toEviction: DataLink = {
  title: `Why was ${clicked} evicted?`,
  url: history(`/${cell('Namespace')}/${clicked}`),
};

const toKills: DataLink = {
  title: `Why was ${clicked} killed?`,
  url: history('', `namespace=${cell('Namespace')}&search=${clicked}&`),
};

const toNodeHistory: DataLink = { title: 'Its history in evictrank', url: history('', `search=${clicked}&`) };

const toDecision: DataLink = {
  title: 'Answer in evictrank',
  url: `\${${'page'}}/#/workloads/${cell('Namespace')}/${encoded('workload', cell('Workload'))}?kind=${cell('Kind')}&cluster=${cell('Cluster')}`,
};

const toPoolNodes: DataLink = {
  title: 'Its nodes in evictrank',
  url: `\${${'page'}}/#/nodes?pool=${cell('Pool')}&cluster=${cell('Cluster')}`,
};

function inChosenClusters(board: Board, query = ''): DataLink {
  const { uid, title } = boards[board];
  return { title, url: `/d/${uid}?${kept('datasource')}&${kept('cluster')}${query}${range}` };
}

const toNode = named(toBoard('node', { node: 'Node' }));

/** Links of names in tables and tiles. */
export const links = {
  cluster: [inChosenClusters('cluster')],
  team: [inChosenClusters('workloads', `&var-team=\${${'__value.raw:percentencode'}}`)],
  node: [toNode, toPage('nodes', 'Node')],
  nodeOfEviction: [toNode, toNodeHistory],
  pod: [named(toPage('pods', 'Namespace', 'Pod'))],
  pool: [{ ...toBoard('capacity', { pool: 'Pool' }), title: 'Only this pool' }, toPoolNodes],
  namespace: [toBoard('workloads', { namespace: 'Namespace' })],
  eviction: [toEviction],
  kill: [toKills],
  decision: [toDecision],
  decisions: [{ title: 'Answer in evictrank', url: `\${${'page'}}/#/workloads?only=decisions` }],
  workload: [toBoard('workload', ofWorkload)],
  workloadSeries: [toBoard('workload', ofWorkload, label)],
} as const;
