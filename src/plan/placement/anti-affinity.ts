/** Required pod anti-affinity. It works both ways: a running pod also keeps new pods away. */

import { compareText } from '../../base/foundation/text.ts';
import type { LabelMap, LabelSelector, PodTerm } from '../../base/kubernetes/scheduling-rules.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { PodScheduling } from '../../rank/cluster/nodes/scheduling.ts';
import { labelValue, matchesSelector } from './selectors.ts';

export const hostLabel = 'kubernetes.io/hostname';

export interface Member {
  readonly namespace: string;
  readonly scheduling: PodScheduling;
}

interface Resident extends Member {
  readonly nodeLabels: LabelMap;
}

interface AntiAffinity {
  add(resident: Resident): void;
  /** Returns a test for the nodes that anti-affinity closes to a pod. Replicas share one cached search. */
  closedTo(pod: Member): (nodeLabels: LabelMap) => boolean;
}

interface Search {
  /** How many residents of each list were compared already. */
  readonly compared: Map<readonly Resident[], number>;
  /** The label values of the nodes that are closed to the pod, by topology key. */
  readonly closed: Map<string, Set<string>>;
}

/**
 * Groups the placed pods by the values of some labels, so that a new pod is compared only with possible conflicts. `having`
 * lists the pods that have those values, and `avoiding` lists the pods with a term that selects them.
 */
interface Index {
  readonly names: readonly string[];
  readonly keyOf: (namespace: string, labels: LabelMap | undefined) => string;
  readonly having: Map<string, Resident[]>;
  readonly avoiding: Map<string, Resident[]>;
}

export function createAntiAffinity(): AntiAffinity {
  const residents: Resident[] = [];
  const indexes = new Map<string, Index>();
  const searches = new Map<string, Search>();
  // The key of a cached search has only the labels that terms read, because replicas differ in others, such as their ordinal.
  const selectedNames = new Set<string>();

  /** Terms that require the same label names share an index. */
  function locate(term: PodTerm, { namespace }: Member): readonly [Index, key: string] {
    const required = requiredLabels(term);
    const names = Object.keys(required).sort(compareText);
    for (const name of names) selectedNames.add(name);
    for (const { key } of term.labelSelector?.matchExpressions ?? []) selectedNames.add(key);
    const isLocal = !term.namespaces?.length && !term.namespaceSelector;
    const index = indexes.getOrInsertComputed(joinKey(String(isLocal), ...names), () =>
      createIndex(names, isLocal, residents),
    );
    return [index, index.keyOf(namespace, required)];
  }

  function rivalsOf(pod: Member): readonly (readonly Resident[])[] {
    const avoided = termsOf(pod)
      .map((term) => locate(term, pod))
      .map(([{ having }, key]) => having.get(key));
    const avoiders = [...indexes.values()].map(({ keyOf, avoiding }) =>
      avoiding.get(keyOf(pod.namespace, pod.scheduling.labels)),
    );
    return [...avoided, ...avoiders].filter((list) => list !== undefined);
  }

  return {
    add(resident) {
      residents.push(resident);
      for (const index of indexes.values()) enter(index, resident);
      for (const term of termsOf(resident)) {
        const [{ avoiding }, key] = locate(term, resident);
        avoiding.getOrInsertComputed(key, () => []).push(resident);
      }
    },
    closedTo(pod) {
      const rivals = rivalsOf(pod);
      if (rivals.length === 0) return () => false;
      const selected = [...selectedNames].map((name) => pod.scheduling.labels?.[name]);
      const alike = JSON.stringify([pod.namespace, pod.scheduling.labels && selected, termsOf(pod)]);
      const search = searches.getOrInsertComputed(
        alike,
        (): Search => ({ compared: new Map(), closed: new Map() }),
      );
      for (const others of rivals) continueSearch(search, pod, others);
      const closed = [...search.closed];
      return (labels) => closed.some(([key, values]) => labels[key] !== undefined && values.has(labels[key]));
    },
  };
}

function continueSearch({ compared, closed }: Search, pod: Member, others: readonly Resident[]): void {
  for (const other of others.slice(compared.get(others))) {
    for (const { topologyKey } of [...termsAgainst(pod, other), ...termsAgainst(other, pod)]) {
      const value = labelValue(other.nodeLabels, topologyKey);
      if (value !== undefined) closed.getOrInsertComputed(topologyKey, () => new Set<string>()).add(value);
    }
  }
  compared.set(others, others.length);
}

/** @param isLocal whether the namespace must match too. */
function createIndex(names: readonly string[], isLocal: boolean, residents: readonly Resident[]): Index {
  const index: Index = {
    names,
    keyOf: (namespace, labels = {}) =>
      joinKey(isLocal ? namespace : '', ...names.map((name) => labelValue(labels, name))),
    having: new Map(),
    avoiding: new Map(),
  };
  for (const resident of residents) enter(index, resident);
  return index;
}

function enter({ names, keyOf, having }: Index, resident: Resident): void {
  const { namespace, scheduling } = resident;
  if (names.some((name) => scheduling.labels?.[name] === undefined)) return;
  having.getOrInsertComputed(keyOf(namespace, scheduling.labels), () => []).push(resident);
}

/** Returns the labels that a pod must have to match the term. */
function requiredLabels({ labelSelector }: PodTerm): LabelMap {
  const single = (labelSelector?.matchExpressions ?? []).flatMap(({ key, operator, values }) =>
    operator === 'In' && values?.length === 1 ? values.map((value) => [key, value] as const) : [],
  );
  return { ...Object.fromEntries(single), ...labelSelector?.matchLabels };
}

function termsOf({ scheduling }: Member): readonly PodTerm[] {
  return scheduling.rules?.antiAffinity ?? [];
}

export function termsAgainst(
  owner: Member,
  { namespace, scheduling: { labels } }: Member,
): readonly PodTerm[] {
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
