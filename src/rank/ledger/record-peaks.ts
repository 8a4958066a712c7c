/**
 * This file writes hourly peaks from Prometheus into the ledger, which holds the week in memory. A peak is stored twice: under
 * the pod's name, and in its template, which is the version of the workload that the pod ran in that hour.
 *
 * Series of usage have no uid, and a StatefulSet reuses names. One name can therefore have several lives, one for each pod. If
 * two lives share an hour, each one's part of that hour is queried separately. Such a part is called a slice.
 */

import type { Steps } from '../../base/foundation/steps.ts';
import { hourAt, hourMs } from '../../base/foundation/time.ts';
import { clusterOf, joinKey, podKey } from '../cluster/names/keys.ts';
import { possibleFamilyOf } from '../cluster/workloads/run-family.ts';
import type { ColumnName } from '../inputs/ledger/ledger-columns.ts';
import type { PeaksOfSlice, Slice } from '../inputs/ledger/peak-inputs.ts';
import type { HourlySeries } from '../inputs/queries/hours.ts';
import type { LabelKeys } from '../inputs/queries/scope.ts';
import { raise } from './hour-rows.ts';
import {
  firstHourOf,
  isService,
  type Ledger,
  type Life,
  lastCompleteHour,
  minAgeHours,
  type NamedPods,
  podsNamed,
  type Template,
  templateAt,
} from './ledger.ts';
import { isBurstableByMemory } from './qos-class.ts';
import type { RunningKeys } from './running-keys.ts';

export interface PeakAnswers {
  readonly keys: LabelKeys;
  readonly timeMs: number;
  readonly podPeaks: readonly HourlySeries[];
  readonly containerPeaks: readonly HourlySeries[];
  /** This is false if the specs of these pods were not queried. */
  readonly hasSpecs: boolean;
}

/** A `Slice` together with the ledger's record of the pod that had the name at that time. */
export interface LifeSlice extends Slice {
  readonly life: Life;
  readonly hour: number;
  /** If the name had several pods in this hour, their slices replace the peaks of the whole hour. */
  readonly isShared: boolean;
}

/** A deleted pod's last sample stays current for this long. */
export const lookBackMs = 5 * 60_000;

/** Returns the hours that may have samples of a predecessor. */
export function hoursAroundCreation(createdAtMs: number): number[] {
  const [first, last] = [hourAt(createdAtMs), hourAt(createdAtMs + lookBackMs)];
  return first === last ? [first] : [first, last];
}

function listedIn({ lives }: NamedPods, hour: number): Life[] {
  return lives.filter((life) => firstHourOf(life) <= hour && hour <= life.lastHour);
}

/** In an hour without kube-state-metrics, a name still belongs to its last pod. */
export function livesIn(named: NamedPods, hour: number): readonly Life[] {
  if (named.lives.length < 2) return named.lives;
  const listed = listedIn(named, hour);
  if (listed.length > 0) return listed;
  const oldestFirst = named.lives.toSorted((a, b) => firstHourOf(a) - firstHourOf(b));
  return [oldestFirst.findLast((life) => firstHourOf(life) <= hour) ?? (oldestFirst[0] as Life)];
}

/**
 * Returns the names that several pods had within one hour, and whose creation times are still needed to tell those pods apart.
 */
export function namesWithoutCreation({ pods }: Ledger, { keys, podPeaks }: PeakAnswers): string[] {
  const ambiguous = podPeaks.filter((series) => {
    const named = pods.get(podKey(series, keys) ?? '');
    if (named === undefined || named.lives.length < 2) return false;
    const shared = series.hours.map((hour) => listedIn(named, hour)).filter(({ length }) => length > 1);
    return shared.flat().some(({ createdAtMs }) => createdAtMs === undefined);
  });
  return [...new Set(ambiguous.map(({ labels }) => labels[keys.pod] ?? ''))];
}

/** Returns the parts of hours that must be queried again, to separate the peaks of pods that had the same name. */
export function slicesOf({ pods }: Ledger, { keys, podPeaks, timeMs }: PeakAnswers): LifeSlice[] {
  return podPeaks.flatMap((series) => {
    const named = pods.get(podKey(series, keys) ?? '');
    if (!named?.lives.some(({ createdAtMs }) => createdAtMs !== undefined)) return [];
    const { [keys.namespace]: namespace = '', [keys.pod]: name = '' } = series.labels;
    const pod = { cluster: clusterOf(series, keys), namespace, name };
    return series.hours.flatMap((hour) =>
      slicesOfHour(named, hour, timeMs).map((one) => ({ ...pod, ...one })),
    );
  });
}

type Period = Omit<LifeSlice, 'cluster' | 'namespace' | 'name'>;

