/** A review, with the other facts that its report shows. If a fact is missing, its part of the report is unknown or left out. */

import type { EvictionHistory } from '../../explain/incidents/evictions.ts';
import type { OwnerKills } from '../../explain/incidents/owner-kills.ts';
import type { ScopedReview } from '../../plan/review/choice.ts';
import type { ClusterCapacity } from '../../rank/cluster/pools/pool-figures.ts';
import { capacityRows } from '../answers/pools/pool-rows.ts';
import type { SummaryFacts } from '../answers/pools/pool-summary.ts';
import type { Clusters } from '../answers/pools/pools.ts';
import { monthlyText, type Price } from './price.ts';
import type { TradeOff } from './trade-off.ts';
import type { Trend } from './trend.ts';

export interface Report extends ScopedReview {
  readonly windowSeconds?: number | undefined;
  /** The context of kubectl that names the cluster. */
  readonly contextName?: string | undefined;
  /** The evictions of the whole cluster in the window. */
  readonly evictions?: EvictionHistory | undefined;
  readonly kills?: readonly OwnerKills[] | undefined;
  readonly capacity?: readonly ClusterCapacity[] | undefined;
  /** Each names a query for the evictions or the capacity that failed. */
  readonly failures?: readonly string[] | undefined;
  /** The label behind `teamOf`. */
  readonly teamLabel?: string | undefined;
  readonly price?: Price | undefined;
  readonly trend?: Trend | undefined;
  readonly tradeOff?: TradeOff | undefined;
}

/** Returns the pools that a report starts with. A filtered review has none, because it starts with its workloads. */
export function openingCapacity(report: Report): Clusters {
  const { filters, capacity = [], windowSeconds = 0 } = report;
  return filters === undefined ? capacityRows(capacity, windowSeconds, summaryFacts(report)) : [];
}

export function summaryFacts({ price, unchecked }: Report): SummaryFacts {
  return { priceText: price && ((bytes) => monthlyText(bytes, price)), unchecked };
}

/** Clusters with the same note share it. */
export function removalNotes(clusters: Clusters): readonly string[] {
  return [...new Set(clusters.flatMap(({ removalNote }) => removalNote ?? []))];
}

/** A part of the first screen. */
export interface Section {
  readonly title: string;
  readonly lines: readonly string[];
}
