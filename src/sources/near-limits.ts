/** Reads which containers are near their memory limit. Prometheus filters, so a refresh gets few rows. */
import { joinKey, podKey } from '../cluster/keys.ts';
import { type NearMemoryLimit, nearLimitRatio } from '../cluster/memory-limits.ts';
import { groupBy, valueAt } from '../foundation/maps.ts';
import { askByName, askSamples, mostByName, type Question } from '../inputs/ask-in-parts.ts';
import { limitRatioQuery, limitsQuery } from '../inputs/limit-queries.ts';
import type { QueryScope } from '../inputs/scope.ts';
import type { Sample } from '../prometheus/client.ts';
import { watchedRatio } from '../ranking/limit-growth.ts';
import type { RankedNode } from '../ranking/snapshot.ts';
import { readRuns, secondsLeftAt } from './container-runs.ts';
import { askCandidates } from './limit-candidates.ts';
import { containerKey } from './node-growth.ts';

const id = 'near_limits';

/** The pods of a single node are queried by name. @throws PrometheusError */
export async function readNearLimits(
  question: Question & { readonly nodes: readonly RankedNode[] },
): Promise<ReadonlyMap<RankedNode, readonly NearMemoryLimit[]>> {
  const { scope, nodes } = question;
  const keys = scope.labels.ksm;
  const isWholeCluster = nodes.length > 1;
  const ask = (query: string): Promise<readonly Sample[]> => askSamples(id, query, question);
  const fullest = (pods?: readonly string[]): Promise<readonly Sample[]> =>
    ask(`topk(${mostByName}, ${limitRatioQuery(scope, pods)} >= ${watchedRatio})`);
  const watched = isWholeCluster
    ? await fullest()
    : await askByName(
        nodes.flatMap(({ pods }) => pods.map(({ pod }) => pod.name)),
        fullest,
      );
  if (watched.length === 0) return new Map();
  const candidates = isWholeCluster ? await askCandidates(watched, scope, ask) : watched;
  const all = [...watched.filter(({ value }) => value >= nearLimitRatio), ...candidates];
  const [limits, runs] = await Promise.all([
    askByName(podNames(all, scope), (pods) => ask(limitsQuery(scope, pods))),
    readRuns(podNames(candidates, scope), question),
  ]);
  const limitOf = new Map(limits.map((row) => [containerKey(row, keys), row.value]));
  const near = [...new Map(all.map((row) => [containerKey(row, keys), row]))].flatMap(([key, row]) => {
    const limitBytes = limitOf.get(key);
    if (limitBytes === undefined || !Number.isFinite(row.value * limitBytes)) return [];
    const secondsLeft = secondsLeftAt(runs.get(key), question.timeMs, limitBytes);
    if (secondsLeft === undefined && row.value < nearLimitRatio) return [];
    const {
      [keys.namespace]: namespace = '',
      [keys.pod]: pod = '',
      [keys.container]: container = '',
    } = row.labels;
    const anonymousBytes = Math.round(row.value * limitBytes);
    return [
      {
        key: podKey(row, keys),
        limit: { namespace, pod, container, anonymousBytes, limitBytes, secondsLeft },
      },
    ];
  });
  return byNode(nodes, near);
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
