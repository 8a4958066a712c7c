/** Disk space, inodes and process IDs on the pages of a node and of a past eviction. */
import { amountText } from '../../advice/signal-wording.ts';
import type { PastEviction } from '../../answers/past.ts';
import type { NodeSignal, SignalFacts } from '../../answers/signals.ts';
import type { Signal } from '../../kubelet/threshold.ts';
import type { Scope } from '../address.ts';
import { Unknown } from './amount.tsx';
import { Card } from './layout.tsx';
import { PodLink, StateChip } from './names.tsx';
import { type Column, Table } from './table.tsx';

function amountOf(amount: number | null, signal: Signal) {
  return amount === null ? <Unknown /> : amountText(amount, signal);
}

export function Signals({ node, scope }: { readonly node: SignalFacts; readonly scope: Scope }) {
  const columns: readonly Column<NodeSignal>[] = [
    { label: 'Signal', kind: 'name', value: ({ signal }) => signal },
    { label: 'State', cell: ({ state }) => <StateChip state={state} at={scope.at} /> },
    { label: 'Headroom', kind: 'number', cell: ({ headroom, signal }) => amountOf(headroom, signal) },
    { label: 'Available', kind: 'number', cell: ({ available, signal }) => amountOf(available, signal) },
    {
      label: 'Threshold',
      kind: 'number',
      cell: ({ threshold, thresholdSource, signal }) => (
        <>
          {thresholdSource === 'default' && <span class="minor">assumed </span>}
          {threshold === 0 ? 'Off' : amountOf(threshold, signal)}
        </>
      ),
    },
    {
      label: 'Mount point',
      cell: ({ mount }) => mount && `${mount.mountPoint}${mount.isAssumed ? ' (assumed)' : ''}`,
    },
    {
      label: 'Next eviction',
      kind: 'long',
      cell: ({ nextPod }) => (nextPod === null ? <Unknown /> : <PodLink {...nextPod} {...scope} />),
    },
  ];
  return (
    <Card title="Signals">
      {node.signals.length > 1 && <Table label="Signals" columns={columns} rows={node.signals} />}
      {node.unknownSignals.length > 0 && <p class="minor">No data for {node.unknownSignals.join(', ')}.</p>}
    </Card>
  );
}

type Shortage = NonNullable<PastEviction['pressure']>;
type Place = Shortage['order'][number];

interface OrderProps {
  readonly signal: Signal;
  readonly pods: readonly Place[];
  readonly scope: Scope;
}

export function SignalOrder({ signal, pods, scope }: OrderProps) {
  const columns: readonly Column<Place>[] = [
    { label: '#', kind: 'number', width: '40px', cell: ({ rank }) => rank ?? '–' },
    { label: 'Pod', kind: 'name', cell: (row) => <PodLink {...row} {...scope} /> },
    { label: 'Priority', kind: 'number', value: ({ priority }) => priority },
    { label: 'Used', kind: 'number', cell: ({ usage }) => amountOf(usage, signal) },
    {
      label: 'Storage request',
      kind: 'number',
      cell: ({ request }) => (request === 0 ? 'none' : amountOf(request, 'nodefs.available')),
    },
  ];
  return (
    <Card title={`Order for ${signal}`}>
      <Table label={`Order for ${signal}`} columns={columns} rows={pods} />
    </Card>
  );
}

export function PastShortage({ pressure, scope }: { readonly pressure: Shortage; readonly scope: Scope }) {
  const { signal, points, order } = pressure;
  const columns: readonly Column<Shortage['points'][number]>[] = [
    { label: 'Time', kind: 'name', value: ({ at }) => at.slice(11, 16) },
    { label: 'Available', kind: 'number', cell: ({ available }) => amountOf(available, signal) },
  ];
  return (
    <>
      {points.length > 0 && (
        <Card title="The hour before (UTC)">
          <Table label="The hour before" columns={columns} rows={points} />
        </Card>
      )}
      {order.length > 0 && <SignalOrder signal={signal} pods={order} scope={scope} />}
    </>
  );
}
