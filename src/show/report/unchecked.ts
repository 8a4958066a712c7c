/** Says which facts the changes of a review were not checked against. A fact that can affect none of them is left out. */

import { enumerate, sentences } from '../../base/foundation/words.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import { planOf } from '../../plan/review/plan.ts';
import type { WorkloadReview } from '../../plan/review/review.ts';
import { canScale } from '../../rank/cluster/workloads/memory-autoscalers.ts';
import { type FactId, factCatalogue, isUnchecked } from '../../rank/inputs/facts/catalogue.ts';
import { hasSeveralClusters } from '../../rank/ranking/ranked-node.ts';
import { apiFlag } from '../answers/pools/removal-steps.ts';

/** @param changeBytes of the workload's patch; undefined if it has none. */
type Concern = (review: WorkloadReview, changeBytes: number | undefined) => boolean;

const ofPatch =
  (holds: (review: WorkloadReview, changeBytes: number) => boolean): Concern =>
  (review, changeBytes) =>
    changeBytes !== undefined && holds(review, changeBytes);

const concerns: Readonly<Partial<Record<FactId, Concern>>> = {
  oom_kills: ({ recommendation }, changeBytes) =>
    changeBytes !== undefined || recommendation.abstention === 'unexplained_restart',
  sidecar_kills: ({ oomKills }) => oomKills === undefined,
  horizontal_autoscalers: ofPatch(({ workload }) => canScale(workload)),
  vertical_autoscalers: ofPatch(() => true),
  limit_ranges: ofPatch(() => true),
  quotas: ofPatch((_, changeBytes) => changeBytes > 0),
  deployment_owners: ofPatch(({ workload }) => workload.kind === 'Deployment'),
  init_containers: ofPatch((_, changeBytes) => changeBytes < 0),
  templates: ofPatch(({ workload, replicas }) => workload.kind === 'CronJob' || replicas === 0),
};

function uncheckedFor(scoped: ScopedReview, workloads: readonly WorkloadReview[]): FactId[] {
  if (!scoped.unchecked?.length) return [];
  const plan = planOf(scoped);
  const changeOf = (review: WorkloadReview): number | undefined => {
    const { entry, change } = plan.get(review) ?? {};
    return entry?.requestBytes === undefined ? undefined : change?.changeBytes;
  };
  return (Object.keys(concerns) as FactId[]).filter((fact) =>
    workloads.some(
      (one) =>
        isUnchecked(scoped.unchecked, fact, one.workload.cluster) && concerns[fact]?.(one, changeOf(one)),
    ),
  );
}

const noCuts = 'Nothing is lowered, because OOM kills are not collected.';

/** Only the API has templates, and a refusal gives them a step of their own. A review of several clusters doesn't read it. */
function mayAskApi({ unchecked = [], rankedNodes }: ScopedReview, facts: readonly FactId[]): boolean {
  return (
    !hasSeveralClusters(rankedNodes) &&
    facts.every((fact) => fact === 'templates' || factCatalogue[fact].isInApi) &&
    unchecked.some(({ fact, step }) => fact === 'templates' && step === undefined)
  );
}

/** For a file or a report, which has room for whole names. */
export function uncheckedNote(scoped: ScopedReview, workloads = scoped.workloads): string | undefined {
  const facts = uncheckedFor(scoped, workloads);
  if (facts.length === 0) return undefined;
  const lacksKills = facts.includes('oom_kills');
  const names = facts.flatMap((fact) => (fact === 'oom_kills' ? [] : factCatalogue[fact].name));
  return sentences(
    lacksKills && noCuts,
    names.length > 0 && `Not checked: ${enumerate(names, Infinity)}.`,
    mayAskApi(scoped, facts) ? `A review with ${apiFlag} reads them.` : 'See evictrank check.',
  ).join(' ');
}

/** For a terminal. Names are left out until the text fits into one line. */
export function uncheckedLine(scoped: ScopedReview, width: number): string | undefined {
  const facts = uncheckedFor(scoped, scoped.matching ?? scoped.workloads);
  if (facts.includes('oom_kills')) return `${noCuts} See evictrank check.`;
  const names = facts.map((fact) => factCatalogue[fact].shortName ?? factCatalogue[fact].name);
  const step = mayAskApi(scoped, facts) ? `Add ${apiFlag}.` : 'See evictrank check.';
  const lines = names.map((_, left) => `Not checked: ${enumerate(names, names.length - left)}. ${step}`);
  return lines.find(({ length }) => length <= width) ?? lines.at(-1);
}
