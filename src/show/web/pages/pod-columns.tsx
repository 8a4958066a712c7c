import type { ComponentChildren } from 'preact';
import { percentText } from '../../../base/foundation/percent-text.ts';
import { memoryDistance } from '../../../base/kubelet/distance.ts';
import { hoursText } from '../../../explain/advice/words/ratio-wording.ts';
import type { Basis } from '../../../rank/ranking/ranked-node.ts';
import { otherDanger } from '../../answers/pods/other-danger.ts';
import { peakPlaceOf } from '../../answers/pods/peak-place.ts';
import type { PodHistory } from '../../answers/pods/pod-history.ts';
import type { PodList } from '../../answers/pods/pods.ts';
import type { Scope } from '../address.ts';
import { Bytes, differenceText, Unknown } from '../parts/amount.tsx';
import { GroupChip, NodeLink, PodLink, Rank } from '../parts/names.tsx';
import { bytesColumn, type Column } from '../parts/table.tsx';
import { CauseChip, Distance } from '../parts/threat.tsx';

type ListedField =
  'danger' | 'memoryException' | 'shortHistoryHours' | 'higherWorkloadRatio' | keyof PodHistory;
type PodRow = Omit<PodList['pods'][number], 'priorityClass' | 'cluster' | 'kernelRank' | ListedField> &
  Scope & { readonly kernelRank?: number | null };
type ListedPod = PodRow & Pick<PodList['pods'][number], ListedField>;

const columns = {
  rank: {
    label: '#',
    kind: 'number',
    width: '52px',
    order: 'rank',
    isSmallestFirst: true,
    cell: (row) => <Rank {...row} />,
  },
  pod: {
    label: 'Pod',
    kind: 'name',
    order: 'pod',
    cell: (row) => <PodLink {...row} />,
  },
  distance: {
    label: 'Evicted after',
    kind: 'number',
    width: '150px',
    order: 'distance',
    isSmallestFirst: true,
    cell: (row) => <EvictedAfter {...row} />,
  },
  group: { label: 'Group', width: '140px', order: 'group', cell: ({ group }) => <GroupChip group={group} /> },
  priority: {
    label: 'Priority',
    kind: 'number',
    width: '100px',
    order: 'priority',
    value: ({ priority }) => priority,
  },
  used: bytesColumn<PodRow>('Used', ({ usageBytes }) => usageBytes, { order: 'usage' }),
  request: bytesColumn<PodRow>('Request', ({ requestBytes }) => requestBytes, { order: 'request' }),
  overRequest: bytesColumn<PodRow>('Over request', ({ overRequestBytes }) => overRequestBytes, {
    width: '110px',
    format: differenceText,
  }),
  qosClass: { label: 'QoS class', width: '112px', order: 'qos_class', value: ({ qosClass }) => qosClass },
} satisfies Record<string, Column<PodRow>>;

/** In a table that renders all its rows, the browser gives the names what the other columns leave. */
function withoutWidth<Row>({ width: _, ...column }: Column<Row>): Column<Row> {
  return column;
}

/** The columns of a node's eviction order, which include the values that the kubelet compares. */
export const orderColumns: readonly Column<PodRow>[] =
  Object.values<Column<PodRow>>(columns).map(withoutWidth);

/** The columns of the kernel's order, on a node without a memory threshold. */
export const killOrderColumns: readonly Column<PodRow>[] = [
  {
    label: '#',
    kind: 'number' as const,
    cell: ({ kernelRank = null }: PodRow) => kernelRank ?? '?',
  },
  columns.pod,
  columns.used,
  columns.request,
  columns.qosClass,
  columns.group,
  { ...columns.rank, label: 'Memory rank' },
].map(withoutWidth);

/** The columns that only one basis shows, identified by their `order`. */
const ownOrders: Readonly<Record<Basis, readonly string[]>> = {
  now: ['danger', 'usage', 'rank'],
  peak: ['peak', 'time_over_request', 'peak_rank'],
};

const defaultOrders: Readonly<Record<Basis, string>> = { now: 'danger', peak: '-peak_request_ratio' };

/** Returns the columns of the list of pods, and its order. The list is never sorted by a column that it doesn't show. */
export function listLayout(
  basis: Basis,
  wanted: string,
): { readonly columns: readonly Column<ListedPod>[]; readonly sort: string } {
  const hidden = ownOrders[basis === 'now' ? 'peak' : 'now'];
  return {
    columns: allListColumns.filter(({ order = '' }) => !hidden.includes(order)),
    sort: wanted === '' || hidden.includes(wanted.replace('-', '')) ? defaultOrders[basis] : wanted,
  };
}

