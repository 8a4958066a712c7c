import { compareText } from '../../../base/foundation/text.ts';
import { count } from '../../../base/foundation/words.ts';
import { aboveLimitText, totalsOf } from '../../../plan/review/totals.ts';
import { kindMatcher, searchMatcher } from '../../../rank/cluster/names/workload-name.ts';
import type { EvictionList } from '../../answers/incidents/past.ts';
import type { WorkloadList, WorkloadRow } from '../../answers/workloads/workloads.ts';
import { type Address, apiPath, replaceParameters } from '../address.ts';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { Download } from '../parts/download.tsx';
import { SearchField, SelectField } from '../parts/fields.tsx';
import { TotalFigures } from '../parts/figure.tsx';
import { Answer, Card, PageHead } from '../parts/layout.tsx';
import { SortedTable } from '../parts/long-table.tsx';
import { UnknownNamespace } from '../parts/unknown-namespace.tsx';
import { weekDays } from '../parts/week.ts';
import { inReviewOrder } from '../parts/workload-order.ts';
import { plannedTotalsOf } from '../parts/workload-totals.ts';
import { useResource } from '../service.tsx';
import { withoutPlan, withStatuses } from './workload-columns.tsx';

/** Findings and recommended requests, most urgent first. */
export function WorkloadsPage({ address }: { readonly address: Address }) {
  const cluster = useCluster(address);
  const namespace = address.parameters.get('namespace');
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
  const [search, namespace, kind] = [given('search'), given('namespace'), given('kind')];
  const cluster = useCluster(address);
  const team = given('team');
  const teams = valuesOf(list.workloads, 'team');
  const isKind = kindMatcher(kind);
  const isFound = searchMatcher(search);
  // Reading a week of evictions is costly for Prometheus, so the page does it once for each hour of data.
  const evicted = useResource<EvictionList>(
    apiPath(['evictions'], { since: `${weekDays}d`, cluster }),
    undefined,
    list.evaluatedAt.slice(0, 'YYYY-MM-DDTHH'.length),
  );
  const rows = inReviewOrder(list.workloads, evicted.data?.evictions ?? [])
    .filter((row) => namespace === '' || row.namespace === namespace)
    .filter((row) => team === '' || row.team === team)
    .filter((row) => kind === '' || isKind(row.workloadKind))
    .filter((row) =>
      isFound({
        namespace: row.namespace,
        name: row.workload,
        workload: { kind: row.workloadKind, name: row.workload },
      }),
    );
  const pathOf = (format: string): string =>
    apiPath(['workloads'], { format, cluster, namespace, kind, team });
  return (
    <>
      <UnknownNamespace address={address} workloads={list.workloads} />
      {rows.length > 0 && <Totals rows={rows} hasPlan={list.plan !== null} />}
      <Exceptions rows={rows} unused={list.unusedExceptions} />
      <div class="toolbar">
        <SearchField
          label="Filter by name or deploy/name"
          value={search}
          onChange={(text) => replaceParameters(address, { search: text })}
        />
        <ClusterField address={address} />
        {(teams.length > 0 || team !== '') && (
          <SelectField
            label="Team"
            value={team}
            options={[['', 'All teams'], ...teams]}
            onChange={(text) => replaceParameters(address, { team: text })}
          />
        )}
        <SelectField
          label="Namespace"
          value={namespace}
          options={[['', 'All namespaces'], ...valuesOf(list.workloads, 'namespace')]}
          onChange={(text) => replaceParameters(address, { namespace: text })}
        />
        <SelectField
          label="Kind"
          value={kind}
          options={[['', 'All kinds'], ...valuesOf(list.workloads, 'workloadKind')]}
          onChange={(text) => replaceParameters(address, { kind: text })}
        />
        <a class="button" href={pathOf('csv')} download="workloads.csv">
          Download CSV
        </a>
        <Download label="Download report" path={pathOf('html')} file="review.html" />
        <Download label="Download patches" path={pathOf('patch')} file="memory.yaml" />
        <p role="status">{count(rows.length, 'workload')}</p>
      </div>
      <p class="minor">
        Requests are the pod's total, including sidecars. Open a workload for the amount to set in its
        manifest.
      </p>
      <SortedTable
        label="Workloads"
        address={address}
        columns={list.plan === null ? withoutPlan : withStatuses}
        rows={rows}
      />
    </>
  );
}

function valuesOf(rows: readonly WorkloadRow[], field: 'namespace' | 'workloadKind' | 'team') {
  const values = [...new Set(rows.flatMap((row) => row[field] ?? []))].sort(compareText);
  return values.map((value) => [value, value] as const);
}

function Totals({ rows, hasPlan }: { readonly rows: readonly WorkloadRow[]; readonly hasPlan: boolean }) {
  const aboveLimit = rows.filter(({ limitToRaiseBytes }) => limitToRaiseBytes !== null).length;
  return (
    <>
      <TotalFigures totals={hasPlan ? plannedTotalsOf(rows) : totalsOf(rows)} isPlan={hasPlan} />
      {aboveLimit > 0 && <p class="minor">{aboveLimitText(aboveLimit)}</p>}
    </>
  );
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
