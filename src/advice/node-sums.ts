/** Divides the memory of a node among its pods and the rest, minute by minute. */
import { groupBy } from '../foundation/maps.ts';
import type { NodeHour } from '../inputs/node-hour.ts';
import { subtract } from '../kubelet/headroom.ts';
import type { Series } from '../prometheus/client.ts';

/** Undefined is unknown. */
export type Amount = number | undefined;

export interface NodeTotals {
  readonly nodeBytes: Amount;
  readonly podsBytes: Amount;
  readonly outsideBytes: Amount;
}

/** Each list has one entry per time. */
export interface NodeSums {
  /** By `namespace/name`, also for pods that have ended since. */
  readonly ofPods: ReadonlyMap<string, readonly Amount[]>;
  readonly totals: readonly NodeTotals[];
}

/** @param hasPods if so, a time without any sample of a pod has an unknown sum, not 0. */
export function sumUpNode(hours: readonly NodeHour[], times: readonly number[], hasPods: boolean): NodeSums {
  const seriesOfPods = groupBy(
    hours.flatMap(({ pods, keys }) => pods.map((series) => ({ series, keys }))),
    ({ series: { labels }, keys }) => `${labels[keys.namespace]}/${labels[keys.pod]}`,
  );
  const ofPods = new Map(
    [...seriesOfPods].map(([name, own]) => [
      name,
      highest(
        own.map(({ series }) => series),
        times,
      ),
    ]),
  );
  const used = highest(
    hours.flatMap(({ node }) => node),
    times,
  );
  const together = highest(
    hours.flatMap(({ allPods }) => allPods),
    times,
  );
  const each = [...ofPods.values()];
  const totals = times.map((_time, i): NodeTotals => {
    const nodeBytes = used[i];
    const sampled = each.flatMap((values) => values[i] ?? []);
    const podsBytes = together[i] ?? (hasPods && sampled.length === 0 ? undefined : sum(sampled));
    const restBytes = subtract(nodeBytes, podsBytes);
    // The sample of the node may still include pods that have just ended.
    const ended = each.filter((values) => values[i] === undefined).map((values) => values[i - 1] ?? 0);
    const doubtBytes = together[i] === undefined ? sum(ended) : 0;
    // The two are measured at different times, so the pods can seem to use more than the node.
    const isKnown = restBytes !== undefined && restBytes * toleratedDoubt >= doubtBytes;
    return { nodeBytes, podsBytes, outsideBytes: isKnown ? restBytes : undefined };
  });
  return { ofPods, totals };
}

/** The share of the memory outside pods that may belong to pods. */
const toleratedDoubt = 0.1;

function sum(amounts: readonly number[]): number {
  return amounts.reduce((total, bytes) => total + bytes, 0);
}

/** The highest value of all series at each time; undefined if there is none. */
export function highest(all: readonly Series[], times: readonly number[]): readonly Amount[] {
  const values = new Map<number, number>();
  for (const series of all) {
    for (const [i, time] of series.timesMs.entries()) {
      values.set(time, Math.max(values.get(time) ?? 0, series.values[i] ?? 0));
    }
  }
  return times.map((time) => values.get(time));
}
