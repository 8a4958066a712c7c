/**
 * The overview's section on requests: a line each on pods, workloads and capacity, then the workloads with the highest ratios.
 */
import type { ComponentChildren, JSX } from 'preact';
import { sentences } from '../../../base/foundation/words.ts';
import { noEffectText } from '../../../explain/advice/words/no-threshold.ts';
import { unlistedText } from '../../../explain/advice/words/ratio-wording.ts';
import { overRequestSentence } from '../../../explain/advice/words/wording.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { NodeRow } from '../../answers/nodes/nodes.ts';
import type { PoolList } from '../../answers/pools/pools.ts';
import type { WorkloadRatioRow, WorkloadRatios } from '../../answers/workloads/workload-ratios.ts';
import { apiPath, formatAddress, viewAddress } from '../address.ts';
import { bytesText } from '../parts/amount.tsx';
import { DecisionsLink } from '../parts/decision.tsx';
import { WorkloadLink } from '../parts/names.tsx';
import { type Column, Table } from '../parts/table.tsx';
import { type Resource, useResource } from '../service.tsx';
import { Ratio } from './pod-columns.tsx';
import { standingColumns } from './standing-columns.tsx';

interface RequestsProps {
  readonly cluster: string | null;
  /** Undefined while loading. */
  readonly nodes: readonly NodeRow[] | undefined;
}

function podsOverRequest(nodes: RequestsProps['nodes'] = []): number {
  return nodes.reduce((sum, { groups }) => sum + (groups.exceeds_request ?? 0), 0);
}

function podsLine(nodes: RequestsProps['nodes']): string {
  if (nodes === undefined) return '…';
  return overRequestSentence(
    podsOverRequest(nodes),
    nodes.map(({ memoryException }) => memoryException),
  );
}

function planLine({ data, error }: Resource<PoolList>, cluster: string | null): ComponentChildren {
  if (data === undefined && error === undefined) return '…';
  if (!data?.plan) return 'The requests to change are not known yet.';
  return (
    <>
      {data.plan.headline} <DecisionsLink total={data.plan.decisions} cluster={cluster} />
    </>
  );
}

function capacityLine({ data, error }: Resource<PoolList>): string {
  if (data === undefined && error === undefined) return '…';
  const [first, ...others] = data?.capacity ?? [];
  if (first === undefined) return 'The capacity of the pools is not known yet.';
  if (others.length > 0) return `Each of the ${others.length + 1} clusters has its own review of capacity.`;
  const [verdict = '', offer = ''] = first.summary;
  const canShrink = first.pools.some(
    (pool) => pool.removableNodes.length + pool.removableNodesAfterPlan.length > 0,
  );
  // One pool may be short of memory while another can shrink, so the verdict stays.
  return canShrink ? `${verdict} ${offer}` : verdict;
}

const columns: readonly Column<WorkloadRatioRow>[] = [
  { label: 'Workload', kind: 'name', cell: (row) => <WorkloadLink {...row} /> },
  { label: 'Pods', kind: 'number', value: ({ replicas }) => replicas },
  {
    label: 'Peak / request',
    kind: 'number',
    cell: (row) => (
      <>
        {row.requestBytes === 0 &&
          row.peakBytes !== null &&
          `${row.isOfRunningPods ? '≥ ' : ''}${bytesText(row.peakBytes)}, `}
        <Ratio {...row} isLowerBound={row.isOfRunningPods} />
      </>
    ),
  },
  ...standingColumns,
];

function HighestRatios({ cluster, nodes = [] }: RequestsProps): JSX.Element | null {
  const { data } = useResource<WorkloadRatios>(
    'workloads',
    apiPath(['workload-ratios'], { cluster, list: 'overview' }),
  );
  if (data === undefined || data.workloads.length === 0) return null;
  const withoutThreshold = nodes
    .filter(({ memoryException }) => memoryException === 'threshold_off')
    .map((row) => fullName({ cluster: row.cluster, name: row.node }));
  const legend = sentences(
    noEffectText(withoutThreshold, nodes.length),
    data.unlisted && unlistedText({ ...data.unlisted, staticPods: data.neverEvicted.staticPods }),
  );
  const title = 'Workloads with the highest ratios';
  return (
    <>
      <h2>{title}</h2>
      <Table label={title} columns={columns} rows={data.workloads} />
      {legend.length > 0 && <p class="minor">{legend.join(' ')}</p>}
    </>
  );
}

export function OverviewRequests({ cluster, nodes }: RequestsProps): JSX.Element {
  const pools = useResource<PoolList>('pools', apiPath(['pools'], { cluster }));
  const group = podsOverRequest(nodes) > 0 ? 'exceeds_request' : null;
  const lines = [
    ['Pods', podsLine(nodes), formatAddress(['pods'], { cluster, group })],
    ['Workloads', planLine(pools, cluster), viewAddress('workloads', { cluster })],
    ['Capacity', capacityLine(pools), viewAddress('capacity', { cluster })],
  ] as const;
  return (
    <section class="card requests" aria-label="Requests">
      <ul class="rows">
        {lines.map(([view, text, href]) => (
          <li key={view}>
            <span>{text}</span> <a href={href}>{view}</a>
          </li>
        ))}
      </ul>
      <HighestRatios cluster={cluster} nodes={nodes} />
    </section>
  );
}
