import { joinKey, podKey } from '../cluster/keys.ts';
import {
  joinOomKills,
  type KillFacts,
  type KillsByWorkload,
  killFactsOf,
  noKillFacts,
} from '../cluster/oom-kills.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import {
  joinMemoryAutoscalers,
  joinPodLimits,
  noSizingFacts,
  ownerText,
  workloadText,
} from '../cluster/workload.ts';
import { allAtOnce, type Rota } from '../foundation/rota.ts';
import { formatDuration } from '../foundation/time.ts';
import { stagedInputs } from '../inputs/detail-inputs.ts';
import { hourMs } from '../inputs/hours.ts';
import { inCluster, narrow } from '../inputs/scope.ts';
import {
  collectContainerLimits,
  collectMemoryAutoscalers,
  collectOomKills,
  collectPodLimits,
  type OomKillInputs,
  type SizingInputQuery,
} from '../inputs/sizing-inputs.ts';
import type { Sample } from '../prometheus/client.ts';
import { labelMatcher } from '../prometheus/promql.ts';
import { isHistoryKnown } from '../ranking/snapshot.ts';
import { withAddedContainers } from '../sizing/added-containers.ts';
import type { SizingKnowledge } from '../sizing/sizing-knowledge.ts';
import { findPeaksAboveLimits } from './impossible-peaks.ts';
import { type KeptAnswer, type KeptQuestion, keepAnswer } from './kept-answer.ts';
import { askLastPods } from './last-pods.ts';
import { alignHours, keyOfPod } from './revised-hours.ts';
import { createRevisionKeeper, type RevisionRefresh } from './revision-keeper.ts';
import { keptPeriods, type Period, type Releases, readReleases, withoutRolledBack } from './rollbacks.ts';
import { correctHours, noPast, readWorkloadPast, type WorkloadPast } from './workload-past.ts';

/** Updates the knowledge once an hour, because it covers the whole window. Don't call `update` concurrently. */
export interface SizingKeeper {
  /** If a query fails, the last answer is kept and a problem reported; the refresh doesn't fail. */
  update(refresh: RevisionRefresh): Promise<SizingKnowledge>;
}

/** A change of a request is noticed well before the ratio alerts fire. */
const followMs = 15 * 60_000;

function about(what: string, cost: string): KeptQuestion {
  return { subject: 'workloads', what, cost };
}

