/**
 * Sizes a manifest for every cluster that deploys it.
 *
 * The plan judges each cluster apart. If several take a workload's amounts from one file, each container gets the highest of their
 * needs. The plan is then made again with these amounts, so that they pass its checks in every one of those clusters. If they fail
 * in one, the workload stays as it is in all. A cluster that only may deploy the file holds a cut back, and raises nothing.
 */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { finishAtOnce, type Steps } from '../../base/foundation/steps.ts';
import { compareText } from '../../base/foundation/text.ts';
import { enumerate } from '../../base/foundation/words.ts';
import type { ContainerSizing } from '../../explain/sizing/container-sizing.ts';
import { needText, noteClause } from '../../explain/sizing/plan-entry.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { Namesake } from '../../rank/cluster/workloads/workload-figures.ts';
import type { ScopedReview } from './choice.ts';
import type { Decision } from './decision.ts';
import { idleClusterText, loweredParts, type OtherCluster } from './idle-clusters.ts';
import { busierNamesake, namesakeKey, namesakeOf, needOf, ownParts, runSameAmounts } from './namesakes.ts';
import { isSmall, patchWith, type ReviewPatch } from './patch-plan.ts';
import { planOf, planOnce, type SettledChange } from './plan.ts';
import { nameOf, type Review, type WorkloadReview } from './review.ts';

export interface Fleet {
  /** The workloads that the user asked for. */
  readonly chosen: ScopedReview;
  /** The name of the chosen cluster, if its workloads have none. */
  readonly cluster?: string | undefined;
  /** The clusters that the user's selector leaves out, if they run any of the workloads. */
  readonly compared?: Review | undefined;
  /** The clusters that ran a workload of this name, but could not be reviewed. */
  readonly unreadOf?: ((workload: WorkloadKey) => readonly string[]) | undefined;
  /** The running clusters that had a workload of this name, but whose review lacks it. */
  readonly idleOf?: ((workload: WorkloadKey) => readonly OtherCluster[]) | undefined;
}

/** The workloads that take their amounts from one file, each in another cluster. */
export interface Sharers {
  readonly members: readonly WorkloadReview[];
  /** Their namesakes that may deploy the file too. */
  readonly bystanders?: readonly WorkloadReview[];
  /** The clusters that are said to deploy the file, but have no series. */
  readonly unmeasured?: readonly string[];
  /** Set if they must stay as they are: the reason. */
  readonly refusal?: string | undefined;
}

export interface FleetPlan extends Fleet {
  /** Returns the same change in each cluster that makes it, including this one. The highest need is first. */
  togetherWith(change: ReviewPatch): readonly ReviewPatch[];
  /** If a cut is smaller because another cluster may deploy the same file, a sentence that says so. */
  bystanderNote(change: ReviewPatch): string | undefined;
  /** The changes that are not made because of another cluster. */
  readonly held: readonly HeldChange[];
}

export interface HeldChange {
  readonly workloads: readonly WorkloadReview[];
  /** A sentence with the amounts and the reason. */
  readonly note: string;
}

type Decide = (workload: WorkloadReview) => Decision | undefined;
/** Either the change of each member, or the reason why there is none. */
type Joint = readonly ReviewPatch[] | string;

export function allWorkloads({ chosen, compared }: Fleet): readonly WorkloadReview[] {
  return [...(chosen.all ?? chosen.workloads), ...(compared?.all ?? compared?.workloads ?? [])];
}

export function clusterNameOf({ workload }: WorkloadReview, fleet: Fleet): string | undefined {
  return workload.cluster === '' ? '(unnamed)' : (workload.cluster ?? fleet.cluster);
}

export function clusterNames(workloads: readonly WorkloadReview[], fleet: Fleet): readonly string[] {
  return [...new Set(workloads.flatMap((one) => clusterNameOf(one, fleet) ?? []))].sort(compareText);
}

export function decisionIn({ chosen, compared }: Fleet, workload: WorkloadReview): Decision | undefined {
  return planOf(chosen).get(workload) ?? (compared && planOf(compared).get(workload));
}

