/** Findings are made before the plan. This file replaces the remedies that the plan doesn't follow. */

import { formatMebibytes } from '../../base/foundation/byte-text.ts';
import { containerChangesText } from '../../explain/sizing/container-text.ts';
import { growthStep } from '../../explain/sizing/growth-text.ts';
import {
  advisedChange,
  advisedTotalBytes,
  noteClause,
  ordinaryEntry,
  type PlanEntry,
} from '../../explain/sizing/plan-entry.ts';
import type { Finding } from './findings.ts';
import { isWaste } from './workload-findings.ts';

const askingForMore: ReadonlySet<string> = new Set(['no_request', 'under_requested', 'oom_killed']);

/**
 * @param entry is `stays` if there is a plan, and it has no change for the workload.
 * @param recommendedBytes the request that the findings advise.
 */
export function plannedFindings<Id extends string>(
  findings: readonly Finding<Id>[],
  entry: PlanEntry | 'stays' | undefined,
  recommendedBytes: number | undefined,
): Finding<Id>[] {
  return findings.map((finding) => {
    const remedy =
      entry &&
      recommendedBytes !== undefined &&
      (entry === 'stays' ? unplannedRemedy(finding) : plannedRemedy(finding, ordinaryEntry(entry)));
    return remedy ? { ...finding, remedy } : finding;
  });
}

function unplannedRemedy({ id }: Finding): string | undefined {
  const isAboutRequest = ['over_requested', 'no_request', 'under_requested'].includes(id);
  return isAboutRequest ? 'leave it as it is, because the review plans no change for it' : undefined;
}

function plannedRemedy(finding: Finding, entry: PlanEntry): string | undefined {
  const { status, note, requestBytes, killFix } = entry;
  if (status === 'unsafe' && isWaste(finding)) return `keep the request: ${noteClause(note)}`;
  if (status === 'unsafe' && askingForMore.has(finding.id)) return noteClause(note);
  if (finding.id === 'over_requested' && advisedTotalBytes(entry) === undefined)
    return 'keep the request, because the review has no patch for it';
  if (finding.id === 'leak_trend' && requestBytes === undefined) return growthStep;
  const { containers } = advisedChange(entry);
  const step = containers && `set ${containerChangesText(containers)}`;
  if (finding.id === 'oom_killed' && killFix !== undefined)
    return `raise the limit, and ${step ?? `request ${formatMebibytes(killFix.requestBytes)}`}; for both, run evictrank review --raise-limits`;
  if (finding.id === 'oom_killed') return status === 'ready' ? step : undefined;
  return askingForMore.has(finding.id) || finding.id === 'over_requested' ? step : undefined;
}
