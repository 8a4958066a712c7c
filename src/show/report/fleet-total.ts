/** The one figure that a report of several clusters starts with. */

import { fleetSummary } from '../answers/pools/fleet-summary.ts';
import { monthlyText } from './price.ts';
import type { Report } from './report.ts';
import { priceOfRequests } from './savings.ts';

/** Whether the report starts with the nodes of several clusters. */
export function isFleetReport({ filters, capacity = [] }: Report): boolean {
  return filters === undefined && capacity.length > 1;
}

/** Adds up the nodes that the clusters can give up. If the report prices requests instead, this has no price. */
export function fleetTotalText(report: Report): string | undefined {
  if (!isFleetReport(report)) return undefined;
  const { capacity = [], price } = report;
  const isPriced = price && priceOfRequests(report) === undefined;
  return fleetSummary(capacity, isPriced ? (bytes) => monthlyText(bytes, price) : undefined);
}
