/**
 * The one rule for usage that no longer counts: releases caused it, and a release ended it. Anything else counts, because load may
 * have caused it. Each list of peaks has the oldest hour first.
 */

import { sortBy } from '../../base/foundation/sort.ts';
import { highest } from '../../rank/ledger/hour-rows.ts';
import { keptGrowing } from './leaks.ts';

/** The pods of one revision, from their start until all of them were replaced. */
export interface Generation {
  readonly revision: string;
  readonly images: string;
  /** True if the series don't show every release, so that new pods of the same revision may be one. */
  readonly hidesReleases: boolean;
  readonly isRolledBack: boolean;
  /** The hours in which it has a peak, and those peaks. */
  readonly hours: readonly number[];
  readonly peaks: readonly number[];
  /** Its peak without kills. Newer pods can only show the end of a usage that samples saw. */
  readonly sampledBytes: number;
}

/**
 * - `level`: the usage came with a release, or was the ordinary level for a week.
 * - `growth`: it grew from the start of the pods, and never leveled off.
 * - `unplaced`: it may return, because it was there when the data begins, a setting may have switched it on, or newer pods are
 *   growing back to it. It raises nothing, but a cut must cover it.
 */
export type EndedUsage = 'level' | 'growth' | 'unplaced';

/** Usage has ended if its peak is more than this many times what newer pods use. */
export const endedRatio = 2;
/** An hour is high if its peak is more than this many times what newer pods use. */
const highRatio = 1.25;
/** Newer pods must show nothing of a leak for this long. A shorter calm may only be the night. */
const hoursAfterLeak = 24;
/** For other usage, the calm must cover a weekend. */
const hoursAfterLevel = 72;
/** A level that lasted this long is no month end. */
export const ordinaryHours = 168;
/** Usage that comes and goes more often than this follows a schedule. */
const maxEpisodes = 2;

/** Returns the generations whose usage a release has ended. */
export function findEndedUsage(all: readonly Generation[]): ReadonlyMap<Generation, EndedUsage> {
  const ended = new Map<Generation, EndedUsage>();
  const episodes = new Set<Generation>();
  const planned = plannedIn(all);
  for (const one of sortBy(all, lastHourOf, { isDescending: true })) {
    const newer = all.filter((other) => lastHourOf(other) > lastHourOf(one) && !ended.has(other));
    const calm = hourlyPeaksAfter(lastHourOf(one), newer);
    const scene = { all, ended, highBytes: highRatio * highest(calm) };
    if (!hasEnded(one, { calm, newer }, scene) || continuesLoad(one, scene)) continue;
    const origin = originOf(one, scene);
    if (origin === undefined) continue;
    const mayReturn = planned.includes(one) || (origin.usage === 'level' && growsBack(one, newer));
    ended.set(one, mayReturn ? 'unplaced' : origin.usage);
    if (origin.release && !one.isRolledBack) episodes.add(origin.release);
  }
  const leaks = leaksIn(ended);
  const growths = leaks.filter((one) => !leaks.some((other) => isSoonAfter(one, other))).length;
  // Growth that came back once may only pause for the weekend.
  const calmHours = highest(all.map(lastHourOf)) - highest(leaks.map(lastHourOf));
  const maxGrowths = calmHours < hoursAfterLevel ? 1 : maxEpisodes;
  const isRare = (usage: EndedUsage): boolean =>
    usage === 'growth' ? growths <= maxGrowths : episodes.size <= maxEpisodes;
  return new Map([...ended].filter(([one, usage]) => one.isRolledBack || isRare(usage)));
}

const leaksIn = (ended: Scene['ended']): Generation[] =>
  [...ended].flatMap(([one, usage]) => (usage === 'growth' ? one : []));

const isSoonAfter = (one: Generation, other: Generation): boolean =>
  firstHourOf(other) < firstHourOf(one) && firstHourOf(one) < lastHourOf(other) + hoursAfterLeak;