export function createSizingKeeper(
  source: Pick<SizingInputQuery, 'client' | 'scope' | 'windowMs'>,
  rota: Rota = allAtOnce,
): SizingKeeper {
  const hourly = <Value>(question: KeptQuestion, initial: Value): KeptAnswer<Value> =>
    keepAnswer(question, initial, { rota });
  const oomKills = hourly<KillFacts>(about('OOM kills', stagedInputs.oom_kills.cost), noKillFacts);
  const autoscalers = hourly(
    about('autoscalers on memory', stagedInputs.memory_autoscalers.cost),
    noSizingFacts.hasMemoryAutoscaler,
  );
  const limits = hourly(about('memory limits', stagedInputs.pod_limits.cost), noSizingFacts.limitBytes);
  const past = hourly(about('leaks and earlier revisions', stagedInputs.workload_past.cost), {
    ...noPast,
    releases: new Map() as ReadonlyMap<string, Releases>,
  });
  /** Depends on both the kills and the past, which are read in different refreshes. */
  let withFixedKills: ReadonlySet<string> = new Set();
  const aboveLimits = hourly<ReadonlySet<string>>(
    about('earlier memory limits', 'Peaks above a limit are not noticed.'),
    new Set(),
  );
  const revisions = createRevisionKeeper(source);
  const followed = keepAnswer<void>(
    about('earlier containers and requests', stagedInputs.earlier_specs.cost),
    undefined,
    { keptMs: followMs },
  );

  return {
    async update(refresh) {
      const { evaluatedAtMs, pods, window } = refresh;
      const query = { ...source, timeMs: evaluatedAtMs };
      /** Without fixed leaks and removed containers. */
      const counted = (
        { corrections }: WorkloadPast,
        workload: WorkloadKey,
        all: readonly number[],
      ): readonly number[] => {
        const correction = corrections.get(workloadText(workload));
        const hours = correction === undefined ? all : correctHours(all, correction, evaluatedAtMs);
        const revised = revisions.hoursOf(workload);
        if (revised?.mostBytes === undefined) return hours;
        const most = alignHours(revised.mostBytes, revised.firstHour, hours.length, evaluatedAtMs);
        return hours.map((bytes, i) => Math.min(bytes, most[i] || bytes));
      };
      const withAdded = (
        workload: WorkloadKey,
        all: readonly number[],
        count: SizingKnowledge['neededHours'],
      ): readonly number[] => {
        const hours = count(workload, all);
        const revised = revisions.hoursOf(workload);
        if (revised?.added === undefined) return hours;
        return withAddedContainers(hours, revised.added, (own) =>
          count(workload, alignHours(own, revised.firstHour, hours.length, evaluatedAtMs)),
        );
      };
      await Promise.all([
        oomKills.update(evaluatedAtMs, async () => {
          const kills = await compareLimits(query, pods, await askKills(query, pods));
          withFixedKills = await askFixedKills(query, pods, past.value, kills);
          return kills;
        }),
        autoscalers.update(evaluatedAtMs, async () =>
          joinMemoryAutoscalers(await collectMemoryAutoscalers(query)),
        ),
        limits.update(evaluatedAtMs, async () => {
          const some = onePodOfEach(pods);
          const names = some.map(({ name }) => name);
          return joinPodLimits(await collectPodLimits(query, names), source.scope.labels.ksm, some);
        }),
      ]);
      if (isHistoryKnown(window.coverageRatio)) {
        await aboveLimits.update(evaluatedAtMs, () =>
          findPeaksAboveLimits(query, pods, window, limits.value),
        );
        const read = (): Promise<void> => revisions.read(refresh);
        await followed.update(evaluatedAtMs, () => revisions.follow(refresh).then(read), read);
        await past.update(evaluatedAtMs, async () => {
          const found = await readWorkloadPast(query, pods, window, limits.value);
          const releases = await readReleases(query, pods, {
            window,
            oomKills: oomKills.value.oomKills,
            countedHours: (workload, hours) =>
              withAdded(workload, hours, (key, own) => counted(found, key, own)),
          });
          const known = { ...found, releases };
          withFixedKills = await askFixedKills(query, pods, known, oomKills.value);
          return known;
        });
      }
      const found = past.value;
      const { leaks, releases } = found;
      const kills = oomKills.value;
      const removedOf = (workload: WorkloadKey): readonly string[] =>
        revisions.hoursOf(workload)?.removed ?? [];
      const areKillsFixed = (workload: WorkloadKey): boolean =>
        Boolean(kills.oomKills(workload)) &&
        (withFixedKills.has(workloadText(workload)) ||
          kills.killedNames(workload).every((name) => removedOf(workload).includes(name)));
      const kept: SizingKnowledge['neededHours'] = (workload, hours) => {
        const otherPeaks = releases.get(workloadText(workload))?.otherPeaks;
        return otherPeaks === undefined ? hours : withoutRolledBack(hours, otherPeaks, evaluatedAtMs);
      };
      const needed: SizingKnowledge['neededHours'] = (workload, hours) =>
        kept(workload, counted(found, workload, hours));
      return {
        oomKills: kills.oomKills,
        killedContainers: (workload) =>
          areKillsFixed(workload) ? [] : kills.killedContainers(workload, removedOf(workload)),
        areKillsFixed,
        hasMemoryAutoscaler: autoscalers.value,
        limitBytes: limits.value,
        isPeakAboveLimit: (workload) => aboveLimits.value.has(workloadText(workload)),
        leakOf: (workload) => leaks.get(workloadText(workload)),
        // The pods that lacked a container may be those of the release that was rolled back.
        neededHours: (workload, hours) => kept(workload, withAdded(workload, hours, needed)),
        neededContainerHours: needed,
        revisionNotes: (workload) => releases.get(workloadText(workload)),
        requestRatios(workload, length) {
          const revised = revisions.hoursOf(workload);
          if (revised === undefined) return revisions.isUnread(workload) ? 'unknown' : undefined;
          return alignHours(revised.ratios, revised.firstHour, length, evaluatedAtMs);
        },
        earlierRequests: revisions.earlierRequests,
        problems: [
          ...oomKills.problems,
          ...autoscalers.problems,
          ...limits.problems,
          ...aboveLimits.problems,
          ...followed.problems,
          ...past.problems,
        ],
      };
    },
  };
}

