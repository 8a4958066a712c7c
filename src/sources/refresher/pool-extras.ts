/** The extras behind the capacity of pools. */
import { finishInBackground } from '../../foundation/background.ts';
import type { Question } from '../../inputs/queries/ask-in-parts.ts';
import type { Extras } from '../../inputs/refresh/extras.ts';
import { capacityInSteps, type PoolFacts } from '../../placement/capacity.ts';
import { areRestrictionsRead } from '../../placement/spare-nodes.ts';
import { isHistoryKnown, type Snapshot } from '../../ranking/snapshot.ts';
import { createTraitReader } from '../pools/node-traits.ts';
import { createEvictionReader } from '../pools/pool-evictions.ts';
import { createWeekReader } from '../pools/pool-week.ts';
import { extentOf } from '../pools/slices.ts';

export interface PoolExtras {
  /** Needs no plan, so it can run while that is made. */
  read(snapshot: Snapshot, question: Question, extras: Extras): Promise<PoolFacts>;
  withCapacity(snapshot: Snapshot, facts: PoolFacts, question: Question, extras: Extras): Promise<Snapshot>;
}

/** Between two computations. This is five minutes for 150,000 pods. */
const pauseMsPerPod = 2;

export function createPoolExtras(): PoolExtras {
  const [readTraits, readWeek, readEvictions] = [
    createTraitReader(),
    createWeekReader(),
    createEvictionReader(),
  ];
  let last:
    | { readonly capacity: Snapshot['capacity']; readonly atMs: number; readonly known: string }
    | undefined;
  return {
    async read(snapshot, question, extras) {
      const traits = await extras.run('pool_names', question, (own) => readTraits(snapshot, own));
      // The store reads the history of pods first.
      const [week, evictions] =
        traits && isHistoryKnown(snapshot)
          ? await Promise.all([
              extras.run('pool_week', question, (own) => readWeek(extentOf(snapshot), traits, own)),
              extras.run('pool_evictions', question, (own) => readEvictions(extentOf(snapshot), own)),
            ])
          : [];
      return { traits, week, evictions };
    },
    async withCapacity(snapshot, { traits, week, evictions }, question, extras) {
      const { nodes, plan, evaluatedAtMs: atMs } = snapshot;
      const capacity = await extras.run('pools', question, async () => {
        const known = [
          traits,
          week,
          evictions,
          plan,
          nodes[0]?.scheduling,
          areRestrictionsRead(snapshot.inputs),
        ]
          .map(Boolean)
          .join();
        const pauseMs = pauseMsPerPod * extentOf(snapshot).pods;
        if (last?.known !== known || Math.abs(atMs - last.atMs) >= pauseMs)
          last = {
            capacity: await finishInBackground(capacityInSteps(snapshot, { traits, week, evictions })),
            atMs,
            known,
          };
        return last.capacity;
      });
      // Other names would start other series.
      return { ...snapshot, capacity: traits ? capacity : capacity?.map((one) => ({ ...one, pools: [] })) };
    },
  };
}
