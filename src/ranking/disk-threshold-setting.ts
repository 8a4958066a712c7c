import type { Node } from '../cluster/cluster.ts';
import type { DiskThreshold } from '../config/disk-settings.ts';
import { PRESSURE_SIGNALS, switchedOff } from '../kubelet/threshold.ts';
import type { PressureLimits } from './pressure-thresholds.ts';

/**
 * What --kubelet.disk-threshold says about a node. As in `evictionHard`, disk signals that are left out are off. The first
 * entry that names the node takes precedence over one for all nodes.
 */
export function givenDiskLimits(
  { cluster, name }: Pick<Node, 'cluster' | 'name'>,
  setting: readonly DiskThreshold[] = [],
): PressureLimits {
  const given = [
    ...setting.filter(({ nodes }) => nodes?.test(name) || nodes?.test(`${cluster}/${name}`)),
    ...setting.filter(({ nodes }) => nodes === undefined).reverse(),
  ];
  if (given.length === 0) return {};
  const entries = PRESSURE_SIGNALS.filter((signal) => signal !== 'pid.available').map(
    (signal) => [signal, given.find((one) => one.signal === signal)?.value ?? switchedOff] as const,
  );
  return { pressure: Object.fromEntries(entries), pressureSource: 'setting' };
}
