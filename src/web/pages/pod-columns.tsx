import { comparatorNames } from '../../advice/wording.ts';
import type { PodList } from '../../answers/pods.ts';
import type { Scope } from '../address.ts';
import { Bytes, differenceText, Unknown } from '../parts/amount.tsx';
import { GroupChip, NodeLink, PodLink } from '../parts/names.tsx';
import { bytesColumn, type Column } from '../parts/table.tsx';

type PodRow = Omit<PodList['pods'][number], 'priorityClass' | 'cluster'> & Scope;

/** A pod in an eviction order, with what the kubelet compares. */
export const podColumns: readonly Column<PodRow>[] = [
  {
    label: '#',
    kind: 'number',
    width: '52px',
    order: 'rank',
    isSmallestFirst: true,
    cell: ({ rank, tied }) => (rank === null ? <Unknown text="no rank" /> : `${rank}${tied ? '=' : ''}`),
  },
  { label: 'Pod', kind: 'name', order: 'pod', cell: (row) => <PodLink {...row} /> },
  { label: 'Node', width: '125px', order: 'node', cell: (row) => <NodeLink {...row} /> },
  {
    label: 'Evicted after',
    kind: 'number',
    width: '150px',
    order: 'distance',
    isSmallestFirst: true,
    cell: (row) => <EvictedAfter {...row} />,
  },
  { label: 'Group', width: '140px', order: 'group', cell: ({ group }) => <GroupChip group={group} /> },
  { label: 'Priority', kind: 'number', width: '100px', order: 'priority', value: ({ priority }) => priority },
  bytesColumn('Used', ({ usageBytes }) => usageBytes, { order: 'usage' }),
  bytesColumn('Request', ({ requestBytes }) => requestBytes, { order: 'request' }),
  bytesColumn('Over request', ({ overRequestBytes }) => overRequestBytes, {
    width: '110px',
    order: 'over_request',
    format: differenceText,
  }),
  { label: 'QoS class', width: '112px', order: 'qos_class', value: ({ qosClass }) => qosClass },
  { label: 'Ahead by', width: '80px', cell: aheadBy },
];

export const orderColumns = podColumns.filter(({ label }) => label !== 'Node');

export function aheadBy({ decidedBy }: Pick<PodRow, 'decidedBy'>) {
  return decidedBy === null ? <Unknown text="last" /> : comparatorNames[decidedBy];
}

/** How much more memory the node's pods can use before this one is evicted. */
function EvictedAfter({ group, distanceBytes, distanceAtMostBytes }: PodRow) {
  if (group === 'protected') return <>never</>;
  if (distanceBytes === 0) return <>now</>;
  if (distanceBytes === null && distanceAtMostBytes === null) return <Unknown />;
  return (
    <>
      <Bytes value={distanceBytes} atMost={distanceAtMostBytes} />
      <span class="minor"> more</span>
    </>
  );
}
