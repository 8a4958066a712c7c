import { mebibyte } from '../../base/foundation/byte-units.ts';
import { quantityToNumber } from '../../base/foundation/quantity.ts';
import type { ContainerSpec } from '../../base/kubelet/pod-spec.ts';

export function memoryOf(list: ContainerSpec['requests']): number | undefined {
  return list?.memory === undefined ? undefined : quantityToNumber(list.memory);
}

/** A quantity such as 1.1Gi is no whole number of bytes, and some versions of kube-state-metrics round it up. */
export function isSameAmount(bytes: number, otherBytes: number): boolean {
  return Math.abs(bytes - otherBytes) < 1024;
}

export function roundUp(bytes: number): number {
  return Math.ceil(bytes / mebibyte) * mebibyte;
}

export function roundDown(bytes: number): number {
  return Math.floor(bytes / mebibyte) * mebibyte;
}

/** The smallest request that is recommended. The container runtime alone uses part of it. */
export const MINIMUM_REQUEST_BYTES = 16 * mebibyte;
