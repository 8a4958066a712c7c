import { useRef, useState } from 'preact/hooks';
import { groupNames } from '../../../explain/advice/words/wording.ts';
import type { PodList, PodListParameters } from '../../answers/pods/pods.ts';
import { type Address, apiPath, formatAddress, replaceParameters } from '../address.ts';
import { priorityText, wholeText } from '../parts/amount.tsx';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { EvictedMatches } from '../parts/evicted-pods.tsx';
import { NameFilter, SearchField, SelectField } from '../parts/fields.tsx';
import { PageHead } from '../parts/layout.tsx';
import { LongTable } from '../parts/long-table.tsx';
import { useResource } from '../service.tsx';
import { listLayout } from './pod-columns.tsx';

type Parameter = keyof PodListParameters;

const qosClasses = { Guaranteed: 'Guaranteed', Burstable: 'Burstable', BestEffort: 'BestEffort' };

/** The address uses the parameters of the API. The first option is the default. */
const choices: readonly (readonly [Parameter, label: string, options: Readonly<Record<string, string>>])[] = [
  ['group', 'Group', { '': 'All groups', ...groupNames }],
  ['qos_class', 'QoS class', { '': 'All QoS classes', ...qosClasses }],
  ['basis', 'Memory use', { now: 'Current use', peak: 'Peaks' }],
];

/** Only links set these; users can remove them. */
const linkedFilters: readonly Parameter[] = ['workload', 'node'];
const filters = ['search', 'namespace', 'min_priority', ...choices.map(([name]) => name), ...linkedFilters];

export function PodsPage({ address }: { readonly address: Address }) {
  const given = (name: string) => address.parameters.get(name) ?? '';
  const set = (name: Parameter, value: string) => replaceParameters(address, { [name]: value });
  const { columns, sort } = listLayout(given('basis') === 'peak' ? 'peak' : 'now', given('sort'));
  const cluster = useCluster(address);
  const query = {
    sort,
    cluster: cluster ?? '',
    ...Object.fromEntries(filters.map((name) => [name, given(name)])),
  };
  const { list, priorities, namespaces, rowAt, show } = usePods(query);
  return (
    <>
      <PageHead title="Pods">
        <ClusterField address={address} />
      </PageHead>
      <div class="toolbar">
        <SearchField label="Filter by name or deploy/name" address={address} />
        <NameFilter address={address} parameter="namespace" names={namespaces} />
        <SelectField
          label="Priority"
          value={given('min_priority')}
          options={priorityOptions(priorities, given('min_priority'))}
          onChange={(value) => set('min_priority', value)}
        />
        {choices.map(([name, label, options]) => (
          <SelectField
            key={name}
            label={label}
            value={given(name) || (Object.keys(options)[0] ?? '')}
            options={Object.entries(options)}
            onChange={(value) => set(name, value)}
          />
        ))}
        {linkedFilters
          .filter((name) => given(name) !== '')
          .map((name) => (
            <button key={name} type="button" class="button" onClick={() => set(name, '')}>
              {name}: {given(name)} ×<span class="only-read"> remove filter</span>
            </button>
          ))}
        {list !== undefined && (
          <p role="status">{list.total === 1 ? '1 pod' : `${wholeText(list.total)} pods`}</p>
        )}
      </div>
      {['exceeds_request', 'within_request'].includes(given('group')) && (
        <p class="minor">
          Pods that are <a href={formatAddress(['pods'], { ...query, group: 'protected' })}>never evicted</a>{' '}
          have their own group, whatever they use. They are not listed here.
        </p>
      )}
      {list?.total === 0 && given('search') !== '' && (
        <EvictedMatches search={given('search')} namespace={given('namespace')} cluster={cluster} />
      )}
      {list && (
        <div class="dense">
          <LongTable
            label="Pods"
            columns={columns}
            count={list.total}
            rowAt={rowAt}
            onShow={show}
            sort={sort}
            onSort={(next) => set('sort', next)}
          />
        </div>
      )}
    </>
  );
}

/** The priorities in use, and the one in the address. */
function priorityOptions(priorities: PodList['priorities'], chosen: string) {
  const known = new Map(priorities.map((one) => [String(one.priority), priorityText(one)]));
  if (chosen !== '' && !known.has(chosen)) known.set(chosen, chosen);
  const options = [...known].map(([value, text]) => [value, `Priority from ${text}`] as const);
  return [['', 'All priorities'] as const, ...options];
}

/** More rows are loaded each time this many have been scrolled. As many are kept above the first in view. */
const stepRows = 100;

function usePods(query: Readonly<Record<string, string>>) {
  const [first, show] = useState(0);
  const offset = Math.max(0, (Math.floor(first / stepRows) - 1) * stepRows);
  const { data, error } = useResource<PodList>(
    'pods',
    apiPath(['pods'], { ...query, limit: String(4 * stepRows), offset: String(offset) }),
  );
  const question = JSON.stringify(query);
  const filter = JSON.stringify({ ...query, sort: '' });
  // Keeps the last answer until the next one arrives: its rows reach beyond the view.
  const last = useRef<{
    readonly question: string;
    readonly filter: string;
    readonly offset: number;
    readonly list: PodList;
  }>(undefined);
  if (data !== undefined) last.current = { question, filter, offset, list: data };
  const known = last.current?.question === question ? last.current : undefined;
  // Another order has the same pods, so the table stays, and its heading keeps the focus.
  const isResorted = error === undefined && last.current?.filter === filter;
  return {
    list: isResorted ? last.current?.list : known?.list,
    priorities: last.current?.list.priorities ?? [],
    namespaces: last.current?.list.namespaces ?? [],
    rowAt: (index: number) => known?.list.pods[index - known.offset],
    show,
  };
}