function slicesOfHour(named: NamedPods, hour: number, timeMs: number): Period[] {
  const createdAt = ({ createdAtMs = 0 }: Life): number => createdAtMs;
  const listed = listedIn(named, hour).sort((a, b) => createdAt(a) - createdAt(b));
  const isShared = listed.length > 1 && listed.slice(1).every(createdAt);
  const lives = isShared
    ? listed
    : named.lives.filter((life) => hoursAroundCreation(createdAt(life)).includes(hour));
  return lives
    .map((life, i) => {
      const next = isShared ? lives[i + 1] : undefined;
      const afterMs = Math.max((hour - 1) * hourMs, createdAt(life));
      return {
        life,
        hour,
        isShared,
        afterMs,
        untilMs: Math.min(timeMs, hour * hourMs, (next?.createdAtMs ?? Infinity) - 1),
      };
    })
    .filter(({ afterMs, untilMs }) => afterMs < untilMs);
}

interface SlicePeaks extends PeaksOfSlice {
  readonly slice: LifeSlice;
}

/** Other work gets a turn after this many series, which take about 20 ms. */
const seriesAtOnce = 2_000;

interface PeakContext {
  readonly slices: readonly SlicePeaks[];
  /** These are the keys of the pods that run now. */
  readonly running: RunningKeys;
}

/** Records the slices, then the peaks of whole pods, and then those of containers. The loop runs for every series of the week. */
export function* recordPeaks(
  ledger: Ledger,
  { keys, podPeaks, containerPeaks, timeMs, hasSpecs }: PeakAnswers,
  { slices, running }: PeakContext,
): Steps<void> {
  for (const slice of slices) recordSlice(ledger, slice, keys);
  const sharedSlices = sharedSlicesByName(slices);
  for (const [index, series] of podPeaks.concat(containerPeaks).entries()) {
    if (index % seriesAtOnce === 0) yield;
    const key = podKey(series, keys);
    if (key === undefined) continue;
    const named = podsNamed(ledger, key);
    const isWholePod = index < podPeaks.length;
    if (isWholePod) {
      if (named.peaks === undefined && (mayRun(named, series, timeMs) || running.has(key)))
        named.peaks = ledger.rows.take();
      raisePeaksOfName(named, series);
      if (hasSpecs && named.lives.every(hasNoSpec)) noteUnlisted(ledger, key, series, keys);
    }
    const container = isWholePod ? undefined : (series.labels[keys.container] ?? '');
    raiseTemplates(ledger, named, container, series, sharedSlices.get(series.labels[keys.pod] ?? ''));
  }
}

/** A slice gives a new pod its own first peak. In a shared hour, it also raises the template of that pod. */
function recordSlice(ledger: Ledger, { slice, samples, podBytes }: SlicePeaks, keys: LabelKeys): void {
  const { life, hour, isShared, afterMs } = slice;
  if (afterMs < (life.createdAtMs ?? 0) + lookBackMs)
    life.firstPeaks = { ...life.firstPeaks, [hour]: podBytes };
  if (!isShared) return;
  for (const { labels, value } of samples) raiseTemplate(ledger, life, labels[keys.container], hour, value);
}

/** If no slice of an hour has samples, as in downsampled data, each of its pods gets the peak of the whole hour. */
function sharedSlicesByName(slices: readonly SlicePeaks[]): ReadonlyMap<string, readonly SlicePeaks[]> {
  return Map.groupBy(slices, ({ slice, samples }) =>
    slice.isShared && samples.length > 0 ? slice.name : '',
  );
}

/** Only a name whose pod may still run, or may come back, needs peaks of its own. The others only count for their templates. */
function mayRun({ mayReturn }: NamedPods, { hours }: HourlySeries, timeMs: number): boolean {
  return mayReturn || (hours.at(-1) ?? 0) >= lastCompleteHour(timeMs);
}

function raisePeaksOfName({ peaks }: NamedPods, { hours, values }: HourlySeries): void {
  if (peaks === undefined) return;
  for (let i = 0; i < hours.length; i++) raise(peaks, hours[i] as number, values[i] ?? Number.NaN);
}

/** Gives each hour's peak to the templates of the pods that had this name then. It skips the hours that slices have recorded. */
function raiseTemplates(
  ledger: Ledger,
  named: NamedPods,
  container: string | undefined,
  { hours, values }: HourlySeries,
  slices: readonly SlicePeaks[] | undefined,
): void {
  for (let i = 0; i < hours.length; i++) {
    const hour = hours[i] as number;
    if (slices !== undefined && hasSliceIn(hour, named, slices)) continue;
    const bytes = values[i] ?? Number.NaN;
    for (const life of livesIn(named, hour)) raiseTemplate(ledger, life, container, hour, bytes);
  }
}

function hasSliceIn(hour: number, { lives }: NamedPods, slices: readonly SlicePeaks[]): boolean {
  return slices.some(({ slice }) => slice.hour === hour && lives.includes(slice.life));
}

function hasNoSpec({ specs }: Life): boolean {
  return specs.length === 0;
}

