import { mebibyte } from '../foundation/byte-units.ts';

/** The hourly peaks of a workload over the window. */
export type HourlyPeaks = NonNullable<ReturnType<typeof summarizeHourlyPeaks>>;

/**
 * @param hours peak of each hour, oldest first; NaN = no data.
 * @returns undefined if no hour has data.
 */
export function summarizeHourlyPeaks(hours: readonly number[], requestBytes: number | undefined) {
  const known = hours.filter((bytes) => !Number.isNaN(bytes));
  const sorted = Float64Array.from(known).sort();
  const peakBytes = sorted.at(-1);
  if (peakBytes === undefined) return undefined;
  const first = hours.findIndex((bytes) => !Number.isNaN(bytes));
  const last = hours.findLastIndex((bytes) => !Number.isNaN(bytes));
  return {
    peakBytes,
    /** Percentiles by nearest rank, so each is a peak that was seen. */
    medianBytes: nearestRank(sorted, 0.5),
    p95Bytes: nearestRank(sorted, 0.95),
    p99Bytes: nearestRank(sorted, 0.99),
    observedHours: known.length,
    /** Hours from the first with data to the last. */
    spanHours: last - first + 1,
    /** Share of the observed hours whose peak exceeded the request. */
    timeOverRequestRatio:
      requestBytes === undefined
        ? undefined
        : known.filter((bytes) => bytes > requestBytes).length / known.length,
  };
}

/** The smallest value that at least this share of all values does not exceed. */
function nearestRank(sorted: Float64Array, share: number): number {
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN;
}

/** With less history, only workloads over their request get a recommendation. */
const MINIMUM_OBSERVED_HOURS = 6;
/** The container runtime alone uses part of this. */
export const MINIMUM_REQUEST_BYTES = 16 * mebibyte;
/** After an OOM kill the need is unknown, because the limit cut off the peak: the margin is this many times larger. */
const OOM_MARGIN_FACTOR = 2;
/** A JVM or a cache stays this close to its limit and is never killed. */
const PLATEAU_RATIO = 0.9;

/** Less than a day is enough to raise a request, but not to lower it: the workload may need more at night. */
export function coversDay(hourly: HourlyPeaks | undefined): boolean {
  return hourly !== undefined && hourly.observedHours >= 24;
}

/** Why nothing is recommended. */
export const abstentions = {
  static_pods: 'static pods are sized in the manifests on their node',
  history_unread: 'its history has not been read',
  no_data: 'no memory usage is known',
  short_history: 'less than six hours of data',
  memory_autoscaler:
    'scaled on memory by a HorizontalPodAutoscaler: another request changes the number of pods',
  leak: 'its memory grows until it is restarted, so no request is enough',
} as const;

export type Abstention = keyof typeof abstentions;

/** What determines a recommended request other than peak + margin. */
export const requestSetters = {
  minimum: 'minimum',
  init_container: 'init container',
  limit: 'its limit',
  one_spike: 'without one spike',
} as const;

export const confidences = ['high', 'medium', 'low'] as const;
export type Confidence = (typeof confidences)[number];

export type Recommendation =
  | {
      readonly requestBytes: number;
      /** Before `minimum` and `init_container` raise it. */
      readonly neededBytes: number;
      readonly margin: number;
      /** Undefined if it is peak + margin. */
      readonly setBy: keyof typeof requestSetters | undefined;
      readonly confidence: Confidence;
      readonly abstention: undefined;
    }
  | {
      readonly requestBytes: undefined;
      readonly confidence: undefined;
      readonly abstention: Abstention;
    };

export interface SizingFacts {
  /** Its pods are static: they are sized in manifests on their nodes. */
  readonly isStatic: boolean;
  readonly replicas: number;
  /** Replicas whose usage and request are known now. */
  readonly seenReplicas: number;
  readonly hourly: HourlyPeaks | undefined;
  /** Share on top of the peak, 0.15 = 15%. */
  readonly margin: number;
  readonly windowHours: number;
  // Undefined = unknown, which changes nothing.
  /** Largest request of any current replica. */
  readonly requestBytes?: number | undefined;
  /** Memory limit of one of its pods; undefined = unknown, or a container has none. */
  readonly limitBytes?: number | undefined;
  /** Peak without one short spike of a single pod; undefined if there was none. */
  readonly usualPeakBytes?: number | undefined;
  readonly oomKills?: number | undefined;
  /** Largest need of init containers, with the sidecars that run next to them and the overhead of the pod. */
  readonly initNeedBytes?: number | undefined;
  readonly isLeaking?: boolean | undefined;
  readonly hasMemoryAutoscaler?: boolean | undefined;
  readonly isHistoryRead?: boolean | undefined;
}

