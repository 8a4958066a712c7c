import { SIGNALS } from '../../../base/kubelet/threshold.ts';
import { describeDays, knownDaysText } from '../../../explain/advice/nodes/node-outlook.ts';
import { resourceTitles } from '../../../explain/advice/words/signal-wording.ts';
import { exceptionNames } from '../../../rank/ranking/memory-eviction.ts';
import type { NodeList, NodeRow } from '../../answers/nodes/nodes.ts';
import { type Address, apiPath } from '../address.ts';
import { Bytes, signalAmountText, Unknown, wholeText } from '../parts/amount.tsx';
import { MemoryBar, MemoryLegend, memoryParts } from '../parts/bars.tsx';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { NameFilter, SearchField } from '../parts/fields.tsx';
import { Answer, PageHead } from '../parts/layout.tsx';
import { SortedTable } from '../parts/long-table.tsx';
import { NodeLink, PodLink, StateChip } from '../parts/names.tsx';
import { bytesColumn, type Column } from '../parts/table.tsx';

/** All nodes: those in danger, then the least headroom first. */
export function NodesPage({ address }: { readonly address: Address }) {
  const cluster = useCluster(address);
  const search = address.parameters.get('search') ?? '';
  const pool = address.parameters.get('pool') ?? '';
  return (
    <>
      <PageHead title="Nodes">
        <ClusterField address={address} />
      </PageHead>
      <Answer to={apiPath(['nodes'], { cluster })} what="nodes">
        {({ nodes }: NodeList) => {
          const rows = nodes.filter((row) => matches(row, search) && (pool === '' || row.pool === pool));
          const pools = nodes.map((row) => row.pool);
          return (
            <>
              <div class="toolbar">
                <SearchField label="Filter by node or next pod" address={address} />
                {(pools.some(Boolean) || pool !== '') && (
                  <NameFilter address={address} parameter="pool" names={pools} />
                )}
                <p role="status">
                  {rows.length < nodes.length && `${wholeText(rows.length)} of `}
                  {wholeText(nodes.length)} {nodes.length === 1 ? 'node' : 'nodes'}
                </p>
                <MemoryLegend
                  parts={memoryParts(rows.filter(({ complete }) => complete))}
                  hasLine={rows.some(({ thresholdBytes }) => thresholdBytes !== 0)}
                />
              </div>
              <SortedTable label="Nodes" address={address} columns={columns} rows={rows} />
            </>
          );
        }}
      </Answer>
    </>
  );
}

/** The pod that ends first for the node's worst signal. The kernel may have two candidates. */
function nextPods({ signal, nextPod, firstKilled, mayGoFirst }: NodeRow): NodeRow['firstKilled'] {
  if (nextPod !== null) return [nextPod];
  if (signal !== 'memory.available') return [];
  return mayGoFirst ? [mayGoFirst] : firstKilled;
}

const nextNames = (row: NodeRow): string =>
  nextPods(row)
    .map(({ namespace, pod }) => `${namespace}/${pod}`)
    .join(' ');

function matches(row: NodeRow, search: string): boolean {
  return `${row.cluster ?? ''} ${row.node} ${nextNames(row)}`
    .toLowerCase()
    .includes(search.trim().toLowerCase());
}

/** Memory outside pods is mostly used by the system, the kubelet and the container runtime. */
function outsidePodsBytes(node: NodeRow): number | undefined {
  return node.complete ? memoryParts([node]).find(({ tone }) => tone === 'system')?.bytes : undefined;
}

type WorstSignal = Pick<NodeRow, 'signal' | 'signals'>;

function worstHeadroom({ signal, signals }: WorstSignal): number | null {
  return signals.find((row) => row.signal === signal)?.headroom ?? null;
}

function WorstHeadroom(row: WorstSignal) {
  const headroom = worstHeadroom(row);
  if (headroom === null) return <Unknown />;
  return (
    <strong class={headroom < 0 ? 'alarming tone-evicting' : ''}>
      {signalAmountText(headroom, row.signal)}
    </strong>
  );
}

