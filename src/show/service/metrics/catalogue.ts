import {
  countdownGauges,
  evictionGauges,
  killCounters,
  killGauges,
  progressGauges,
  waitGauges,
} from './alert-gauges.ts';
import { capacityGauges, namespaceGauges } from './capacity-gauges.ts';
import { totalGauges } from './cluster-gauges.ts';
import { compactGauges } from './compact-gauges.ts';
import { containerGauges } from './container-gauges.ts';
import { dangerListGauges } from './danger-list-gauges.ts';
import { excessGauges, readinessGauges } from './excess-gauges.ts';
import { kernelGauges } from './kernel-gauges.ts';
import { nodeGauges } from './node-gauges.ts';
import { overviewGauges } from './overview-gauges.ts';
import { planGauges } from './plan-gauges.ts';
import { podGauges } from './pod-gauges.ts';
import { savingGauges } from './saving-gauges.ts';
import { servedClusterGauges, serviceEvents, serviceGauges } from './service-families.ts';
import { clusterSumGauges, workloadSumGauges } from './sum-gauges.ts';
import { podTeamGauges, workloadTeamGauges } from './team-gauges.ts';
import { nodeDangerGauges, podDangerGauges } from './threat-gauges.ts';
import { standingGauges, workloadGauges } from './workload-gauges.ts';

export type { MetricFamily } from './gauge.ts';

/** The metrics about pods, nodes and workloads, which `--metrics.disable` can omit. */
export const snapshotGauges = {
  ...podGauges,
  ...kernelGauges,
  ...containerGauges,
  ...countdownGauges,
  ...podDangerGauges,
  ...dangerListGauges,
  ...nodeDangerGauges,
  ...nodeGauges,
  ...waitGauges,
  ...evictionGauges,
  ...workloadGauges,
  ...standingGauges,
  ...planGauges,
  ...savingGauges,
  ...excessGauges,
  ...readinessGauges,
  ...workloadTeamGauges,
  ...podTeamGauges,
  ...killGauges,
  ...killCounters,
  ...capacityGauges,
  ...namespaceGauges,
  ...workloadSumGauges,
  ...clusterSumGauges,
  ...overviewGauges,
  ...totalGauges,
  ...progressGauges,
  ...compactGauges,
} as const;

/** Every exported metric, one row each. Alerts, dashboards and docs take the names from here. */
export const metrics = {
  ...snapshotGauges,
  ...servedClusterGauges,
  ...serviceGauges,
  ...serviceEvents,
} as const;
