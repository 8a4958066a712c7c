import { mebibyte } from '../../base/foundation/byte-units.ts';
import type {
  Abstention,
  Confidence,
  EarlierPeak,
  LookBack,
  SizingFacts,
} from '../../rank/cluster/workloads/workload-figures.ts';
import { lackTexts, missingProof } from './cut-proof.ts';
import {
  fitsNodes,
  isPossiblePeak,
  killedNeedBytes,
  lowestRequestBytes,
  NEAR_LIMIT_RATIO,
  wasKilled,
} from './gate.ts';
import { coversDay, type HourlyPeaks, isEnoughForCut } from './hourly-peaks.ts';
import { type Margin, marginShare, roundAmount, withMargin } from './margin.ts';
import { MINIMUM_REQUEST_BYTES, roundDown, roundUp } from './memory-amount.ts';
import { isWorthRestart } from './worth-restart.ts';

export type { Abstention, Confidence, SizingFacts };

/** With less history, only workloads over their request or killed at their limit get a recommendation. */
const MINIMUM_OBSERVED_HOURS = 6;
/** Multiplies the margin after an OOM kill. The true need is unknown then, because the limit cut off the peak. */
const OOM_MARGIN_FACTOR = 2;
/** Usage above this share of the limit without a kill is a plateau: JVMs and caches fill whatever limit they get. */
const PLATEAU_RATIO = 0.9;
/** Peaks are stable if the highest exceeds that of a typical day by at most this share of the margin. */
const STABLE_SHARE_OF_MARGIN = 0.2;

/** Why nothing is recommended. */
export const abstentions = {
  static_pods: 'static pods are sized in the manifests on their node',
  doubtful_inputs: 'its series are incomplete or contradict each other; see evictrank check',
  history_unread: 'its history has not been read',
  ...lackTexts,
  no_data: 'no memory usage is known',
  no_recent_run: 'it had no run in the window',
  short_history: 'less than six hours of data',
  memory_autoscaler:
    'scaled on memory by a HorizontalPodAutoscaler: another request changes the number of pods',
  unknown_autoscaler:
    'a HorizontalPodAutoscaler may scale it on memory; evictrank check names the series that would show it',
  leak: 'it keeps growing, so what it needs is unknown',
  impossible_peak:
    'its peak is above its limit of that time or the memory of any node, so its series are wrong',
  too_large_for_nodes: 'the request that it needs does not fit on the nodes that it must run on',
  pod_limit: 'it was OOM-killed at its pod-level limit, which has to be raised by hand',
  template_changed:
    'its template already has other amounts or containers than its last pod, so review it after its next run',
  ignored: 'ignored in the settings',
} as const satisfies Record<Abstention, string>;

/** Why a workload has no recommendation. A peak that is too small to count is still known, and views name it. */
export function abstentionText(abstention: Abstention, { hourly }: Pick<SizingFacts, 'hourly'>): string {
  const isTooSmall = abstention === 'no_data' && hourly !== undefined;
  return isTooSmall ? 'it used less than 1Mi, which is too little to size' : abstentions[abstention];
}

/** What determines a recommended request other than peak + margin. */
export const requestSetters = {
  minimum: 'minimum',
  init_container: 'init container',
  limit: 'its limit',
  one_spike: 'without one spike',
  oom_kill: 'kept after a kill',
  earlier_peak: 'earlier peak',
  floor: 'floor',
  cap: 'cap',
} as const;

export const confidences = ['high', 'medium', 'low'] as const satisfies readonly Confidence[];

export type Recommendation =
  | {
      readonly requestBytes: number;
      /** The request before `init_container` and `oom_kill` raise it. */
      readonly neededBytes: number;
      /** The margin as a share of the peak, 0.15 = 15%. */
      readonly margin: number;
      /** Set if OOM kills made that margin wider than its usage alone would. */
      readonly isMarginForKills?: true;
      /** What determined the request; undefined if it is peak + margin. */
      readonly setBy: keyof typeof requestSetters | undefined;
      readonly confidence: Confidence;
      readonly abstention: undefined;
    }
  | {
      readonly requestBytes: undefined;
      readonly confidence: undefined;
      readonly abstention: Abstention;
    };

