/** The fix for a container's OOM kills. Alerts, commands and the page all get it from here. */

import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { type KillEvidence, killCause } from '../../../base/kubelet/kill-cause.ts';
import type { ShortageCause } from '../../../rank/cluster/nodes/cluster.ts';
import type { WorkloadSummary } from '../../../rank/ranking/workload-size.ts';
import type { Target } from '../../commands/spelling.ts';
import { decide } from '../../decisions/decide.ts';
import { decisionText } from '../../decisions/decision-text.ts';
import { growthAdvice } from '../../sizing/growth-text.ts';
import { injectorOf } from '../../sizing/injected-containers.ts';
import type { RaiseFacts } from '../../sizing/large-raise.ts';
import type { Margin } from '../../sizing/margin.ts';
import { limitAfterKill } from '../../sizing/recommendation.ts';
import { howToTell, nodeKillRemedy, systemRemedy } from '../words/kill-wording.ts';

interface KilledOne {
  readonly container?: string | undefined;
  readonly node?: string | undefined;
  readonly kill?: KillEvidence | undefined;
  readonly shortage?: ShortageCause | undefined;
}

/** What the history says about the killed pod's workload. The fields are unset if only pod objects and events were read. */
export interface KillSizing {
  readonly summary?: WorkloadSummary | undefined;
  readonly margin?: Margin | undefined;
  readonly target?: Target | undefined;
}

/**
 * The new limit for a killed container. It is the review's amount if no other container of the workload was killed at a limit.
 */
export function limitToSet(
  container: string | undefined,
  limitBytes: number,
  {
    summary,
    margin = 'auto',
  }: { readonly summary?: RaiseFacts | undefined; readonly margin?: Margin | undefined },
): number {
  const { killedContainers = [], recommendedRequestBytes = 0, sparedBytes = 0 } = summary ?? {};
  const sized = killedContainers.filter((killed) => killed.limitBytes !== undefined && !killed.byHand);
  const reviewedBytes = recommendedRequestBytes - sparedBytes;
  const isReviewed = sized.length === 1 && sized[0]?.name === container && reviewedBytes > limitBytes;
  return isReviewed ? reviewedBytes : limitAfterKill(limitBytes, margin);
}

/** Describes the fix in one or two sentences, with the amount to set. */
export function killFix(
  { container, node, kill = {}, shortage }: KilledOne,
  sizing: KillSizing = {},
): string {
  const { summary } = sizing;
  const { limitBytes = Infinity, wantedLimitBytes, isPodLimit } = kill;
  const cause = killCause(kill);
  if (summary?.leak !== undefined) return growthAdvice(summary.leak, summary);
  if (shortage !== undefined && shortage.pod === undefined) return systemRemedy(node ?? 'its node');
  const decision = decide(summary, sizing);
  // The kills of a rare peak are not among the killed containers.
  const isOfRarePeak = summary?.rarePeak && !summary.killedContainers?.some(({ name }) => name === container);
  const isAsked =
    isOfRarePeak || summary?.earlierNeed || (decision?.kind === 'large_raise' && cause === 'node');
  if (decision && isAsked) return decisionText(decision);
  if (cause === 'node') return nodeFix(summary);
  if (wantedLimitBytes !== undefined)
    return `Make room on ${node ?? 'its node'}, so that the resize to ${formatMebibytes(wantedLimitBytes)} is applied.`;
  if (limitBytes === Infinity) return howToTell;
  if (summary?.killedContainers?.find(({ name }) => name === container)?.isLimitRaised)
    return 'Nothing: its limit has been raised since.';
  const amount = formatMebibytes(limitToSet(container, limitBytes, sizing));
  const injector = injectorOf(container ?? '');
  const raise = isPodLimit
    ? `the pod's limit (spec.resources) to ${amount}`
    : `the limit of ${container ?? 'the container'} to ${amount}${injector ? `, in ${injector}` : ''}`;
  if (summary?.abstention === 'too_large_for_nodes')
    return `Make it use less, or give it larger nodes: ${amount} does not fit on its nodes.`;
  return `${cause === 'limit' ? 'Raise' : 'If it reached its limit, raise'} ${raise}.`;
}

function nodeFix(summary: WorkloadSummary | undefined): string {
  const { recommendedRequestBytes = 0, requestBytes = Infinity } = summary ?? {};
  return recommendedRequestBytes > requestBytes
    ? `Request ${formatMebibytes(recommendedRequestBytes)} per pod: the kernel kills pods over their request first. A higher limit does not help.`
    : nodeKillRemedy;
}
