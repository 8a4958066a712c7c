import type { DiskThreshold } from '../../base/config/disk-settings.ts';
import { DISK_AND_PID_SIGNALS, switchedOff } from '../../base/kubelet/threshold.ts';
import type { Node } from '../cluster/nodes/cluster.ts';
import type { DiskAndPidLimits } from './disk-and-pid-thresholds.ts';

/**
 * What --kubelet.disk-threshold says about a node. As in `evictionHard`, disk signals that are left out are off. The first
 * entry that names the node takes precedence over one for all nodes.
 */
export function givenDiskLimits(
  { cluster, name }: Pick<Node, 'cluster' | 'name'>,
  setting: readonly DiskThreshold[] = [],
): DiskAndPidLimits {
  const given = [
    ...setting.filter(({ nodes }) => nodes?.test(name) || nodes?.test(`${cluster}/${name}`)),
    ...setting.filter(({ nodes }) => nodes === undefined).reverse(),
  ];
  if (given.length === 0) return {};
  const entries = DISK_AND_PID_SIGNALS.filter((signal) => signal !== 'pid.available').map(
    (signal) => [signal, given.find((one) => one.signal === signal)?.value ?? switchedOff] as const,
  );
  return { diskAndPids: Object.fromEntries(entries), diskAndPidSource: 'setting' };
}
