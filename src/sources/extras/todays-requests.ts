/**
 * Restates the week of each pool with today's memory requests. Without the cuts, a review would keep nodes for a week after its
 * own patches had freed them. Without the raises, it would offer nodes that the next busy time needs. A change counts for exactly
 * the pods that ran at each moment, in the pool where they ran.
 */
import { joinKey } from '../../cluster/keys.ts';
import { finishInBackground } from '../../foundation/background.ts';
import { valueAt } from '../../foundation/maps.ts';
import type { Steps } from '../../foundation/steps.ts';
import { hourMs } from '../../inputs/queries/hours.ts';
import { every } from '../../inputs/refresh/schedule.ts';
import type { ChangedRequest } from '../../ledger/changed-requests.ts';
import type { AddedRequests, PoolWeek } from '../../ledger/pool-week.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { type KnownPods, readEarlierPods } from '../nodes/earlier-pods.ts';
import { poolWeek } from './pool-facts.ts';
import type { SnapshotExtra } from './snapshot-extra.ts';

interface Restatement {
  readonly addedBytes: AddedRequests;
  /** The request that was counted for each `ChangedRequest`, by its key. */
  readonly countedBytes: ReadonlyMap<string, number>;
  readonly endMs: number;
}

export const todaysRequests: SnapshotExtra<Restatement, object, KnownPods> = {
  name: 'todays_requests',
  what: 'the pods whose request has changed',
  cost: 'The history of pools keeps the old requests. After a raise, no node is offered for removal.',
  keptMinutes: 60,
  needs: [poolWeek],
  interval: every(15, 'Pods whose request has changed', 'a request changes'),
  createMemory: () => new Map(),
  isReady: ({ snapshot }) => snapshot.poolWeek !== undefined,
  isTriggered({ snapshot }, { countedBytes, endMs }) {
    const changes = changesIn(snapshot);
    return (
      endMs !== snapshot.poolWeek?.endMs ||
      changes.length !== countedBytes.size ||
      changes.some(({ key, todayBytes }) => countedBytes.get(key) !== todayBytes)
    );
  },
  async run(question, { snapshot }, { memory: known }) {
    const changes = changesIn(snapshot);
    const week = snapshot.poolWeek as PoolWeek;
    await readEarlierPods(question, changes, week.sampling, known);
    return {
      addedBytes: await finishInBackground(sumByPool(changes, known, week)),
      countedBytes: new Map(changes.map(({ key, todayBytes }) => [key, todayBytes])),
      endMs: week.endMs,
    };
  },
  apply: withRestatement,
  applyMissing: withRestatement,
};

/** A run shares its past with its family, so each creator is listed once, with the highest request. */
function changesIn({ workloads, resting = [] }: Snapshot): readonly ChangedRequest[] {
  const changes = new Map<string, ChangedRequest>();
  for (const { changedRequests = [] } of [...workloads, ...resting])
    for (const change of changedRequests)
      if (change.todayBytes >= (changes.get(change.key)?.todayBytes ?? 0)) changes.set(change.key, change);
  return [...changes.values()];
}

/** The restatement may be missing, or older than a raise. */
function withRestatement(snapshot: Snapshot, restatement?: Restatement): Snapshot {
  if (snapshot.poolWeek === undefined) return snapshot;
  const lacksRaises = changesIn(snapshot).some(({ key, todayBytes, isRaise }) => {
    const countedBytes = restatement?.countedBytes.get(key);
    return countedBytes === undefined ? isRaise : countedBytes < todayBytes;
  });
  return {
    ...snapshot,
    poolWeek: { ...snapshot.poolWeek, addedBytes: restatement?.addedBytes, lacksRaises },
  };
}

function* sumByPool(
  changes: readonly ChangedRequest[],
  known: KnownPods,
  week: PoolWeek,
): Steps<AddedRequests> {
  const pools = new Map<string, Map<number, number>>();
  for (const { key, creator, todayBytes, lastCutHour } of changes) {
    yield;
    for (const { node, requestBytes, firstMs, lastMs } of known.get(key)?.spans ?? []) {
      const sums = valueAt(pools, joinKey(creator.cluster, week.poolOfNode.get(node)), () => new Map());
      const addedBytes = todayBytes - requestBytes;
      const untilMs = addedBytes > 0 ? lastMs : Math.min(lastMs, lastCutHour * hourMs);
      for (let atMs = firstMs; atMs <= untilMs; atMs += week.sampling.requestsMs)
        sums.set(atMs, (sums.get(atMs) ?? 0) + addedBytes);
    }
  }
  return pools;
}
