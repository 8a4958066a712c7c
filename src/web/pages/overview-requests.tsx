/** The part of the overview that is about requests: a line for each further view, and the pods with the highest ratios. */
import type { JSX } from 'preact';
import { overRequestSentence } from '../../advice/words/wording.ts';
import type { NodeRow } from '../../answers/nodes.ts';
import type { PodList } from '../../answers/pods.ts';
import type { PoolList } from '../../answers/pools.ts';
import { planHeadline } from '../../review/plan-totals.ts';
import { apiPath, formatAddress } from '../address.ts';
import { Absent } from '../parts/layout.tsx';
import { Table } from '../parts/table.tsx';
import { type Resource, useHistoryKnown, useResource } from '../service.tsx';
import { ratioColumns } from './pod-columns.tsx';

const shownPods = 7;

interface RequestsProps {
  readonly cluster: string | null;
  /** Undefined while loading. */
  readonly nodes: readonly NodeRow[] | undefined;
}

function podsLine(nodes: RequestsProps['nodes']): string {
  if (nodes === undefined) return '…';
  return overRequestSentence(
    nodes.reduce((sum, { groups }) => sum + (groups.exceeds_request ?? 0), 0),
    nodes.map(({ memoryException }) => memoryException),
  );
}

function planLine({ data, error }: Resource<PoolList>): string {
  if (data === undefined && error === undefined) return '…';
  return data?.plan
    ? planHeadline(data.plan, data.plan.workloads)
    : 'The requests to change are not known yet.';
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

/** Pods without a request have no ratio, so they only fill the rows that are left. */
function HighestRatios({ cluster }: Pick<RequestsProps, 'cluster'>): JSX.Element | null {
  const isKnown = useHistoryKnown();
  const query = {
    cluster,
    sort: isKnown ? '-peak_request_ratio' : '-over_request',
    limit: String(shownPods),
  };
  const { data, error } = useResource<PodList>(apiPath(['pods'], { ...query, has_request: 'true' }));
  const evictable = data?.pods.filter(({ group }) => group !== 'protected') ?? [];
  const hasRoom = data !== undefined && evictable.length < shownPods;
  const rest = useResource<PodList>(
    hasRoom ? apiPath(['pods'], { ...query, sort: 'distance', has_request: 'false' }) : undefined,
  );
  if (data === undefined) return <Absent error={error} what="pods" />;
  const rows = [...evictable, ...(rest.data?.pods ?? [])].slice(0, shownPods);
  if (rows.length === 0) return null;
  const title = isKnown ? 'Pods with the highest ratios' : 'Pods that are furthest over their request now';
  return (
    <>
      <h2>{title}</h2>
      <Table label={title} columns={ratioColumns} rows={rows} />
    </>
  );
}

export function OverviewRequests({ cluster, nodes }: RequestsProps): JSX.Element {
  const pools = useResource<PoolList>(apiPath(['pools'], { cluster }));
  const lines = { Pods: podsLine(nodes), Workloads: planLine(pools), Capacity: capacityLine(pools) };
  return (
    <section class="card requests" aria-label="Requests">
      <ul class="rows">
        {Object.entries(lines).map(([view, text]) => (
          <li key={view}>
            <span>{text}</span> <a href={formatAddress([view.toLowerCase()], { cluster })}>{view}</a>
          </li>
        ))}
      </ul>
      <HighestRatios cluster={cluster} />
    </section>
  );
}
