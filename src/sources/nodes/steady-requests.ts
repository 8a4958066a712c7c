/** Finds the pods whose requests never changed in a period, and sums them as `containerRequests` does. */

import type { Steps } from '../../base/foundation/steps.ts';
import { hourMs } from '../../base/foundation/time.ts';
import type { Labels, Sample, Series } from '../../base/prometheus/client.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import { hasInstant } from '../../rank/inputs/ledger/running-instants.ts';
import type { RequestPart } from '../../rank/inputs/pools/pool-queries.ts';
import type { HourlySeries } from '../../rank/inputs/queries/hours.ts';
import type { LabelKeys } from '../../rank/inputs/queries/scope.ts';

/** The answers to `listingsQuery`, `requestPartsQuery`, and the instants of `holdingPodsQuery`. */
interface PodAnswers {
  readonly listings: readonly Sample[];
  readonly parts: readonly Sample[];
  readonly holding: readonly HourlySeries[];
}

interface SteadyPod {
  readonly labels: Labels;
  /** By hour, the bits of the instants at which it held its requests. */
  readonly instants: ReadonlyMap<number, number>;
  /** By resource. */
  readonly requests: ReadonlyMap<string, number>;
}

/** Returns the steady pods, and the names of the others. No steady pod has such a name. */
export function* steadyRequests(
  { listings, parts, holding }: PodAnswers,
  keys: LabelKeys,
): Steps<{ steady: readonly SteadyPod[]; changed: readonly string[] }> {
  const podOf = ({ labels }: { labels: Labels }): string =>
    joinKey(clusterOf({ labels }, keys), labels[keys.namespace], labels[keys.pod], labels[keys.uid]);
  const nameOf = ({ labels }: { labels: Labels }): string => labels[keys.pod] ?? '';
  const [listingsOf, partsOf] = [Map.groupBy(listings, podOf), Map.groupBy(parts, podOf)];
  yield;
  const changed = new Set<string>();
  for (const [pod, own] of partsOf)
    if (!isSteady(own, listingsOf.get(pod) ?? [], keys)) changed.add(nameOf(own[0] as Sample));
  yield;
  const unchanged = holding.filter((pod) => !changed.has(nameOf(pod)));
  const onNodes = Map.groupBy(unchanged, (pod) => joinKey(podOf(pod), pod.labels[keys.node]));
  const steady = [...onNodes.values()].map((own) => {
    const { labels } = own[0] as HourlySeries;
    const instants = new Map<number, number>();
    for (const { hours, values } of own)
      for (const [i, hour] of hours.entries())
        instants.set(hour, (instants.get(hour) ?? 0) | (values[i] ?? 0));
    return { labels, instants, requests: requestsOn(labels, partsOf.get(podOf({ labels })) ?? [], keys) };
  });
  return { steady, changed: [...changed] };
}

const partOf = ({ labels }: Sample): RequestPart => labels.request_part as RequestPart;

/** Sums of the same values may differ by this share. */
const roundingError = 1e-11;

/** Whether each request had its highest value in every sample that lists the pod. */
function isSteady(parts: readonly Sample[], listings: readonly Sample[], keys: LabelKeys): boolean {
  const nodes = listings.filter(({ labels }) => labels[keys.node]).length;
  return parts.every((row) => {
    const [part, { [keys.node]: node, [keys.container]: container, resource }] = [partOf(row), row.labels];
    // Init containers name no node, and without uids, a name may have been on several.
    if (node === undefined && nodes > 1) return false;
    const samples = listings
      .filter(({ labels }) => node === undefined || labels[keys.node] === node)
      .reduce((sum, { value }) => sum + value, 0);
    if (part === 'sidecar_total') return row.value === samples;
    if (part.endsWith('_total')) return true;
    const total = parts.find(
      ({ labels }) =>
        labels.request_part === `${part}_total` &&
        labels.resource === resource &&
        labels[keys.node] === node &&
        labels[keys.container] === container,
    );
    const expected = row.value * samples;
    return samples > 0 && Math.abs((total?.value ?? Number.NaN) - expected) <= roundingError * expected;
  });
}

/** A pod holds the sum of its containers and sidecars, or the request of its largest init container. */
function requestsOn(pod: Labels, parts: readonly Sample[], keys: LabelKeys): Map<string, number> {
  const containerOf = ({ labels }: Sample): string | undefined => labels[keys.container];
  const sidecars = new Set(parts.filter((row) => partOf(row) === 'sidecar_total').map(containerOf));
  const own = parts.filter(
    (row) => partOf(row) === 'init' || (partOf(row) === 'main' && row.labels[keys.node] === pod[keys.node]),
  );
  const runsAlone = (row: Sample): boolean => partOf(row) === 'init' && !sidecars.has(containerOf(row));
  const requests = new Map([['pods', 1]]);
  for (const [resource, rows] of Map.groupBy(own, ({ labels }) => labels.resource ?? '')) {
    const together = rows.reduce((sum, row) => (runsAlone(row) ? sum : sum + row.value), 0);
    requests.set(resource, Math.max(together, ...rows.filter(runsAlone).map(({ value }) => value)));
  }
  return requests;
}

interface Moments {
  readonly startMs: number;
  readonly endMs: number;
  readonly stepMs: number;
}

/** Adds the steady pods to the sums of the others. */
export function* sumOnNodes(
  steady: readonly SteadyPod[],
  others: readonly Series[],
  { startMs, endMs, stepMs }: Moments,
  keys: LabelKeys,
): Steps<Series[]> {
  const timesMs = Array.from({ length: (endMs - startMs) / stepMs + 1 }, (_, i) => startMs + i * stepMs);
  const sums = new Map<string, { labels: Labels; values: (number | undefined)[] }>();
  const sumOf = (labels: Labels, resource: string): (number | undefined)[] =>
    sums.getOrInsertComputed(joinKey(clusterOf({ labels }, keys), labels[keys.node], resource), () => ({
      labels: { ...labels, resource },
      values: timesMs.map(() => undefined),
    })).values;
  function add(sum: (number | undefined)[], atMs: number, amount: number): void {
    const step = Math.round((atMs - startMs) / stepMs);
    if (step >= 0 && step < sum.length) sum[step] = (sum[step] ?? 0) + amount;
  }
  for (const { labels, timesMs: ownMs, values } of others) {
    const sum = sumOf(labels, labels.resource ?? '');
    for (const [i, atMs] of ownMs.entries()) add(sum, atMs, values[i] as number);
  }
  for (const [place, { labels, instants, requests }] of steady.entries()) {
    if (place % 100 === 0) yield;
    for (const [resource, amount] of requests) {
      const sum = sumOf(labels, resource);
      for (const [hour, bits] of instants)
        for (let atMs = hour * hourMs; atMs > (hour - 1) * hourMs; atMs -= stepMs)
          if (hasInstant(bits, atMs, stepMs)) add(sum, atMs, amount);
    }
  }
  return [...sums.values()].map(({ labels, values }) => ({
    labels,
    timesMs: timesMs.filter((_, step) => values[step] !== undefined),
    values: values.filter((value) => value !== undefined),
  }));
}