/** A setting that is switched on for a month end or on a schedule, and off again, looks like a rollback. */
function plannedIn(all: readonly Generation[]): readonly Generation[] {
  const settings = all.filter(
    (one) => one.isRolledBack && all.some((next) => follows(next, one) && next.images === one.images),
  );
  return settings.filter(({ hours }) => hours.length > trialHours || settings.length > maxEpisodes);
}

interface Scene {
  readonly all: readonly Generation[];
  /** The verdicts on newer generations. */
  readonly ended: ReadonlyMap<Generation, EndedUsage>;
  readonly highBytes: number;
}

const firstHourOf = ({ hours }: Generation): number => hours[0] ?? 0;
const lastHourOf = ({ hours }: Generation): number => hours.at(-1) ?? 0;

/** The first hour may have only the first seconds of a pod, so the second is its start. */
const startBytesOf = ({ peaks }: Generation): number => highest(peaks.slice(0, 2));

function hourlyPeaksAfter(hour: number, generations: readonly Generation[]): number[] {
  const byHour = new Map<number, number>();
  for (const { hours, peaks } of generations)
    for (const [i, own] of hours.entries())
      if (own > hour) byHour.set(own, Math.max(peaks[i] ?? 0, byHour.get(own) ?? 0));
  return [...byHour.values()];
}

/** After a longer pause, no release replaced the pods: they were scaled to zero, or their work was done. */
const handoverHours = 2;

const follows = (next: Generation, one: Generation): boolean =>
  lastHourOf(next) > lastHourOf(one) && firstHourOf(next) <= lastHourOf(one) + handoverHours;

interface Afterward {
  /** The newer generations that count, and their highest peak in each hour since. */
  readonly newer: readonly Generation[];
  readonly calm: readonly number[];
}

/** Whether a release replaced the pods, and newer ones have shown nothing of their usage for long enough. */
function hasEnded(one: Generation, { calm, newer }: Afterward, { all, ended, highBytes }: Scene): boolean {
  if (one.isRolledBack) return true;
  // A leak's pods may have been replaced early, by others that had it too.
  const isContinued = all.some((next) => follows(next, one) && ended.get(next) === 'growth');
  const leastBytes = isContinued ? highBytes : endedRatio * highest(calm);
  if (calm.length < hoursAfterLeak || one.sampledBytes <= leastBytes) return false;
  const isRelease = (next: Generation): boolean =>
    next.revision !== one.revision || ended.has(next) || (one.hidesReleases && isLeak(one));
  if (!all.some((next) => follows(next, one) && isRelease(next))) return false;
  if (isContinued) return true;
  const isGrowth = neverLeveledOff(one, highBytes);
  if (!isGrowth && calm.length < hoursAfterLevel) return false;
  const hasGrown = isGrowth || startBytesOf(one) <= highBytes;
  return !hasGrown || !growsStill(one, newer);
}

function neverLeveledOff(one: Generation, highBytes: number): boolean {
  const { peaks } = one;
  const peakedLate = startBytesOf(one) <= highBytes && hoursToPeak(peaks) >= lateShare * peaks.length;
  return peakedLate || isLeak(one) || grewEachDay(one);
}

const isLeak = ({ peaks }: Generation): boolean => keptGrowing(peaks);

/** Usage within this share of the peak has reached it. */
const peakShare = 0.9;
/** Pods that reached their peak only after this share of their life were still growing. */
const lateShare = 0.6;

function hoursToPeak(peaks: readonly number[]): number {
  const bytes = peakShare * highest(peaks);
  return peaks.findIndex((one) => one >= bytes);
}

/** A leak raises each day's peak by at least this factor. */
const dailyGrowthRatio = 1.01;

/** Whether the pods grew from day to day until their end. That also shows a leak whose start was not seen. */
function grewEachDay({ peaks }: Generation): boolean {
  const days = Array.from({ length: Math.floor(peaks.length / 24) }, (_, ago) =>
    highest(peaks.slice(peaks.length - 24 * (ago + 1), peaks.length - 24 * ago)),
  );
  return days.length > 1 && days.slice(1).every((bytes, i) => (days[i] ?? 0) >= dailyGrowthRatio * bytes);
}