/** Returns the cluster that a cut would starve, if a person made it in a manifest that they share. */
export function busierClusterIn(
  fleet: Fleet,
  { review, requestBytes, newRequestBytes }: ReviewPatch,
): Namesake | undefined {
  if (newRequestBytes >= requestBytes) return undefined;
  const key = namesakeKey(review);
  const namesakes = allWorkloads(fleet).filter((one) => namesakeKey(one) === key);
  return busierNamesake(review, newRequestBytes, namesakes, (one) => decisionIn(fleet, one));
}

/** Returns the request and limit that each container needs. A container that can't be judged needs what it has. */
export function neededParts(workload: WorkloadReview, need: ReviewPatch | undefined): ContainerSizing[] {
  return ownParts(workload).map((part) => {
    const changed = need?.own.find(({ name }) => name === part.name);
    return {
      ...part,
      recommendedRequestBytes: changed?.recommendedRequestBytes ?? part.requestBytes,
      recommendedLimitBytes: changed?.recommendedLimitBytes ?? part.limitBytes,
    };
  });
}

export function isMade(decision: Decision | undefined): boolean {
  return decision?.change !== undefined && !decision.obstacle;
}

export function planFleet(fleet: Fleet, shared: readonly Sharers[]): FleetPlan {
  return finishAtOnce(planFleetInSteps(fleet, shared));
}

export function* planFleetInSteps(fleet: Fleet, shared: readonly Sharers[]): Steps<FleetPlan> {
  const decide: Decide = (workload) => decisionIn(fleet, workload);
  const chosen = new Set(fleet.chosen.workloads);
  const isWanted = (workload: WorkloadReview): boolean => chosen.has(workload) && isMade(decide(workload));
  const grouped = new Set(shared.flatMap(({ members }) => members));
  const alone = [...chosen].filter((one) => !grouped.has(one)).map((one): Sharers => ({ members: [one] }));
  const dependsOnOthers = ({ members, bystanders = [], unmeasured = [], refusal }: Sharers): boolean =>
    refusal !== undefined ||
    members.length + bystanders.length + unmeasured.length > 1 ||
    members.some(({ workload }) => fleet.unreadOf?.(workload).length || fleet.idleOf?.(workload).length);
  const groups = [...shared.map(withoutOwnerless), ...alone].filter(
    (group) => group.members.some(isWanted) && dependsOnOthers(group),
  );
  const joints = new Map(
    groups.map((group) => [group.members, group.refusal ?? jointChange(group, chosen, fleet)]),
  );
  const planned = joints.size === 0 ? fleet : yield* settle(fleet, joints);
  const groupOf = new Map(groups.flatMap((group) => group.members.map((one) => [one, group])));
  return {
    ...planned,
    togetherWith: (change) =>
      groupOf
        .get(change.review)
        ?.members.toSorted((a, b) => neededBytes(b, decide) - neededBytes(a, decide))
        .flatMap((one) => decisionIn(planned, one)?.change ?? []) ?? [change],
    bystanderNote: ({ review, requestBytes, newRequestBytes }) => {
      const group = groupOf.get(review);
      return group && newRequestBytes < requestBytes ? bystanderText(group, fleet) : undefined;
    },
    held: [...joints].flatMap(([members, joint]) => {
      const workloads = members.filter(isWanted);
      return typeof joint === 'string' ? { workloads, note: heldNote(workloads, joint, fleet) } : [];
    }),
  };
}

/** A ReplicaSet whose Deployment is unknown has only the history of one revision, and no manifest of its own. */
function isOwnerless({ workload }: WorkloadReview): boolean {
  return workload.kind === 'ReplicaSet';
}

function withoutOwnerless(group: Sharers): Sharers {
  const { members, bystanders = [] } = group;
  if (members.every(isOwnerless)) return group;
  return {
    ...group,
    members: members.filter((one) => !isOwnerless(one)),
    bystanders: [...bystanders, ...members.filter(isOwnerless)],
  };
}

/** The change that a bystander needs. Undefined if it needs what it has. */
function bystanderNeed(workload: WorkloadReview, fleet: Fleet): ReviewPatch | undefined {
  return isOwnerless(workload) ? undefined : needOf(decisionIn(fleet, workload));
}

