import { useState } from 'preact/hooks';
import { nounFor, tallyOf, tallyPhrase } from '../../../base/foundation/tally.ts';
import { parseDurationMs } from '../../../base/foundation/time.ts';
import { capitalized, enumerate, sentences } from '../../../base/foundation/words.ts';
import { spanText } from '../../../explain/dangers/wording.ts';
import { searchMatcher } from '../../../rank/cluster/names/workload-name.ts';
import type { KillList, KillRow } from '../../answers/incidents/kills.ts';
import type { EvictionList, EvictionRow } from '../../answers/incidents/past.ts';
import { type Address, apiPath, replaceParameters, viewAddress } from '../address.ts';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { NameFilter, SearchField, SelectField } from '../parts/fields.tsx';
import { IncidentRow } from '../parts/incident-row.tsx';
import { type Ends, type Incident, incidentsOf, isDated } from '../parts/incidents.ts';
import { PageHead, Sentences } from '../parts/layout.tsx';
import { useNowMs } from '../parts/time.tsx';
import { useResource } from '../service.tsx';

const rowsAtOnce = 30;
/**
 * Only this many incidents of each kind load their explanation at once. Explaining an eviction replays its node from Prometheus,
 * which is costly.
 */
const maxExplainedEvictions = 3;

/** Evictions and OOM kills, with a row for each incident. */
export function HistoryPage({ address }: { readonly address: Address }) {
  const cluster = useCluster(address);
  const since = address.parameters.get('since') ?? '7d';
  const search = address.parameters.get('search') ?? '';
  const namespace = address.parameters.get('namespace') ?? '';
  const evicted = useResource<EvictionList>('evictions', apiPath(['evictions'], { since, cluster }));
  const killed = useResource<KillList>('OOM kills', apiPath(['kills'], { since, cluster }));
  const { evictions = [], unattributed = [] } = evicted.data ?? {};
  const { kills = [] } = killed.data ?? {};
  const ends = filtered({ evictions, unattributed, kills }, search, namespace);
  const namespaces = [...evictions, ...kills].map((row) => row.namespace);
  const dataSeconds = killed.data?.dataSeconds;
  const evictionTotal = ends.unattributed
    .filter(isDated)
    .reduce((sum, row) => sum + row.count, ends.evictions.length);
  const tallies = [
    { noun: 'eviction', total: evictionTotal, list: evicted.data },
    { noun: 'OOM kill', total: ends.kills.length, list: killed.data },
  ].flatMap(({ noun, total, list }) => (list ? { noun, tally: tallyOf(total, !list.isCollected) } : []));
  const found = tallies.flatMap(({ noun, tally }) => (tally.count === null ? [] : tallyPhrase(tally, noun)));
  const unknown = tallies.flatMap(({ noun, tally }) => (tally.count === null ? nounFor(tally, noun) : []));
  const caveats = new Set([evicted, killed].flatMap(({ data }) => data?.caveats ?? []));
  return (
    <>
      <PageHead title="History">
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
      <div class="toolbar">
        <SearchField label="Filter by name or node" address={address} />
        <NameFilter address={address} parameter="namespace" names={namespaces} />
        <p role="status">
          {sentences(
            found.length > 0 &&
              `${enumerate(found)} found${dataSeconds ? ` in the ${spanText(1000 * dataSeconds)} with data` : ''}`,
            unknown.length > 0 && `${capitalized(enumerate(unknown))} are unknown.`,
          ).join('. ')}
        </p>
      </div>
      <Incidents incidents={incidentsOf(ends)} since={since} />
      <Sentences sentences={[...caveats]} />
    </>
  );
}

/** The filters never remove evictions whose pod is unknown, because that pod could have any name. */
function filtered({ evictions, unattributed, kills }: Ends, search: string, namespace: string): Ends {
  const isSearched = searchMatcher(search);
  const isWanted = (row: EvictionRow | KillRow): boolean =>
    (namespace === '' || row.namespace === namespace) &&
    (isSearched({ ...row, name: row.pod, workload: row.workload ?? undefined }) ||
      row.node?.includes(search.trim()) === true);
  // An eviction whose pod is unknown belongs to no namespace.
  const counted = unattributed.filter(({ node }) => namespace === '' && node.includes(search.trim()));
  return { evictions: evictions.filter(isWanted), unattributed: counted, kills: kills.filter(isWanted) };
}

function Incidents({
  incidents,
  since,
}: {
  readonly incidents: readonly Incident[];
  readonly since: string;
}) {
  const [shown, show] = useState(rowsAtOnce);
  const endMs = useNowMs();
  if (incidents.length === 0) return null;
  const period = { since, endMs, lengthMs: parseDurationMs(since) ?? 1 };
  const explained = (['evictions', 'kills'] as const).flatMap((kind) =>
    incidents.filter((one) => one[kind].length > 0).slice(0, maxExplainedEvictions),
  );
  return (
    <section class="card dangers" aria-label="Incidents">
      <div class="incident incident--axis minor" aria-hidden="true">
        <p class="timeline__days">
          <span>{spanText(period.lengthMs)} ago</span> <span>now</span>
        </p>
      </div>
      <ol>
        {incidents.slice(0, shown).map((incident) => (
          <IncidentRow
            key={incident.key}
            incident={incident}
            period={period}
            isExplained={explained.includes(incident)}
          />
        ))}
      </ol>
      {incidents.length > shown && (
        <button type="button" class="dangers__more" onClick={() => show(shown + rowsAtOnce)}>
          {incidents.length - shown} more
        </button>
      )}
    </section>
  );
}
