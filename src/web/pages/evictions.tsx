import { count, noEvictions, periodText } from '../../advice/wording.ts';
import type { EvictionRow, PastEviction } from '../../answers/past.ts';
import { type Address, apiPath, formatAddress, replaceParameters } from '../address.ts';
import { Unknown } from '../parts/amount.tsx';
import { SelectField } from '../parts/fields.tsx';
import { LastHour } from '../parts/last-hour.tsx';
import { Answer, Card, Facts, PageHead, Sentences } from '../parts/layout.tsx';
import { SortedTable } from '../parts/long-table.tsx';
import { NodeLink, PodLink } from '../parts/names.tsx';
import { type Column, Table } from '../parts/table.tsx';
import { orderColumns } from './pod-columns.tsx';

const sinceOf = ({ parameters }: Address) => parameters.get('since') ?? '7d';

export function EvictionsPage({ address }: { readonly address: Address }) {
  const since = sinceOf(address);
  return (
    <>
      <PageHead title="Evictions">
        <a class="button" href="#/message">
          Explain a message
        </a>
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
      <Answer to={apiPath(['evictions'], { since })} what="evictions">
        {({ evictions }: { readonly evictions: readonly EvictionRow[] }) =>
          evictions.length === 0 ? (
            <p role="status">{noEvictions}</p>
          ) : (
            <>
              <p role="status">{count(evictions.length, 'eviction')}</p>
              <SortedTable label="Evictions" address={address} columns={columnsOf(since)} rows={evictions} />
            </>
          )
        }
      </Answer>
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
  { label: 'Signal', kind: 'long', width: '220px', value: ({ signal }) => signal },
  { label: 'Replaced by', kind: 'long', value: ({ replacement }) => replacement ?? 'no other pod' },
];

const timeText = (eviction: EvictionRow): string => `${periodText(eviction)} UTC`;

/** Why one pod was evicted, what used up the memory, and what would have prevented it. */
export function EvictionPage({ address }: { readonly address: Address }) {
  const { path, parameters, scope } = address;
  const wanted = { since: sinceOf(address), cluster: scope.cluster, before: parameters.get('before') };
  return (
    <>
      <PageHead title={`Why was ${path[2]} evicted?`} trail={[['Evictions', '#/evictions']]} />
      <Answer to={apiPath(path, wanted)} what="explanation">
        {(eviction: PastEviction) => <Explained eviction={eviction} />}
      </Answer>
    </>
  );
}

function Explained({ eviction }: { readonly eviction: PastEviction }) {
  const { namespace, cluster, node, after, signal, rank, replacement, why, memory, remedies, caveats } =
    eviction;
  const scope = { cluster, at: after };
  return (
    <>
      <section class="card verdict tone-evicting" aria-label="Summary">
        <p class="lead">
          {node} was short of {/memory/i.test(signal ?? 'memory') ? 'memory' : signal}. {memory.cause}
        </p>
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
          Signal: signal,
          'Rank just before': rank,
          'Replaced by':
            replacement === null ? (
              <Unknown text="no other pod" />
            ) : (
              <PodLink namespace={namespace} pod={replacement} cluster={cluster} />
            ),
        }}
      />
      <div class="columns">
        <Card title="The hour before (UTC)">
          <LastHour memory={memory} scope={scope} />
        </Card>
        {remedies.length > 0 && (
          <Card title="What would have prevented it">
            <Sentences sentences={remedies} />
          </Card>
        )}
      </div>
      <Card title="Eviction order just before">
        <Table
          label="Eviction order"
          columns={orderColumns}
          rows={eviction.order.map((one) => ({ ...one, node, ...scope }))}
        />
        <Sentences title="Caveats" sentences={caveats} />
      </Card>
    </>
  );
}
