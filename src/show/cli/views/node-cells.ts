/** What the list of nodes says about disk and process IDs. */

import { isDiskOrPidSignal } from '../../../base/kubelet/threshold.ts';
import type { NodeRow } from '../../answers/nodes/nodes.ts';
import { amountCell } from './signal-cells.ts';

interface DiskOrPidCells {
  readonly headroom: string;
  readonly nextPod: string;
  readonly limitedBy: string;
}

/** Undefined if the row is about memory. */
export function diskOrPidCells({ signal, signals, nextPod }: NodeRow): DiskOrPidCells | undefined {
  if (!isDiskOrPidSignal(signal)) return undefined;
  const row = signals.find((one) => one.signal === signal);
  const noPod = row?.threshold === 0 ? '- (no threshold)' : '-';
  const assumed = row?.thresholdSource === 'default' ? ' (assumed)' : '';
  return {
    headroom: amountCell(row?.softHeadroom ?? row?.headroom ?? null, signal),
    nextPod: nextPod === null ? noPod : `${nextPod.namespace}/${nextPod.pod}`,
    limitedBy: `${signal}${row?.softHeadroom === undefined ? assumed : ' (soft)'}`,
  };
}
