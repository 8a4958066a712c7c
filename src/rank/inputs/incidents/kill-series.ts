/** Searches for the times at which containers were OOM-killed. */

import pLimit from 'p-limit';
import { compareText } from '../../../base/foundation/text.ts';
import { formatDuration, hourAt, hourMs } from '../../../base/foundation/time.ts';
import type { Labels, Series } from '../../../base/prometheus/client.ts';
import { labelMatcher, oneOf } from '../../../base/prometheus/promql.ts';
import {
  askByName,
  askSamples,
  fewNamesBytes,
  namesBytesFor,
  type Question,
} from '../queries/ask-in-parts.ts';
import type { LabelKeys } from '../queries/scope.ts';
import { valuesOf } from '../workloads/owner-inputs.ts';
import type { KillSign, Search } from './kill-queries.ts';
import { findSuspects, inNamespace, keysOf, type SuspectQuestion } from './kill-suspects.ts';

export interface KillQuestion extends SuspectQuestion {
  /** Kills after this time are dated to seconds, and earlier ones to the minute. The default is one hour before `timeMs`. */
  readonly exactSinceMs?: number;
}

export interface KillStep {
  readonly sign: KillSign;
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string | undefined;
  readonly container: string;
  /** The end of the step in which a scrape showed the kill. */
  readonly atMs: number;
  readonly count: number;
  /** True if the scrapes before this step are missing, so the kill may be much older. */
  readonly isAfterGap?: true | undefined;
  /** The gap was at most this long. Omitted = unknown. */
  readonly gapMs?: number | undefined;
}

export interface FoundKills {
  readonly steps: readonly KillStep[];
  /** The names of the pods whose series show a kill in the period, even if the kill itself happened earlier. */
  readonly suspects: ReadonlySet<string>;
}

/** @throws PrometheusError */
export async function findKills(question: KillQuestion): Promise<FoundKills> {
  const searched = await findSuspects(question);
  const [exact, hourly] = await Promise.all([
    Promise.all(
      searched.map(async ({ search, names }) =>
        searchPods(search, await activePods(search, names, question), question),
      ),
    ),
    Promise.all(searched.map(({ search, names }) => searchHours(search, names, question))),
  ]);
  const steps = exact.flat();
  return {
    steps: steps.concat(withoutSeenHours(hourly.flat(), steps)),
    suspects: new Set(searched.flatMap(({ names }) => names)),
  };
}

/** Kills of the whole hours in the period, each dated to the end of its hour. */
async function searchHours(
  search: Search,
  names: readonly string[],
  question: KillQuestion,
): Promise<KillStep[]> {
  const { client, scope, signal, sinceMs, timeMs, exactSinceMs = timeMs - hourMs } = question;
  const { hourly, sign } = search;
  const startMs = (Math.ceil(sinceMs / hourMs) + 1) * hourMs;
  const endMs = Math.floor(Math.min(timeMs, exactSinceMs) / hourMs) * hourMs;
  if (hourly === undefined || startMs > endMs) return [];
  const keys = keysOf(scope, search);
  const ask = async (some: readonly string[]): Promise<readonly Series[]> => {
    const query = hourly(scope, [inNamespace(question, keys), oneOf(keys.pod, some)]);
    const steps = { startMs, endMs, stepMs: hourMs, allowsDownsampled: true };
    return (await client.range({ id: 'oom_kill_history', query, ...steps, signal })).rows;
  };
  const bytes = namesBytesFor((matcher) => hourly(scope, [matcher]));
  return (await askByName(names, ask, bytes)).flatMap(({ labels, timesMs, values }) =>
    timesMs.map((atMs, i) => ({
      sign,
      ...containerIn(labels, keys),
      atMs,
      count: values[i] ?? 1,
      isAfterGap: true,
    })),
  );
}

/** Kills from whole hours count only if the single scrapes of that time show none. */
function withoutSeenHours(hourly: readonly KillStep[], exact: readonly KillStep[]): KillStep[] {
  const keyOf = ({ cluster, namespace, name, container }: KillStep, atMs: number): string =>
    [cluster, namespace, name, container, hourAt(atMs - 1)].join('/');
  // A restart, or a scrape on the hour, can put a kill into the neighboring hour.
  const seen = new Set(
    exact.flatMap((step) => [-1, 0, 1].map((side) => keyOf(step, step.atMs + side * shortPeriodMs))),
  );
  return hourly.filter((step) => !seen.has(keyOf(step, step.atMs)));
}

