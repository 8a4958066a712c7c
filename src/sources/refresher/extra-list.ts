/**
 * Lists all extras. The service runs all of them, and a command runs only those that it needs. The reference
 * documentation prints this list.
 */

import { details, owners } from '../../rank/inputs/refresh/extra-inputs.ts';
import type { ExtraInfo } from '../../rank/inputs/refresh/extras.ts';
import { orphans } from '../../rank/inputs/refresh/pod-list.ts';
import { cpu } from '../extras/cpu.ts';
import { optOuts, teams } from '../extras/labels.ts';
import { lookBack, poolLookBack } from '../extras/look-back.ts';
import { namesakes } from '../extras/namesakes.ts';
import { nodeDays, waits } from '../extras/node-outlook.ts';
import { pageCacheWithLimits } from '../extras/page-cache.ts';
import { plan, previewPlan, workloadPlan } from '../extras/plan.ts';
import { policies } from '../extras/policies.ts';
import { poolNames, poolWeek, volumes } from '../extras/pool-facts.ts';
import { roles } from '../extras/sizing.ts';
import type { CoreFacts, SnapshotExtra } from '../extras/snapshot-extra.ts';
import { timeOver } from '../extras/time-over.ts';
import { todaysRequests } from '../extras/todays-requests.ts';
import { ledgerExtras } from '../ledger/history-at.ts';
import { poolEvictions, pools, removableNodes } from '../pools/capacity-extras.ts';
import { waitingPods } from '../pools/waiting-pods.ts';
import { basicExtras } from '../refresh-once.ts';
import { earlierAlerts } from './earlier-alerts.ts';
import { type AlertFacts, evictedRanks, evictions, shortages } from './recent-ends.ts';

const alertFacts: readonly SnapshotExtra[] = [
  lookBack,
  nodeDays,
  timeOver,
  pageCacheWithLimits,
  teams,
  optOuts,
  policies,
];

/** What the ratio alerts depend on, in addition to the basic extras. */
export const ratioAlertExtras: readonly SnapshotExtra[] = [
  ...alertFacts,
  namesakes,
  cpu,
  poolNames,
  poolWeek,
  todaysRequests,
  volumes,
  plan,
];

/**
 * The table of the alert preview advises no raise, so it skips the week's history of pools, which would cost
 * more than all its other queries.
 */
export const previewTableExtras: readonly SnapshotExtra[] = [...alertFacts, previewPlan];

/** What the advice for one workload depends on. */
export const adviceExtras: readonly SnapshotExtra[] = [
  lookBack,
  namesakes,
  timeOver,
  pageCacheWithLimits,
  policies,
  workloadPlan,
];

export const snapshotExtras: readonly SnapshotExtra[] = [
  ...basicExtras,
  ...ratioAlertExtras,
  waits,
  poolEvictions,
  waitingPods,
  poolLookBack,
  pools,
  removableNodes,
];

export const serviceExtras: readonly SnapshotExtra<unknown, CoreFacts & AlertFacts>[] = [
  ...snapshotExtras,
  evictions,
  evictedRanks,
  shortages,
  earlierAlerts,
];

/**
 * The first four extras run while the inputs are collected, because their results are joined into pods. The
 * ledger does the work of `ledgerExtras` itself.
 */
export const allExtras: readonly ExtraInfo[] = [
  owners,
  roles,
  orphans,
  details,
  ...ledgerExtras,
  ...serviceExtras,
];
