import type { JSX } from 'preact';
import { count, periodText } from '../../../base/foundation/words.ts';
import { searchMatcher } from '../../../rank/cluster/names/workload-name.ts';
import type { EvictionList, EvictionRow } from '../../answers/incidents/past.ts';
import { apiPath, formatAddress } from '../address.ts';
import { type Resource, useResource } from '../service.tsx';
import { Notice } from './layout.tsx';
import { useNowMs } from './time.tsx';

interface Wanted {
  readonly cluster: string | null | undefined;
  readonly namespace: string;
}

/** The evictions of a week, newest first. */
export function useEvictions({ cluster, namespace }: Wanted): Resource<EvictionList> {
  // Reading a week is costly for Prometheus, so an answer is kept for some minutes.
  const version = String(Math.floor(useNowMs() / keptMs));
  return useResource<EvictionList>('evictions', apiPath(['evictions'], { since: '7d', cluster, namespace }), {
    version,
  });
}

const keptMs = 5 * 60_000;

/** @param subject replaces "This pod" if the view does not know the pod's namespace. */
export function EvictionNotice({
  eviction,
  subject = 'This pod',
}: {
  readonly eviction: EvictionRow;
  readonly subject?: string;
}): JSX.Element {
  const { namespace, pod, node, cluster, before } = eviction;
  return (
    <Notice>
      {subject} was {eviction.evidence === 'probable' && 'probably '}evicted from {node} on{' '}
      {periodText(eviction)} UTC:{' '}
      <a href={formatAddress(['evictions', namespace, pod], { cluster, before })}>see why</a>
    </Notice>
  );
}

/** Leads from a search that finds no pod to the evictions that it finds. */
export function EvictedMatches({ search, ...wanted }: Wanted & { readonly search: string }) {
  const isSearched = searchMatcher(search);
  const { data } = useEvictions(wanted);
  const found = data?.evictions.filter((one) => isSearched({ ...one, name: one.pod })) ?? [];
  if (found.length === 0) return null;
  return (
    <Notice>
      The search matches{' '}
      <a href={formatAddress(['evictions'], { ...wanted, search })}>{count(found.length, 'eviction')}</a>.
    </Notice>
  );
}
