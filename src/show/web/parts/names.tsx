/** Names of nodes, pods, groups and states, the same on all views. */

import type { ComparatorGroup } from '../../../base/kubelet/place.ts';
import { isBound, isRankOpen, type Place, rankOf, rankText } from '../../../base/kubelet/place.ts';
import { pastStateNames, stateNames } from '../../../explain/advice/nodes/node-state.ts';
import { groupNames } from '../../../explain/advice/words/wording.ts';
import type { NodeState } from '../../../rank/ranking/signal-row.ts';
import { formatAddress, type Scope } from '../address.ts';
import { useService } from '../service.tsx';

export function GroupChip({ group }: { readonly group: ComparatorGroup | null }) {
  return <span class={`chip tone-${group}`}>{group === null ? 'not ranked' : groupNames[group]}</span>;
}

function rankMeaning(place: Place): string | undefined {
  if (isBound(rankOf(place))) return 'At the earliest: pods of unknown priority may be evicted before it';
  if (isRankOpen(place)) return 'Unknown, because the value of a PriorityClass is unknown';
  if (place.rank) return place.tied ? 'Shared with another pod' : undefined;
  return place.group === 'protected' ? 'The kubelet never evicts it' : 'Unknown, because data is missing';
}

export function Rank({ isEvictionOff, ...place }: Place & { readonly isEvictionOff?: boolean | undefined }) {
  return (
    <>
      <span title={rankMeaning(place)}>{rankText(place)}</span>
      {isEvictionOff && (
        <span class="small" title="Its node has no memory threshold, so only the kernel kills">
          {' '}
          no effect
        </span>
      )}
    </>
  );
}

export function StateChip({ state, at }: Pick<Scope, 'at'> & { readonly state: NodeState }) {
  return <span class={`chip tone-${state}`}>{(at ? pastStateNames : stateNames)[state]}</span>;
}

/** Tells equal names apart, if the service has several clusters. */
function ClusterTag({ cluster, isPrefix = false }: Scope & { readonly isPrefix?: boolean }) {
  const clusters = useService().status?.data?.clusters ?? [];
  if (!cluster || clusters.length < 2) return null;
  // The prefix doesn't have the class `minor`, because dense tables can hide that class.
  return isPrefix ? <span>{`${cluster}: `}</span> : <span class="minor">{` ${cluster}`}</span>;
}

export function NodeLink({ node, cluster, at }: Scope & { readonly node: string }) {
  return (
    <a href={formatAddress(['nodes', node], { cluster, at })}>
      {node}
      <ClusterTag cluster={cluster} />
    </a>
  );
}

export function WorkloadLink({
  namespace,
  workload,
  workloadKind: kind,
  cluster,
}: Scope & Record<'namespace' | 'workload', string> & { readonly workloadKind?: string }) {
  return (
    <a href={formatAddress(['workloads', namespace, workload], { kind, cluster })}>
      <ClusterTag cluster={cluster} isPrefix />
      {namespace}/<wbr />
      <strong>{workload}</strong>
    </a>
  );
}

interface PodName {
  readonly namespace: string;
  readonly pod: string;
}

export function PodLink({ namespace, pod, cluster, at }: Scope & PodName) {
  return (
    <a href={formatAddress(['pods', namespace, pod], { cluster, at })}>
      <ClusterTag cluster={cluster} isPrefix />
      {namespace}/<wbr />
      <strong>{pod}</strong>
    </a>
  );
}