/**
 * The memory request that each pod of a workload should have: peak + margin, rounded up; or why there is none.
 * Metrics, API and review all get it from here.
 */
export function recommendRequest(facts: SizingFacts): Recommendation {
  const { hourly } = facts;
  const abstention = abstentionOf(facts);
  if (abstention !== undefined) return withheld(abstention);
  if (hourly === undefined) return withheld('no_data');
  const proposed = proposeForOrdinaryDays(facts, hourly) ?? proposeRequest(facts, hourly);
  const { requestBytes = 0 } = proposed;
  const missing = requestBytes < (facts.requestBytes ?? 0) ? missingProof(facts) : undefined;
  if (missing !== undefined) return withheld(missing);
  return fitsNodes(facts, requestBytes) ? proposed : withheld('too_large_for_nodes');
}

export function withheld(abstention: Abstention): Recommendation {
  return { requestBytes: undefined, confidence: undefined, abstention };
}

/**
 * The amount to which the margin is added: the peak, or the limit at an OOM kill if that is higher. If only some containers were
 * killed, it is their limits alone, because the other containers get no margin.
 */
function measuredNeedBytes(facts: SizingFacts, { peakBytes }: HourlyPeaks): number {
  const killedBytes = killedNeedBytes(facts);
  if (killedBytes === undefined) return peakBytes;
  return facts.sparedBytes === undefined ? Math.max(peakBytes, killedBytes) : killedBytes;
}

/** The request and limit for a container that was killed at this limit. */
export function limitAfterKill(limitBytes: number, margin: Margin): number {
  const share = marginShare(limitBytes, margin) * OOM_MARGIN_FACTOR;
  const bytes = withMargin(limitBytes, share);
  return margin === 'auto' ? roundAmount(bytes, limitBytes * share) : bytes;
}

/** An earlier peak gets the margin of a flat line. A kill keeps its wide one, because its need is still unknown. */
export function coveringBytes({ peakBytes, killBytes }: EarlierPeak, margin: Margin): number {
  const flatBytes = withMargin(peakBytes, margin, { observedHours: 24, medianBytes: peakBytes });
  return Math.max(flatBytes, killBytes ? limitAfterKill(killBytes, margin) : 0);
}

/** The least that an earlier peak leaves of an amount. It raises nothing. */
export function earlierFloorBytes(
  { peakBytes, killBytes }: Pick<LookBack, 'peakBytes' | 'killBytes'> = {},
  todayBytes: number | undefined,
  margin: Margin,
): number {
  return peakBytes ? Math.min(todayBytes ?? 0, coveringBytes({ peakBytes, killBytes }, margin)) : 0;
}

/** What the earlier weeks ask for. Only a limit that kills its container is raised for them. */
function earlierNeedBytes(facts: SizingFacts, hourly: HourlyPeaks): number {
  const { lookBack, requestBytes, margin, sparedBytes = 0 } = facts;
  const { peakBytes = 0, killBytes, killedPeakBytes } = lookBack ?? {};
  if (killedPeakBytes) return coveringBytes({ peakBytes: killedPeakBytes }, margin) + sparedBytes;
  if (wasKilled(facts)) return 0;
  return killBytes || peakBytes > hourly.peakBytes ? earlierFloorBytes(lookBack, requestBytes, margin) : 0;
}

type Proposal = Extract<Recommendation, { readonly abstention: undefined }>;

