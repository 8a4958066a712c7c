/** Divides the memory of a node among its pods and the rest, minute by minute. */
import { subtract } from '../../../base/kubelet/headroom.ts';
import type { Series } from '../../../base/prometheus/client.ts';
import type { NodeHour } from '../../../rank/inputs/incidents/node-hour.ts';
import { type Difference, isOutsidePods, sampleAgeMs } from './outside-pods.ts';

/** Undefined is unknown. */
export type Amount = number | undefined;

export interface NodeTotals {
  readonly nodeBytes: Amount;
  readonly podsBytes: Amount;
  readonly outsideBytes: Amount;
}

/** Each list has one entry per time. */
export interface NodeSums {
  /** The usage of each pod by `namespace/name`, including pods that have ended since. */
  readonly ofPods: ReadonlyMap<string, readonly Amount[]>;
  readonly totals: readonly NodeTotals[];
}

interface Circumstances {
  /** True if the node has pods. At a time without any pod sample, their sum is then unknown instead of 0. */
  readonly hasPods?: boolean;
  /** True if a pod ended right after the last time. */
  readonly endsWithEviction?: boolean;
}

export function sumUpNode(
  hours: readonly NodeHour[],
  times: readonly number[],
  { hasPods = false, endsWithEviction = false }: Circumstances = {},
): NodeSums {
  const ofPods = byName(hours, times, ({ pods }) => pods);
  const used = highestAtEachTime(
    hours.flatMap(({ node }) => node),
    times,
  );
  const together = highestAtEachTime(
    hours.flatMap(({ allPods }) => allPods),
    times,
  );
  const each = [...byName(hours, times, ({ pods, earlierPods = [] }) => [...pods, ...earlierPods]).values()];
  const pods = times.map((_time, i) => {
    const sampled = each.flatMap((values) => values[i] ?? []);
    return together[i] ?? (hasPods && sampled.length === 0 ? undefined : sum(sampled));
  });
  const createdMs = hours.flatMap((hour) => hour.podsCreatedMs);
  const differences = times.map((atMs, i): Difference | undefined => {
    const restBytes = subtract(used[i], pods[i]);
    if (restBytes === undefined || restBytes < 0) return undefined;
    // `first` and `later` are far enough from this time that their pod samples were taken before and after the node's sample.
    const first = Math.max(
      0,
      times.findLastIndex((otherMs) => otherMs <= atMs - sampleAgeMs),
    );
    const later = times.findIndex((otherMs) => otherMs >= atMs + sampleAgeMs);
    const around = (values: readonly Amount[]) => values.slice(first, later < 0 ? undefined : later + 1);
    const amounts = around(pods).filter((bytes) => bytes !== undefined);
    const ends = (values: readonly Amount[]): boolean =>
      values.at(-1) === undefined && values.some((bytes) => bytes !== undefined);
    return {
      atMs,
      restBytes,
      changeBytes: Math.max(...amounts) - Math.min(...amounts),
      hasTurnover:
        (later < 0 && endsWithEviction) ||
        each.map(around).some(ends) ||
        // A later creation counts too, because it may replace a pod of the same name, whose series then doesn't end.
        createdMs.some((ms) => ms <= atMs + sampleAgeMs && ms > atMs - 2 * sampleAgeMs),
    };
  });
  const known = differences.filter((one) => one !== undefined);
  const totals = differences.map((one, i) => ({
    nodeBytes: used[i],
    podsBytes: pods[i],
    outsideBytes: one && isOutsidePods(one, known) ? one.restBytes : undefined,
  }));
  return { ofPods, totals };
}

function byName(
  hours: readonly NodeHour[],
  times: readonly number[],
  seriesOf: (hour: NodeHour) => readonly Series[],
): NodeSums['ofPods'] {
  const named = Map.groupBy(
    hours.flatMap((hour) => seriesOf(hour).map((series) => ({ series, keys: hour.keys }))),
    ({ series: { labels }, keys }) => `${labels[keys.namespace]}/${labels[keys.pod]}`,
  );
  return new Map(
    [...named].map(([name, ofName]) => [
      name,
      highestAtEachTime(
        ofName.map(({ series }) => series),
        times,
      ),
    ]),
  );
}

function sum(amounts: readonly number[]): number {
  return amounts.reduce((total, bytes) => total + bytes, 0);
}

/** The highest value of all series at each time; undefined if there is none. */
export function highestAtEachTime(all: readonly Series[], times: readonly number[]): readonly Amount[] {
  const values = new Map<number, number>();
  for (const series of all) {
    for (const [i, time] of series.timesMs.entries()) {
      values.set(time, Math.max(values.get(time) ?? 0, series.values[i] ?? 0));
    }
  }
  return times.map((time) => values.get(time));
}
