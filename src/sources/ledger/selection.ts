/** Which pods a question is about, in parts that are small enough for one answer. */

import { groupBy } from '../../base/foundation/maps.ts';
import { labelMatcher, oneOf, quoteRegex } from '../../base/prometheus/promql.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { namePrefixOf } from '../../rank/cluster/workloads/run-family.ts';
import { ownerText } from '../../rank/cluster/workloads/workload.ts';
import { chunksOf, fewNamesBytes, partsOfAll } from '../../rank/inputs/queries/ask-in-parts.ts';
import { type Exporter, narrow, type QueryScope } from '../../rank/inputs/queries/scope.ts';

/**
 * `all`: every pod of the window. `running`: only the pods of the refresh, as for one node. A function: the workloads of the
 * pods that it accepts, and the peaks of the other pods on their nodes. `workloadsOf`: the same without those peaks.
 * `namespaces`: every pod of the window in these. `prefixes`: every pod of the window whose name starts with one of these.
 */
export type PodSelection =
  | 'all'
  | 'running'
  | ((pod: Pod) => boolean)
  | { readonly workloadsOf: (pod: Pod) => boolean }
  | { readonly namespaces: readonly string[] }
  | { readonly prefixes: readonly NamePrefix[] };

/** An empty prefix stands for the whole namespace. */
export interface NamePrefix {
  readonly namespace: string;
  readonly prefix: string;
}

export function prefixOfPod(pod: Pod): NamePrefix {
  return { namespace: pod.namespace, prefix: namePrefixOf(pod) };
}

/** Returns whether a name, or every name with a prefix, starts with one of the prefixes of its namespace. */
export function coverageTest(prefixes: readonly NamePrefix[]): (one: NamePrefix) => boolean {
  const keys = new Set(prefixes.map(({ namespace, prefix }) => joinKey(namespace, prefix)));
  const lengths = [...new Set(prefixes.map(({ prefix }) => prefix.length))];
  return ({ namespace, prefix }) =>
    lengths.some((length) => keys.has(joinKey(namespace, prefix.slice(0, length))));
}

/** Whether the subject includes the workloads that have no pod now. */
export function hasScaledToZeroWorkloads(subject: PodSelection): boolean {
  return subject === 'all' || (typeof subject === 'object' && !('workloadsOf' in subject));
}

export interface Part {
  readonly namespace?: string | undefined;
  /** Matchers for the label with the name of a pod. */
  readonly pods: (label: string) => readonly string[];
  /** True if neither specs nor containers nor kills are needed. */
  readonly isOnlyPeaks?: true;
}

export function scopeOfPart(scope: QueryScope, exporter: Exporter, { namespace, pods }: Part): QueryScope {
  const keys = scope.labels[exporter];
  const inNamespace = namespace === undefined ? [] : [labelMatcher(keys.namespace, '=', namespace)];
  return narrow(scope, [...inNamespace, ...pods(keys.pod)]);
}

/** Hours of pods in one answer. With their specs and containers, that is about 50 MB. */
const maxPodHours = 120_000;
/** Only a small cluster reads more than a day at once, so that its queries stay far from a timeout. */
const shortPodHours = 24_000;
/** The fewest hours to read in one step. A pod's labels take as much memory as this many peaks, so fewer would save little. */
export const minHours = 24;

/** In a larger cluster, a command has no memory to spare for the answers of several steps. */
export const maxPodsSideBySide = 10_000;
/** Parts are read one after the other, so more than this are slower than a larger query. */
const maxNamedParts = 16;

export interface Selection {
  /** True if the answer reports the store's gaps, although the parts have only some pods. See store-gaps.ts. */
  readonly asksForGaps?: true;
  /** How many hours one step reads. */
  readonly hoursAtOnce: number;
  /** @param hours the length of the period. */
  partsFor(hours: number): readonly Part[];
}

export function partsByName(names: readonly string[]): Part[] {
  return chunksOf([...new Set(names)], fewNamesBytes).map((some) => ({
    pods: (label) => [oneOf(label, some)],
  }));
}

