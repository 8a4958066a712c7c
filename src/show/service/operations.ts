import { listDangers } from './routes/dangers.ts';
import { explainMessage } from './routes/eviction-message.ts';
import { listKills } from './routes/kills.ts';
import { getNodeDisk } from './routes/node-disk.ts';
import { getNode, listNodes } from './routes/nodes.ts';
import type { Operation } from './routes/operation.ts';
import { getEviction, getNodeMemory, listEvictions } from './routes/past.ts';
import { getPod } from './routes/pod-explanation.ts';
import { getPodPeaks, listPods } from './routes/pods.ts';
import { listPools } from './routes/pools.ts';
import { getProtection } from './routes/protection.ts';
import { search } from './routes/search.ts';
import { listShards } from './routes/shards.ts';
import { simulate } from './routes/simulation.ts';
import { getStatus } from './routes/status.ts';
import {
  getPeaksOfWorkload,
  getWorkloadPeaks,
  listWorkloadRatios,
  listWorkloads,
} from './routes/workloads.ts';

/** Every route below `/api/v1`. */
export const operations: readonly Operation[] = [
  getStatus,
  listDangers,
  search,
  listNodes,
  getNode,
  getNodeMemory,
  getNodeDisk,
  listPools,
  listPods,
  getPod,
  getPodPeaks,
  getWorkloadPeaks,
  listWorkloads,
  getPeaksOfWorkload,
  listWorkloadRatios,
  getProtection,
  simulate,
  listEvictions,
  listKills,
  getEviction,
  explainMessage,
  listShards,
];
