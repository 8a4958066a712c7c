/** The extras that read the weeks before the window. A lower request and an offer of nodes each wait for theirs. */

import { needsEarlierWeeks, withLookBack } from '../../plan/review/earlier-evidence.ts';
import { joinKey } from '../../rank/cluster/names/keys.ts';
import type { Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { ownerTextLookup, workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { LookBack } from '../../rank/cluster/workloads/workload-figures.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import { type LookedBack, nothingLookedBack } from '../../rank/ledger/looked-back.ts';
import type { PoolDay } from '../../rank/ledger/pool-days.ts';
import { clustersIn } from '../../rank/ranking/ranked-node.ts';
import { mapWorkloads, type Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { usageSourceOf } from '../ledger/reading.ts';
import { readPoolDays } from '../look-back/pools.ts';
import { readLookBacks } from '../look-back/workloads.ts';
import { poolNames, poolWeek } from './pool-facts.ts';
import { sizing } from './sizing.ts';
import type { CoreFacts, SnapshotExtra } from './snapshot-extra.ts';

const keyOf = ({ workload }: WorkloadSummary): string => workloadKeyText(workload);

interface LookBacks {
  readonly results: ReadonlyMap<string, LookBack>;
  readonly clusters: string;
}

const clusterText = ({ nodes }: Snapshot): string => clustersIn(nodes).join();

export const lookBack: SnapshotExtra<
  LookBacks,
  Pick<CoreFacts, 'lookedBack' | 'ledger' | 'phase'>,
  LookedBack['workloads']
> = {
  name: 'look_back',
  subject: 'workloads',
  what: 'the earlier weeks of workloads',
  cost: 'No request or limit is lowered. If the store refuses queries that old, shorten --review.look-back.',
  keptMinutes: 60,
  needs: [sizing],
  interval: every(
    60,
    'Earlier weeks of the workloads that may get a lower request, run seldom, or are killed at their limit; all weeks again once a day',
    'another workload needs them, or the clusters change',
  ),
  createMemory: (_client, { lookedBack = nothingLookedBack() }) => lookedBack.workloads,
  isTriggered: ({ snapshot }, { results, clusters }) =>
    clusters !== clusterText(snapshot) ||
    snapshot.workloads.some((one) => needsEarlierWeeks(one) && !results.has(keyOf(one))),
  run(question, { snapshot, ledger, phase }, { memory: known }) {
    const { workloads, nodes, inputs, windowSeconds, lookBackSeconds = windowSeconds } = snapshot;
    const clusters = clusterText(snapshot);
    return readLookBacks(workloads, {
      ...question,
      usage: usageSourceOf({ usageMetric: inputs.find(({ id }) => id === 'pod_usage')?.source }),
      windowMs: 1000 * windowSeconds,
      lookBackMs: 1000 * lookBackSeconds,
      clusters: clustersIn(nodes),
      podsOf: podLookup(nodes),
      isService: phase !== undefined,
      ledger,
      known,
    }).then((found) => ({
      results: new Map(found.entries().map(([summary, result]) => [keyOf(summary), result])),
      clusters,
    }));
  },
  apply: (snapshot, { results }) =>
    mapWorkloads(snapshot, (summary) => {
      const result = needsEarlierWeeks(summary) && results.get(keyOf(summary));
      return result ? withLookBack(summary, result, { margin: snapshot.requestMargin }) : summary;
    }),
};

function podLookup(nodes: Snapshot['nodes']): (workload: WorkloadKey) => readonly Pod[] {
  const pods = Map.groupBy(
    nodes.flatMap((node) => node.pods.map(({ pod }) => pod)),
    ownerTextLookup(),
  );
  return (workload) => pods.get(workloadKeyText(workload)) ?? [];
}

/** Only a fixed pool with more than two nodes can give one up. */
function mayOfferNodes({ nodes, poolWeek: week }: Snapshot): boolean {
  const fixed = nodes.flatMap(({ node: { cluster, name } }) => {
    const pool = week?.poolOfNode.get(joinKey(cluster, name));
    return pool === undefined || week?.pools.get(cluster ?? '')?.get(pool)?.scales
      ? []
      : joinKey(cluster, pool);
  });
  return [...Map.groupBy(fixed, (pool) => pool).values()].some(({ length }) => length > 2);
}

export const poolLookBack: SnapshotExtra<
  readonly PoolDay[],
  Pick<CoreFacts, 'lookedBack' | 'phase'>,
  LookedBack['pools']
> = {
  name: 'pool_look_back',
  what: 'the earlier weeks of pools',
  cost: 'No node is offered for removal.',
  keptMinutes: 60,
  needs: [poolNames, poolWeek],
  interval: every(60, 'Earlier weeks of pools, if one may give up nodes; all weeks again once a day'),
  createMemory: (_client, { lookedBack = nothingLookedBack() }) => lookedBack.pools,
  isReady: ({ snapshot }) => mayOfferNodes(snapshot),
  run(question, { snapshot, runner, phase }, { memory: known }) {
    const { nodes, windowSeconds, lookBackSeconds = windowSeconds } = snapshot;
    return readPoolDays({
      ...question,
      windowMs: 1000 * windowSeconds,
      lookBackMs: 1000 * lookBackSeconds,
      clusters: clustersIn(nodes),
      nodes: nodes.length,
      traits: runner.resultOf(poolNames)?.traits ?? new Map(),
      known,
      isService: phase !== undefined,
    });
  },
  apply: (snapshot, poolDays) => ({ ...snapshot, poolDays }),
  applyMissing: (snapshot) => ({ ...snapshot, poolDays: 'unread' }),
};
