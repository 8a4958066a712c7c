/** OOM kills according to Prometheus. */

import pLimit from 'p-limit';
import { groupBy, oneOf, overRange } from '../../base/prometheus/promql.ts';
import { killsInSteps, type ScrapedKill } from '../../explain/incidents/kills.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import { workloadLookup } from '../../rank/cluster/workloads/workload.ts';
import { examinedAtOnce, examineKill } from '../../rank/inputs/incidents/examine-kill.ts';
import { createKillNodeFinder } from '../../rank/inputs/incidents/kill-nodes.ts';
import { findKills, type KillQuestion } from '../../rank/inputs/incidents/kill-series.ts';
import type { SearchRange } from '../../rank/inputs/incidents/last-samples.ts';
import { askByName, askSamples, type Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { labelNames, series } from '../../rank/inputs/queries/scope.ts';
import { ofPod } from '../../rank/inputs/queries/source.ts';
import { collectOwners } from '../../rank/inputs/workloads/owner-inputs.ts';
import { podsWithPrefix } from '../ledger/selection.ts';
import type { NarrowedSearch } from './records.ts';

interface KillSearch extends SearchRange, NarrowedSearch {
  readonly namespace?: string | undefined;
}

const questionOf = (
  { client, scope }: Backend,
  { sinceMs, nowMs, only, namespace = only?.namespace }: KillSearch,
): KillQuestion => ({
  client,
  scope,
  timeMs: nowMs,
  sinceMs,
  namespaces: namespace === undefined ? undefined : [namespace],
  pods: only && ((label) => podsWithPrefix(only, label)),
});

/** Returns the kills, newest first, without examining their cause. @throws PrometheusError */
export async function findScrapedKills(backend: Backend, search: KillSearch): Promise<ScrapedKill[]> {
  const question = questionOf(backend, search);
  const findNodes = question.namespaces === undefined ? createKillNodeFinder(backend) : undefined;
  const kills = killsInSteps((await findKills({ ...question, findNodes })).steps);
  if (kills.length === 0) return kills;
  const keys = backend.scope.labels.ksm;
  const range = `${Math.ceil((search.nowMs - search.sinceMs) / 1000)}s`;
  const podNames = [...new Set(kills.map(({ name }) => name))];
  const by = labelNames(keys, [...ofPod, 'node', 'created_by_kind', 'created_by_name']);
  const [owners, pods] = await Promise.all([
    collectOwners({ ...question, podNames, range }),
    askByName(podNames, (some) => {
      const info = series(backend.scope, 'kube_pod_info', oneOf(keys.pod, some), `${keys.node}!=""`);
      return askSamples('oom_kill_history', groupBy(by, overRange(info, range)), question);
    }),
  ]);
  const workloadOf = workloadLookup(owners);
  const byName = Map.groupBy(pods, (pod) =>
    joinKey(clusterOf(pod, keys), pod.labels[keys.namespace], pod.labels[keys.pod]),
  );
  return kills.map((kill) => {
    const lives = (byName.get(joinKey(kill.cluster, kill.namespace, kill.name)) ?? []).filter(
      ({ labels }) => kill.uid === undefined || labels[keys.uid] === kill.uid,
    );
    // Without a uid, the pods of one name may have run on several nodes.
    const nodes = [...new Set(lives.map(({ labels }) => labels[keys.node]))];
    const [pod] = lives;
    return { ...kill, node: nodes.length === 1 ? nodes[0] : undefined, workload: pod && workloadOf(pod) };
  });
}

/** Each examined kill costs several queries. */
export const maxExaminedKills = 200;

/**
 * Adds the evidence of a cause to the kills that lack it. The last kill of each container is examined first, so that a crash loop
 * doesn't crowd out the others.
 * @param kills newest first.
 * @throws PrometheusError
 */
export async function examineKills(
  backend: Backend,
  kills: readonly ScrapedKill[],
  search: KillSearch,
): Promise<ScrapedKill[]> {
  const question = questionOf(backend, search);
  const containers = Map.groupBy(kills, (one) =>
    joinKey(one.cluster, one.namespace, one.name, one.container),
  );
  const lasts = [...containers.values()].flatMap((containerKills) => containerKills.slice(0, 1));
  const examined = new Set([...new Set([...lasts, ...kills])].slice(0, maxExaminedKills));
  const limit = pLimit(examinedAtOnce);
  return Promise.all(
    kills.map(async (one) =>
      examined.has(one) && Object.keys(one.kill).length === 0
        ? { ...one, kill: await limit(() => examineKill(one, question)) }
        : one,
    ),
  );
}
