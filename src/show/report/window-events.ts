/** What went wrong in the window: evictions, OOM kills, and nodes at their threshold. */

import { sortBy } from '../../base/foundation/sort.ts';
import { foundCount, type Tally, tallyOf, tallyText } from '../../base/foundation/tally.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { isForMemory } from '../../explain/incidents/evictions.ts';
import { countedOwnerOf } from '../../explain/incidents/owner-kills.ts';
import type { ScrapedEviction } from '../../explain/incidents/pod-end.ts';
import { fullNodes } from '../../plan/placement/shortage.ts';
import { isOfNamespaces } from '../../plan/review/choice.ts';
import { nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import { fullName } from '../../rank/cluster/names/names.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { onlyKernelKills } from '../../rank/ranking/memory-eviction.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { Report, Section } from './report.ts';

interface Counted {
  readonly name: string;
  readonly count: number;
}

interface WindowEvents {
  readonly seconds: number | null;
  readonly evictions: Tally & {
    readonly notForMemory: number;
    /** Counted by the kubelets of these nodes, but matched to no pod. Not part of `count`. */
    readonly unattributed: number;
    readonly workloads: readonly Counted[];
  };
  readonly oomKills: Tally & { readonly workloads: readonly Counted[] };
  /** `days` has the number of days on which each node reached its memory threshold. */
  readonly nodesAtThreshold: Tally & { readonly nodes: number; readonly days: readonly Counted[] };
}

export function workloadOf({ cluster, namespace, workload }: ScrapedEviction): WorkloadKey {
  return { cluster, namespace, ...workload };
}

/** A report on namespaces includes their workloads that no longer exist. */
export function ownEvictions(report: Report): readonly ScrapedEviction[] {
  const { evictions, filters, workloads, matching = workloads } = report;
  const chosen = new Set(matching.map(({ workload }) => workloadKeyText(workload)));
  return (evictions?.evictions ?? []).filter((one) =>
    isOfNamespaces(filters)
      ? (filters?.namespaces.includes(one.namespace) ?? true)
      : chosen.has(workloadKeyText(workloadOf(one))),
  );
}

interface CountedKills extends Counted {
  readonly workload: WorkloadKey;
}

function killsOf(reviews: readonly WorkloadReview[]): CountedKills[] {
  return reviews.map((one) => ({
    workload: one.workload,
    name: nameOf(one),
    count: one.oomKills ?? 0,
  }));
}

const sumOf = (all: readonly Counted[]): number => all.reduce((sum, one) => sum + one.count, 0);

/**
 * A report on namespaces includes the kills of their finished pods. If an owner's pods come from several templates (its roles),
 * the kills are listed by role, but only if the roles account for all of them.
 */
export function ownKills({
  kills,
  filters,
  workloads,
  matching = workloads,
}: Report): readonly CountedKills[] {
  const killed = matching.filter(({ oomKills }) => oomKills);
  if (kills === undefined || !isOfNamespaces(filters)) return killsOf(killed);
  const byOwner = Map.groupBy(killed, ({ workload, family }) =>
    workloadKeyText(countedOwnerOf(workload, family)),
  );
  return kills
    .filter(({ owner }) => filters?.namespaces.includes(owner.namespace) ?? true)
    .flatMap(({ owner: workload, count }) => {
      const ofRoles = killsOf(byOwner.get(workloadKeyText(workload)) ?? []);
      return sumOf(ofRoles) === count ? ofRoles : { workload, name: nameOf({ workload }), count };
    });
}

export function mayMissEvictions({ evictions }: Report): boolean {
  return evictions === undefined || evictions.unchecked.some(({ metrics }) => metrics);
}

/** @param workloads if the kills of one of these are unknown, the tally is a lower bound. */
export function killTally(kills: readonly Counted[], workloads: readonly WorkloadReview[]): Tally {
  return tallyOf(
    sumOf(kills),
    workloads.some(({ oomKills }) => oomKills === undefined),
  );
}

export function windowEventsOf(report: Report): WindowEvents {
  const { workloads, matching = workloads } = report;
  const evicted = ownEvictions(report);
  const kills = ownKills(report);
  const nodes = ownNodes(report);
  const nodeKeys = new Set(nodes.map(({ node }) => joinKey(node.cluster, node.name)));
  const unattributed = (report.evictions?.unattributed ?? []).filter(
    ({ cluster, node }) => report.filters === undefined || nodeKeys.has(joinKey(cluster, node)),
  );
  const byWorkload = Map.groupBy(evicted, (one) => nameOf({ workload: workloadOf(one) }));
  const days = mostFirst(
    nodes.map((one) => ({ name: fullName(one.node), count: one.days?.daysAtThreshold ?? 0 })),
  );
  return {
    seconds: report.windowSeconds ?? null,
    evictions: {
      ...tallyOf(evicted.length, mayMissEvictions(report) || unattributed.length > 0),
      notForMemory: evicted.filter((one) => !isForMemory(one)).length,
      unattributed: unattributed.reduce((sum, row) => sum + row.count, 0),
      workloads: mostFirst(
        [...byWorkload].map(([name, workloadEvents]) => ({ name, count: workloadEvents.length })),
      ),
    },
    oomKills: {
      ...killTally(kills, matching),
      workloads: mostFirst(kills.map(({ name, count }) => ({ name, count }))),
    },
    nodesAtThreshold: {
      ...tallyOf(
        days.length,
        nodes.some(
          (one) => one.days === undefined || (one.days.isUpperBound && one.days.daysAtThreshold === 0),
        ),
      ),
      nodes: nodes.length,
      days,
    },
  };
}

/** With a filter, the nodes on which the matching workloads run now. */
function ownNodes({ rankedNodes, filters, workloads, matching = workloads }: Report): readonly RankedNode[] {
  if (filters === undefined) return rankedNodes;
  const keys = new Set(matching.flatMap(({ pods }) => pods.map(({ pod }) => joinKey(pod.cluster, pod.node))));
  return rankedNodes.filter(({ node }) => keys.has(joinKey(node.cluster, node.name)));
}

function mostFirst(all: readonly Counted[]): readonly Counted[] {
  const found = sortBy(all, ({ name }) => name).filter((one) => one.count > 0);
  return sortBy(found, (one) => one.count, { isDescending: true });
}

const maxNames = 2;

/** @param isFirstPage is true if the section is read without the findings. */
export function windowSection(report: Report, { isFirstPage = false } = {}): Section {
  const lead = isFirstPage ? 'What is at risk, judging by' : 'What went wrong in';
  const { seconds, evictions, oomKills, nodesAtThreshold } = windowEventsOf(report);
  const amount = (tally: Tally, unknown: string): string =>
    tallyText(tally, { unknown, none: 'none', atLeast: 'at least' });
  const named = (word: string, all: readonly Counted[], text: (times: number) => string = String): string =>
    all.length === 0
      ? ''
      : `, ${word} ${enumerate(
          all.map((one) => `${one.name} (${text(one.count)})`),
          maxNames,
        )}`;
  const { notForMemory, unattributed } = evictions;
  const noEvictions = report.evictions === undefined ? 'unknown' : 'none found, but some can be missed';
  const isAnyNodeKnown = ownNodes(report).some(({ days }) => days !== undefined);
  // The findings already name the killed workloads of the review, so this section names only the others.
  const listed = new Set((report.matching ?? report.workloads).map(nameOf));
  const finished = oomKills.workloads.filter(({ name }) => isFirstPage || !listed.has(name));
  const word = finished.length < oomKills.workloads.length ? 'including' : 'namely';
  const killedText = oomKills.count
    ? `, in ${count(oomKills.workloads.length, 'workload')}${named(word, finished)}`
    : '';
  const hasNoKills = oomKills.count !== null && foundCount(oomKills) === 0;
  const isCalmOnlyHere = hasNoKills && !isOfNamespaces(report.filters);
  const nearly = fullNodes(ownNodes(report)).length - foundCount(nodesAtThreshold);
  const nearlyText =
    nearly > 0 && nodesAtThreshold.count !== null
      ? ` ${count(nearly, nodesAtThreshold.count ? 'other node' : 'node')} ran low without reaching it.`
      : '';
  const isKernelOnly = onlyKernelKills(ownNodes(report));
  const whose = report.filters === undefined ? 'Nodes' : 'Nodes of these pods';
  return {
    title: `${lead} ${seconds === null ? 'the window' : `the last ${spanText(report.dataSeconds ?? seconds)}`}`,
    lines: sentences(
      dataDaysText(report.matching ?? report.workloads, report.dataSeconds),
      sentences(
        `Evictions: ${amount(evictions, noEvictions)}${named('of', evictions.workloads)}.`,
        notForMemory > 0 && `${notForMemory} ${notForMemory === 1 ? 'was' : 'were'} not for memory.`,
        unattributed > 0 && `Kubelets also counted ${unattributed} that no pod matches.`,
      ).join(' '),
      `OOM kills: ${amount(oomKills, 'unknown')}${isCalmOnlyHere ? ' in these workloads' : killedText}.`,
      !isKernelOnly &&
        `${whose} at their memory threshold: ${amount(nodesAtThreshold, isAnyNodeKnown ? 'none found, but some lack data' : 'unknown')}${nodesAtThreshold.count ? ` of ${nodesAtThreshold.nodes}` : ''}${named('namely', nodesAtThreshold.days, (days) => count(days, 'day'))}.${nearlyText}`,
    ),
  };
}

function spanText(seconds: number): string {
  const hours = Math.round(seconds / 3600);
  return hours % 24 === 0 ? count(hours / 24, 'day') : count(hours, 'hour');
}

/** Undefined if each day of the window has data, or its hours are unknown. */
function dataDaysText(workloads: readonly WorkloadReview[], dataSeconds = Infinity): string | undefined {
  const mostDays = (hoursOf: (one: WorkloadReview) => number): number =>
    Math.ceil(workloads.reduce((most, one) => Math.max(most, hoursOf(one)), 0) / 24);
  // The window has one more hour, which is still running.
  const windowDays = mostDays(({ hours = [] }) => hours.length - 1);
  const begunDays = mostDays(({ hours = [] }) => {
    const first = hours.findIndex((bytes) => !Number.isNaN(bytes));
    return first < 0 ? 0 : Math.max(1, hours.length - 1 - first);
  });
  const days = Math.min(begunDays, Math.ceil(dataSeconds / 86_400));
  if (days === 0 || days >= windowDays) return undefined;
  return `Only ${days} of ${windowDays} days ${days === 1 ? 'has' : 'have'} data.`;
}