/** Newer pods have lost a growth if they gain less than this share of it. */
const leftShare = 0.25;

/** The longest life says most about a growth. */
const longestPeaksOf = (all: readonly Generation[]): readonly number[] =>
  all.reduce<readonly number[]>((most, { peaks }) => (peaks.length > most.length ? peaks : most), []);

/** Compares pods at the same age, because frequent releases cut a growth short. */
function growsStill(one: Generation, newer: readonly Generation[]): boolean {
  const peaks = longestPeaksOf(newer);
  const spreadOf = (all: readonly number[]): number => highest(all) - Math.min(...all.slice(1));
  return !(spreadOf(peaks) < leftShare * spreadOf(one.peaks.slice(0, peaks.length)));
}

/** A cache may take this long to fill again. */
const refillHours = 5 * ordinaryHours;

/** Whether newer pods, at their pace from their first day to their last, reach the same peak again. */
function growsBack(one: Generation, newer: readonly Generation[]): boolean {
  const peaks = longestPeaksOf(newer);
  if (one.isRolledBack || peaks.length < minShapeHours) return false;
  const lastBytes = highest(peaks.slice(-24));
  const hourlyBytes = (lastBytes - highest(peaks.slice(0, 24))) / (peaks.length - 24);
  return lastBytes + refillHours * hourlyBytes >= highest(one.peaks);
}

interface Origin {
  readonly usage: EndedUsage;
  /** The generation with which a level came. */
  readonly release?: Generation;
}

/** A shorter rest of a generation has no shape. */
const minShapeHours = 48;

/** New pods inherit load, but no leak. So if they start this many times as high as earlier ones did, load has built up. */
const climbRatio = 1.5;

/** Follows the usage of `judged` back to its beginning. Returns undefined if load may have caused it. */
function originOf(one: Generation, scene: Scene, judged = one): Origin | undefined {
  const { all, highBytes } = scene;
  const firstHour = firstHourOf(one);
  if (!isFromStart(one, scene)) return undefined;
  const isLasting = one.isRolledBack || lastsToEnd(one, highBytes);
  if (isLasting && startBytesOf(one) <= highBytes) {
    if (one.isRolledBack) return { usage: 'level' };
    // Growth that levels off is a level, which takes a while to reach.
    if (neverLeveledOff(one, highBytes)) return { usage: 'growth' };
  }
  if (all.every((other) => firstHourOf(other) >= firstHour)) {
    if (isLeak(one) || isRestOfLeak(one, scene)) return { usage: 'growth' };
    const isRest = one.peaks.length < minShapeHours && startBytesOf(one) > highBytes;
    if (!isLasting) return isRest ? { usage: 'unplaced' } : undefined;
    const isOrdinary = endOf(judged, scene) - firstHour >= ordinaryHours;
    return { usage: one.isRolledBack || isOrdinary ? 'level' : 'unplaced' };
  }
  if (!isLasting) return undefined;
  const { before, handoverBytes } = handoverTo(one, all);
  if (before === undefined) return one.isRolledBack ? { usage: 'level' } : undefined;
  const wasThere = handoverBytes > Math.max(highBytes, startBytesOf(one) / endedRatio);
  const hasClimbed = startBytesOf(judged) > climbRatio * Math.max(highBytes, startBytesOf(before));
  if (wasThere) return hasClimbed ? undefined : originOf(before, scene, judged);
  // A restart with the same images is no release, and may be timed to come just before the load.
  return one.isRolledBack || one.images !== before.images ? { usage: 'level', release: one } : undefined;
}

interface Handover {
  /** The pods that were replaced, and their peak at that time. */
  readonly before: Generation | undefined;
  readonly handoverBytes: number;
}

function handoverTo(one: Generation, all: readonly Generation[]): Handover {
  const firstHour = firstHourOf(one);
  const before = all.findLast(
    (other) => firstHourOf(other) < firstHour && lastHourOf(other) >= firstHour - handoverHours,
  );
  const handoverBytes = before?.peaks[before.hours.findLastIndex((hour) => hour <= firstHour)] ?? 0;
  return { before, handoverBytes };
}

