/** What the command and the page say first about a workload. */

import { formatAmount, formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { percentText } from '../../../base/foundation/percent-text.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { count, enumerate } from '../../../base/foundation/words.ts';
import { isEnoughForCut } from '../../../explain/sizing/hourly-peaks.ts';
import { statusName } from '../../../explain/sizing/plan-entry.ts';
import { isNamedAfter } from '../../../rank/cluster/names/generated-name.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import type { WorkloadKey } from '../../../rank/cluster/pods/pod.ts';
import type { WaitingPod } from '../../../rank/cluster/workloads/workload-facts.ts';
import type { WorkloadRow } from './workloads.ts';

/** An unknown figure is null on the page, and undefined in the command. */
type LeadFigures = { readonly [Field in keyof WorkloadRow]?: WorkloadRow[Field] | undefined };

export function noStepText({
  isPlanPending,
  requestBytes,
  recommendedRequestBytes,
  noRecommendation,
  earlierPeak,
}: LeadFigures): string {
  if (isPlanPending) return 'There is no plan for it yet';
  if (typeof recommendedRequestBytes !== 'number' || typeof requestBytes !== 'number')
    return `No recommendation: ${noRecommendation ?? 'its request is unknown'}`;
  const reason = earlierPeak ? `, because it used ${earlierPeak}` : '';
  if (requestBytes === 0) return 'It has no request, and none is planned';
  return `No change is planned for its request of ${formatMebibytes(requestBytes)}${reason}`;
}

/** Says why the plan has no change for a workload whose recommended request differs. */
export function smallChangeText(row: LeadFigures): string | undefined {
  const { isPlanPending, status, requestBytes, recommendedRequestBytes: bytes, observedHours, runDays } = row;
  if (isPlanPending || status || !requestBytes || !bytes || bytes === requestBytes) return undefined;
  if (bytes < requestBytes && !isEnoughForCut({ observedHours: observedHours ?? 0, runDays }))
    return undefined;
  return `A change to the recommended ${formatMebibytes(bytes)} is not worth a restart.`;
}

/** A pod without a node is in no snapshot, so only its name ties it to the workload. */
export function waitingText(
  { cluster, namespace, name }: WorkloadKey,
  waiting: readonly WaitingPod[] = [],
): string | undefined {
  const own = waiting.filter(
    (pod) =>
      pod.cluster === cluster && pod.namespace === namespace && isNamedAfter(pod.name, ownerNameOf(name)),
  );
  const names = enumerate(
    own.map((pod) => pod.name),
    2,
  );
  if (own.length === 0) return undefined;
  return `${count(own.length, 'more pod')} ${own.length === 1 ? 'waits' : 'wait'} for a node: ${names}.`;
}

/** The page advises the change that ends OOM kills, which the downloads don't have. */
export function killFixFlagText({
  killFixRequestBytes,
  plannedRequestBytes,
}: LeadFigures): string | undefined {
  if (!killFixRequestBytes) return undefined;
  const download = plannedRequestBytes
    ? `the downloaded patch keeps the limit, and requests ${formatMebibytes(plannedRequestBytes)}`
    : 'the downloaded patches leave it out';
  return `Without the review's --raise-limits, ${download}.`;
}

/** Explains why the tables have a higher ratio than the workload's peak and request give. */
export function smallerPodText({
  requestBytes,
  higherPodRatio: ratio,
  higherPodRequestBytes: bytes,
}: LeadFigures): string | undefined {
  if (!ratio || !bytes || bytes >= (requestBytes ?? 0)) return undefined;
  return `One pod requests only ${formatAmount(bytes)}, and peaked at ${percentText(ratio)} of that.`;
}

/** The step of a row in a table of clusters. */
export function shortStepText(row: LeadFigures): string {
  const { status, advisedRequestBytes, plannedChangeBytes, isPlanPending, recommendedRequestBytes } = row;
  if (isPlanPending) return 'No plan yet';
  if (!status) return typeof recommendedRequestBytes === 'number' ? 'No change' : 'No recommendation';
  const name = statusName({ status, changeBytes: plannedChangeBytes ?? 0 });
  if (!advisedRequestBytes) return name;
  return `${name}${status === 'ready' ? ' to' : ':'} ${formatMebibytes(advisedRequestBytes)}`;
}

/**
 * A cluster without a planned change needs what it has. No amount is named if a cluster has used more, as one without a
 * recommendation may, or if a busier cluster has no row.
 */
function highestNeedText(rows: readonly LeadFigures[]): string {
  const needs = rows.map(({ advisedRequestBytes, requestBytes, isPlanPending, status }) =>
    isPlanPending || (status && !advisedRequestBytes) ? undefined : (advisedRequestBytes ?? requestBytes),
  );
  const known = needs.filter((bytes) => typeof bytes === 'number');
  const bytes = Math.max(...known);
  const isCovered = ({ peakBytes, busierCluster }: LeadFigures): boolean =>
    (peakBytes ?? Infinity) <= bytes &&
    (busierCluster === undefined || rows.some(({ cluster }) => cluster === busierCluster));
  return bytes > 0 && known.length === rows.length && rows.every(isCovered)
    ? `, ${formatMebibytes(bytes)}`
    : '';
}

/** Returns the verdict about a workload that several clusters have, and its consequence. */
export function clustersLead(
  name: string,
  rows: readonly LeadFigures[],
): readonly [verdict: string, consequence: string] {
  const start = `${name} is in ${new Set(rows.map(({ cluster }) => cluster)).size} clusters`;
  const consequence = `Each step is for its own cluster. A manifest that they share must get the highest of their requests${highestNeedText(rows)}.`;
  if (rows.some(({ peakBytes }) => typeof peakBytes !== 'number')) return [start, consequence];
  const [highest] = sortBy(rows, ({ peakBytes }) => peakBytes ?? 0, { isDescending: true });
  return [`${start}, and peaked highest in ${highest?.cluster || 'the one without a name'}`, consequence];
}
