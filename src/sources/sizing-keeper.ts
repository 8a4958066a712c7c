import { joinKey, podKey } from '../cluster/keys.ts';
import { joinOomKills, type KillFacts, killFactsOf } from '../cluster/oom-kills.ts';
import type { Pod } from '../cluster/pod.ts';
import {
  joinMemoryAutoscalers,
  joinPodLimits,
  noSizingFacts,
  ownerText,
  workloadText,
} from '../cluster/workload.ts';
import { finishInTurns } from '../foundation/steps.ts';
import { stagedInputs } from '../inputs/detail-inputs.ts';
import {
  collectContainerLimits,
  collectMemoryAutoscalers,
  collectOomKills,
  collectPodLimits,
  type SizingInputQuery,
} from '../inputs/sizing-inputs.ts';
import { isHistoryKnown } from '../ranking/snapshot.ts';
import { findLeaks, type LeakTrend } from '../sizing/leaks.ts';
import type { SizingKnowledge } from '../sizing/sizing-knowledge.ts';
import type { PeakWindow } from '../window/peak-window.ts';
import { type KeptQuestion, keepAnswer } from './kept-answer.ts';

/** Updates the knowledge once an hour, because it covers the whole window. Don't call `update` concurrently. */
export interface SizingKeeper {
  /** If a query fails, the last answer is kept and a problem reported; the refresh doesn't fail. */
  update(refresh: {
    readonly evaluatedAtMs: number;
    readonly pods: readonly Pod[];
    readonly window: PeakWindow;
  }): Promise<SizingKnowledge>;
}

function about(what: string, cost: string): KeptQuestion {
  return { subject: 'workloads', what, cost };
}

export function createSizingKeeper(
  source: Pick<SizingInputQuery, 'client' | 'scope' | 'windowMs'>,
): SizingKeeper {
  const oomKills = keepAnswer<KillFacts>(about('OOM kills', stagedInputs.oom_kills.cost), noSizingFacts);
  const autoscalers = keepAnswer(
    about('autoscalers on memory', stagedInputs.memory_autoscalers.cost),
    noSizingFacts.hasMemoryAutoscaler,
  );
  const limits = keepAnswer(about('memory limits', stagedInputs.pod_limits.cost), noSizingFacts.limitBytes);
  const leaks = keepAnswer<ReadonlyMap<string, LeakTrend>>(about('leaks', ''), new Map());

  return {
    async update({ evaluatedAtMs, pods, window }) {
      const query = { ...source, timeMs: evaluatedAtMs };
      await Promise.all([
        oomKills.update(evaluatedAtMs, () => askKills(query, pods)),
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
        await leaks.update(evaluatedAtMs, () => finishInTurns(findLeaks(pods, window)));
      }
      const { value: leaksByWorkload } = leaks;
      return {
        oomKills: oomKills.value.oomKills,
        killedContainers: oomKills.value.killedContainers,
        hasMemoryAutoscaler: autoscalers.value,
        limitBytes: limits.value,
        leakOf: (workload) => leaksByWorkload.get(workloadText(workload)),
        problems: [...oomKills.problems, ...autoscalers.problems, ...limits.problems],
      };
    },
  };
}

async function askKills(query: SizingInputQuery, pods: readonly Pod[]): Promise<KillFacts> {
  const living = new Set(pods.map(({ cluster, namespace, name }) => joinKey(cluster, namespace, name)));
  const isLiving = (pod: Parameters<typeof podKey>[0]): boolean =>
    living.has(podKey(pod, query.scope.labels.ksm) ?? '');
  const inputs = await collectOomKills({ ...query, isLiving });
  const kills = joinOomKills(inputs, pods);
  const current = kills.size === 0 ? [] : onePodOfEach(pods.filter((pod) => kills.has(ownerText(pod))));
  const names = current.map(({ name }) => name);
  return killFactsOf(kills, inputs, { pods: current, limits: await collectContainerLimits(query, names) });
}

/** The pods of a workload have the same limits, except during a rollout. */
function onePodOfEach(pods: readonly Pod[]): readonly Pod[] {
  return [...new Map(pods.map((pod) => [ownerText(pod), pod])).values()];
}
