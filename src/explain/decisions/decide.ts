/** Finds the open decision about a workload. It has one at a time, and an answer may lead to the next. */

import { sortBy } from '../../base/foundation/sort.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { largeRaiseOf } from '../sizing/large-raise.ts';
import { noteSentence } from '../sizing/plan-entry.ts';
import type { Asked, Decision, DecisionContext, DecisionFacts } from './decision.ts';
import { aboutEarlierPeak } from './earlier-peak.ts';
import { aboutGrowth, aboutLimit } from './limits.ts';
import { aboutEarlierRevisions, aboutLargeRaise } from './raises.ts';
import { aboutRarePeak } from './rare-peak.ts';

export function decide(
  facts: DecisionFacts | undefined,
  context: DecisionContext = {},
): Decision | undefined {
  const asked = facts && !facts.isStatic && !facts.exception?.isIgnored ? ask(facts, context) : undefined;
  if (asked === undefined) return undefined;
  const { yes, no, ...question } = asked;
  const place = context.entry?.placeNote;
  return {
    ...question,
    answers: [
      { label: 'Yes', ...yes },
      { label: 'No', ...no },
    ],
    note: place && noteSentence(place),
    // A request that fits no node is at least the peak.
    effectBytes: Math.abs(
      (yes.changeBytes ?? facts?.peakBytes ?? 0) - (no.changeBytes ?? facts?.peakBytes ?? 0),
    ),
  };
}

function ask(facts: DecisionFacts, context: DecisionContext): Asked | undefined {
  const { leak, earlierNeed, rarePeak } = facts;
  if (leak) return aboutGrowth(leak, facts, context);
  const raise = largeRaiseOf(facts);
  if (raise && earlierNeed) return aboutEarlierRevisions(raise, earlierNeed, facts, context);
  if (raise) return aboutLargeRaise(raise, facts, context);
  if (rarePeak) return aboutRarePeak(rarePeak, facts, context);
  const { killFix, heldCut } = context.entry ?? {};
  if (killFix) return aboutLimit(killFix, facts, context);
  return heldCut && aboutEarlierPeak(heldCut, facts, context);
}

/** The decision about a workload of this snapshot, with its plan and its settings. */
export function decisionIn(
  snapshot: Snapshot,
  facts: DecisionFacts,
  evictedHours?: readonly number[],
): Decision | undefined {
  const entry = snapshot.plan?.get(workloadKeyText(facts.workload));
  return decide(facts, { entry, margin: snapshot.requestMargin, target: snapshot, evictedHours });
}

/** Returns those that have a decision, in the order of all views: the largest effect first. */
export function openDecisions<Subject>(
  subjects: readonly Subject[],
  decisionOf: (subject: Subject) => Decision | undefined,
): { readonly subject: Subject; readonly decision: Decision }[] {
  const open = subjects.flatMap((subject) => {
    const decision = decisionOf(subject);
    return decision ? { subject, decision } : [];
  });
  return sortBy(open, ({ decision }) => decision.effectBytes, { isDescending: true });
}

/** Whether the peak in the window may be no need, so that no other advice may assume it. */
export function doubtsPeak(decision: Decision | undefined): decision is Decision {
  return ['earlier_revisions', 'large_raise', 'rare_peak'].includes(decision?.kind ?? '');
}