/** A rare peak doesn't raise the request. It may be a need, though, so the request is not lowered either. */
function proposeForOrdinaryDays(facts: SizingFacts, measured: HourlyPeaks): Proposal | undefined {
  const { usualPeakBytes, requestBytes: fromBytes = 0 } = facts;
  if (usualPeakBytes === undefined) return undefined;
  // Earlier snapshot files also have a usual peak for a spike that the request covers, or that came with a kill.
  if (!facts.rarePeak && (measured.peakBytes <= fromBytes || wasKilled(facts))) return undefined;
  const hourly = { ...measured, peakBytes: usualPeakBytes };
  const hasOtherKills = killedNeedBytes(facts) !== undefined;
  const ordinary = { ...facts, hourly, oomKills: hasOtherKills ? facts.oomKills : 0 };
  const proposed = proposeRequest(ordinary, hourly);
  const toBytes = proposed.requestBytes;
  const isDue = toBytes > fromBytes && (hasOtherKills || isWorthRestart(ordinary, { fromBytes, toBytes }));
  return {
    ...proposed,
    requestBytes: isDue ? toBytes : fromBytes,
    setBy: (isDue ? proposed.setBy : undefined) ?? 'one_spike',
    confidence: confidenceOf(facts, measured),
  };
}

function proposeRequest(facts: SizingFacts, hourly: HourlyPeaks): Proposal {
  const usualMargin = marginShare(measuredNeedBytes(facts, hourly), facts.margin, hourly);
  const margin = marginOf(facts, hourly, usualMargin);
  const ofWindow = neededRequest(facts, hourly, margin);
  const earlierBytes = earlierNeedBytes(facts, hourly);
  const needed =
    earlierBytes > ofWindow.bytes ? ({ setBy: 'earlier_peak', bytes: earlierBytes } as const) : ofWindow;
  const highest = [
    needed,
    { setBy: 'minimum', bytes: MINIMUM_REQUEST_BYTES } as const,
    { setBy: 'init_container', bytes: roundUp(facts.initNeedBytes ?? 0) } as const,
    { setBy: 'oom_kill', bytes: lowestRequestBytes(facts) } as const,
  ].reduce((a, b) => (b.bytes > a.bytes ? b : a));
  return {
    requestBytes: highest.bytes,
    neededBytes: Math.max(needed.bytes, MINIMUM_REQUEST_BYTES),
    margin,
    ...(margin > usualMargin && { isMarginForKills: true }),
    setBy: highest.setBy,
    confidence: confidenceOf(facts, hourly),
    abstention: undefined,
  };
}

function marginOf(facts: SizingFacts, hourly: HourlyPeaks, margin: number): number {
  const peakBytes = measuredNeedBytes(facts, hourly);
  const { limitBytes, requestBytes = 0 } = facts;
  // The larger margin is only needed while a limit that the patch raises still cuts off the peak.
  if (!wasKilled(facts) || facts.isLimitRaised || facts.areKillsFixed || facts.killedByHand) return margin;
  // The hourly peaks are not used for this margin, because the kills also cut off their variation.
  const larger = marginShare(peakBytes, facts.margin) * OOM_MARGIN_FACTOR;
  const wasNearLimit =
    killedNeedBytes(facts) !== undefined || peakBytes >= (limitBytes ?? Infinity) * NEAR_LIMIT_RATIO;
  if (wasNearLimit || requestBytes < peakBytes) return larger;
  // The node caused the kill, or a burst that no margin covers. Neither is a reason to raise a sufficient request.
  const current = requestBytes / peakBytes - 1;
  return Math.min(larger, Math.max(margin, current));
}

