/** The columns that every table of workloads has next to the ratio. */
import type { JSX } from 'preact';
import { type RankFields, rankKey } from '../../../base/kubelet/place.ts';
import type { WorkloadRatioRow } from '../../answers/workloads/workload-ratios.ts';
import { Unknown } from '../parts/amount.tsx';
import { GroupChip, Rank } from '../parts/names.tsx';
import type { Column } from '../parts/table.tsx';

type Standing = Pick<
  WorkloadRatioRow,
  'replicas' | 'qosClass' | 'group' | keyof RankFields | 'isEvictionOff'
>;

/** One pod without a group may be over its request, so the workload has no group, while its other pods have ranks. */
function WorkloadGroup({ group, rank }: Standing): JSX.Element {
  if (group !== null || rank === null) return <GroupChip group={group} />;
  return (
    <span class="chip" title="Some of its pods are not ranked. The earliest rank is that of the others.">
      partly ranked
    </span>
  );
}

export const standingColumns: readonly Column<Standing>[] = [
  {
    label: 'QoS class',
    width: '112px',
    value: ({ qosClass }) => qosClass,
    cell: ({ qosClass, replicas }) => qosClass ?? <Unknown text={replicas > 0 ? 'unknown' : 'no pod now'} />,
  },
  {
    label: 'Group now',
    width: '128px',
    value: ({ group }) => group,
    cell: (row) => (row.replicas > 0 ? <WorkloadGroup {...row} /> : 'no pod now'),
  },
  {
    label: 'Earliest rank',
    kind: 'number',
    width: '72px',
    isSmallestFirst: true,
    value: (row) => (row.replicas > 0 ? rankKey(row) : null),
    cell: (row) => (row.replicas > 0 ? <Rank {...row} /> : <Unknown text="no pod now" />),
  },
];
