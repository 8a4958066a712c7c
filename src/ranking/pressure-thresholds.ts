/** Which thresholds of disk and process IDs apply to a node. */
import type { Node } from '../cluster/cluster.ts';
import type { Distribution } from '../cluster/platform.ts';
import type { NodePressure } from '../cluster/pressure-facts.ts';
import { thresholdAmount } from '../kubelet/headroom.ts';
import { DEFAULT_EVICTION_HARD, switchedOff, type ThresholdValue } from '../kubelet/threshold.ts';
import { hardPressureThresholds, type KubeletLimits } from '../kubernetes/kubelet-thresholds.ts';
import type { ThresholdSource } from './node-thresholds.ts';

export interface PressureLimits extends Pick<KubeletLimits, 'pressure'> {
  /** With `allocatable`, only nodefs.available is inferred, and the others are defaults. */
  readonly pressureSource?: ThresholdSource | undefined;
}

const onlyNodefs = hardPressureThresholds({ 'nodefs.available': '10%', 'nodefs.inodesFree': '5%' });

/** A distribution's `evictionHard` turns off the signals that it leaves out. docs/platforms.md has the sources. */
const defaultsOf: Readonly<Record<Distribution | 'kubelet', PressureLimits['pressure']>> = {
  kubelet: hardPressureThresholds(DEFAULT_EVICTION_HARD),
  eks: onlyNodefs,
  aks: onlyNodefs,
  k3s: hardPressureThresholds({ 'nodefs.available': '5%', 'imagefs.available': '5%' }),
};

/** The known thresholds; else the defaults of the node's distribution, corrected by what its status shows. */
export function pressureLimitsOf(node: Node, { pressure, pressureSource }: PressureLimits): PressureLimits {
  if (node.pressure === undefined || node.platform === 'virtual') return { pressure: undefined };
  if (pressure !== undefined) return { pressure, pressureSource: pressureSource ?? 'kubelet' };
  const defaults = defaultsOf[node.distribution ?? 'kubelet'];
  const inferred = inferNodefsThreshold(node.pressure);
  return inferred === undefined
    ? { pressure: defaults, pressureSource: 'default' }
    : { pressure: { ...defaults, 'nodefs.available': inferred }, pressureSource: 'allocatable' };
}

/**
 * The kubelet withholds its threshold and its reservations from the allocatable storage. If that is a whole percentage of
 * the capacity, with the kubelet's rounding error, it is the threshold alone.
 */
function inferNodefsThreshold({ withheldBytes, observations }: NodePressure): ThresholdValue | undefined {
  const capacity = observations['nodefs.available']?.capacity;
  if (withheldBytes === undefined || !capacity) return undefined;
  if (withheldBytes === 0) return switchedOff;
  const threshold = { percentage: Math.fround(Math.round((100 * withheldBytes) / capacity) / 100) };
  return thresholdAmount(threshold, capacity) === withheldBytes ? threshold : undefined;
}
