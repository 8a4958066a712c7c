/** Reads which containers are near their memory limit. */
import { joinKey, podKey } from '../cluster/keys.ts';
import { type NearMemoryLimit, nearLimitRatio } from '../cluster/memory-limits.ts';
import { groupBy, valueAt } from '../foundation/maps.ts';
import { sortBy } from '../foundation/sort.ts';
import { askByName, askSamples } from '../inputs/ask-in-parts.ts';
import { kindsAndLimitsQuery } from '../inputs/limit-queries.ts';
import { fieldsIn } from '../inputs/memory-kinds.ts';
import type { QueryScope } from '../inputs/scope.ts';
import { heldMemory } from '../kubelet/memory-kinds.ts';
import type { Sample } from '../prometheus/client.ts';
import { watchedRatio } from '../ranking/limit-growth.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { type Runs, secondsLeftAt } from './container-runs.ts';
import { type LimitQuestion, type SurveyLimits, surveyLimits } from './limit-survey.ts';
import { containerKey } from './node-growth.ts';

/** The query repeats the names eight times. */
const namesBytes = 1_700;

/** @throws PrometheusError */
export async function readNearLimits(
  question: LimitQuestion,
  survey: SurveyLimits = surveyLimits,
): Promise<ReadonlyMap<RankedNode, readonly NearMemoryLimit[]>> {
  const { scope, nodes, timeMs } = question;
  const keys = scope.labels.ksm;
  const { pods, runs } = await survey(question);
  const rows = await askByName(
    pods,
    (some) => askSamples('near_limits', kindsAndLimitsQuery(scope, some), question),
    namesBytes,
  );
  const near = [...groupBy(rows, (row) => containerKey(row, keys))].flatMap(([key, own]) => {
    const [row] = own;
    const amounts = amountsIfNear(own, runs.get(key), timeMs);
    if (row === undefined || amounts === undefined) return [];
    const {
      [keys.namespace]: namespace = '',
      [keys.pod]: pod = '',
      [keys.container]: container = '',
    } = row.labels;
    return [{ key: podKey(row, keys), limit: { namespace, pod, container, ...amounts } }];
  });
  return byNode(nodes, near);
}

type Amounts = Omit<NearMemoryLimit, 'namespace' | 'pod' | 'container'>;

/** Adds the sample to its run. @param rows of one container. */
function amountsIfNear(rows: readonly Sample[], runs: Runs | undefined, timeMs: number): Amounts | undefined {
  const { limitBytes } = fieldsIn(rows);
  const starts = [...groupBy(rows, ({ labels }) => labels.id ?? '')].flatMap(([id, own]) => {
    const kinds = fieldsIn(own);
    const held = heldMemory(kinds);
    return held === undefined ? [] : [{ ...held, kinds, run: runs?.get(id || undefined) }];
  });
  // The series of a killed container may still be fresh.
  const [current] = sortBy(starts, ({ leastBytes }) => leastBytes);
  if (limitBytes === undefined || current === undefined) return undefined;
  const { leastBytes, mostBytes, run } = current;
  const { rssBytes = 0, activeCacheBytes } = current.kinds;
  run?.push([timeMs, activeCacheBytes === undefined ? rssBytes : mostBytes]);
  const secondsLeft = secondsLeftAt(runs, timeMs, limitBytes);
  if (leastBytes < (secondsLeft === undefined ? nearLimitRatio : watchedRatio) * limitBytes) return undefined;
  return {
    anonymousBytes: rssBytes,
    heldBytes: leastBytes,
    mostHeldBytes: mostBytes,
    limitBytes,
    secondsLeft,
  };
}

function byNode(
  nodes: readonly RankedNode[],
  near: readonly { readonly key: string | undefined; readonly limit: NearMemoryLimit }[],
): ReadonlyMap<RankedNode, readonly NearMemoryLimit[]> {
  const byName = groupBy(near, ({ limit }) => limit.pod);
  const found = new Map<RankedNode, NearMemoryLimit[]>();
  for (const node of nodes) {
    for (const { pod } of node.pods) {
      const named = byName.get(pod.name);
      if (named === undefined || !pod.isRunning) continue;
      const own = named.filter(({ key }) => key === joinKey(pod.cluster, pod.namespace, pod.name));
      for (const { limit } of own) valueAt(found, node, () => []).push({ ...limit, uid: pod.uid });
    }
  }
  return found;
}

export function podNames(rows: readonly Pick<Sample, 'labels'>[], { labels }: QueryScope): string[] {
  return [...new Set(rows.flatMap((row) => row.labels[labels.ksm.pod] ?? []))];
}