/** What the bystanders need of a member's containers, up to the amounts that those have now. */
function floorsOf(
  member: WorkloadReview,
  bystanders: readonly WorkloadReview[],
  fleet: Fleet,
): ContainerSizing[] {
  const upTo = (bytes: number | undefined, needed = Infinity): number | undefined =>
    bytes && Math.min(bytes, needed);
  return bystanders.flatMap((one) => {
    const needs = neededParts(one, bystanderNeed(one, fleet));
    return ownParts(member).flatMap((part) => {
      const need = needs.find(({ name }) => name === part.name);
      if (need === undefined && needs.length > 0) return [];
      return {
        ...part,
        recommendedRequestBytes: upTo(part.requestBytes, need?.recommendedRequestBytes),
        recommendedLimitBytes: upTo(part.limitBytes, need?.recommendedLimitBytes),
      };
    });
  });
}

/** Names the bystander with the highest need, if that is above the needs of all members. */
function bystanderText({ members, bystanders = [] }: Sharers, fleet: Fleet): string | undefined {
  const bytesOf = (one: WorkloadReview): number =>
    bystanderNeed(one, fleet)?.newRequestBytes ?? one.requestBytes ?? Number.MAX_VALUE;
  const [highest] = bystanders.toSorted((a, b) => bytesOf(b) - bytesOf(a));
  if (highest === undefined || members.some((one) => bytesOf(one) >= bytesOf(highest))) return undefined;
  const need = needText(namesakeOf(highest, bystanderNeed(highest, fleet)));
  return `${clusterNameOf(highest, fleet)} may deploy the same file, and ${need}`;
}

function neededBytes(workload: WorkloadReview, decide: Decide): number {
  return needOf(decide(workload))?.newRequestBytes ?? workload.requestBytes ?? 0;
}

function heldNote(wanted: readonly WorkloadReview[], reason: string, fleet: Fleet): string {
  const amounts = wanted.map(
    (one) =>
      `${formatMebibytes(neededBytes(one, (workload) => decisionIn(fleet, workload)))} in ${clusterNameOf(one, fleet)}`,
  );
  return `${wanted[0] && nameInFleet(wanted[0])} would get ${enumerate(amounts)}, but ${reason}.`;
}

/** The name without its cluster. */
export function nameInFleet({ workload }: WorkloadReview): string {
  return nameOf({ workload: { ...workload, cluster: undefined } });
}

/** Chooses the workloads of a review that have the name of a chosen one. */
export function withNamesakesOf(chosen: Review, review: Review): Review {
  const names = new Set(chosen.workloads.map(nameInFleet));
  const all = review.workloads;
  return { ...review, all, workloads: all.filter((one) => names.has(nameInFleet(one))) };
}

function jointChange(group: Sharers, chosen: ReadonlySet<WorkloadReview>, fleet: Fleet): Joint {
  const { members, bystanders = [], unmeasured = [] } = group;
  const decide: Decide = (workload) => decisionIn(fleet, workload);
  const odd = members.filter((one) => members.some((other) => !runSameAmounts(one, other)));
  if (odd.length > 0)
    return `${enumerate(clusterNames(odd, fleet))} deploy the same file, and run different amounts`;
  const blind = members.filter((one) => ownParts(one).length === 0 || one.requestBytes === undefined);
  if (blind.length > 0) return `its containers in ${enumerate(clusterNames(blind, fleet))} are unknown`;
  const needs = members.flatMap((one) => [
    ...neededParts(one, needOf(decide(one))),
    ...floorsOf(one, bystanders, fleet),
  ]);
  const changes = members.map((one) => changeTo(needs, one, decide(one)));
  const unread = members.flatMap(({ workload }) => fleet.unreadOf?.(workload) ?? []);
  if (unread.length > 0 && changes.some(lowersAnything))
    return `it also ran in ${enumerate([...new Set(unread)].map((name) => name || '(unnamed)'))}, where its need is unknown`;
  if (unmeasured.length > 0 && changes.some(lowersAnything))
    return `review.environment gives the same file to ${enumerate(unmeasured)}, whose need is unknown`;
  const idle = members.flatMap(({ workload }) => fleet.idleOf?.(workload) ?? []);
  const [starved] = changes.flatMap((change) => idleClusterText(change, idle) ?? []);
  if (starved !== undefined) return starved;
  if (changes.some((change) => chosen.has(change.review) && isWorthwhile(change, fleet))) return changes;
  const [highest] = members.toSorted((a, b) => neededBytes(b, decide) - neededBytes(a, decide));
  if (highest === undefined) return changes;
  return (
    bystanderText(group, fleet) ??
    `${clusterNameOf(highest, fleet)} ${needText(namesakeOf(highest, needOf(decide(highest))))}`
  );
}

