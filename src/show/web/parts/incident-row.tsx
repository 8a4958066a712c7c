import { useState } from 'preact/hooks';
import { sortBy } from '../../../base/foundation/sort.ts';
import { count, enumerate, periodText } from '../../../base/foundation/words.ts';
import { spanText } from '../../../explain/dangers/wording.ts';
import { countedText, otherCauseText, signalText } from '../../../explain/incidents/history-wording.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import type { KillList, KillRow } from '../../answers/incidents/kills.ts';
import type { EvictionRow, PastEviction } from '../../answers/incidents/past.ts';
import { apiPath, formatAddress } from '../address.ts';
import { useResource } from '../service.tsx';
import { bytesText } from './amount.tsx';
import { type Incident, momentBefore } from './incidents.ts';
import { KillTable } from './kills.tsx';
import { Sentences } from './layout.tsx';
import { NodeLink } from './names.tsx';
import { type Column, Table } from './table.tsx';

interface Period {
  /** As in the address: `7d`. */
  readonly since: string;
  readonly lengthMs: number;
  readonly endMs: number;
}

interface RowProps {
  readonly incident: Incident;
  readonly period: Period;
  /** Whether the cause of an eviction is read before the row is opened. */
  readonly isExplained: boolean;
}

/** Summarizes an incident with its time, kind, workloads and cause. The row opens to list the individual pods. */
export function IncidentRow({ incident, period, isExplained }: RowProps) {
  const [isOpen, setOpen] = useState(false);
  const { cluster, node, hit, evictions, kills, timesMs } = incident;
  const [lastMs] = timesMs;
  const [eviction] = evictions;
  const names = enumerate(
    hit.map((name) => (node === null ? fullName({ cluster, name }) : name)),
    3,
  );
  const percents = new Set(
    timesMs.map((ms) => Math.round(100 * (1 - (period.endMs - ms) / period.lengthMs))),
  );
  return (
    <li class="incident">
      <strong>{lastMs === undefined ? 'time unknown' : `${spanText(period.endMs - lastMs)} ago`}</strong>
      <div class="incident__text">
        <p>
          <strong>{titleOf(incident)}</strong>
          {node !== null && (
            <>
              {' '}
              on{' '}
              <NodeLink
                node={node}
                cluster={cluster}
                at={kills[0] ? momentBefore(kills[0]) : eviction?.after}
              />
            </>
          )}
          : {names || 'the pods are unknown'}
        </p>
        {kills[0] && (
          <KillReason kill={kills[0]} isOnly={kills.length === 1} isExplained={isExplained || isOpen} />
        )}
        {eviction && (isExplained || isOpen) && <Cause eviction={eviction} since={period.since} />}
      </div>
      <span class="timeline__lane" aria-hidden="true">
        {[...percents].map((percent) => (
          <span
            key={percent}
            class={`mark mark--${kills.length > 0 ? 'killed' : 'evicted'}`}
            style={{ left: `${Math.max(0, Math.min(100, percent))}%` }}
          />
        ))}
      </span>
      <button type="button" class="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Details
      </button>
      {isOpen && <Details incident={incident} since={period.since} />}
    </li>
  );
}

function KillReason({
  kill,
  isOnly,
  isExplained,
}: { readonly kill: KillRow; readonly isOnly: boolean } & Pick<RowProps, 'isExplained'>) {
  const { cluster, namespace, pod, workload, reason } = kill;
  return (
    <p class="minor">
      {reason} {isExplained && <KillFix kill={kill} />}{' '}
      <a href={formatAddress(['workloads', namespace, workload?.name ?? pod], { cluster })}>Explain</a>
      {' · '}
      <a href={formatAddress(['pods', namespace, pod], { cluster })}>
        {isOnly ? 'Killed pod' : 'Last killed pod'}
      </a>
    </p>
  );
}

/** Loads the fix for the whole workload, because that can name a leak, which no single kill shows. */
function KillFix({ kill: { cluster, namespace, pod, workload } }: { readonly kill: KillRow }) {
  const lead = useResource<KillList>(
    'the fix',
    apiPath(['kills'], { cluster, namespace, name: workload?.name ?? pod }),
  ).data?.lead;
  return <>{lead?.fix}</>;
}

function titleOf({ count: ends, kills, evictions, shortage }: Incident): string {
  if (kills.length > 0) return count(ends, 'OOM kill');
  const inferred = evictions.filter(({ evidence }) => evidence === 'probable').length;
  return `${count(ends, 'eviction')}${inferred > 0 ? ` (${inferred} probable)` : ''}${shortage ? ` for ${shortage}` : ''}`;
}

function Cause({ eviction, since }: { readonly eviction: EvictionRow; readonly since: string }) {
  const { namespace, pod, cluster, before } = eviction;
  const [path, query] = [['evictions', namespace, pod], { since, cluster, before }];
  const { data } = useResource<PastEviction>('the cause', apiPath(path, query), { version: before });
  if (data === undefined) return null;
  return (
    <p class="minor">
      {causeOf(data)} <a href={formatAddress(path, query)}>Explain</a>
    </p>
  );
}

function causeOf(eviction: PastEviction): string | null {
  const otherCause = otherCauseText(eviction);
  if (otherCause === undefined) return eviction.memory.cause;
  const [largest] = sortBy(eviction.pressure?.order ?? [], ({ usage }) => usage, { isDescending: true });
  if (!largest?.usage || eviction.lastReading.unit !== 'bytes') return otherCause;
  return `${otherCause} Largest pod: ${largest.namespace}/${largest.pod}, ${bytesText(largest.usage)}.`;
}

function Details({
  incident: { evictions, unattributed, kills },
  since,
}: Pick<RowProps, 'incident'> & Pick<Period, 'since'>) {
  const counted = unattributed.map(
    (row) =>
      `${countedText(row)} UTC: the kubelet counted ${count(row.count, 'eviction')} for ${row.signal} that no pod matches.`,
  );
  return (
    <div class="incident__details">
      {evictions.length > 0 && <Table label="Evictions" columns={columnsOf(since)} rows={evictions} />}
      <Sentences sentences={counted} />
      {kills.length > 0 && <KillTable kills={kills} />}
    </div>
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
  { label: 'Evicted (UTC)', kind: 'long', value: periodText },
  { label: 'Signal', kind: 'long', value: signalText },
  { label: 'Replaced by', kind: 'long', value: ({ replacement }) => replacement ?? 'no other pod' },
];
