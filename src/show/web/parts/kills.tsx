import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { tallyOf, tallyPhrase } from '../../../base/foundation/tally.ts';
import { capitalized } from '../../../base/foundation/words.ts';
import { killCauseNames } from '../../../explain/advice/words/kill-wording.ts';
import type { KillLead } from '../../answers/incidents/kill-lead.ts';
import type { KillList, KillRow } from '../../answers/incidents/kills.ts';
import { apiPath, formatAddress } from '../address.ts';
import { useResource } from '../service.tsx';
import { momentBefore } from './incidents.ts';
import { Fold, Notice, Sentences } from './layout.tsx';
import { NodeLink, PodLink } from './names.tsx';
import { bytesColumn, type Column, Table } from './table.tsx';

const maxShownKills = 10;
const moreKills = 100;

interface KillChoice {
  readonly cluster: string | null | undefined;
  readonly namespace: string;
  readonly name: string;
}

const killsPhrase = ({ kills, isCollected }: KillList): string =>
  tallyPhrase(tallyOf(kills.length, !isCollected), 'OOM kill');

/** The OOM kills of one pod or workload. It renders nothing if there were none. */
export function Kills(choice: KillChoice) {
  const { data } = useResource<KillList>('OOM kills', apiPath(['kills'], { ...choice }));
  if (data === undefined) return null;
  const { kills, caveats } = data;
  if (kills.length === 0) return null;
  return (
    <Fold title={killsPhrase(data)} isFolded>
      <p>Last kill: {kills[0]?.reason}</p>
      <KillTable kills={kills} />
      <Sentences sentences={caveats} />
    </Fold>
  );
}

function KillCause({ lead: { cause, fix } }: { readonly lead: KillLead }) {
  return (
    <>
      <p>{cause}</p>
      <p>
        <strong>{fix}</strong>
      </p>
    </>
  );
}

export function KillVerdict({
  lead,
  children,
}: {
  readonly lead: KillLead;
  readonly children?: ComponentChildren;
}): ComponentChildren {
  return (
    <section class="card verdict tone-evicting" aria-label="Verdict">
      <h2 class="headline">
        <span class="chip when">OOM-KILLED</span> {capitalized(lead.reason)}
      </h2>
      <KillCause lead={lead} />
      {children}
    </section>
  );
}

/** Why the pod was last killed, or else another pod of its owner, with a link to all their kills. */
export function LastKill({ cluster, namespace, name, owner }: KillChoice & { readonly owner: string }) {
  const ofPod = useResource<KillList>('OOM kills', apiPath(['kills'], { cluster, namespace, name }));
  const isOwn = ofPod.data?.lead !== undefined;
  const ofOwner = useResource<KillList>(
    'OOM kills',
    ofPod.data && !isOwn ? apiPath(['kills'], { cluster, namespace, name: owner }) : undefined,
  );
  const { data } = ofPod.data && !isOwn ? ofOwner : ofPod;
  if (data === undefined) return null;
  const { lead } = data;
  if (lead === undefined) return null;
  return (
    <>
      <p>
        {isOwn ? 'In this pod' : 'In other pods'}: {lead.reason}{' '}
        <a href={formatAddress(['workloads', namespace, owner], { cluster })}>All kills</a>
      </p>
      <KillCause lead={lead} />
    </>
  );
}

/** Leads from a pod that is gone to its last kill, or says that its kills are unknown. */
export function KilledPod({
  list,
  name,
}: {
  readonly list: KillList;
  readonly name: string;
}): ComponentChildren {
  const { kills, lead, isCollected, caveats } = list;
  const [last] = kills;
  if (last === undefined && !isCollected)
    return <Notice tone="warning">{[`${killsPhrase(list)}.`, ...caveats].join(' ')}</Notice>;
  // The name of a workload finds kills too.
  if (last?.pod !== name || lead === undefined) return null;
  const { cluster, namespace } = last;
  const { kind, name: owner = name } = last.workload ?? {};
  return (
    <KillVerdict lead={lead}>
      <KillTable kills={kills} />
      <p>
        <a href={formatAddress(['workloads', namespace, owner], { kind, cluster })}>
          All kills of its workload
        </a>
      </p>
    </KillVerdict>
  );
}

export function KillTable({ kills }: { readonly kills: readonly KillRow[] }) {
  const [most, setMost] = useState(maxShownKills);
  return (
    <>
      <Table label="OOM kills" columns={columns} rows={kills.slice(0, most)} />
      {kills.length > most && (
        <p>
          <button type="button" class="button" onClick={() => setMost(most + moreKills)}>
            Show earlier kills ({kills.length - most})
          </button>
        </p>
      )}
    </>
  );
}

const columns: readonly Column<KillRow>[] = [
  { label: 'Pod', kind: 'name', cell: (kill) => <PodLink {...kill} /> },
  { label: 'Container', value: ({ container }) => container },
  {
    label: 'Killed (UTC)',
    kind: 'long',
    width: '160px',
    value: ({ time }) => time?.slice(0, 16).replace('T', ' ') ?? null,
  },
  {
    label: 'Node',
    kind: 'long',
    value: ({ node }) => node,
    cell: (kill) =>
      kill.node !== null && <NodeLink node={kill.node} cluster={kill.cluster} at={momentBefore(kill)} />,
  },
  { label: 'Cause', value: ({ cause }) => killCauseNames[cause] },
  bytesColumn('Used before', ({ usedBytes }) => usedBytes),
];
