/** Which workloads a report shows, and in which order. */

import { sortBy } from '../../base/foundation/sort.ts';
import { kindMatcher, ownerMatcher, searchMatcher } from '../../rank/cluster/names/workload-name.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { PlanRow } from '../../rank/cluster/workloads/plan-row.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { WaitingPod } from '../../rank/cluster/workloads/workload-facts.ts';
import { uncheckedTexts } from '../../rank/inputs/facts/rows.ts';
import { uncheckedPriorities } from '../../rank/ranking/unchecked.ts';
import { clusterFindings, type Finding, findAll } from './findings.ts';
import { dangerOf, nameOf, type Review, type WorkloadReview } from './review.ts';

/** An empty list allows everything. */
interface ReviewFilters {
  readonly namespaces: readonly string[];
  readonly kinds: readonly string[];
  readonly findings: readonly string[];
  readonly workloads?: readonly string[];
  readonly teams?: readonly string[];
  /** The text of a search field. */
  readonly search?: string | undefined;
  /** Workloads that the page has chosen, by `workloadKeyText`, with words for that choice. */
  readonly subset?: { readonly name: string; readonly keys: ReadonlySet<string> } | undefined;
}

/** True if the filters keep every workload of the namespaces that they allow. */
export function isOfNamespaces(filters: ReviewFilters | undefined): boolean {
  const { kinds = [], findings = [], workloads = [], teams = [], search, subset } = filters ?? {};
  return !search && !subset && kinds.length + findings.length + workloads.length + teams.length === 0;
}

/** Undefined for a workload without the team label. */
export type TeamLookup = (workload: WorkloadKey) => string | undefined;

/** A review, and what its report is about. */
export interface ScopedReview extends Review {
  /** Absent for the whole cluster. */
  readonly filters?: ReviewFilters;
  /** All workloads that pass the filters. With `--top`, `workloads` has fewer. */
  readonly matching?: readonly WorkloadReview[];
  readonly teamOf?: TeamLookup | undefined;
  /** The rows of a plan that was already made. A download has those of its page. */
  readonly shownRowOf?: ((workload: WorkloadKey) => PlanRow) | undefined;
}

export interface ReviewChoice extends ReviewFilters {
  readonly sort: SortKey;
  readonly top: number | undefined;
  readonly teamOf?: TeamLookup | undefined;
}

/** Largest first, unknown values last, ties by name. */
export const sortKeys = {
  danger: dangerOf,
  freed: ({ effect }) => effect && -effect.changeBytes,
  added: ({ effect }) => effect?.changeBytes,
  name: () => 0,
  change: ({ effect }) => effect && Math.abs(effect.changeBytes),
  request: ({ requestBytes, replicas }) => (requestBytes === undefined ? undefined : requestBytes * replicas),
  peak: ({ peakBytes }) => peakBytes,
  'time-over-request': ({ hourly }) => hourly?.timeOverRequestRatio,
  'oom-kills': ({ oomKills }) => oomKills,
} as const satisfies Record<string, (review: WorkloadReview) => number | undefined>;

export type SortKey = keyof typeof sortKeys;

/**
 * Nodes and the cluster keep their data, which covers all workloads, but lose their findings if a filter is set. A choice
 * of namespaces alone keeps the finding about their pending pods.
 */
export function chooseWorkloads(
  review: Review,
  choice: ReviewChoice,
  waitingPods: readonly WaitingPod[] = [],
): ScopedReview {
  const isIn = (wanted: readonly string[], ...values: readonly string[]): boolean =>
    wanted.length === 0 || wanted.some((one) => values.includes(one));
  const kinds = choice.kinds.map(kindMatcher);
  const { workloads: names = [], teams = [], teamOf, search = '', subset } = choice;
  const isSearched = searchMatcher(search);
  const isFound = (workload: WorkloadKey): boolean => isSearched({ ...workload, workload });
  const named = names.map(ownerMatcher);
  const isNamed = (workload: WorkloadKey): boolean =>
    named.some((matches) => matches({ namespace: workload.namespace, workload }));
  const chosen = review.workloads.filter(
    ({ workload, pods, findings }) =>
      isIn(choice.namespaces, workload.namespace) &&
      isIn(teams, teamOf?.(workload) ?? '') &&
      (kinds.length === 0 || kinds.some((isKind) => isKind(workload.kind))) &&
      (named.length === 0 ||
        isNamed(workload) ||
        pods.some(({ pod }) => isNamed({ ...workload, ...pod.workload }))) &&
      isFound(workload) &&
      (!subset || subset.keys.has(workloadKeyText(workload))) &&
      isIn(choice.findings, ...findings.map(({ id }) => id)),
  );
  const workloads = sortBy(sortBy(chosen, nameOf), sortKeys[choice.sort], { isDescending: true });
  const parts =
    choice.sort === 'danger'
      ? [true, false].map((wanted) => workloads.filter(({ isInDanger }) => isInDanger === wanted))
      : [workloads];
  const selection = {
    ...review,
    teamOf,
    all: review.workloads,
    matching: workloads,
    workloads: parts.flatMap((part) => part.slice(0, choice.top)),
  };
  if (choice.namespaces.length === 0 && isOfNamespaces(choice)) return selection;
  const nodes = review.nodes.map((node) => ({ ...node, findings: [] }));
  const filters = {
    namespaces: choice.namespaces,
    kinds: choice.kinds,
    findings: choice.findings,
    ...(names.length > 0 && { workloads: names }),
    ...(teams.length > 0 && { teams }),
    ...(search !== '' && { search }),
    ...(subset && { subset }),
  };
  const ownPods = waitingPods.filter(({ namespace }) => choice.namespaces.includes(namespace));
  const findings = isOfNamespaces(choice) ? pendingFindings(review, ownPods) : [];
  const chosenPods = chosen.flatMap(({ pods }) => pods.map(({ pod }) => pod));
  const findingGaps = uncheckedTexts(uncheckedPriorities(chosenPods));
  return { ...selection, filters, findingGaps, nodes, cluster: { ...review.cluster, findings } };
}

function pendingFindings(
  { nodes }: Review,
  waitingPods: readonly WaitingPod[],
): Finding<keyof typeof clusterFindings>[] {
  const sizes = nodes.flatMap(({ allocatableBytes }) => allocatableBytes ?? []);
  if (sizes.length === 0) return [];
  return findAll(clusterFindings, {
    priorities: [],
    unmappedPods: 0,
    waitingPods,
    largestAllocatableBytes: Math.max(...sizes),
  });
}
