/** `pods --sort-by`. As in `kubectl top`, amounts are sorted largest first; as in `kubectl get`, fields ascending. */

import { InvalidArgumentError, Option } from 'commander';
import { UsageError } from '../../../base/foundation/errors.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { signalDistance } from '../../../base/kubelet/distance.ts';
import { rankKey } from '../../../base/kubelet/place.ts';
import { judgePod, urgencyLookup } from '../../../explain/advice/threats/judge-pod.ts';
import { comparableDistance } from '../../../explain/advice/threats/threat.ts';
import { kernelRankLookup } from '../../../rank/ranking/kernel-order.ts';
import type { Basis, FoundPod, RankedPod } from '../../../rank/ranking/ranked-node.ts';
import { podOrders } from '../../answers/pods/pods.ts';
import type { PlaceRow } from '../../answers/signals/disk-and-pids.ts';
import { podDanger } from '../../answers/signals/nearest-threat.ts';
import type { AddedColumn } from '../views/ratio-table.ts';

export interface PodOrder {
  readonly ofMemory: (ranked: RankedPod, basis: Basis) => number | string | undefined;
  /** The value for disk and process IDs; undefined if only memory has this value. */
  readonly ofPlace?: (row: PlaceRow) => number | string | null;
  readonly isDescending?: boolean;
  readonly needsPeaks?: boolean;
  /** The table of ratios has its own order by ratio, which doesn't start with the pods without a request. */
  readonly isByRatio?: boolean;
  /** In the order for a disk or PID signal, only `-o wide` has the column. */
  readonly isWide?: boolean;
  /** What the table of ratios adds, to show the sorted values. */
  readonly column?: AddedColumn;
}

const amount = { isDescending: true, isWide: true } as const;

const orders = {
  distance: {
    column: 'distance',
    ofMemory: podOrders.distance,
    ofPlace: (row) => signalDistance(row).atLeast ?? null,
  },
  name: { ofMemory: podOrders.pod, ofPlace: (row) => `${row.namespace}/${row.pod}` },
  node: { column: 'node', ofMemory: podOrders.node, ofPlace: (row) => row.node },
  priority: { column: 'priority', ofMemory: podOrders.priority, ofPlace: (row) => row.priority },
  rank: { ofMemory: podOrders.rank, ofPlace: (row) => rankKey(row) ?? null },
  used: { column: 'used', ofMemory: podOrders.usage, ofPlace: (row) => row.usage, ...amount },
  request: { column: 'request', ofMemory: podOrders.request, ofPlace: (row) => row.request, ...amount },
  qos: { ofMemory: podOrders.qos_class },
  group: { ofMemory: podOrders.group },
  peak: { column: 'peak', ofMemory: podOrders.peak, ...amount, needsPeaks: true },
  ratio: { ofMemory: podOrders.peak_request_ratio, ...amount, needsPeaks: true, isByRatio: true },
  'time-over': { column: 'hoursOver', ofMemory: podOrders.time_over_request, ...amount, needsPeaks: true },
  'peak-rank': { column: 'peakRank', ofMemory: podOrders.peak_rank, needsPeaks: true },
} satisfies Readonly<Record<string, PodOrder>>;

/** The values that `--sort-by` accepts. They include column titles, and the field paths that users know from kubectl. */
const spellings = new Map<string, PodOrder>([
  ...Object.entries(orders),
  ['pod', orders.name],
  ['usage', orders.used],
  ['peak/request', orders.ratio],
  ['memory', { column: 'used', ofMemory: podOrders.usage, ...amount }],
  ['metadata.name', { ofMemory: ({ pod }) => pod.name, ofPlace: (row) => row.pod }],
  ['metadata.namespace', orders.name],
  ['spec.nodeName', orders.node],
  ['spec.priority', orders.priority],
  ['status.qosClass', orders.qos],
]);

export function sortOption(): Option {
  return new Option('--sort-by <COLUMN>', 'order of the pods; amounts largest first')
    .choices(Object.keys(orders))
    .argParser(readOrder);
}

function readOrder(text: string): PodOrder {
  const name = text.replace(/^\{(.*)\}$/, '$1').replace(/^\./, '');
  const order = spellings.get(name) ?? spellings.get(name.toLowerCase());
  if (order === undefined)
    throw new InvalidArgumentError(`Allowed choices are ${Object.keys(orders).join(', ')}.`);
  return order;
}

/** Of pods with equal values, the next to be evicted comes first. Unknown values come last. */
export function sortPods(pods: readonly FoundPod[], order: PodOrder | undefined): readonly FoundPod[] {
  const sorted = (some: readonly FoundPod[], by: PodOrder): FoundPod[] =>
    sortBy(some, ({ ranked }) => by.ofMemory(ranked, 'now'), by);
  const nextFirst = sorted(sorted(pods, orders.rank), orders.distance);
  return order === undefined ? nextFirst : sorted(nextFirst, order);
}

export function sortByKernel(pods: readonly FoundPod[]): readonly FoundPod[] {
  const kernelRankOf = kernelRankLookup();
  return sortBy(pods, ({ node, ranked }) => kernelRankOf(node, ranked.pod));
}

/** Sorts by time to impact, like the list of dangers. Rank and distance are those of each pod's nearest threat. */
export function sortByDanger(pods: readonly FoundPod[], order: PodOrder | undefined): readonly FoundPod[] {
  const urgencyOf = urgencyLookup([...new Set(pods.map(({ node }) => node))]);
  const byRank = (some: readonly FoundPod[]): FoundPod[] => sortBy(some, (found) => rankOfDanger(found));
  const nextFirst = sortBy(byRank(pods), ({ ranked }) => urgencyOf(ranked));
  if (order === undefined) return nextFirst;
  if (order === orders.distance) return sortBy(nextFirst, nearestDistance);
  if (order === orders.rank) return byRank(nextFirst);
  return sortBy(nextFirst, ({ ranked }) => order.ofMemory(ranked, 'now'), order);
}

/** A limit has no order, so its pod comes last. */
function rankOfDanger(found: FoundPod): number | undefined {
  const place = podDanger(found) ?? found.ranked.now;
  return place.rank === undefined ? undefined : rankKey(place);
}

function nearestDistance(found: FoundPod): number | undefined {
  const [threat] = judgePod(found);
  const isOther = threat !== undefined && threat.cause !== 'memory.available';
  return isOther ? comparableDistance(threat) : podOrders.distance(found.ranked);
}

/** `sortPods` for disk and process IDs. @throws UsageError if only memory has the value. */
export function sortPlaceRows(rows: readonly PlaceRow[], order: PodOrder | undefined): readonly PlaceRow[] {
  const nextFirst = sortBy(sortBy(rows, orders.rank.ofPlace), orders.distance.ofPlace);
  if (order === undefined) return nextFirst;
  if (order.ofPlace !== undefined) return sortBy(nextFirst, order.ofPlace, order);
  throw new UsageError('--sort-by: only memory has this column', {
    remedy: 'omit --signal, or use --sort-by used',
  });
}
