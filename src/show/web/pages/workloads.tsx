import { useEffect, useState } from 'preact/hooks';
import { sortBy } from '../../../base/foundation/sort.ts';
import { capitalized, count } from '../../../base/foundation/words.ts';
import { separateText } from '../../../plan/review/plan-totals.ts';
import { totalsOf, withPlan } from '../../../plan/review/totals.ts';
import type { EvictionList } from '../../answers/incidents/past.ts';
import { isInSubset, subsetName, subsets, workloadFilter } from '../../answers/workloads/workload-filter.ts';
import type { WorkloadList } from '../../answers/workloads/workloads.ts';
import {
  type Address,
  apiPath,
  replaceParameters,
  type Scope,
  viewAddress,
  withParameters,
} from '../address.ts';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { Download } from '../parts/download.tsx';
import { NameFilter, SearchField, SelectField } from '../parts/fields.tsx';
import { TotalFigures } from '../parts/figure.tsx';
import { Answer, Card, Notice, PageHead } from '../parts/layout.tsx';
import { SortedTable } from '../parts/long-table.tsx';
import { ShortHistory } from '../parts/short-history.tsx';
import { UnknownNamespace } from '../parts/unknown-namespace.tsx';
import { weekDays } from '../parts/week.ts';
import { inReviewOrder } from '../parts/workload-order.ts';
import { planOfRows } from '../parts/workload-totals.ts';
import { isLoading, useResource } from '../service.tsx';
import { workloadColumns } from './workload-columns.tsx';

let lastList: Address | undefined;

/** Leads back to the list with its filters and order, unless that was the list of another cluster. */
export function workloadsAddress({ cluster }: Scope): string {
  return lastList && (lastList.scope.cluster ?? cluster) === cluster
    ? withParameters(lastList, {})
    : viewAddress('workloads', { cluster });
}

/** Each workload's ratio, class, group and rank, and what the plan changes. The most urgent come first. */
export function WorkloadsPage({ address }: { readonly address: Address }) {
  const cluster = useCluster(address);
  const namespace = address.parameters.get('namespace');
  lastList = address;
  return (
    <>
      <PageHead title="Workloads" subject={namespace ? `in ${namespace}` : undefined} />
      <Answer to={apiPath(['workloads'], { cluster, include: 'idle' })} what="workloads">
        {(list: WorkloadList) => <Workloads list={list} address={address} />}
      </Answer>
    </>
  );
}

function Workloads({ list, address }: { readonly list: WorkloadList; readonly address: Address }) {
  const given = (name: string) => address.parameters.get(name) ?? '';
  const [search, namespace, kind, team] = [given('search'), given('namespace'), given('kind'), given('team')];
  const cluster = useCluster(address);
  const column = (field: 'team' | 'namespace' | 'workloadKind'): readonly (string | null)[] =>
    list.workloads.map((row) => row[field]);
  // Reading a week of evictions is costly for Prometheus, so the page does it once for each hour of data.
  const evicted = useResource<EvictionList>(
    'evictions',
    apiPath(['evictions'], { since: `${weekDays}d`, cluster }),
    { version: list.evaluatedAt.slice(0, 'YYYY-MM-DDTHH'.length) },
  );
  const only = subsets.find((subset) => subset === given('only'));
  const isOrderOpen = given('sort') === '' && only !== 'decisions' && isLoading(evicted);
  const isLate = useElapsed(orderWaitMs);
  const filter = { cluster, namespace, kind, team, search: search.trim() };
  const isChosen = workloadFilter(filter);
  const ordered =
    only === 'decisions'
      ? sortBy(list.workloads, ({ decision }) => decision?.effectBytes, { isDescending: true })
      : inReviewOrder(list.workloads, evicted.data?.evictions ?? []);
  const rows = ordered.filter(
    (row) =>
      (!only || isInSubset(only, row)) &&
      isChosen(
        { cluster: row.cluster, namespace: row.namespace, kind: row.workloadKind, name: row.workload },
        row.team,
      ),
  );
  const pathOf = (format: string): string =>
    apiPath(['workloads'], { format, include: 'idle', only, ...filter });
  const hasPlan = list.plan !== null;
  const plan = hasPlan ? planOfRows(rows) : undefined;
  const separate = plan && separateText(plan);
  const offered = subsets.filter((one) => one === only || list.workloads.some((row) => isInSubset(one, row)));
  const idle = rows.filter(({ replicas }) => replicas === 0).length;
  return (
    <>
      <UnknownNamespace address={address} workloads={list.workloads} />
      {rows.length > 0 && <TotalFigures totals={withPlan(totalsOf(rows), plan)} isPlan={hasPlan} />}
      {only && !hasPlan && <Notice>The service has no plan yet, so this list may be incomplete.</Notice>}
      {separate && <p>{separate}</p>}
      <Exceptions rows={rows} unused={list.unusedExceptions} />
      <div class="toolbar">
        <SearchField label="Filter by name or deploy/name" address={address} />
        <ClusterField address={address} />
        {(column('team').some(Boolean) || team !== '') && (
          <NameFilter address={address} parameter="team" names={column('team')} />
        )}
        <NameFilter address={address} parameter="namespace" names={column('namespace')} />
        <NameFilter address={address} parameter="kind" names={column('workloadKind')} />
        {offered.length > 0 && (
          <SelectField
            label="State"
            value={only ?? ''}
            options={[
              ['', 'All states'],
              ...offered.map((one) => [one, capitalized(subsetName(one))] as const),
            ]}
            onChange={(one) => replaceParameters(address, { only: one })}
          />
        )}
        <Download label="Download CSV" path={pathOf('csv')} file="workloads.csv" />
        <Download label="Download report" path={pathOf('html')} file="review.html" />
        <Download label="Download patches" path={pathOf('patch')} file="memory.yaml" />
        <p role="status">
          {count(rows.length, 'workload')}
          {idle > 0 && `, ${idle} of them without a pod now`}
        </p>
      </div>
      <p class="minor">
        The new request is what the patch sets, as the total of one pod. <ShortHistory rows={rows} />
      </p>
      {(!isOrderOpen || isLate) && (
        <SortedTable label="Workloads" address={address} columns={workloadColumns} rows={rows} />
      )}
    </>
  );
}

/** The table waits for its order, so that it doesn't change under the pointer, but a slow store must not hide the ratios. */
const orderWaitMs = 5_000;

function useElapsed(ms: number): boolean {
  const [hasElapsed, setElapsed] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setElapsed(true), ms);
    return () => clearTimeout(timer);
  }, [ms]);
  return hasElapsed;
}

/** Lists the entries of the setting `review.exception` with their reasons, and the entries that apply to no workload. */
function Exceptions({
  rows,
  unused,
}: {
  readonly rows: WorkloadList['workloads'];
  readonly unused: readonly string[];
}) {
  const excepted = rows.filter(({ exception }) => exception !== null);
  if (excepted.length + unused.length === 0) return null;
  return (
    <Card title="Exceptions">
      <ul class="rows">
        {excepted.map(({ cluster, namespace, workloadKind, workload, exception }) => (
          <li key={`${cluster} ${namespace} ${workloadKind} ${workload}`}>
            <strong>
              {namespace}/{workload}
            </strong>{' '}
            {exception}
          </li>
        ))}
        {unused.map((name) => (
          <li key={name}>
            <strong>{name}</strong> applies to no workload that has pods now
          </li>
        ))}
      </ul>
    </Card>
  );
}
