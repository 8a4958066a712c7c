import { explainMessage } from '../answers/eviction-message.ts';
import { getNode, listNodes } from '../answers/nodes.ts';
import { getEviction, getNodeMemory, listEvictions } from '../answers/past.ts';
import { getPod } from '../answers/pod-explanation.ts';
import { getPodPeaks, listPods } from '../answers/pods.ts';
import { getProtection } from '../answers/protection.ts';
import { simulate } from '../answers/simulation.ts';
import { getStatus } from '../answers/status.ts';
import { listWorkloads } from '../answers/workloads.ts';
import type { Operation } from './routes/operation.ts';

/** Every route below `/api/v1`. */
export const operations: readonly Operation[] = [
  getStatus,
  listNodes,
  getNode,
  getNodeMemory,
  listPods,
  getPod,
  getPodPeaks,
  listWorkloads,
  getProtection,
  simulate,
  listEvictions,
  getEviction,
  explainMessage,
];
