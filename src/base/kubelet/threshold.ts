/** Eviction signals and thresholds (pkg/kubelet/eviction/api/types.go, helpers.go), with the kubelet's error messages. */
import { readAmount } from '../foundation/amount.ts';
import { describeError, EvictrankError, UsageError } from '../foundation/errors.ts';
import { parseGoDuration, parseGoFloat32 } from '../foundation/go-syntax.ts';
import {
  formatQuantity,
  parseQuantity,
  type Quantity,
  quantityOfBytes,
  quantityToNumber,
} from '../foundation/quantity.ts';
import { CURRENT_RULES, type KubeletRules } from './kubelet-version.ts';

/** The name in messages, events and annotations, and the resource whose request is compared. */
export type StarvedResource = 'memory' | 'ephemeral-storage' | 'inodes' | 'pids';

export const SIGNALS = {
  'memory.available': { resource: 'memory' },
  // Copied from the hard memory.available threshold if node allocatable is enforced for pods.
  'allocatableMemory.available': { resource: 'memory' },
  'nodefs.available': { resource: 'ephemeral-storage' },
  'nodefs.inodesFree': { resource: 'inodes' },
  'imagefs.available': { resource: 'ephemeral-storage' },
  'imagefs.inodesFree': { resource: 'inodes' },
  // Since 1.29. Always has the thresholds of nodefs or imagefs, regardless of the configuration.
  'containerfs.available': { resource: 'ephemeral-storage' },
  'containerfs.inodesFree': { resource: 'inodes' },
  'pid.available': { resource: 'pids' },
} as const satisfies Record<string, { readonly resource: StarvedResource }>;

export type Signal = keyof typeof SIGNALS;

export function isSignal(name: string): name is Signal {
  return Object.hasOwn(SIGNALS, name);
}

/** The signals behind DiskPressure and PIDPressure: all but those of memory. */
export type DiskOrPidSignal = Exclude<Signal, 'memory.available' | 'allocatableMemory.available'>;

export function isDiskOrPidSignal(name: string): name is DiskOrPidSignal {
  return isSignal(name) && SIGNALS[name].resource !== 'memory';
}

export const DISK_AND_PID_SIGNALS: readonly DiskOrPidSignal[] =
  Object.keys(SIGNALS).filter(isDiskOrPidSignal);

/** A quantity, or a fraction of the capacity: a float32 as in the kubelet, so 10% is 0.10000000149011612. */
export type ThresholdValue = { readonly quantity: Quantity } | { readonly percentage: number };

/** A threshold that is never met. */
export const switchedOff: ThresholdValue = { quantity: quantityOfBytes(0) };

export interface Threshold {
  readonly signal: Signal;
  /** '' = never met: allocatableMemory.available on Kubernetes 1.20. */
  readonly operator: 'LessThan' | '';
  readonly value: ThresholdValue;
  /** 0 = hard, even if it was configured as a soft threshold. */
  readonly gracePeriodMs: number;
  readonly minimumReclaim: ThresholdValue | undefined;
}

export function isHardThreshold({ gracePeriodMs }: Threshold): boolean {
  return gracePeriodMs === 0;
}

/** The minimum that must be available (`GetThresholdQuantity`). */
export function thresholdQuantity(value: ThresholdValue, capacity: number): Quantity {
  if ('quantity' in value) return value.quantity;
  const share = Math.trunc(capacity * value.percentage);
  // The kubelet accepts `NaN%` and `Inf%`. On amd64, they become the lowest int64, which is never met.
  return quantityOfBytes(Math.abs(share) < 2 ** 63 ? share : -(2 ** 63));
}

/** `DefaultEvictionHard` on Linux (pkg/kubelet/eviction/defaults_linux.go) of the newest version. */
export const DEFAULT_EVICTION_HARD = {
  'memory.available': '100Mi',
  'nodefs.available': '10%',
  'nodefs.inodesFree': '5%',
  'imagefs.available': '15%',
  'imagefs.inodesFree': '5%',
} as const satisfies Partial<Record<Signal, string>>;

class ThresholdConfigError extends EvictrankError {
  override readonly name = 'ThresholdConfigError';
}

/**
 * Parses one threshold. It is hard until a grace period is set; undefined if the value disables it.
 * @param rules of the kubelet that uses it.
 */