/** The service asks about the last few minutes at each refresh. */
const shortPeriodMs = 10 * 60_000;

/**
 * In a short period, narrows the suspects to pods that restarted. A pod stays a suspect while its last termination is a kill, but
 * most have had no new one.
 */
async function activePods(search: Search, names: string[], question: KillQuestion): Promise<string[]> {
  const { scope, timeMs, sinceMs } = question;
  const { active } = search;
  if (active === undefined || timeMs - sinceMs > shortPeriodMs) return names;
  const keys = keysOf(scope, search);
  const range = `${Math.ceil((timeMs - minuteOf(sinceMs)) / 1000)}s`;
  const found = await askByName(names, (some) =>
    askSamples(
      'oom_kill_history',
      active(scope, [inNamespace(question, keys), oneOf(keys.pod, some)], range),
      question,
    ),
  );
  return valuesOf(found, keys.pod);
}

/** The steps in which some pods are searched. */
interface SearchPart {
  readonly stretch: Stretch;
  readonly names: readonly string[];
}

/** Most suspects were killed once. Single steps are costly, so they are read only in the hours with a restart. */
async function partsOfSearch(
  search: Search,
  names: readonly string[],
  question: KillQuestion,
): Promise<SearchPart[]> {
  const { client, scope, signal, sinceMs, timeMs } = question;
  const { activeHours } = search;
  const stretches = stretchesOf(question);
  const [first, last] = [hourAt(sinceMs), hourAt(timeMs - coarseStepMs) - 1];
  if (activeHours === undefined || last * hourMs - sinceMs <= shortPeriodMs)
    return stretches.map((stretch) => ({ stretch, names }));
  const keys = keysOf(scope, search);
  const ask = async (some: readonly string[]): Promise<readonly Series[]> => {
    const query = activeHours(scope, [inNamespace(question, keys), oneOf(keys.pod, some)]);
    const steps = { startMs: first * hourMs, endMs: last * hourMs, stepMs: hourMs };
    return (await client.range({ id: 'oom_kill_history', query, ...steps, signal })).rows;
  };
  const rows = await askByName(
    names,
    ask,
    namesBytesFor((matcher) => activeHours(scope, [matcher])),
  );
  const byHour = new Map<number, Set<string>>();
  for (const { labels, timesMs } of rows)
    for (const atMs of timesMs)
      byHour.getOrInsertComputed(Math.round(atMs / hourMs), () => new Set()).add(labels[keys.pod] ?? '');
  const periods: { afterMs: number; untilMs: number; readonly names: readonly string[] }[] = [];
  for (let hour = first; hour <= last; hour++) {
    const hourNames = [...(byHour.get(hour) ?? [])].sort(compareText);
    const before = periods.at(-1);
    if (before?.names.join() === hourNames.join()) before.untilMs = hour * hourMs;
    else periods.push({ afterMs: (hour - 1) * hourMs, untilMs: hour * hourMs, names: hourNames });
  }
  periods.push({ afterMs: last * hourMs, untilMs: Infinity, names });
  return stretches.flatMap(({ startMs, endMs, stepMs }) =>
    periods
      .map(({ afterMs, untilMs, names: periodNames }) => ({
        stretch: { startMs: Math.max(startMs, afterMs + stepMs), endMs: Math.min(endMs, untilMs), stepMs },
        names: periodNames,
      }))
      .filter(({ stretch }) => stretch.startMs <= stretch.endMs),
  );
}

const partsAtOnce = 4;

async function searchPods(
  search: Search,
  names: readonly string[],
  question: KillQuestion,
): Promise<KillStep[]> {
  const parts = await partsOfSearch(search, names, question);
  return (await pLimit(partsAtOnce).map(parts, (part) => searchPart(search, part, question))).flat();
}

