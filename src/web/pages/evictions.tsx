import { count, noEvictions, periodText } from '../../advice/wording.ts';
import type { EvictionList, EvictionRow, PastEviction, UnattributedRow } from '../../answers/past.ts';
import { searchMatcher } from '../../cluster/workload-name.ts';
import { compareText } from '../../foundation/text.ts';
import {
  countedText,
  noRemedyText,
  otherCauseText,
  signalText,
  unattributedTitle,
} from '../../history/history-wording.ts';
import { type Address, apiPath, formatAddress, replaceParameters, viewAddress } from '../address.ts';
import { Unknown } from '../parts/amount.tsx';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { SearchField, SelectField } from '../parts/fields.tsx';
import { Kills } from '../parts/kills.tsx';
import { LastHour } from '../parts/last-hour.tsx';
import { Answer, Card, Facts, PageHead, Sentences } from '../parts/layout.tsx';
import { SortedTable } from '../parts/long-table.tsx';
import { NodeLink, PodLink } from '../parts/names.tsx';
import { ShortageHour, ShortageOrder } from '../parts/signals.tsx';
import { type Column, Table } from '../parts/table.tsx';
import { orderColumns } from './pod-columns.tsx';

const sinceOf = ({ parameters }: Address) => parameters.get('since') ?? '7d';

export function EvictionsPage({ address }: { readonly address: Address }) {
  const cluster = useCluster(address);
  const since = sinceOf(address);
  return (
    <>
      <PageHead title="Evictions">
        <a class="button" href={viewAddress('message', address.scope)}>
          Explain a message
        </a>
        <ClusterField address={address} />
        <SelectField
          label="Time"
          value={since}
          options={[
            ['1d', 'Last day'],
            ['7d', 'Last 7 days'],
            ['30d', 'Last 30 days'],
          ]}
          onChange={(next) => replaceParameters(address, { since: next })}
        />
      </PageHead>
      <Answer to={apiPath(['evictions'], { since, cluster })} what="evictions">
        {(list: EvictionList) => <Evictions address={address} list={list} />}
      </Answer>
    </>
  );
}

function Evictions({ address, list }: { readonly address: Address; readonly list: EvictionList }) {
  const { unattributed, caveats } = list;
  const cluster = useCluster(address);
  const search = address.parameters.get('search') ?? '';
  const namespace = address.parameters.get('namespace') ?? '';
  const isSearched = searchMatcher(search);
  const evictions = list.evictions.filter(
    (row) => (namespace === '' || row.namespace === namespace) && isSearched({ ...row, name: row.pod }),
  );
  const namespaces = new Set([...list.evictions.map((row) => row.namespace), namespace].filter(Boolean));
  const total = unattributed.reduce((sum, row) => sum + row.count, list.evictions.length);
  const ofTotal = search + namespace === '' ? '' : `${evictions.length} of `;
  return (
    <>
      <div class="toolbar">
        <SearchField
          label="Search name or deploy/name"
          value={search}
          onChange={(text) => replaceParameters(address, { search: text })}
        />
        <SelectField
          label="Namespace"
          value={namespace}
          options={[
            ['', 'All namespaces'],
            ...[...namespaces].sort(compareText).map((name) => [name, name] as const),
          ]}
          onChange={(next) => replaceParameters(address, { namespace: next })}
        />
        <p role="status">{total === 0 ? noEvictions : `${ofTotal}${count(total, 'eviction')}`}</p>
      </div>
      {evictions.length > 0 && (
        <SortedTable
          label="Evictions"
          address={address}
          columns={columnsOf(sinceOf(address))}
          rows={evictions}
        />
      )}
      {unattributed.length > 0 && (
        <Card title={unattributedTitle(unattributed)}>
          <Table label="Unattributed" columns={unattributedColumns} rows={unattributed} />
        </Card>
      )}
      <Sentences sentences={caveats} />
      <Kills cluster={cluster} since={sinceOf(address)} namespace={namespace || undefined} />
    </>
  );
}

