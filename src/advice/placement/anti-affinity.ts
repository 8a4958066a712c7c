/** Required pod anti-affinity. It works both ways: a running pod also keeps new pods away. */
import type { PodScheduling } from '../../cluster/scheduling.ts';
import { valueAt } from '../../foundation/maps.ts';
import type { LabelMap, LabelSelector, PodTerm } from '../../kubernetes/scheduling-rules.ts';
import { labelValue, matchesSelector } from './selectors.ts';

interface Member {
  readonly namespace: string;
  readonly scheduling: PodScheduling;
}

interface Resident extends Member {
  readonly nodeLabels: LabelMap;
}

export interface AntiAffinity {
  add(resident: Resident): void;
  /** Tells which nodes are closed to a pod. Replicas that share their `scheduling` object share the search. */
  closedTo(pod: Member): (nodeLabels: LabelMap) => boolean;
}

interface Search {
  /** Residents that were compared already. */
  compared: number;
  /** Label values by topology key. */
  readonly closed: Map<string, Set<string>>;
}

export function createAntiAffinity(): AntiAffinity {
  const residents: Resident[] = [];
  const residentsWithTerms: Resident[] = [];
  const searches = new Map<PodScheduling, Search>();
  return {
    add(resident) {
      residents.push(resident);
      if (termsOf(resident).length > 0) residentsWithTerms.push(resident);
    },
    closedTo(pod) {
      const search = valueAt(searches, pod.scheduling, (): Search => ({ compared: 0, closed: new Map() }));
      const others = termsOf(pod).length > 0 ? residents : residentsWithTerms;
      for (const other of others.slice(search.compared)) {
        for (const { topologyKey } of [...termsAgainst(pod, other), ...termsAgainst(other, pod)]) {
          const value = labelValue(other.nodeLabels, topologyKey);
          if (value !== undefined) valueAt(search.closed, topologyKey, () => new Set<string>()).add(value);
        }
      }
      search.compared = others.length;
      const closed = [...search.closed];
      return (labels) => closed.some(([key, values]) => labels[key] !== undefined && values.has(labels[key]));
    },
  };
}

function termsOf({ scheduling }: Member): readonly PodTerm[] {
  return scheduling.rules?.antiAffinity ?? [];
}

function termsAgainst(owner: Member, { namespace, scheduling: { labels } }: Member): readonly PodTerm[] {
  return termsOf(owner).filter(({ labelSelector, namespaces, namespaceSelector }) => {
    if (!labelSelector || labels === undefined || !matchesSelector(labels, labelSelector)) return false;
    if (namespaces?.includes(namespace)) return true;
    if (namespaceSelector) return maySelect(namespace, namespaceSelector);
    return !namespaces?.length && namespace === owner.namespace;
  });
}

const nameLabel = 'kubernetes.io/metadata.name';

/** Only the name of a namespace is known. Its other labels are assumed to match, which closes more nodes. */
function maySelect(namespace: string, { matchLabels, matchExpressions }: LabelSelector): boolean {
  const byName = { matchExpressions: matchExpressions?.filter(({ key }) => key === nameLabel) };
  return (
    (matchLabels?.[nameLabel] ?? namespace) === namespace &&
    matchesSelector({ [nameLabel]: namespace }, byName)
  );
}
