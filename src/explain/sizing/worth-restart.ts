/**
 * Decides whether a new request is worth a restart.
 *
 * The recommended amount follows the peak, which differs from week to week. If every difference led to a patch, most patches
 * would undo the one before. A margin is there to be used, so a request stays until the peak comes close to it, or until much of
 * it is unused. docs/evidence.md has the measurements.
 */

import { mebibyte } from '../../base/foundation/byte-units.ts';
import { capOf, type ExceptedFacts, wasKilled } from './gate.ts';
import type { HourlyPeaks } from './hourly-peaks.ts';
import { largeRaiseOf, type RaiseFacts } from './large-raise.ts';

/** A request is raised once the peak is above this share of it. */
export const maxPeakShare = 0.9;
/** A request is lowered once it is more than this many times the new one. */
const maxSurplusFactor = 1.25;
/** A smaller cut is made if all replicas together free this share of a node's capacity, which is about what pods can request. */
const minNodeShare = 0.8;
const minChangeShare = 0.05;
const minChangeBytes = 64 * mebibyte;

interface RestartFacts extends ExceptedFacts {
  readonly replicas: number;
  readonly hourly?: Pick<HourlyPeaks, 'peakBytes'> | undefined;
  /** The capacity of the smallest node that runs one of the workload's pods. */
  readonly smallestNodeBytes?: number | undefined;
}

interface RequestChange {
  readonly fromBytes: number;
  readonly toBytes: number;
  readonly raisesLimit?: boolean;
  /** True for critical pods, which the kubelet doesn't evict for being over their request. */
  readonly isCritical?: boolean;
}

export function isWorthRestart(facts: RestartFacts, change: RequestChange): boolean {
  const { fromBytes, toBytes, raisesLimit, isCritical } = change;
  const { replicas, hourly, exception, smallestNodeBytes = Infinity } = facts;
  const peakBytes = hourly?.peakBytes ?? 0;
  const isRaise = toBytes > fromBytes;
  if (isRaise && peakBytes > fromBytes && !isCritical) return true;
  if (raisesLimit && wasKilled(facts)) return true;
  if (Math.abs(toBytes - fromBytes) < Math.max(minChangeBytes, fromBytes * minChangeShare)) return false;
  if (isRaise) {
    const isBelowFloor = fromBytes < (exception?.floorBytes ?? 0);
    return peakBytes > fromBytes * maxPeakShare || wasKilled(facts) || isBelowFloor;
  }
  const isAboveCap = fromBytes > (capOf(facts) ?? Infinity);
  const freesNode = replicas * (fromBytes - toBytes) >= smallestNodeBytes * minNodeShare;
  return fromBytes > toBytes * maxSurplusFactor || freesNode || isAboveCap;
}

/** Returns the raise for a workload that no plan has judged, if one is due. Only a plan can tell whether a cut is safe. */
export function dueRaiseBytes(facts: RestartFacts & RaiseFacts): number | undefined {
  if (largeRaiseOf(facts) !== undefined) return undefined;
  const { requestBytes: fromBytes = 0, recommendedRequestBytes: toBytes = 0 } = facts;
  return toBytes > fromBytes && isWorthRestart(facts, { fromBytes, toBytes }) ? toBytes : undefined;
}
