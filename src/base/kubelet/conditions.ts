/** The node conditions that thresholds cause (`signalToNodeCondition` in pkg/kubelet/eviction/helpers.go). */
import { SIGNALS, type Signal, type StarvedResource } from './threshold.ts';

export const PRESSURE_CONDITIONS = ['MemoryPressure', 'DiskPressure', 'PIDPressure'] as const;
export type PressureCondition = (typeof PRESSURE_CONDITIONS)[number];

const CONDITIONS: Readonly<Record<StarvedResource, PressureCondition>> = {
  memory: 'MemoryPressure',
  'ephemeral-storage': 'DiskPressure',
  inodes: 'DiskPressure',
  pids: 'PIDPressure',
};

export function conditionOf(signal: Signal): PressureCondition {
  return CONDITIONS[SIGNALS[signal].resource];
}