/** Whether the pods started under load that began in the life of earlier ones. Whatever they then used may be due to it. */
function continuesLoad(one: Generation, scene: Scene): boolean {
  const { before, handoverBytes } = handoverTo(one, scene.all);
  if (one.isRolledBack || before === undefined || handoverBytes <= scene.highBytes) return false;
  return !isFromStart(before, scene) || continuesLoad(before, scene);
}

/** Whether the start of the data may have cut off the start of these pods, whose successors grew as far. */
function isRestOfLeak(one: Generation, { ended }: Scene): boolean {
  const leaks = leaksIn(ended);
  const grownBytes = highest(leaks.map(({ peaks }) => highest(peaks)));
  return leaks.some((next) => follows(next, one)) && peakShare * highest(one.peaks) <= grownBytes;
}

/** The last hour of the usage, which newer generations may have had too. */
function endOf(one: Generation, scene: Scene): number {
  const next = [...scene.ended.keys()].find((other) => follows(other, one));
  return next ? endOf(next, scene) : lastHourOf(one);
}

/** A rise by less than this share of the peak may be noise. */
const noiseShare = 0.2;
/** What a rolled-back release did in this many hours came with it, because its owners blamed it. */
const trialHours = 6;

/** Whether the usage was there at the start of the pods, or grew from it, without a calm before it and without a burst. */
function isFromStart(one: Generation, { highBytes }: Scene): boolean {
  const highs = runningHighs(one.peaks);
  const peaks = one.isRolledBack ? highs.slice(Math.min(trialHours, highs.length) - 1) : one.peaks;
  const noiseBytes = noiseShare * highest(peaks);
  const isSmooth = !hasBurst(peaks, noiseBytes, one.isRolledBack ? noiseBytes : highBytes);
  return isSmooth && (isLeak(one) || !hasLateRise(peaks, noiseBytes));
}

function runningHighs(peaks: readonly number[]): number[] {
  let most = 0;
  return peaks.map((bytes) => {
    most = Math.max(most, bytes);
    return most;
  });
}

/** Whether the usage stays behind a straight line from its start to its peak. */
function hasLateRise(peaks: readonly number[], noiseBytes: number): boolean {
  const highs = runningHighs(peaks).slice(1, hoursToPeak(peaks) + 1);
  const [from = 0, to = 0] = [highs[0], highs.at(-1)];
  return highs.some((bytes, i) => bytes + noiseBytes < from + ((to - from) * i) / (highs.length - 1));
}

/** A burst is this many times the usual change from hour to hour, and the change just before it. */
const burstRatio = 2.5;
/** A rise of this many times the usual change is no noise, however small it is next to a leak. */
const outlierRatio = 6;

/** @param harmlessBytes a rise within both this and the noise is ignored. */
function hasBurst(peaks: readonly number[], noiseBytes: number, harmlessBytes: number): boolean {
  const changes = peaks.slice(1).map((bytes, i) => bytes - (peaks[i] ?? 0));
  const usualBytes = Float64Array.from(changes, Math.abs).sort()[(changes.length - 1) >> 1] ?? 0;
  const leastBytes = Math.min(noiseBytes, Math.max(harmlessBytes, outlierRatio * usualBytes));
  return changes.some(
    (bytes, i) =>
      i > 0 && bytes > Math.max(leastBytes, burstRatio * Math.max(usualBytes, changes[i - 1] ?? 0)),
  );
}

/** Pods that kept their usage were high in this share of the hours after they reached it. */
const keptShare = 0.9;

/** Usage that ended by itself was not ended by a release. A leak ends only for as long as its restart takes. */
function lastsToEnd(one: Generation, highBytes: number): boolean {
  const since = one.peaks.slice(hoursToPeak(one.peaks));
  const isKept = since.filter((bytes) => bytes > highBytes).length >= keptShare * since.length;
  return (isKept && highest(since.slice(-2)) > highBytes) || isLeak(one);
}