/**
 * The memory request that each pod of a workload should have: peak + margin, rounded up to a whole MiB; or why there is none.
 * Metrics, API and review all get it from here.
 */
export function recommendRequest(facts: SizingFacts): Recommendation {
  const { hourly } = facts;
  const abstention = abstentionOf(facts);
  if (abstention !== undefined) return { requestBytes: undefined, confidence: undefined, abstention };
  if (hourly === undefined) return { requestBytes: undefined, confidence: undefined, abstention: 'no_data' };
  const margin = marginOf(facts, hourly);
  const needed = neededRequest(facts, hourly, margin);
  const highest = [
    needed,
    { setBy: 'minimum', bytes: MINIMUM_REQUEST_BYTES } as const,
    { setBy: 'init_container', bytes: roundUp(facts.initNeedBytes ?? 0) } as const,
  ].reduce((a, b) => (b.bytes > a.bytes ? b : a));
  return {
    requestBytes: highest.bytes,
    neededBytes: needed.bytes,
    margin,
    setBy: highest.setBy,
    confidence: confidenceOf(facts, hourly),
    abstention: undefined,
  };
}

function marginOf(facts: SizingFacts, { peakBytes }: HourlyPeaks): number {
  const { margin, limitBytes, requestBytes = 0 } = facts;
  if (!wasKilled(facts)) return margin;
  const larger = margin * OOM_MARGIN_FACTOR;
  if (limitBytes !== undefined || requestBytes < peakBytes) return larger;
  // Without a limit, the node caused the kill. That is no reason to raise a request that covers the peak.
  // One byte less keeps a rounding error from adding a MiB.
  const current = (requestBytes - 1) / peakBytes - 1;
  return Math.min(larger, Math.max(margin, current));
}

function wasKilled({ oomKills = 0 }: SizingFacts): boolean {
  return oomKills > 0;
}

function neededRequest(
  facts: SizingFacts,
  { peakBytes, medianBytes }: HourlyPeaks,
  margin: number,
): { readonly bytes: number; readonly setBy: 'limit' | 'one_spike' | undefined } {
  const { limitBytes, requestBytes = 0, usualPeakBytes = peakBytes } = facts;
  const isAtPlateau = medianBytes >= (limitBytes ?? Infinity) * PLATEAU_RATIO && !wasKilled(facts);
  if (limitBytes !== undefined && (facts.isLeaking === true || isAtPlateau)) {
    return { bytes: limitBytes, setBy: 'limit' };
  }
  const bytes = withMargin(peakBytes, margin);
  const usualBytes = wasKilled(facts) ? bytes : withMargin(usualPeakBytes, margin);
  // One spike of one pod doesn't raise the request of all pods, and a request that covers it stays.
  const keptBytes = Math.max(usualBytes, requestBytes);
  return keptBytes < bytes ? { bytes: keptBytes, setBy: 'one_spike' } : { bytes, setBy: undefined };
}

function abstentionOf(facts: SizingFacts): Abstention | undefined {
  const { hourly, requestBytes = 0, limitBytes } = facts;
  const isTooShort = (hourly?.observedHours ?? 0) < MINIMUM_OBSERVED_HOURS;
  const reasons: readonly (readonly [Abstention, boolean])[] = [
    ['static_pods', facts.isStatic],
    ['history_unread', facts.isHistoryRead === false],
    // The sandbox of a pod that never started uses less than this.
    ['no_data', (hourly?.peakBytes ?? 0) < mebibyte],
    ['short_history', isTooShort && (hourly?.peakBytes ?? 0) <= requestBytes],
    ['leak', facts.isLeaking === true && limitBytes === undefined],
    ['memory_autoscaler', facts.hasMemoryAutoscaler === true],
  ];
  return reasons.find(([, holds]) => holds)?.[0];
}

/**
 * High if at least six of seven days have data. Missing replicas count like missing hours. A workload that runs only
 * occasionally has hours without data; if it was seen over that many days, the confidence is medium.
 */
function confidenceOf({ replicas, seenReplicas, windowHours }: SizingFacts, hourly: HourlyPeaks): Confidence {
  const { observedHours, spanHours } = hourly;
  const seenRatio = (replicas === 0 ? 1 : seenReplicas / replicas) / windowHours;
  if (observedHours * seenRatio >= 0.85) return 'high';
  const isSeenOverDays = coversDay(hourly) && spanHours * seenRatio >= 0.85;
  return isSeenOverDays || observedHours * seenRatio >= 0.4 ? 'medium' : 'low';
}

/** @param margin share on top of the usage, 0.15 = 15%. */
export function withMargin(usageBytes: number, margin: number): number {
  return roundUp(usageBytes * (1 + margin));
}

export function roundUp(bytes: number): number {
  return Math.ceil(bytes / mebibyte) * mebibyte;
}
