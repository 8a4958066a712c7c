/** When each target is scraped, when the samples reach the store, and which those are. */
import { hashOf } from '../../../demo/cluster/random.ts';
import { hourMs, minuteMs } from '../../../demo/cluster/units.ts';
import { type RequestSeries, stalenessMarker } from '../../../demo/write-request.ts';
import type { Target } from './exporters.ts';
import type { Plan } from './plan.ts';
import { isDuring } from './truth.ts';

export interface Scrape {
  readonly atMs: number;
  readonly arrivalMs: number;
  readonly isOk: boolean;
  readonly previous: Scrape | undefined;
}

/** A real store reaches further back than the window. */
const earlierHours = 24;

/** Every minute from an hour before the service starts. Earlier ones are sparser, because writing them takes time. */
function scrapeTimes({ name }: Target, { firstMs, startMs, endMs, windowMs }: Plan): number[] {
  const sparseMs = (windowMs > 12 * hourMs ? 4 : 2) * minuteMs;
  const offsetMs = 500 + (hashOf(name) % 59) * 1000;
  const timesMs = Array.from(
    { length: name.startsWith('state') ? earlierHours : 0 },
    (_, i) => (Math.floor(firstMs / hourMs) - earlierHours + 1 + i) * hourMs - minuteMs + offsetMs,
  );
  let atMs = Math.floor(firstMs / minuteMs) * minuteMs + offsetMs;
  for (; atMs <= endMs; atMs += atMs < startMs - hourMs ? sparseMs : minuteMs) timesMs.push(atMs);
  return timesMs;
}

export function scrapesOf(target: Target, plan: Plan): Scrape[] {
  const { faults } = plan;
  const scrapes: Scrape[] = [];
  for (const atMs of scrapeTimes(target, plan)) {
    scrapes.push({
      atMs,
      arrivalMs: Math.max(atMs, ...faults.map((fault) => fault.arrivalMs?.(target.name, atMs) ?? atMs)),
      isOk: target.isUp(atMs) && !faults.some((fault) => fault.failsScrape?.(target.name, atMs)),
      previous: scrapes.at(-1),
    });
  }
  return scrapes;
}

/** As Prometheus stores them: with `up`, and with a staleness marker at the first scrape that lacks a series. */
export function samplesOf(target: Target, scrapes: readonly Scrape[]): RequestSeries[] {
  const rows = [
    {
      labels: { __name__: 'up' },
      isMarked: true,
      isIn: ({ atMs }: Scrape) => isDuring(target, atMs),
      valueOf: ({ isOk }: Scrape) => Number(isOk),
    },
    ...target.series.map((series) => ({
      labels: series.labels,
      isMarked: target.marksEnds,
      isIn: ({ atMs, isOk }: Scrape) => isOk && isDuring(series, atMs),
      valueOf: ({ atMs }: Scrape) => series.valueAt(atMs),
    })),
  ];
  return rows.flatMap((row) => {
    const own = scrapes.filter(
      (one) => row.isIn(one) || (row.isMarked && one.previous && row.isIn(one.previous)),
    );
    if (own.length === 0) return [];
    return {
      labels: { ...target.labels, ...row.labels },
      timesMs: own.map(({ atMs }) => atMs),
      values: own.map((one) => (row.isIn(one) ? row.valueOf(one) : stalenessMarker)),
    };
  });
}

/**
 * The maximum of each five minutes at the time of its last sample, without staleness markers, as in Thanos
 * (`pkg/compact/downsample`). Thanos also keeps averages, which it gives to functions other than `max_over_time`.
 */
export function downsampled({ labels, timesMs, values }: RequestSeries): RequestSeries {
  const periods = new Map<number, { atMs: number; value: number }>();
  timesMs.forEach((atMs, i) => {
    const [key, value] = [Math.floor(atMs / (5 * minuteMs)), values[i]];
    if (typeof value === 'number')
      periods.set(key, { atMs, value: Math.max(value, periods.get(key)?.value ?? 0) });
  });
  const points = [...periods.values()];
  return { labels, timesMs: points.map(({ atMs }) => atMs), values: points.map(({ value }) => value) };
}