interface FoundKills {
  readonly inputs: OomKillInputs;
  readonly kills: KillsByWorkload;
}

async function askKills(query: SizingInputQuery, pods: readonly Pod[]): Promise<FoundKills> {
  const living = new Set(pods.map(({ cluster, namespace, name }) => joinKey(cluster, namespace, name)));
  const isLiving = (pod: Parameters<typeof podKey>[0]): boolean =>
    living.has(podKey(pod, query.scope.labels.ksm) ?? '');
  const inputs = await collectOomKills({ ...query, isLiving });
  return { inputs, kills: joinOomKills(inputs, pods) };
}

/** Compares the limits of kills with those of a current pod, or else of the last one. */
async function compareLimits(
  query: SizingInputQuery,
  pods: readonly Pod[],
  { inputs, kills }: FoundKills,
): Promise<KillFacts> {
  const current = kills.size === 0 ? [] : onePodOfEach(pods.filter((pod) => kills.has(ownerText(pod))));
  const running = new Set(current.map(ownerText));
  const resting = [...kills].filter(([key]) => !running.has(key)).map(([, { workload }]) => workload);
  const range = formatDuration(query.windowMs);
  const last = [...(await askLastPods(query, resting, range)).values()];
  const keys = query.scope.labels.ksm;
  const uids = new Map(last.map((pod) => [keyOfPod(pod), pod.uid]));
  const [limits, lastLimits] = await Promise.all([
    collectContainerLimits(
      query,
      current.map(({ name }) => name),
    ),
    collectContainerLimits(
      query,
      last.map(({ name }) => name),
      range,
    ),
  ]);
  const isOfLast = (sample: Sample): boolean => {
    const key = podKey(sample, keys) ?? '';
    return uids.has(key) && (sample.labels[keys.uid] ?? uids.get(key)) === uids.get(key);
  };
  return killFactsOf(kills, inputs, {
    pods: [...current, ...last],
    limits: [...limits, ...lastLimits.filter(isOfLast)],
  });
}

/** The workloads that were killed in the window, but only by a leak that is fixed or a release that was rolled back. By `workloadText`. */
async function askFixedKills(
  query: SizingInputQuery,
  pods: readonly Pod[],
  { corrections, releases }: WorkloadPast & { readonly releases: ReadonlyMap<string, Releases> },
  { oomKills }: KillFacts,
): Promise<Set<string>> {
  const fixed = new Set<string>();
  if (corrections.size + releases.size === 0) return fixed;
  for (const pod of onePodOfEach(pods)) {
    const { cluster, namespace } = pod;
    const workload = { cluster, namespace, ...pod.workload };
    const firstHour = corrections.get(ownerText(pod))?.firstHour;
    const undone = releases.get(ownerText(pod))?.undoneHours ?? [];
    if ((firstHour === undefined && undone.length === 0) || !oomKills(workload)) continue;
    const { ksm, cadvisor } = query.scope.labels;
    const matchers =
      ksm.namespace === cadvisor.namespace ? [labelMatcher(ksm.namespace, '=', namespace)] : [];
    const scope = narrow(inCluster(query.scope, cluster), matchers);
    const fromMs = firstHour === undefined ? query.timeMs - query.windowMs : firstHour * hourMs;
    const periods = keptPeriods({ fromMs, untilMs: query.timeMs }, undone);
    const ask = ({ fromMs, untilMs }: Period): Promise<FoundKills> =>
      askKills({ ...query, scope, timeMs: untilMs, windowMs: untilMs - fromMs }, pods);
    // The other kills show that kills are exported, even if no pod ended in these periods.
    const kills = await Promise.all(periods.map(ask));
    if (!kills.some((one) => one.kills.get(ownerText(pod))?.limits.size)) fixed.add(ownerText(pod));
  }
  return fixed;
}

/** The pods of a workload have the same limits, except during a rollout. */
function onePodOfEach(pods: readonly Pod[]): readonly Pod[] {
  return [...new Map(pods.map((pod) => [ownerText(pod), pod])).values()];
}
