/** What changed since an earlier review. */

import { formatMebibytes, readableBytes } from '../../base/foundation/byte-text.ts';
import { mebibyte } from '../../base/foundation/byte-units.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { count, enumerate, sentences } from '../../base/foundation/words.ts';
import { isOfNamespaces, type ScopedReview } from '../../plan/review/choice.ts';
import { planReviewPatch } from '../../plan/review/patch-plan.ts';
import { nameOf, type WorkloadReview } from '../../plan/review/review.ts';
import { clusterNames } from '../../rank/cluster/names/names.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { costAside, type Price } from './price.ts';

/** All amounts are per pod. */
interface EarlierWorkload {
  readonly workload: WorkloadKey;
  readonly replicas: number;
  readonly requestBytes: number | undefined;
  readonly peakBytes: number | undefined;
  readonly recommendedRequestBytes: number | undefined;
  readonly patchedRequestBytes: number | undefined;
}

export interface EarlierReview {
  readonly evaluatedAtMs: number;
  readonly workloads: readonly EarlierWorkload[];
  /** The namespaces for which the earlier review lists every workload. */
  readonly completeIn: 'all' | readonly string[];
}

interface Difference {
  readonly name: string;
  readonly beforeBytes: number;
  readonly nowBytes: number;
}

/** Lists have the largest difference first. */
export interface Trend {
  readonly since: string;
  /** Workloads in both reviews. */
  readonly compared: number;
  /** The total requests of the workloads whose request is known in both reviews. */
  readonly requestedBeforeBytes: number;
  readonly requestedNowBytes: number;
  /** Requests that reached the earlier recommendation, or moved toward it. */
  readonly adopted: readonly Difference[];
  readonly partlyAdopted: readonly Difference[];
  /** The workloads whose change was recommended in the earlier review, and is still worth a patch. */
  readonly open: readonly string[];
  /** The peaks that grew notably. */
  readonly grew: readonly Difference[];
  readonly new: readonly string[];
  /** The workloads that are missing from the earlier review, which may have left them out with a filter or `--top`. */
  readonly notCompared: readonly string[];
  /** Null if the filters of this review may hide workloads. */
  readonly gone: readonly string[] | null;
}

/** Users round a recommendation, and peaks vary, by this much. */
const toleranceRatio = 0.1;
const notableGrowthBytes = 32 * mebibyte;

interface Pair {
  readonly before: EarlierWorkload;
  readonly now: WorkloadReview;
}

export function trendOf(review: ScopedReview, earlier: EarlierReview): Trend {
  const { filters, workloads, matching = workloads } = review;
  const keyOf = keyFor(matching, earlier.workloads);
  const known = new Map(earlier.workloads.map((one) => [keyOf(one), one]));
  const current = sortBy(sortBy(matching, nameOf), (one) => (one.requestBytes ?? 0) * one.replicas, {
    isDescending: true,
  });
  const pairs = current.flatMap((now): Pair[] => {
    const before = known.get(keyOf(now));
    return before === undefined ? [] : [{ before, now }];
  });
  const unlisted = current.filter((one) => !known.has(keyOf(one)));
  const { completeIn } = earlier;
  const isNew = ({ workload }: WorkloadReview): boolean =>
    completeIn === 'all' || completeIn.includes(workload.namespace);
  const present = new Set(matching.map(keyOf));
  const gone = earlier.workloads.filter(
    (one) => !present.has(keyOf(one)) && (filters?.namespaces.includes(one.workload.namespace) ?? true),
  );
  const summed = pairs.filter(
    ({ before, now }) => before.requestBytes !== undefined && now.requestBytes !== undefined,
  );
  const requested = (side: keyof Pair): number =>
    summed.reduce((sum, { [side]: one }) => sum + (one.requestBytes ?? 0) * one.replicas, 0);
  const having = (wanted: Adoption): readonly Pair[] => pairs.filter((pair) => adoptionOf(pair) === wanted);
  const requestsOf = ({ before, now }: Pair) => [before.requestBytes, now.requestBytes] as const;
  return {
    since: new Date(earlier.evaluatedAtMs).toISOString(),
    compared: pairs.length,
    requestedBeforeBytes: requested('before'),
    requestedNowBytes: requested('now'),
    adopted: differences(having('adopted'), requestsOf),
    partlyAdopted: differences(having('partly'), requestsOf),
    open: having('open').map(({ now }) => nameOf(now)),
    grew: differences(pairs, ({ before, now }) => [before.peakBytes, now.peakBytes]).filter(
      ({ beforeBytes, nowBytes }) =>
        nowBytes - beforeBytes >= Math.max(notableGrowthBytes, beforeBytes * toleranceRatio),
    ),
    new: unlisted.filter(isNew).map(nameOf),
    notCompared: unlisted.filter((one) => !isNew(one)).map(nameOf),
    gone: isOfNamespaces(filters) ? gone.map(nameOf) : null,
  };
}

