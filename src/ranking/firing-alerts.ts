import type { PressureCondition } from '../kubelet/conditions.ts';

/** Alerts keep firing for a few minutes after their cause, and users can edit them. Their node is tight until they end. */
export const alertConditions = {
  EvictrankNodeUnderMemoryPressure: 'MemoryPressure',
  EvictrankNodeNearEviction: 'MemoryPressure',
  EvictrankNodeUnderDiskPressure: 'DiskPressure',
  EvictrankNodeNearDiskEviction: 'DiskPressure',
} as const satisfies Record<string, PressureCondition>;

export type NodeAlertName = keyof typeof alertConditions;

export const nodeAlertNames = Object.keys(alertConditions) as readonly NodeAlertName[];
