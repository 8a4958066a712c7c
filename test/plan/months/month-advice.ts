/** Runs the real sizing and look-back on a story. Ledgers and the search by name are filled as their readers would fill them. */

import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { hourAt, hourMs } from '../../../src/base/foundation/time.ts';
import { type History, noHistory } from '../../../src/explain/sizing/history.ts';
import type { SlotPeak } from '../../../src/explain/sizing/named-past.ts';
import { readLedger } from '../../../src/explain/sizing/workload-history.ts';
import { isWorthRestart } from '../../../src/explain/sizing/worth-restart.ts';
import { needsEarlierWeeks, withLookBack } from '../../../src/plan/review/earlier-evidence.ts';
import { sizesOf } from '../../../src/plan/review/sized-snapshot.ts';
import { workloadKeyText } from '../../../src/rank/cluster/workloads/workload.ts';
import { createLedger, lifeOf, noteTemplate, podsNamed } from '../../../src/rank/ledger/ledger.ts';
import { keyOfPod } from '../../../src/rank/ledger/pod-peaks.ts';
import { recordPeaks } from '../../../src/rank/ledger/record-peaks.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';
import { judgePasts } from '../../../src/sources/look-back/judge-pasts.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { plainScope } from '../../support/plain-scope.ts';
import { mi } from '../review/sample-review.ts';
import { firstRequest, type Release, releasesOf, type Story, usageOf } from './events.ts';

/** The ledger's number of the story's hour 0. */
const zero = 483_001;
const workload = { cluster: undefined, namespace: 'apps', kind: 'Deployment', name: 'app' };
const nameOf = ({ revision, from }: Release) => `app-${revision}-${from}`;

const hoursOf = ({ from, to }: Release, first: number, last: number) =>
  Array.from(
    { length: Math.min(to - 1, last) - Math.max(from, first) + 1 },
    (_, i) => Math.max(from, first) + i,
  );

/** @param first is the first hour that the store has, and `length` the hours of the ledger. */
function historyOf(
  story: Story,
  releases: readonly Release[],
  first: number,
  last: number,
  length: number,
): History {
  const ledger = createLedger(length * hourMs);
  const series = releases.flatMap((release) => {
    const hours = hoursOf(release, Math.max(first, last - length), last);
    if (hours.length === 0) return [];
    const { revision, image, request, limit } = release;
    const creator = { kind: 'ReplicaSet', name: `app-${revision}` };
    const containers = [
      { name: 'app', kind: 'container' as const, image, requestBytes: mi(request), limitBytes: mi(limit) },
    ];
    const life = { first: zero + (hours[0] ?? 0), last: zero + (hours.at(-1) ?? 0) };
    const spec = { cluster: undefined, namespace: 'apps', creator, containers };
    const template = noteTemplate(ledger, spec, life);
    const pod = { ...workload, name: nameOf(release) };
    Object.assign(lifeOf(podsNamed(ledger, keyOfPod(pod)), pod.name), {
      specs: [{ fromHour: life.first, template }],
      lastHour: life.last,
    });
    ledger.owners.set(workloadKeyText({ ...workload, ...creator }), workload);
    if (story.kind.isKilled && hours.includes(-story.hours)) {
      const atMs = (zero - story.hours - 0.5) * hourMs;
      const kills = [{ ...pod, uid: pod.name, container: 'app', sign: 'restarted' as const, atMs, count: 1 }];
      ledger.killed.set(pod.name, { steps: kills, kills });
    }
    const values = hours.map((hour) => mi(usageOf(story, release, hour)));
    return { labels: { namespace: 'apps', pod: pod.name }, hours: hours.map((hour) => zero + hour), values };
  });
  const containerPeaks = series.map((one) => ({ ...one, labels: { ...one.labels, container: 'app' } }));
  const answers = {
    keys: plainScope.labels.cadvisor,
    timeMs: (zero + last) * hourMs - 1,
    podPeaks: series,
    containerPeaks,
    hasSpecs: true,
  };
  finishAtOnce(recordPeaks(ledger, answers, { slices: [], running: new Set() }));
  return {
    ...noHistory,
    coverageRatio: 1,
    ...readLedger(ledger, {
      window: { first: zero + last - length, last: zero + last },
      areKillsKnown: true,
      hasUsageOfNow: true,
      leaks: new Map(),
      isLate: () => false,
      hasMemoryAutoscaler: () => false,
    }),
  };
}