type Named = Pick<EarlierWorkload, 'workload'>;

/** A cluster label may have been added or removed between the reviews. So if there is only one cluster, the key ignores it. */
function keyFor(...sides: readonly (readonly Named[])[]): (one: Named) => string {
  const clusters = sides.flatMap((side) => clusterNames(side.map(({ workload }) => workload)));
  return ({ workload }) =>
    workloadKeyText(clusters.length > 1 ? workload : { ...workload, cluster: undefined });
}

type Adoption = 'adopted' | 'partly' | 'open';

function adoptionOf({ before, now }: Pair): Adoption | undefined {
  const { requestBytes: from, recommendedRequestBytes: target, patchedRequestBytes } = before;
  if (from === undefined || target === undefined || target === from || now.requestBytes === undefined)
    return undefined;
  const direction = Math.sign(target - from);
  if (Math.sign(now.requestBytes - from) === direction) {
    const missingBytes = (target - now.requestBytes) * direction;
    const isReached = missingBytes <= target * toleranceRatio || now.requestBytes === patchedRequestBytes;
    return isReached ? 'adopted' : 'partly';
  }
  const isDue = Math.sign((now.recommendation.requestBytes ?? Number.NaN) - now.requestBytes) === direction;
  return isDue && planReviewPatch(now)?.isSmall === false ? 'open' : undefined;
}

function differences(
  pairs: readonly Pair[],
  amountsOf: (pair: Pair) => readonly [number | undefined, number | undefined],
): readonly Difference[] {
  const known = pairs.flatMap((pair) => {
    const [beforeBytes, nowBytes] = amountsOf(pair);
    return beforeBytes === undefined || nowBytes === undefined
      ? []
      : { name: nameOf(pair.now), beforeBytes, nowBytes };
  });
  return sortBy(known, ({ beforeBytes, nowBytes }) => Math.abs(nowBytes - beforeBytes), {
    isDescending: true,
  });
}

const maxNamedWorkloads = 3;

export function trendLines(trend: Trend, price: Price | undefined): readonly string[] {
  const { compared, requestedBeforeBytes: before, requestedNowBytes: now, gone } = trend;
  const listed = (title: string, names: readonly string[]): string =>
    `${title}: ${names.length === 0 ? 'none' : `${names.length}, namely ${enumerate(names, maxNamedWorkloads)}`}.`;
  const changes = (all: readonly Difference[]): readonly string[] =>
    all.map((one) => `${one.name} (${formatMebibytes(one.beforeBytes)} → ${formatMebibytes(one.nowBytes)})`);
  const difference = `${readableBytes(Math.abs(now - before))} ${now > before ? 'more' : 'less'}${costAside(Math.abs(now - before), price)}`;
  return sentences(
    ...(compared === 0
      ? ['No workload is in both reviews. Check that they are of the same cluster and namespaces.']
      : [
          `Requests of the ${count(compared, 'workload')} in both reviews: ${now === before ? 'unchanged' : `${difference}, from ${readableBytes(before)} to ${readableBytes(now)}`}.`,
          listed('Recommendations adopted', changes(trend.adopted)),
          trend.partlyAdopted.length > 0 && listed('Partly adopted', changes(trend.partlyAdopted)),
          listed('Still open', trend.open),
          listed(`Peaks that grew by ${100 * toleranceRatio}% or more`, changes(trend.grew)),
        ]),
    (trend.new.length > 0 || trend.notCompared.length === 0) && listed('New workloads', trend.new),
    trend.notCompared.length > 0 &&
      `Not compared: ${count(trend.notCompared.length, 'workload')} that the earlier review may have left out with a filter or --top.`,
    gone !== null && gone.length > 0 && listed('Gone', gone),
  );
}