function FirstInLine(row: NodeRow) {
  const { nextPod, cluster, complete, groups, orderWarning, memoryException, signal, mayGoFirst } = row;
  const isMemory = signal === 'memory.available';
  const [first, other] = nextPods(row);
  if (first === undefined) {
    const isNone = complete && isMemory && Object.keys(groups).every((group) => group === 'protected');
    const text = isNone ? 'none' : 'unknown: data is missing';
    return <Unknown text={memoryException ? exceptionNames[memoryException] : text} />;
  }
  return (
    <>
      {nextPod === null && !mayGoFirst && <span class="minor">OOM kill: </span>}
      {orderWarning !== null && isMemory && (
        <span class="minor" title={orderWarning}>
          uncertain:{' '}
        </span>
      )}
      <PodLink {...first} cluster={cluster} />
      {mayGoFirst && isMemory && <span class="minor">, or a pod of unknown priority</span>}
      {other && (
        <>
          {' '}
          or <PodLink {...other} cluster={cluster} />
        </>
      )}
    </>
  );
}

const memoryColumns: readonly Column<NodeRow>[] = [
  bytesColumn<NodeRow>('Lowest', ({ history }) => history?.lowestHeadroomBytes ?? null, {
    width: '100px',
    isSmallestFirst: true,
    cell: ({ history }) =>
      history === null ? (
        <Unknown />
      ) : (
        <Bytes
          value={history.isUpperBound ? null : history.lowestHeadroomBytes}
          atMost={history.lowestHeadroomBytes}
        />
      ),
  }),
  {
    label: 'At threshold',
    kind: 'number',
    width: '108px',
    value: ({ history }) => history?.daysAtThreshold ?? null,
    cell: ({ history, memoryException }) =>
      memoryException === 'threshold_off' ? (
        <span class="minor">no threshold</span>
      ) : history === null ? (
        <Unknown />
      ) : (
        <span title={describeDays(history, true)}>{knownDaysText(history)}</span>
      ),
  },
  bytesColumn('System services', outsidePodsBytes, { width: '92px' }),
  {
    label: 'Over request',
    kind: 'number',
    width: '125px',
    value: ({ complete, groups }) => (complete ? (groups.exceeds_request ?? 0) : null),
    cell: ({ complete, groups, pods }) => (
      <>
        {complete ? (groups.exceeds_request ?? 0) : <Unknown />} of {pods} pods
      </>
    ),
  },
];

/** Labels the cell as memory if the node's worst signal is another one, because the value would be mistaken for that signal's. */
function withMemoryLabel(column: Column<NodeRow>): Column<NodeRow> {
  return {
    ...column,
    cell: (row) => (
      <>
        {column.cell?.(row)}
        {row.signal !== 'memory.available' && (
          <div>
            <small class="minor">memory</small>
          </div>
        )}
      </>
    ),
  };
}

const columns: readonly Column<NodeRow>[] = [
  {
    label: 'Node',
    kind: 'name',
    width: '16%',
    value: (row) => `${row.cluster ?? ''} ${row.node}`,
    cell: (row) => (
      <>
        <NodeLink {...row} /> {row.state !== 'fine' && <StateChip state={row.state} />}{' '}
        {row.signal !== 'memory.available' && (
          <span class={`chip tone-${row.state}`} title={row.signal}>
            {resourceTitles[SIGNALS[row.signal].resource]}
          </span>
        )}
      </>
    ),
  },
  bytesColumn<NodeRow>('Headroom', worstHeadroom, {
    width: '110px',
    isSmallestFirst: true,
    cell: ({ headroomBytes, headroomIsUpperBound, ...row }) =>
      row.signal !== 'memory.available' ? (
        <WorstHeadroom {...row} />
      ) : (
        <strong class={(headroomBytes ?? 0) < 0 ? 'alarming tone-evicting' : ''}>
          <Bytes value={headroomIsUpperBound ? null : headroomBytes} atMost={headroomBytes} />
        </strong>
      ),
  }),
  {
    label: 'First in line',
    kind: 'long',
    width: '21%',
    value: (row) => nextNames(row) || null,
    cell: (row) => <FirstInLine {...row} />,
  },
  { label: 'Pool', width: '10%', value: ({ pool }) => pool },
  { label: 'Memory', kind: 'long', cell: (row) => <MemoryBar node={row} /> },
  ...memoryColumns.map(withMemoryLabel),
];