async function searchPart(
  search: Search,
  { stretch, names }: SearchPart,
  question: KillQuestion,
): Promise<KillStep[]> {
  const { client, scope, signal } = question;
  const keys = keysOf(scope, search);
  const steps: KillStep[] = [];
  const step = formatDuration(stretch.stepMs);
  const ask = async (some: readonly string[]): Promise<readonly Series[]> => {
    const query = search.steps(scope, [inNamespace(question, keys), oneOf(keys.pod, some)], step);
    return (await client.range({ id: 'oom_kill_history', query, ...stretch, signal })).rows;
  };
  const bytes = Math.min(
    fewNamesBytes,
    namesBytesFor((matcher) => search.steps(scope, [matcher], step)),
  );
  for (const { labels, timesMs, values } of await askByName(names, ask, bytes)) {
    // The fields are copied one by one, because a spread would make each step a quarter larger, and a crash loop has many.
    const { cluster, namespace, name, uid, container } = containerIn(labels, keys);
    const isAfterGap = labels.after_gap === undefined ? undefined : true;
    for (const [i, timeMs] of timesMs.entries()) {
      const value = values[i] ?? 1;
      // Older VictoriaMetrics repeat a point for the last 30 s. If it is a second kill, a later search finds it.
      const isLatest = timeMs > question.timeMs - coarseStepMs;
      if (isLatest && stretch.stepMs === fineStepMs && timesMs[i - 1] === timeMs - fineStepMs) continue;
      const gap = isAfterGap && (await askBeforeGap(search, labels, step, { ...question, timeMs }));
      const before = isAfterGap ? gap?.count : 0;
      const atMs = Math.min(timeMs, question.timeMs);
      if (before !== undefined && value > before)
        steps.push({
          sign: search.sign,
          cluster,
          namespace,
          name,
          uid,
          container,
          atMs,
          count: value - before,
          isAfterGap,
          gapMs: gap?.gapMs,
        });
    }
  }
  return steps;
}

function containerIn(
  labels: Labels,
  keys: LabelKeys,
): Pick<KillStep, 'cluster' | 'namespace' | 'name' | 'uid' | 'container'> {
  return {
    cluster: keys.cluster === undefined ? undefined : (labels[keys.cluster] ?? ''),
    namespace: labels[keys.namespace] ?? '',
    name: labels[keys.pod] ?? '',
    uid: labels[keys.uid],
    container: labels[keys.container] ?? '',
  };
}

/** A kill in a gap of up to this length is recent enough for an alert. */
const hourGap = { range: '1h', newSeconds: 3_600 };
/** This covers an exporter that was down. Looking this far back at each step would read too many samples. */
const longGap = { range: '1d', newSeconds: 86_400 };

interface BeforeGap {
  readonly count: number;
  readonly gapMs?: number | undefined;
}

/**
 * Reads a counter's last value before a gap. Returns undefined if the series has no earlier samples, so its kills can't be dated.
 */
async function askBeforeGap(
  search: Search,
  { after_gap: _, ...labels }: Labels,
  step: string,
  question: Question,
): Promise<BeforeGap | undefined> {
  const keys = keysOf(question.scope, search);
  const pod = [keys.namespace, keys.pod].map((label) => labelMatcher(label, '=', labels[label] ?? ''));
  for (const gap of [hourGap, longGap]) {
    const query = search.beforeGap?.(question.scope, pod, { step, ...gap });
    if (query === undefined) return { count: 0 };
    const samples = await askSamples('oom_kill_history', query, question);
    const matching = samples.find((one) =>
      Object.entries(labels).every(([label, value]) => one.labels[label] === value),
    );
    if (matching !== undefined) return { count: matching.value, gapMs: gap === hourGap ? hourMs : undefined };
  }
  return undefined;
}

interface Stretch {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

const coarseStepMs = 60_000;
/** Short enough to see every scrape. */
const fineStepMs = 5_000;
/** Prometheus returns at most 11,000 points per series. */
const longestStretchMs = 10_800 * coarseStepMs;

/** Rounds down to the minute. The steps of a search begin after that time. */
export const minuteOf = (timeMs: number): number => timeMs - (timeMs % coarseStepMs);

/**
 * Splits the period into ranges of coarse and fine steps that don't overlap. Each time is a multiple of its step, because a query
 * frontend may round other times.
 */
function stretchesOf({ sinceMs, timeMs, exactSinceMs = timeMs - hourMs }: KillQuestion): Stretch[] {
  const fineFromMs = minuteOf(Math.max(sinceMs, Math.min(timeMs, exactSinceMs)));
  const endMs = Math.ceil(timeMs / fineStepMs) * fineStepMs;
  const stretches = [{ startMs: fineFromMs + fineStepMs, endMs, stepMs: fineStepMs }];
  for (let fromMs = minuteOf(sinceMs); fromMs < fineFromMs; fromMs += longestStretchMs) {
    const untilMs = Math.min(fineFromMs, fromMs + longestStretchMs);
    stretches.push({ startMs: fromMs + coarseStepMs, endMs: untilMs, stepMs: coarseStepMs });
  }
  return stretches.filter((stretch) => stretch.startMs <= stretch.endMs);
}
