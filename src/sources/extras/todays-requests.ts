/**
 * Restates the week of each pool with today's memory requests. Without the cuts, a review would keep nodes for a week after its
 * own patches had freed them. Without the raises, it would offer nodes that the next busy time needs. A change counts for exactly
 * the pods that ran at each moment, in the pool where they ran.
 */
import { joinKey } from '../../cluster/keys.ts';
import { finishInBackground } from '../../foundation/background.ts';
import { valueAt } from '../../foundation/maps.ts';
import { sortBy } from '../../foundation/sort.ts';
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
      changes.some((change) => countedBytes.get(change.key) !== commonBytes(change))
    );
  },
  async run(question, { snapshot }, { memory: known }) {
    const changes = changesIn(snapshot);
    const week = snapshot.poolWeek as PoolWeek;
    await readEarlierPods(question, changes, week.sampling, known);
    return {
      addedBytes: await finishInBackground(sumByPool(changes, known, week)),
      countedBytes: new Map(changes.map((change) => [change.key, commonBytes(change)])),
      endMs: week.endMs,
    };
  },
  apply: withRestatement,
  applyMissing: withRestatement,
};

/** Returns the request that every earlier pod is raised to. It rises when a slow rollout ends. */
function commonBytes({ todayBytes, unevenBytes }: ChangedRequest): number {
  return unevenBytes?.at(-1) ?? todayBytes;
}

/** A run shares its past with its family, so each creator is listed once, with the highest request. */
function changesIn({ workloads, scaledToZero = [] }: Snapshot): readonly ChangedRequest[] {
  const changes = new Map<string, ChangedRequest>();
  for (const { changedRequests = [] } of [...workloads, ...scaledToZero])
    for (const change of changedRequests)
      if (change.todayBytes >= (changes.get(change.key)?.todayBytes ?? 0)) changes.set(change.key, change);
  return [...changes.values()];
}

/** The restatement may be missing, or older than a raise. */
function withRestatement(snapshot: Snapshot, restatement?: Restatement): Snapshot {
  if (snapshot.poolWeek === undefined) return snapshot;
  const lacksRaises = changesIn(snapshot).some((change) => {
    const countedBytes = restatement?.countedBytes.get(change.key);
    return countedBytes === undefined ? change.isRaise : countedBytes < commonBytes(change);
  });
  return {
    ...snapshot,
    poolWeek: { ...snapshot.poolWeek, addedBytes: restatement?.addedBytes, lacksRaises },
  };
}

/** If today's pods differ, the largest pod of each moment is raised to the highest request, the next to the second, and so on. */
export function* sumByPool(
  changes: readonly ChangedRequest[],
  known: KnownPods,
  week: PoolWeek,
): Steps<AddedRequests> {
  const pools = new Map<string, Map<number, number>>();
  for (const { key, creator, todayBytes, unevenBytes, lastCutHour } of changes) {
    yield;
    const countedPods = new Map<number, number>();
    function nextRequestAt(atMs: number): number {
      if (unevenBytes === undefined) return todayBytes;
      const place = countedPods.get(atMs) ?? 0;
      countedPods.set(atMs, place + 1);
      return unevenBytes[place] ?? unevenBytes.at(-1) ?? todayBytes;
    }
    const spans = sortBy(known.get(key)?.spans ?? [], ({ requestBytes }) => -requestBytes);
    for (const { node, requestBytes, firstMs, lastMs } of spans) {
      const sums = valueAt(pools, joinKey(creator.cluster, week.poolOfNode.get(node)), () => new Map());
      for (let atMs = firstMs; atMs <= lastMs; atMs += week.sampling.requestsMs) {
        const raiseBytes = Math.max(0, nextRequestAt(atMs) - requestBytes);
        const cutBytes = atMs <= lastCutHour * hourMs ? Math.max(0, requestBytes - todayBytes) : 0;
        sums.set(atMs, (sums.get(atMs) ?? 0) + raiseBytes - cutBytes);
      }
    }
  }
  return pools;
}