export function parseThresholdStatement(
  signalName: string,
  value: string,
  rules: KubeletRules = CURRENT_RULES,
): Threshold | undefined {
  const signal = parseSignal(signalName);
  // Only these exact spellings disable a threshold. `0.0%` is a threshold that is never met.
  if (value === '0%' || value === '100%') return undefined;
  const isWatched = signal !== 'allocatableMemory.available' || rules.watchesAllocatableThreshold;
  return {
    signal,
    operator: isWatched ? 'LessThan' : '',
    value: value.endsWith('%') ? parseShare(signal, value, rules) : parseAmount(signal, value),
    gracePeriodMs: 0,
    minimumReclaim: undefined,
  };
}

function parseShare(signal: Signal, value: string, { refusesOver100Percent }: KubeletRules): ThresholdValue {
  const percentage = parsePercentage(value);
  const refuse = (bound: string) =>
    new ThresholdConfigError(`eviction percentage threshold ${signal} must be ${bound}: ${value}`);
  if (percentage < 0) throw refuse('>= 0%');
  // Kubernetes 1.20 compares the fraction with 100 by mistake.
  if (percentage > (refusesOver100Percent ? 1 : 100)) throw refuse('<= 100%');
  return { percentage };
}

function parseAmount(signal: Signal, value: string): ThresholdValue {
  const quantity = parseQuantity(value);
  if (quantity.nanos > 0n) return { quantity };
  throw new ThresholdConfigError(
    `eviction threshold ${signal} must be positive: ${formatQuantity(quantity)}`,
  );
}

/** `10%` → 0.10000000149011612, a float32 (`parsePercentage`). More than one `%` at the end is allowed. */
function parsePercentage(text: string): number {
  // Adding 0 turns the negative zero of `-0%` into 0.
  return Math.fround(parseGoFloat32(text.replace(/%+$/, '')) / 100) + 0;
}

/** Parses the grace period of a soft threshold into milliseconds. */
export function parseGracePeriod(signalName: string, value: string): number {
  parseSignal(signalName);
  const gracePeriodMs = parseGoDuration(value);
  if (gracePeriodMs >= 0) return gracePeriodMs;
  throw new ThresholdConfigError(
    `invalid eviction grace period specified: ${value}, must be a positive value`,
  );
}

export function parseMinimumReclaim(signalName: string, value: string): ThresholdValue {
  const signal = parseSignal(signalName);
  if (value.endsWith('%')) {
    const percentage = parsePercentage(value);
    if (percentage <= 0) {
      throw new ThresholdConfigError(
        `eviction percentage minimum reclaim ${signal} must be positive: ${value}`,
      );
    }
    return { percentage };
  }
  const quantity = parseQuantity(value);
  if (quantity.nanos < 0n) {
    throw new ThresholdConfigError(`negative eviction minimum reclaim specified for ${signal}`);
  }
  return { quantity };
}

function parseSignal(name: string): Signal {
  if (isSignal(name)) return name;
  throw new ThresholdConfigError(`unsupported eviction signal ${name}`);
}

/**
 * Parses a hard threshold of memory.available from a user: `100Mi`, `5%` or `off`.
 * @param rules of the kubelet it is for; defaults to the newest.
 * @throws UsageError
 */
export function readThreshold(text: string, rules?: KubeletRules): ThresholdValue {
  if (text === 'off') return switchedOff;
  return readGiven(text, () => parseThresholdStatement('memory.available', text, rules)?.value);
}

/** Parses a user's `evictionMinimumReclaim` of memory.available: `0`, `500Mi` or `2%`. @throws UsageError */
export function readMinimumReclaim(text: string): ThresholdValue {
  return readGiven(text, () => parseMinimumReclaim('memory.available', text));
}

function readGiven(text: string, parse: () => ThresholdValue | undefined): ThresholdValue {
  if (/\d/.test(text) && !text.endsWith('%')) readAmount(text);
  let value: ThresholdValue | undefined;
  try {
    value = parse();
  } catch (cause) {
    if (cause instanceof ThresholdConfigError) {
      throw new UsageError(`"${text}" is rejected by the kubelet: ${describeError(cause)}`, { cause });
    }
    throw new UsageError(`"${text}" is not an amount of memory. Write it like 100Mi or 5%.`, { cause });
  }
  if (value === undefined) {
    throw new UsageError(
      `${text} disables the threshold, so no pod is ever evicted. If you mean that, write off.`,
    );
  }
  // The kubelet also accepts NaN and values outside of int64.
  const size = 'quantity' in value ? quantityToNumber(value.quantity) / 2 ** 63 : value.percentage / 100;
  if (Math.abs(size) <= 1) return value;
  throw new UsageError(`"${text}" is not a valid amount of memory`);
}
