/** The extras that the service adds to the core of each snapshot. Those that don't need each other run at the same time. */

import { restrictionScheduling } from '../../cluster/scheduling.ts';
import { optOutLabel } from '../../cluster/teams.ts';
import type { Config } from '../../config/options.ts';
import { type Extras, hasResult } from '../../inputs/refresh/extras.ts';
import { createTimer } from '../../inputs/refresh/schedule.ts';
import type { PodSpecs } from '../../kubernetes/pod-specs.ts';
import type { PrometheusClient } from '../../prometheus/client.ts';
import { withScheduling } from '../../ranking/kept-scheduling.ts';
import { clustersIn, isHistoryKnown, type Snapshot } from '../../ranking/snapshot.ts';
import { noSizes, withSizes } from '../../review/sized-snapshot.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import { createDiskHoursReader } from '../outlook/disk-cycles.ts';
import { createLimitScanner } from '../outlook/limit-scan.ts';
import { createNodeDaysCache } from '../outlook/node-days-cache.ts';
import { nodesWithOutlook } from '../outlook/node-outlook.ts';
import type { Core } from '../refresh.ts';
import { createLabelReader } from '../workloads/owner-labels.ts';
import { createTimeOverReader, withTimeOver } from '../workloads/time-over.ts';
import { createCpuReader } from './cpu-cache.ts';
import { createPlanner, withPlan } from './plan-cache.ts';
import { createPolicyReader } from './policies.ts';
import { createPoolExtras } from './pool-extras.ts';
import { createSizer } from './size-cache.ts';

export interface ExtraParts {
  readonly extras: Extras;
  readonly client: PrometheusClient;
  readonly podSpecs: PodSpecs | undefined;
  /** True until the first read of the peaks has ended. No alert needs the week of nodes, so that waits. */
  readonly isCoreReading: boolean;
}

export type SnapshotExtras = (core: Core, parts: ExtraParts) => Promise<Snapshot>;

/** How long one refresh may read past days of nodes. */
const nodeDaysMs = 2_000;

export function createSnapshotExtras({ windowMs, teamLabel }: Config, ledger: LedgerReader): SnapshotExtras {
  const nodeDays = createNodeDaysCache(windowMs, nodeDaysMs);
  const memory = {
    limitScanner: createLimitScanner(),
    waitsTimer: createTimer('waits'),
    readDiskHours: createDiskHoursReader(),
    silences: new Map(),
  };
  const size = createSizer(ledger);
  const [readCpu, readPolicies, makePlan] = [createCpuReader(), createPolicyReader(), createPlanner()];
  const readTimeOver = createTimeOverReader(ledger);
  const readTeams = teamLabel === undefined ? undefined : createLabelReader(teamLabel);
  const pools = createPoolExtras();
  const readOptOuts = createLabelReader(optOutLabel.key);

  return async (
    { snapshot: core, scope, findNode, initNeedBytes, witness },
    { extras, client, podSpecs, isCoreReading },
  ) => {
    const question = { client, scope, timeMs: core.evaluatedAtMs };
    const areWorkloadsKnown = (['owners', 'roles'] as const).every((name) =>
      hasResult(extras.states(), name),
    );
    const [nodes, sizes = noSizes, policies, cpu = restrictionScheduling, teams, optOuts] = await Promise.all(
      [
        nodesWithOutlook(
          core,
          { client, scope, findNode, memory, extras },
          isCoreReading ? undefined : nodeDays,
        ),
        extras.run('sizing', question, () => size({ snapshot: core, initNeedBytes }, areWorkloadsKnown)),
        extras.run('policies', question, (own) => readPolicies(own, witness, clustersIn(core.nodes))),
        extras.run('cpu', question, (own) => readCpu(core, own)),
        readTeams && extras.run('teams', question, (own) => readTeams(core, own)),
        extras.run('opt_outs', question, (own) => readOptOuts(core, own)),
      ],
    );
    const sized = withScheduling({ ...withSizes(core, sizes), nodes, teams, optOuts }, cpu);
    if (!isHistoryKnown(sized))
      return pools.withCapacity(sized, await pools.read(sized, question, extras), question, extras);
    const [plan, shares, facts] = await Promise.all([
      policies && extras.run('plan', question, () => makePlan(sized, { policies, podSpecs, ledger })),
      extras.run('time_over', question, (own) => readTimeOver(sized, own)),
      pools.read(sized, question, extras),
    ]);
    return pools.withCapacity(withPlan(withTimeOver(sized, shares), plan), facts, question, extras);
  };
}