/** @param shown narrows `all` to the rows of a table. */
export function select(subject: PodSelection, pods: readonly Pod[], shown?: readonly Pod[]): Selection {
  if (shown !== undefined && shown.length <= pods.length / 2) {
    const namespaces = [...new Set(shown.map(({ namespace }) => namespace))];
    const parts = partsByName(shown.map(({ name }) => name));
    if (parts.length <= maxNamedParts) return { ...few(parts), asksForGaps: true };
    if (namespaces.length <= maxNamedParts) return selectNamespaces(namespaces, pods);
  }
  if (subject === 'all') {
    const { length } = pods;
    return {
      hoursAtOnce: Math.max(minHours, Math.floor(shortPodHours / Math.max(1, length))),
      partsFor: (hours) => splitAll((length * hours) / maxPodHours),
    };
  }
  if (subject === 'running') return few(partsByName(pods.map(({ name }) => name)));
  if ('prefixes' in subject) {
    const isCovered = coverageTest(subject.prefixes);
    const running = pods.filter(({ namespace, name }) => isCovered({ namespace, prefix: name }));
    return { ...few(partsByPrefix(subject.prefixes)), hoursAtOnce: hoursFor(running.length) };
  }
  if ('namespaces' in subject) return selectNamespaces(subject.namespaces, pods);
  const needsNeighbors = typeof subject === 'function';
  const workloadKeys = new Set(pods.filter(needsNeighbors ? subject : subject.workloadsOf).map(ownerText));
  const workloadPods = pods.filter((pod) => workloadKeys.has(ownerText(pod)));
  const nodes = new Set(workloadPods.map(({ node }) => node));
  const neighbors = pods
    .filter((pod) => needsNeighbors && nodes.has(pod.node) && !workloadKeys.has(ownerText(pod)))
    .map(({ name }) => name);
  const byName = chunksOf([...new Set(neighbors)]).map(
    (some): Part => ({ pods: (label) => [oneOf(label, some)] }),
  );
  // Most of the cluster is read faster without names.
  const around =
    neighbors.length > pods.length / 2 ? splitAll((pods.length * minHours) / maxPodHours) : byName;
  const workloads = partsByPrefix(workloadPods.map(prefixOfPod));
  return {
    ...few([...workloads, ...around.map((part): Part => ({ ...part, isOnlyPeaks: true }))]),
    hoursAtOnce: hoursFor(workloadPods.length + neighbors.length),
  };
}

function hoursFor(pods: number): number {
  return Math.max(minHours, Math.floor(maxPodHours / Math.max(1, pods)));
}

function selectNamespaces(namespaces: readonly string[], pods: readonly Pod[]): Selection {
  const byNamespace = groupBy(pods, ({ namespace }) => namespace);
  const selections = [...new Set(namespaces)].map((namespace) => ({
    namespace,
    ...select('all', byNamespace.get(namespace) ?? []),
  }));
  return {
    asksForGaps: true,
    hoursAtOnce: Math.min(...selections.map(({ hoursAtOnce }) => hoursAtOnce)),
    partsFor: (hours) =>
      selections.flatMap(({ namespace, partsFor }) =>
        partsFor(hours).map((part) => ({ ...part, namespace })),
      ),
  };
}

function few(parts: readonly Part[]): Selection {
  return { hoursAtOnce: Infinity, partsFor: () => parts };
}

/** A cluster that fills several answers has little memory to spare, so it gets them half as large. */
function splitAll(answers: number): Part[] {
  return partsOfAll(answers > 2 ? 2 * answers : answers).map((pods) => ({ pods }));
}

/**
 * Each namespace gets a part of its own. If there are too many, they share their parts, which then also have the pods with
 * those prefixes in other namespaces.
 */
export function partsByPrefix(prefixes: readonly NamePrefix[]): Part[] {
  const byNamespace = [...groupBy(prefixes, ({ namespace }) => namespace)].map(([namespace, inNamespace]) => {
    const starts = [...new Set(inNamespace.map(({ prefix }) => prefix))];
    return { namespace, starts, isWhole: starts.includes('') || patternOf(starts).length >= fewNamesBytes };
  });
  const shared = byNamespace.length > maxNamedParts ? byNamespace.filter(({ isWhole }) => !isWhole) : [];
  const startingWith = (starts: readonly string[]): Part => ({
    pods: (label) => [labelMatcher(label, '=~', patternOf(starts))],
  });
  return [
    ...byNamespace
      .filter(({ isWhole }) => isWhole || shared.length === 0)
      .map(({ namespace, starts, isWhole }) => ({
        namespace,
        pods: isWhole ? () => [] : startingWith(starts).pods,
      })),
    ...chunksOf([...new Set(shared.flatMap(({ starts }) => starts))], fewNamesBytes).map(startingWith),
  ];
}

function patternOf(prefixes: readonly string[]): string {
  return `(${prefixes.map(quoteRegex).join('|')}).*`;
}