function neededRequest(
  facts: SizingFacts,
  hourly: HourlyPeaks,
  margin: number,
): { readonly bytes: number; readonly setBy: 'limit' | undefined } {
  const peakBytes = measuredNeedBytes(facts, hourly);
  const { limitBytes } = facts;
  const isAtPlateau = hourly.medianBytes >= (limitBytes ?? Infinity) * PLATEAU_RATIO && !wasKilled(facts);
  if (limitBytes !== undefined && (facts.isLeaking === true || isAtPlateau)) {
    return { bytes: limitBytes, setBy: 'limit' };
  }
  if (facts.sparedBytes !== undefined && killedNeedBytes(facts) !== undefined)
    return { bytes: limitAfterKill(peakBytes, facts.margin) + facts.sparedBytes, setBy: undefined };
  return { bytes: requestFor(peakBytes, margin, facts), setBy: undefined };
}

/**
 * Peak + margin. With the automatic margin it is rounded up further, but never past the current request, the limit or the room on
 * the nodes.
 */
function requestFor(peakBytes: number, share: number, facts: SizingFacts): number {
  const bytes = withMargin(peakBytes, share);
  if (facts.margin !== 'auto') return bytes;
  const stops = [facts.requestBytes, facts.limitBytes, facts.nodeRoomBytes].map((stop = 0) =>
    roundDown(stop),
  );
  return Math.min(roundAmount(bytes, peakBytes * share), ...stops.filter((stop) => stop >= bytes));
}

function abstentionOf(facts: SizingFacts): Abstention | undefined {
  const { hourly, requestBytes = 0, limitBytes } = facts;
  const isTooShort = (hourly?.observedHours ?? 0) < MINIMUM_OBSERVED_HOURS && !isEnoughForCut(hourly);
  const needsHigherLimit = killedNeedBytes(facts) !== undefined && facts.isLimitRaised !== true;
  const reasons: readonly (readonly [Abstention, boolean])[] = [
    ['static_pods', facts.isStatic],
    ['doubtful_inputs', facts.isDoubted === true],
    ['history_unread', facts.isHistoryRead === false],
    ['no_recent_run', hourly === undefined && facts.lookBack?.runs !== undefined],
    // A peak below 1 MiB is only the sandbox of a pod that never started.
    ['no_data', (hourly?.peakBytes ?? 0) < mebibyte && !needsHigherLimit],
    ['impossible_peak', !isPossiblePeak(facts, hourly?.peakBytes ?? 0)],
    ['short_history', isTooShort && (hourly?.peakBytes ?? 0) <= requestBytes && !needsHigherLimit],
    ['leak', facts.isLeaking === true && limitBytes === undefined],
    ['pod_limit', facts.killedByHand === 'pod_limit'],
    ['memory_autoscaler', facts.hasMemoryAutoscaler === true],
    ['unknown_autoscaler', facts.hasMemoryAutoscaler === 'maybe'],
  ];
  return reasons.find(([, holds]) => holds)?.[0];
}

/** Confidence compares the data with a week, not with the window: the same data must give the same advice. */
const WEEK_HOURS = 168;

/**
 * Confidence is high if at least six of seven days have data and the peaks are stable. Missing replicas count like missing hours.
 * A workload that runs only occasionally has hours without data; if it was seen over that many days, confidence is medium.
 */
function confidenceOf(facts: SizingFacts, hourly: HourlyPeaks): Confidence {
  const { replicas, seenReplicas, margin } = facts;
  const { observedHours, spanHours } = hourly;
  const seenRatio = (replicas === 0 ? 1 : seenReplicas / replicas) / WEEK_HOURS;
  if (observedHours * seenRatio >= 0.85 && hasStablePeaks(hourly, margin)) return 'high';
  const isSeenOverDays = coversDay(hourly) && spanHours * seenRatio >= 0.85;
  return isSeenOverDays || observedHours * seenRatio >= 0.4 ? 'medium' : 'low';
}

function hasStablePeaks(hourly: HourlyPeaks, margin: Margin): boolean {
  const { peakBytes, typicalPeakBytes } = hourly;
  const marginBytes = peakBytes * marginShare(peakBytes, margin, hourly);
  return peakBytes - typicalPeakBytes <= marginBytes * STABLE_SHARE_OF_MARGIN;
}