/** Whether a joint change is worth a restart in the cluster that it is for. */
export function isWorthwhile(
  { review, own, requestBytes, newRequestBytes }: ReviewPatch,
  { chosen }: Fleet,
): boolean {
  return (
    own.length > 0 &&
    (chosen.includesSmall === true || !isSmall({ ...review, containers: own }, requestBytes, newRequestBytes))
  );
}

function lowersAnything(change: ReviewPatch): boolean {
  return loweredParts(change).length > 0;
}

/** The change that gives each container of a member the highest of these needs. */
function changeTo(
  needs: readonly ContainerSizing[],
  workload: WorkloadReview,
  decision: Decision | undefined,
): ReviewPatch {
  const highest = (name: string, field: 'recommendedRequestBytes' | 'recommendedLimitBytes') => {
    const amounts = needs.flatMap((part) => (part.name === name ? (part[field] ?? []) : []));
    return amounts.length === 0 ? undefined : Math.max(...amounts);
  };
  const own = ownParts(workload).flatMap((part): ContainerSizing[] => {
    const requestBytes = highest(part.name, 'recommendedRequestBytes');
    const limitBytes = highest(part.name, 'recommendedLimitBytes');
    if (requestBytes === part.requestBytes && limitBytes === part.limitBytes) return [];
    return [
      {
        ...part,
        recommendedRequestBytes: requestBytes,
        recommendedLimitBytes: limitBytes === part.limitBytes ? undefined : limitBytes,
        isLimitHeld: part.isLimitHeld && requestBytes === part.recommendedRequestBytes,
      },
    ];
  });
  const parts = [...own, ...(decision?.obstacle ? [] : (decision?.change?.injected ?? []))];
  const addedBytes = parts.reduce(
    (sum, one) => sum + (one.recommendedRequestBytes ?? 0) - (one.requestBytes ?? 0),
    0,
  );
  const { requestBytes = 0 } = workload;
  return {
    ...patchWith(workload, parts, { requestBytes, newRequestBytes: requestBytes + addedBytes }),
    isSmall: false,
  };
}

/** Plans again until no joint change is held back. Each one that is gets its reason in `joints`. */
function* settle(fleet: Fleet, joints: Map<readonly WorkloadReview[], Joint>): Steps<Fleet> {
  const settled = new Map(
    [...joints].flatMap(([members, joint]) =>
      members.map((one, index): [WorkloadReview, SettledChange] => {
        if (typeof joint !== 'string') return [one, { change: joint[index], obstacle: undefined }];
        // A change that its own cluster holds back keeps its status.
        const { change, obstacle } = decisionIn(fleet, one) ?? {};
        return [one, { change: obstacle && change, obstacle }];
      }),
    ),
  );
  const changed = new Set(
    [...joints].flatMap(([members, joint]) => (typeof joint === 'string' ? [] : members)),
  );
  const replan = <Part extends Review>(review: Part, kept: readonly WorkloadReview[]): Part => {
    const all = review.all ?? review.workloads;
    return {
      ...review,
      all,
      settled,
      workloads: [...new Set([...kept, ...all.filter((one) => changed.has(one))])],
    };
  };
  const { chosen, compared } = fleet;
  const planned = {
    ...fleet,
    chosen: replan(chosen, chosen.workloads),
    compared: compared && replan(compared, []),
  };
  yield* planOnce(planned.chosen);
  let isStable = true;
  for (const [members, joint] of joints) {
    const blocked =
      typeof joint === 'string' ? undefined : members.find((one) => decisionIn(planned, one)?.obstacle);
    if (blocked === undefined) continue;
    const note = decisionIn(planned, blocked)?.entry?.note ?? 'the new amount is held back';
    joints.set(members, `in ${clusterNameOf(blocked, fleet)}, ${noteClause(note)}`);
    isStable = false;
  }
  return isStable ? planned : yield* settle(fleet, joints);
}
