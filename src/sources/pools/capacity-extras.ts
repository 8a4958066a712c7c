/** The extras that compute the capacity of pools from their facts and the plan. */

import { finishInBackground } from '../../base/foundation/background.ts';
import { capacityInSteps, type NodeEvictions } from '../../plan/placement/capacity.ts';
import { isCordoned } from '../../plan/placement/node-pools.ts';
import { type Removals, removalsInSteps, withRemovals } from '../../plan/placement/removable-nodes.ts';
import type { ClusterCapacity } from '../../rank/cluster/pools/pool-figures.ts';
import { failureText } from '../../rank/cluster/problems/extra-problems.ts';
import { details } from '../../rank/inputs/refresh/extra-inputs.ts';
import type { ExtraRunner } from '../../rank/inputs/refresh/extra-runner.ts';
import { noAnswerYet } from '../../rank/inputs/refresh/extras.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { cpu } from '../extras/cpu.ts';
import { poolLookBack } from '../extras/look-back.ts';
import { nodeDays } from '../extras/node-outlook.ts';
import { plan } from '../extras/plan.ts';
import { canReadWeek, poolNames, poolWeek } from '../extras/pool-facts.ts';
import { sizing } from '../extras/sizing.ts';
import type { CoreFacts, SnapshotExtra } from '../extras/snapshot-extra.ts';
import { todaysRequests } from '../extras/todays-requests.ts';
import { createEvictionReader, type EvictionReader } from './pool-evictions.ts';
import { extentOf } from './slices.ts';
import { waitingPods } from './waiting-pods.ts';

export const poolEvictions: SnapshotExtra<readonly NodeEvictions[] | undefined, object, EvictionReader> = {
  name: 'pool_evictions',
  what: 'evictions in pools',
  cost: 'They are not counted.',
  keptMinutes: 120,
  needs: [poolNames, sizing],
  interval: every(60, 'New evictions in pools'),
  createMemory: createEvictionReader,
  isReady: canReadWeek,
  run: (question, { snapshot }, { memory: read }) => read(extentOf(snapshot), question),
};

/** A report passes in the evictions that it has already read. */
export interface KnownEvictions {
  readonly evictions?: readonly NodeEvictions[] | undefined;
}

/** Only the service computes pools before their history is read. */
function historyFailureOf(runner: ExtraRunner, isService: boolean): string | undefined {
  const names = [poolNames.name, poolWeek.name, todaysRequests.name];
  const failed = runner.states().find(({ name, error }) => names.includes(name) && error !== undefined);
  if (failed && failed.error !== noAnswerYet) return failureText(failed);
  const isLoading = failed !== undefined || (isService && runner.resultOf(poolWeek) === undefined);
  return isLoading ? 'The history of pools is still loading.' : undefined;
}

export const pools: SnapshotExtra<readonly ClusterCapacity[], KnownEvictions & Pick<CoreFacts, 'phase'>> = {
  name: 'pools',
  what: 'the capacity of pools',
  cost: 'Pools and spare nodes are unknown.',
  keptMinutes: 15,
  needs: [
    details,
    cpu,
    plan,
    poolNames,
    poolWeek,
    poolLookBack,
    todaysRequests,
    poolEvictions,
    nodeDays,
    waitingPods,
  ],
  isHeavy: true,
  cooldownMsPerPod: 18,
  async run(_question, { snapshot, runner, phase, evictions = runner.resultOf(poolEvictions) }) {
    const historyFailure = historyFailureOf(runner, phase !== undefined);
    const clusters = await finishInBackground(capacityInSteps(snapshot, evictions));
    const capacity = historyFailure ? clusters.map((cluster) => ({ ...cluster, historyFailure })) : clusters;
    // Without their traits, pools would get other names. The service then lists no pools, because new names would start new
    // series.
    return snapshot.poolTraits || phase === undefined
      ? capacity
      : capacity.map((cluster) => ({ ...cluster, pools: [] }));
  },
  apply: (snapshot, capacity) => ({ ...snapshot, capacity }),
};

interface RehearsedRemovals {
  readonly removals: Removals;
  readonly circumstances: string;
}

/**
 * Only these changes start a new rehearsal. Pods come and go all the time, but the rehearsal allows for that by using the busiest
 * time.
 */
function circumstancesOf({
  nodes,
  plan: entries,
  poolWeek: week,
  poolDays,
  waitingPods: waiting,
  constraints,
}: Snapshot): string {
  const states = nodes.map((ranked) => [ranked.node.name, isCordoned(ranked), ranked.node.notReady]);
  const requests = [...(entries?.values() ?? [])].reduce(
    (sum, { requestBytes = 0 }) => sum + requestBytes,
    0,
  );
  const volumes = constraints && [
    constraints.size,
    ...[...constraints.values()].map((ofCluster) => ofCluster.volumes.size),
  ];
  const restatement = [week?.lacksChanges, week?.lacksRaises, week?.addedBytes?.size, poolDays?.length];
  return [states, entries && requests, week?.endMs, restatement, waiting?.length, volumes].join();
}

export const removableNodes: SnapshotExtra<RehearsedRemovals, object> = {
  name: 'removable_nodes',
  what: 'removable nodes',
  cost: 'No node is offered for removal.',
  keptMinutes: 30,
  needs: [pools],
  interval: every(15, 'Removable nodes', 'a node or the plan changes'),
  isHeavy: true,
  cooldownMsPerPod: 60,
  isReady: ({ snapshot }) => snapshot.capacity !== undefined,
  isTriggered: ({ snapshot }, last) => last.circumstances !== circumstancesOf(snapshot),
  run: async (_question, { snapshot }) => ({
    circumstances: circumstancesOf(snapshot),
    removals: await finishInBackground(removalsInSteps(snapshot)),
  }),
  apply: (snapshot, { removals }) => ({
    ...snapshot,
    capacity: snapshot.capacity && withRemovals(snapshot.capacity, removals),
  }),
};