const columnsOf = (since: string): readonly Column<EvictionRow>[] => [
  {
    label: 'Pod',
    kind: 'name',
    value: ({ namespace, pod }) => `${namespace}/${pod}`,
    cell: ({ namespace, pod, cluster, before }) => (
      <a href={formatAddress(['evictions', namespace, pod], { since, cluster, before })}>
        {namespace}/<strong>{pod}</strong>
      </a>
    ),
  },
  { label: 'Evicted', kind: 'long', width: '255px', value: ({ before }) => before, cell: timeText },
  {
    label: 'Node',
    kind: 'long',
    width: '130px',
    value: ({ node }) => node,
    cell: ({ node, cluster, after }) => <NodeLink node={node} cluster={cluster} at={after} />,
  },
  { label: 'Signal', kind: 'long', width: '220px', value: signalText },
  { label: 'Evidence', kind: 'long', width: '110px', value: ({ evidence }) => evidence },
  { label: 'Replaced by', kind: 'long', value: ({ replacement }) => replacement ?? 'no other pod' },
];

const unattributedColumns: readonly Column<UnattributedRow>[] = [
  {
    label: 'Node',
    kind: 'name',
    value: ({ node }) => node,
    cell: ({ node, cluster, after, before }) => (
      <NodeLink node={node} cluster={cluster} at={after ?? before} />
    ),
  },
  { label: 'Counted', kind: 'long', value: (row) => `${countedText(row)} UTC` },
  { label: 'Signal', kind: 'long', value: ({ signal }) => signal },
  { label: 'Evictions', kind: 'long', value: (row) => row.count },
];

const timeText = (eviction: EvictionRow): string => `${periodText(eviction)} UTC`;

/** Why one pod was evicted, what used up the memory, and what would have prevented it. */
export function EvictionPage({ address }: { readonly address: Address }) {
  const { path, parameters, scope } = address;
  const wanted = { since: sinceOf(address), cluster: scope.cluster, before: parameters.get('before') };
  return (
    <>
      <PageHead
        title={`Why was ${path[2]} evicted?`}
        trail={[['Evictions', viewAddress('evictions', address.scope)]]}
      />
      <Answer to={apiPath(path, wanted)} what="explanation">
        {(eviction: PastEviction) => <Explained eviction={eviction} />}
      </Answer>
    </>
  );
}

function Explained({ eviction }: { readonly eviction: PastEviction }) {
  const { namespace, cluster, node, after, signal, rank, replacement, pressure, memory, remedies, caveats } =
    eviction;
  const scope = { cluster, at: after };
  const why = pressure?.why ?? eviction.why;
  const otherCause = otherCauseText(eviction);
  return (
    <>
      <section class="card verdict tone-evicting" aria-label="Summary">
        <p class="lead">
          {eviction.evidence === 'probable' && 'This pod was probably evicted. '}
          {otherCause ??
            (signalText(eviction) === null
              ? 'The eviction signal is unknown.'
              : `${node} was short of memory.`)}{' '}
          {otherCause === undefined ? memory.cause : pressure?.cause}
        </p>
        {eviction.repeats !== null && <p>{eviction.repeats}</p>}
        {why !== null && (
          <p>
            <strong>Why this pod:</strong> {why}
          </p>
        )}
      </section>
      <Facts
        facts={{
          Evicted: timeText(eviction),
          Node: <NodeLink node={node} {...scope} />,
          Signal: signalText(eviction),
          Evidence: eviction.evidence,
          'Rank just before':
            rank ??
            pressure?.order.find((one) => one.namespace === namespace && one.pod === eviction.pod)?.rank ??
            null,
          'Replaced by':
            replacement === null ? (
              <Unknown text="no other pod" />
            ) : (
              <PodLink namespace={namespace} pod={replacement} cluster={cluster} />
            ),
        }}
      />
      <div class="columns">
        {pressure && <ShortageHour pressure={pressure} />}
        {otherCause === undefined && (
          <Card title="The hour before (UTC)">
            <LastHour memory={memory} scope={scope} signal={signal} />
          </Card>
        )}
        {remedies.length + eviction.replay.length > 0 && (
          <Card title="What would have prevented it">
            {remedies.length > 0 ? <Sentences sentences={remedies} /> : <p>{noRemedyText}</p>}
            {eviction.replay.length > 0 && (
              <>
                <h3>How this was tested</h3>
                <p>{eviction.replay.join(' ')}</p>
              </>
            )}
          </Card>
        )}
      </div>
      {pressure && <ShortageOrder pressure={pressure} scope={scope} />}
      {otherCause === undefined && (
        <Card title="Eviction order just before">
          <Table
            label="Eviction order"
            columns={orderColumns}
            rows={eviction.order.map((one) => ({ ...one, node, ...scope }))}
          />
        </Card>
      )}
      <Sentences title="Caveats" sentences={caveats} />
    </>
  );
}