function slotPeaksOf(story: Story, releases: readonly Release[], first: number, last: number): SlotPeak[] {
  const slots = new Map<number, number>();
  for (const release of releases)
    for (const hour of hoursOf(release, first, last)) {
      const slot = Math.ceil((zero + hour) / 6);
      slots.set(slot, Math.max(slots.get(slot) ?? 0, mi(usageOf(story, release, hour))));
    }
  return Array.from(slots, ([slot, bytes]) => ({ cluster: undefined, container: '', slot, bytes }));
}

export async function summaryAt(
  story: Story,
  patches: ReadonlyMap<number, number>,
  now: number,
): Promise<WorkloadSummary> {
  const releases = releasesOf(story, patches, now);
  const [storeFirst, last] = [now - 24 * story.storeDays, now - 1];
  const history = historyOf(story, releases, storeFirst, last, 168);
  const newest = releases.at(-1) as Release;
  const name = nameOf(newest);
  const pod = podOf({
    namespace: 'apps',
    name,
    uid: name,
    workload,
    requestBytes: mi(newest.request),
    usageBytes: mi(1),
  });
  const timeMs = (zero + last) * hourMs - 1;
  const nodes = [nodeOf({ pods: [pod], capacityBytes: mi(65_536), allocatableBytes: mi(65_536) })];
  const snapshot = { ...snapshotOf(nodes), evaluatedAtMs: timeMs, requestMargin: 'auto' as const };
  const [summary] = finishAtOnce(
    sizesOf(snapshot, { history, initNeedBytes: new Map(), hasEarlierWeeks: true }),
  ).workloads;
  if (summary === undefined) throw new Error('the story has no workload');
  if (!needsEarlierWeeks(summary)) return summary;
  const first = now - 35 * 24;
  const found = {
    summary,
    seenHour: hourAt(timeMs) - 168,
    peaks: slotPeaksOf(story, releases, Math.max(storeFirst, first), now - 163),
    mayHaveKills: story.kind.isKilled === true,
    ended: [],
    left: [],
  };
  const ledger = {
    read: async <Result>(_timeMs: number, task: (read: History) => Result | Promise<Result>) =>
      await task(history),
  };
  const question = {
    ledger,
    timeMs,
    firstHour: zero + first,
    podsOf: () => [pod],
  };
  let verdict = (await judgePasts([summary], () => ({ ...found, templates: undefined }), question)).get(
    summary,
  );
  if (verdict?.needsHours) {
    const templates = historyOf(story, releases, storeFirst, now - 160, 35 * 24 + 8)
      .ofWorkload(workload, [])
      .templates?.();
    verdict = (await judgePasts([summary], () => ({ ...found, templates }), question)).get(summary);
  }
  return withLookBack(summary, verdict?.lookBack ?? { days: 0 }, { margin: 'auto' });
}

export const lastDay = 40;

/** The advised request in MiB on each day after the event, from day 1. Without a change that is worth a restart, it is today's. */
export async function adviceByDay(story: Story, isFollowed: boolean): Promise<number[]> {
  const patches = new Map<number, number>();
  const amounts: number[] = [];
  for (let day = 1; day <= lastDay; day++) {
    // The review comes shortly before the day's release, so that a patch cuts no life short.
    const now = 24 * day + 6;
    const summary = await summaryAt(story, patches, now);
    const { requestBytes: fromBytes = mi(firstRequest), recommendedRequestBytes: toBytes = fromBytes } =
      summary;
    const isDue = isWorthRestart(summary, { fromBytes, toBytes });
    amounts.push((isDue ? toBytes : fromBytes) / mi(1));
    if (isDue && isFollowed) patches.set(now + 1, toBytes / mi(1));
  }
  return amounts;
}
