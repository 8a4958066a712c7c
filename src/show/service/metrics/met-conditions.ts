/** The service doesn't know the settings of the rules, so the web UI marks workloads by the default thresholds. */
import { importantPriority } from '../../../explain/advice/nodes/node-state.ts';
import { belowRequestThresholds, overRequestThresholds } from '../../../plan/review/excess.ts';
import { workloadKeyText } from '../../../rank/cluster/workloads/workload.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import type { ConditionLookup, RatioCondition } from '../../answers/workloads/workloads.ts';
import {
  type AppliedRule,
  alertCandidates,
  judgeBelowRequest,
  judgeOverRequest,
} from './ratio-conditions.ts';

function ruleWith(thresholds: Readonly<Record<string, number>>): AppliedRule {
  return {
    isEnabled: true,
    modes: { share: true, exposed: false },
    waitHours: 0,
    holdHours: 0,
    threshold: (name) => thresholds[name] ?? Number.NaN,
  };
}

const overRule = ruleWith({ ...overRequestThresholds, priority: importantPriority });
const belowRule = ruleWith(belowRequestThresholds);

/**
 * Finds the ratio alert whose condition a workload meets now. Runs with generated names are judged together as a family, so each
 * run gets its family's condition.
 */
export function conditionLookup(snapshot: Snapshot): ConditionLookup {
  const conditions = new Map<string, RatioCondition>();
  for (const candidate of alertCandidates(snapshot)) {
    const { workload } = candidate.summary;
    if (workload.namespace === 'kube-system') continue;
    if (typeof judgeOverRequest(candidate, overRule) === 'object')
      conditions.set(workloadKeyText(workload), 'over_request');
    else if (judgeBelowRequest(candidate, belowRule))
      conditions.set(workloadKeyText(workload), 'far_below_request');
  }
  return ({ family, workload }) => conditions.get(workloadKeyText(family ?? workload));
}