/** Remembers a pod that has usage but no spec, because kube-state-metrics never listed it. */
function noteUnlisted({ unlistedPods }: Ledger, key: string, series: HourlySeries, keys: LabelKeys): void {
  const { labels, hours, values } = series;
  const { firstHour = Infinity, lastHour = 0, peakBytes = 0 } = unlistedPods.get(key) ?? {};
  unlistedPods.set(key, {
    cluster: clusterOf(series, keys),
    namespace: labels[keys.namespace] ?? '',
    name: labels[keys.pod] ?? '',
    firstHour: Math.min(firstHour, ...hours),
    lastHour: Math.max(lastHour, ...hours),
    peakBytes: Math.max(peakBytes, ...values),
  });
}

/** Raises the hour's peak of one container in the life's template. Without a container, it raises that of the whole pod. */
function raiseTemplate(
  { rows }: Ledger,
  life: Life,
  container: string | undefined,
  hour: number,
  bytes: number,
): void {
  const template = templateAt(life, hour);
  if (template === undefined) return;
  template.writes++;
  template.lastHour = Math.max(template.lastHour, hour);
  if (container !== undefined) {
    raise(template.containerPeaks.getOrInsertComputed(container, rows.take), hour, bytes);
    return;
  }
  template.podPeaks ??= rows.take();
  raise(template.podPeaks, hour, bytes);
  raiseAges(rows, life, hour);
}

/**
 * Hours are read newest first, so a pod seems younger than it is until its older hours arrive. Each hour therefore corrects the
 * ages of later ones.
 */
function raiseAges(rows: Ledger['rows'], life: Life, measuredHour: number): void {
  life.lastMeasuredHour = Math.max(life.lastMeasuredHour ?? 0, measuredHour);
  const lastHour = Math.min(measuredHour + minAgeHours, life.lastMeasuredHour);
  for (let hour = measuredHour; hour <= lastHour; hour++) {
    const template = templateAt(life, hour);
    if (template === undefined) return;
    template.writes++;
    raise(
      template.columns.getOrInsertComputed('age' satisfies ColumnName, rows.take),
      hour,
      hour - firstHourOf(life),
    );
  }
}

interface ColumnAnswer {
  readonly name: string;
  readonly keys: LabelKeys;
  readonly series: readonly HourlySeries[];
}

export function recordColumn({ pods, rows }: Ledger, { name, keys, series }: ColumnAnswer): void {
  for (const one of series) {
    const named = pods.get(podKey(one, keys) ?? '');
    for (const [i, hour] of one.hours.entries()) {
      for (const life of named === undefined ? [] : livesIn(named, hour)) {
        const template = templateAt(life, hour);
        if (template === undefined) continue;
        template.writes++;
        raise(template.columns.getOrInsertComputed(name, rows.take), hour, one.values[i] ?? Number.NaN);
      }
    }
  }
}

/** At most this many short runs of a template are examined. A CronJob may have thousands, and a few show what they are like. */
const maxShortRuns = 20;

/**
 * Returns the names of each template's newest pods that were measured in at most two hours. Long-running services are excluded.
 */
export function shortRuns({ pods }: Ledger, { keys, podPeaks }: PeakAnswers): string[] {
  const byTemplate = new Map<Template, HourlySeries[]>();
  for (const series of podPeaks) {
    const named = pods.get(podKey(series, keys) ?? '');
    const hour = series.hours[0] ?? 0;
    const [life] = named === undefined ? [] : livesIn(named, hour);
    const template =
      life && hour - firstHourOf(life) < 2 && series.hours.length <= 2 && templateAt(life, hour);
    if (template && !isService(template)) byTemplate.getOrInsertComputed(template, () => []).push(series);
  }
  return [...byTemplate.values()]
    .flatMap((templateRuns) =>
      templateRuns.sort((a, b) => (b.hours[0] ?? 0) - (a.hours[0] ?? 0)).slice(0, maxShortRuns),
    )
    .map(({ labels }) => labels[keys.pod] ?? '');
}

/** Returns the name of the pod that ended last in each workload whose memory amounts don't decide its QoS class. */
export function endedPods({ pods }: Ledger, { keys, podPeaks }: PeakAnswers, running: RunningKeys): string[] {
  const last = new Map<string, { readonly hour: number; readonly name: string }>();
  for (const series of podPeaks) {
    const [key, hour] = [podKey(series, keys) ?? '', series.hours.at(-1) ?? 0];
    const named = running.has(key) ? undefined : pods.get(key);
    const life = named && livesIn(named, hour).at(-1);
    const spec = life && templateAt(life, hour)?.spec;
    if (spec === undefined || isBurstableByMemory(spec)) continue;
    const { name } = possibleFamilyOf(spec.creator) ?? spec.creator;
    const owner = joinKey(spec.cluster, spec.namespace, spec.creator.kind, name);
    if (hour > (last.get(owner)?.hour ?? 0)) last.set(owner, { hour, name: series.labels[keys.pod] ?? '' });
  }
  return [...last.values()].map(({ name }) => name);
}