const isEvictionOff = ({ memoryException }: ListedPod): boolean => memoryException === 'threshold_off';

/** The widths are for a dense table. */
const allListColumns: readonly Column<ListedPod>[] = [
  columns.pod,
  {
    ...columns.distance,
    label: 'Nearest danger',
    width: '178px',
    order: 'danger',
    cell: (row) => <NearestDanger {...row} />,
  },
  { ...columns.used, width: '70px' },
  { ...columns.request, width: '70px' },
  bytesColumn('Peak', ({ peakBytes }) => peakBytes, { width: '70px', order: 'peak' }),
  {
    label: 'Peak / request',
    kind: 'number',
    width: '120px',
    order: 'peak_request_ratio',
    cell: (row) => <PeakRatio {...row} />,
  },
  {
    label: 'Hours over request',
    kind: 'number',
    width: '78px',
    order: 'time_over_request',
    cell: ({ timeOverRequestRatio }) => percentCell(timeOverRequestRatio, 0),
  },
  { ...columns.qosClass, width: '100px' },
  { ...columns.group, width: '122px' },
  { ...columns.priority, width: '104px' },
  {
    ...columns.rank,
    label: 'Memory rank',
    width: '66px',
    cell: (row) => <Rank {...row} isEvictionOff={isEvictionOff(row)} />,
  },
  {
    ...columns.rank,
    label: 'Rank at peak',
    width: '64px',
    order: 'peak_rank',
    cell: (row) => <Rank {...peakPlaceOf(row)} isEvictionOff={isEvictionOff(row)} />,
  },
  {
    label: 'Node',
    kind: 'long',
    width: '14.5%',
    order: 'node',
    cell: (row) => <NodeLink {...row} />,
  },
];

/** The columns of the pods on a workload's page. */
export const replicaColumns: readonly Column<ListedPod>[] = allListColumns
  .filter(({ order = '' }) =>
    ['pod', 'usage', 'peak_request_ratio', 'qos_class', 'group', 'rank', 'node'].includes(order),
  )
  .map(withoutWidth);

const overClass = 'toned tone-exceeds_request';

interface RatioProps {
  readonly ratio: number | null;
  readonly requestBytes: number | null;
  readonly isLowerBound?: boolean;
}

export function Ratio({ ratio, requestBytes, isLowerBound }: RatioProps): ComponentChildren {
  if (requestBytes === 0) return <span class={overClass}>no request</span>;
  if (ratio === null || !isLowerBound) return percentCell(ratio, 1);
  return <span title="The peak of replaced pods is not known yet">≥ {percentCell(ratio, 1)}</span>;
}

function PeakRatio({
  requestBytes,
  peakRequestRatio,
  shortHistoryHours: hours,
  higherWorkloadRatio,
}: ListedPod): ComponentChildren {
  return (
    <>
      <Ratio ratio={peakRequestRatio} requestBytes={requestBytes} />
      {hours && peakRequestRatio !== null && (
        <span class="minor" title="The pod has only this much history">
          {' '}
          ({hoursText(hours)})
        </span>
      )}
      {higherWorkloadRatio && <div class="small">workload {percentCell(higherWorkloadRatio, 1)}</div>}
    </>
  );
}

function percentCell(ratio: number | null, overAbove: number): ComponentChildren {
  if (ratio === null) return <Unknown />;
  return <span class={ratio > overAbove ? overClass : ''}>{percentText(ratio)}</span>;
}

/** Only dangers other than the eviction for memory get a chip that names their cause. */
function NearestDanger(row: ListedPod) {
  const danger = otherDanger(row);
  if (danger === undefined) return isEvictionOff(row) ? <KernelPlace {...row} /> : <EvictedAfter {...row} />;
  return (
    <>
      <CauseChip danger={danger} /> <Distance danger={danger} />
    </>
  );
}

function KernelPlace({ kernelRank = null }: PodRow) {
  if (kernelRank === null) return <Unknown />;
  return (
    <span title="Its place in the kernel's order if its node runs out of memory">OOM kill #{kernelRank}</span>
  );
}

/** How much more memory the node's pods can use before this one is evicted. */
function EvictedAfter({ group, at, ...fields }: PodRow) {
  const { atLeast, atMost } = memoryDistance(fields);
  if (group === 'protected') return <>never</>;
  if (atLeast === 0) return <span class="chip tone-evicting">{at ? 'at once' : 'now'}</span>;
  if (atLeast === undefined && atMost === undefined) return <Unknown />;
  return (
    <>
      <Bytes value={atLeast} atMost={atMost ?? null} />
      <span class="minor"> more</span>
    </>
  );
}
