import { joinKey, podKey } from '../cluster/keys.ts';
import type { Pod } from '../cluster/pod.ts';
import { type InputProblem, problem } from '../cluster/problem.ts';
import {
  joinMemoryAutoscalers,
  joinOomKills,
  joinPodLimits,
  noSizingFacts,
  ownerText,
  workloadText,
} from '../cluster/workload.ts';
import { describeError } from '../foundation/errors.ts';
import { finishInTurns } from '../foundation/steps.ts';
import { stagedInputs } from '../inputs/detail-inputs.ts';
import {
  collectMemoryAutoscalers,
  collectOomKills,
  collectPodLimits,
  type SizingInputQuery,
} from '../inputs/sizing-inputs.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { isHistoryKnown } from '../ranking/snapshot.ts';
import { findLeaks, type LeakTrend } from '../sizing/leaks.ts';
import type { SizingKnowledge } from '../sizing/sizing-knowledge.ts';
import type { PeakWindow } from '../window/peak-window.ts';

/** Updates the knowledge once an hour, because it covers the whole window. Don't call `update` concurrently. */
export interface SizingKeeper {
  /** If a query fails, the last answer is kept and a problem reported; the refresh doesn't fail. */
  update(refresh: {
    readonly evaluatedAtMs: number;
    readonly pods: readonly Pod[];
    readonly window: PeakWindow;
  }): Promise<SizingKnowledge>;
}

const keptMs = 3_600_000;
const retryMs = 600_000;

export function createSizingKeeper(
  source: Pick<SizingInputQuery, 'client' | 'scope' | 'windowMs'>,
): SizingKeeper {
  const oomKills = keepAnswer('OOM kills', stagedInputs.oom_kills.cost, noSizingFacts.oomKills);
  const autoscalers = keepAnswer(
    'autoscalers on memory',
    stagedInputs.memory_autoscalers.cost,
    noSizingFacts.hasMemoryAutoscaler,
  );
  const limits = keepAnswer('memory limits', stagedInputs.pod_limits.cost, noSizingFacts.limitBytes);
  const leaks = keepAnswer<ReadonlyMap<string, LeakTrend>>('leaks', '', new Map());

  return {
    async update({ evaluatedAtMs, pods, window }) {
      const query = { ...source, timeMs: evaluatedAtMs };
      await Promise.all([
        oomKills.update(evaluatedAtMs, async () => {
          const living = new Set(
            pods.map(({ cluster, namespace, name }) => joinKey(cluster, namespace, name)),
          );
          const isLiving = (pod: Parameters<typeof podKey>[0]): boolean =>
            living.has(podKey(pod, source.scope.labels.ksm) ?? '');
          return joinOomKills(await collectOomKills({ ...query, isLiving }), pods);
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
        await leaks.update(evaluatedAtMs, () => finishInTurns(findLeaks(pods, window)));
      }
      const { value: leaksByWorkload } = leaks;
      return {
        oomKills: oomKills.value,
        hasMemoryAutoscaler: autoscalers.value,
        limitBytes: limits.value,
        leakOf: (workload) => leaksByWorkload.get(workloadText(workload)),
        problems: [...oomKills.problems, ...autoscalers.problems, ...limits.problems],
      };
    },
  };
}

/** The pods of a workload have the same limits, except during a rollout. */
function onePodOfEach(pods: readonly Pod[]): readonly Pod[] {
  return [...new Map(pods.map((pod) => [ownerText(pod), pod])).values()];
}

/** Keeps an answer for an hour; after a failure, queries again in ten minutes. */
function keepAnswer<Value>(what: string, cost: string, initial: Value) {
  let nextAtMs = Number.NEGATIVE_INFINITY;
  const kept = {
    value: initial,
    problems: [] as readonly InputProblem[],
    async update(evaluatedAtMs: number, ask: () => Promise<Value>): Promise<void> {
      if (evaluatedAtMs < nextAtMs) return;
      try {
        kept.value = await ask();
        kept.problems = [];
        nextAtMs = evaluatedAtMs + keptMs;
      } catch (error) {
        if (!(error instanceof PrometheusError)) throw error;
        nextAtMs = evaluatedAtMs + retryMs;
        kept.problems = [
          problem('input_failed', {
            subject: 'workloads',
            message: `The query for ${what} failed: ${describeError(error)}. The last result is used; if there is none: ${cost}`,
            remedy: 'see the error of the backend; the query is retried within ten minutes',
          }),
        ];
      }
    },
  };
  return kept;
}
