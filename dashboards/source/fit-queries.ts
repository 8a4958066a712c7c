/** How the requests of workloads fit their peaks, and what the plan changes. */

import { maxBy, select } from '../../src/base/prometheus/promql.ts';
import { workloadKey } from '../../src/show/alerts/promql.ts';
import { metrics } from '../../src/show/service/metrics/catalogue.ts';
import { withoutRequest } from './look.ts';
import { anyOf, inClusters, workloadValue } from './queries.ts';

/** With today's request, as the review compares them. Infinite without a request. */
export const peakOverRequest = (matchers: string): string =>
  `${workloadValue(metrics.workloadMemoryPeak, matchers)} / ${workloadValue(metrics.workloadMemoryRequest, matchers)}`;

/** No workload is shown lower than one of its current pods. */
const higherPodRatio = (matchers: string): string => workloadValue(metrics.workloadHigherPodRatio, matchers);

/** A finite number, which Grafana can sort and name. */
export const shownRatio = (matchers: string): string =>
  `${higherPodRatio(matchers)} or ${peakOverRequest(matchers)} < Inf or ${withoutRequest} * group by (${workloadKey}) (${peakOverRequest(matchers)} == Inf)`;

/**
 * The request that the plan advises: the one that ends OOM kills, that of the patch, or the one to set elsewhere. A refused change has none.
 * @param at moves each selector in time.
 */
export function plannedRequest(matchers: string, at = (selector: string): string => selector): string {
  const read = ({ name }: { readonly name: string }, matcher = matchers): string => at(select(name, matcher));
  const elsewhere = `${matchers},status="set_elsewhere"`;
  const advised = [
    read(metrics.workloadPlanChange),
    read(metrics.workloadPlanStatus, elsewhere),
    read(metrics.workloadIdlePlanStatus, elsewhere),
  ].join(' or ');
  const amounts = [
    metrics.workloadAdvisedRequest,
    metrics.workloadPlanRequest,
    metrics.workloadMemoryRecommendedRequest,
  ];
  const amount = amounts.map((metric) => read(metric)).join(' or ');
  return maxBy(workloadKey, `(${amount}) and ignoring (status, note) (${advised})`);
}

/** The recommended raise of a workload that needs a decision, such as the first amount of the question about a large raise. */
function undecidedRequest(matchers: string): string {
  const read = ({ name }: { readonly name: string }): string => select(name, matchers);
  const raise = `${read(metrics.workloadMemoryRecommendedRequest)} > ${read(metrics.workloadMemoryRequest)}`;
  const undecided = statusSeries(matchers, 'status="needs_decision"');
  return maxBy(workloadKey, `${raise} and ignoring (status, note) ${undecided}`);
}

/** The new request in every panel. The alert about a cut without a patch names no amount either, because its limit may be in the way. */
export function newRequest(matchers: string): string {
  const advised = workloadValue(metrics.workloadAdvisedRequest, matchers);
  const raise = `${advised} >= ${workloadValue(metrics.workloadMemoryRequest, matchers)}`;
  return `${plannedRequest(matchers)} or ${raise} or ${undecidedRequest(matchers)} unless ${advised}`;
}

/** What the patch file of all clusters adds to each workload's requests. */
export const patchChange = (matchers: string): string =>
  `(${workloadValue(metrics.workloadSharedChange, matchers)} or ${workloadValue(metrics.workloadPlanChange, matchers)})`;

/** The cut of a workload that has had no pod for a day counts as 0. */
const frees = (matchers: string): string =>
  `on (${workloadKey}) ${select(metrics.workloadPlanChange.name, matchers)} <= 0`;
export const statusSeries = (...matchers: readonly string[]): string =>
  anyOf([metrics.workloadPlanStatus, metrics.workloadIdlePlanStatus], ...matchers);

/** One status for each workload, also while replicas disagree. */
const onePerWorkload = (vector: string, labels = 'status, note'): string =>
  `topk by (${workloadKey}) (1, ${maxBy(`${workloadKey}, ${labels}`, vector)})`;

/** With a key of `statuses` in the label `status`. */
export function planStatus(matchers: string, labels = 'status'): string {
  const renamed = (vector: string, to: string): string =>
    `label_replace(${vector}, "status", "${to}", "status", "ready")`;
  const direction = `${renamed(`${statusSeries(matchers)} and ${frees(matchers)}`, 'lower')} or ignoring (status) ${statusSeries(matchers)}`;
  return onePerWorkload(renamed(direction, 'raise'), labels);
}

export const isReady = (status: string): boolean => status === 'raise' || status === 'lower';

/** The workloads that have a key of `statuses`. */
export function withStatus(status: string, matchers: string): string {
  if (!isReady(status)) return onePerWorkload(statusSeries(matchers, `status="${status}"`));
  return onePerWorkload(
    `${statusSeries(matchers, 'status="ready"')} ${status === 'lower' ? 'and' : 'unless'} ${frees(matchers)}`,
  );
}

export const hasPlan = `max(${select(metrics.planAvailable.name, inClusters)})`;

/** Nothing counts as 0 only if there is a plan. */
export const orZero = (total: string): string => `${total} or 0 * ${hasPlan}`;

/** Matches the names of the two ratio alerts. */
export const ratioAlerts = 'EvictrankWorkload(Over|FarBelow)Request';
