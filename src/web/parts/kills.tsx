import { killCauseNames } from '../../advice/kill-wording.ts';
import type { KillList, KillRow } from '../../answers/kills.ts';
import { apiPath } from '../address.ts';
import { useResource } from '../service.tsx';
import { Absent, Card, Sentences } from './layout.tsx';
import { NodeLink } from './names.tsx';
import { bytesColumn, type Column, Table } from './table.tsx';

const mostShown = 10;

interface KillChoice {
  readonly cluster: string | null | undefined;
  readonly since?: string;
  readonly namespace?: string | undefined;
  /** Of a pod or a workload. */
  readonly name?: string;
}

interface KillsProps extends KillChoice {
  /** Set if `name` is a pod, which the rows then don't repeat. */
  readonly isOfPod?: true;
}

/** The last OOM kills and their causes. Nothing if there were none. */
export function Kills({ isOfPod, ...choice }: KillsProps) {
  const { data, error } = useResource<KillList>(apiPath(['kills'], { ...choice }));
  if (data === undefined) return <Absent error={error} what="OOM kills" />;
  const { kills, caveats } = data;
  const [last] = kills;
  if (last === undefined) return null;
  return (
    <Card title={kills.length > mostShown ? `Last ${mostShown} of ${kills.length} OOM kills` : 'OOM kills'}>
      {choice.name !== undefined && <p>Last kill: {last.reason}</p>}
      <Table
        label="OOM kills"
        columns={isOfPod ? columns.slice(1) : columns}
        rows={kills.slice(0, mostShown)}
      />
      <Sentences sentences={caveats} />
    </Card>
  );
}

const columns: readonly Column<KillRow>[] = [
  { label: 'Pod', kind: 'name', value: ({ namespace, pod }) => `${namespace}/${pod}` },
  { label: 'Container', width: '130px', value: ({ container }) => container },
  {
    label: 'Killed (UTC)',
    kind: 'long',
    width: '160px',
    value: ({ time }) => time?.slice(0, 16).replace('T', ' ') ?? null,
  },
  {
    label: 'Node',
    kind: 'long',
    width: '130px',
    value: ({ node }) => node,
    cell: ({ node, cluster, time }) =>
      node !== null && <NodeLink node={node} cluster={cluster} at={time ?? undefined} />,
  },
  { label: 'Cause', width: '170px', value: ({ cause }) => killCauseNames[cause] },
  bytesColumn('Used before', ({ usedBytes }) => usedBytes),
];
