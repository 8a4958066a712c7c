/** Disk space, inodes and process IDs on the pages of a node and of a past eviction. */

import { type DistanceField, distanceText, signalDistance } from '../../../base/kubelet/distance.ts';
import type { Signal } from '../../../base/kubelet/threshold.ts';
import { amountText } from '../../../explain/advice/words/signal-wording.ts';
import type { PastEviction } from '../../answers/incidents/past.ts';
import type { NodeSignal, SignalFacts } from '../../answers/signals/signals.ts';
import type { Scope } from '../address.ts';
import { signalAmountText, Unknown } from './amount.tsx';
import { BarChart } from './bar-chart.tsx';
import { Card, Fold } from './layout.tsx';
import { PodLink, Rank, StateChip } from './names.tsx';
import { type Column, Table } from './table.tsx';

function amountOf(amount: number | null, signal: Signal) {
  return amount === null ? <Unknown /> : signalAmountText(amount, signal);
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
  const worstFirst = node.signals.toSorted(
    (a, b) => Number(b.signal === node.signal) - Number(a.signal === node.signal),
  );
  const fine = worstFirst.filter(({ state }) => state === 'fine');
  const others = worstFirst.filter(({ state }) => state !== 'fine');
  const hasTables = node.signals.length > 1;
  return (
    <Card title="Signals">
      {hasTables && others.length > 0 && <Table label="Signals" columns={columns} rows={others} />}
      {hasTables && fine.length > 0 && (
        <Fold title={`Fine: ${fine.map(({ signal }) => signal).join(', ')}`} isFolded>
          <Table label="Fine signals" columns={columns} rows={fine} />
        </Fold>
      )}
      {node.unknownSignals.length > 0 && <p class="minor">No data for {node.unknownSignals.join(', ')}.</p>}
    </Card>
  );
}

type Shortage = NonNullable<PastEviction['pressure']>;
type PastPodInOrder = Shortage['order'][number];

/** Only the present order has distances. */
type Row = PastPodInOrder & DistanceField;

interface OrderProps {
  readonly signal: Signal;
  readonly pods: readonly Row[];
  readonly scope: Scope;
}

/** On a phone, each row is a card, so a long order shows only this many pods and the largest one, and folds the rest. */
const firstPods = 5;

export function SignalOrder({ signal, pods, scope }: OrderProps) {
  const distance: Column<Row> = {
    label: 'Evicted after',
    kind: 'number',
    cell: (row) => {
      if (row.group === 'protected') return 'never';
      const left = signalDistance(row);
      if (left.atLeast === undefined) return <Unknown />;
      if (left.atLeast === 0) return scope.at ? 'at once' : 'now';
      return distanceText(left, (amount) => signalAmountText(amount, signal));
    },
  };
  const columns: readonly Column<Row>[] = [
    { label: '#', kind: 'number', width: '40px', cell: (row) => <Rank {...row} /> },
    { label: 'Pod', kind: 'name', cell: (row) => <PodLink {...row} {...scope} /> },
    ...(pods.some((pod) => 'distance' in pod) ? [distance] : []),
    { label: 'Priority', kind: 'number', value: ({ priority }) => priority },
    { label: 'Used', kind: 'number', cell: ({ usage }) => amountOf(usage, signal) },
    {
      label: 'Storage request',
      kind: 'number',
      cell: ({ request }) => (request === 0 ? 'none' : amountOf(request, 'nodefs.available')),
    },
  ];
  const most = Math.max(...pods.map(({ usage }) => usage ?? 0));
  const largest = pods.find(({ usage }) => usage === most);
  const shown = pods.filter((pod, i) => pods.length <= 2 * firstPods || i < firstPods || pod === largest);
  const rest = pods.filter((pod) => !shown.includes(pod));
  return (
    <Card title={`Order for ${signal}`}>
      <Table label={`Order for ${signal}`} columns={columns} rows={shown} />
      {rest.length > 0 && (
        <Fold title={`${rest.length} more pods`} isFolded>
          <Table label={`Rest of the order for ${signal}`} columns={columns} rows={rest} />
        </Fold>
      )}
    </Card>
  );
}

/** What was available in the hour before a past eviction. */
export function ShortageHour({ pressure: { signal, points } }: { readonly pressure: Shortage }) {
  const last = points.at(-1);
  if (last === undefined) return null;
  return (
    <Card title="The hour before (UTC)">
      <BarChart
        layers={{ within_request: points.map(({ available }) => [0, available]) }}
        line={undefined}
        marks={points.map(({ at }, i) =>
          i % Math.ceil(points.length / 4) === 0 ? at.slice(11, 16) : undefined,
        )}
        words={`${signal} in this hour`}
        scaleText={(amount) => amountText(amount, signal)}
      >
        Available: {amountText(last.available, signal)} at {last.at.slice(11, 16)}
      </BarChart>
    </Card>
  );
}

export function ShortageOrder({ pressure, scope }: { readonly pressure: Shortage; readonly scope: Scope }) {
  const { signal, order } = pressure;
  return order.length === 0 ? null : <SignalOrder signal={signal} pods={order} scope={scope} />;
}
