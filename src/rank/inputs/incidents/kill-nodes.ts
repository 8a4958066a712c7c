/**
 * Narrows the search for OOM kills to a few nodes and hours. cAdvisor counts kills for each cgroup, so searching its counters costs several
 * times as much as reading all usage. node-exporter counts them for each node, and shows when a node had none.
 */
import { hourAt, hourMs } from '../../../base/foundation/time.ts';
import { groupBy, labelList, overRange } from '../../../base/prometheus/promql.ts';
import { oomEventsMetric } from '../ledger/sizing-inputs.ts';
import { askSamples, type Backend, type Question } from '../queries/ask-in-parts.ts';
import { onKubelets, shortHostName } from '../queries/host-name.ts';
import { askHours, type HourlyQuery, type HourlySeries } from '../queries/hours.ts';
import type { Period } from '../queries/periods.ts';
import { type QueryScope, series } from '../queries/scope.ts';

/** A part of a period, with the nodes that may have had a kill in it. */
export interface NodePeriod extends Period {
  /** Undefined = all. */
  readonly nodes?: readonly string[] | undefined;
}

/**
 * Resolves to where and when a kill may show, or to undefined if everything must be searched. It can miss a kill in the last
 * `scrapesApartMs` of the period.
 * @throws PrometheusError
 */
export type KillNodeFinder = (period: Period) => Promise<readonly NodePeriod[] | undefined>;

/** The lookup of counters by node name is tested on several nodes, because a node may have no pods. */
const triedNodes = 3;

/** The finder caches its result for each period, so that the parts of one search share it. */
export function createKillNodeFinder({ client, scope }: Backend): KillNodeFinder {
  const answers = new Map<string, ReturnType<KillNodeFinder>>();
  return (period) =>
    answers.getOrInsertComputed(`${period.sinceMs} ${period.timeMs}`, () =>
      findNodes({ client, scope, ...period }),
    );
}

/** The hosts whose kernel was counting before the range and at its end, without a kill or a reboot in between. */
function quietHostsQuery(scope: QueryScope, range: string): string {
  const { cluster } = scope.labels.ksm;
  const [kills, boot] = [series(scope, 'node_vmstat_oom_kill'), series(scope, 'node_boot_time_seconds')];
  const wasCounting = `${kills} offset ${range} == last_over_time(${kills}[90s])`;
  const quiet = `changes(${kills}[${range}]) == 0 and ${wasCounting} unless ${boot} - ${boot} offset ${range} > 60`;
  const named = `${series(scope, 'node_uname_info', 'nodename!=""')} and on (${labelList([cluster, 'instance'])}) (${quiet})`;
  return groupBy([cluster, 'nodename'], named);
}

async function findNodes(question: Question & Period): ReturnType<KillNodeFinder> {
  const { scope, sinceMs, timeMs } = question;
  const { ksm, cadvisor } = scope.labels;
  // After failed scrapes, cAdvisor's counter can show a kill later, so the hour before the period counts too.
  const hours = { first: hourAt(sinceMs) - 1, last: Math.ceil(timeMs / hourMs) };
  const ask = (text: HourlyQuery['text']): Promise<HourlySeries[]> =>
    askHours({ id: 'oom_kill_history', exporter: 'ksm', text }, { ...question, hours });
  const clusterOf = ({ labels }: HourlySeries): string => labels[ksm.cluster ?? ''] ?? '';
  const nameOf = ({ labels }: HourlySeries): string => labels[ksm.node] ?? '';
  const hosts = await ask(quietHostsQuery);
  if (hosts.length === 0) return undefined;
  const byHost = Map.groupBy(hosts, (host) => `${clusterOf(host)}/${host.labels.nodename}`);
  const isQuiet = (node: HourlySeries, hour: number): boolean =>
    [nameOf(node), shortHostName(nameOf(node))].some((name) =>
      byHost.get(`${clusterOf(node)}/${name}`)?.some((host) => host.hours.includes(hour)),
    );
  const nodes = await ask((narrowed, range) =>
    groupBy([ksm.cluster, ksm.node], overRange(series(narrowed, 'kube_node_info'), range)),
  );
  const everOthers = nodes.filter((node) => node.hours.some((hour) => !isQuiet(node, hour)));
  if (2 * everOthers.length >= nodes.length) return undefined;
  // While kube-state-metrics was down, the nodes with a kill are unknown.
  const clusters = [...Map.groupBy(nodes, clusterOf).values()];
  for (let hour = hours.first + 1; hour < hours.last; hour++)
    if (clusters.some((all) => !all.some((node) => node.hours.includes(hour)))) return undefined;

  // Check that cAdvisor's counters can be selected by node name in every cluster, because that depends on its relabeling.
  const tried = clusters
    .flatMap((all) => all.filter((node) => isQuiet(node, hours.last - 1)).slice(0, triedNodes))
    .map(nameOf);
  if (tried.length === 0) return undefined;
  const counters = groupBy(
    [cadvisor.cluster],
    series(scope, oomEventsMetric, onKubelets(cadvisor.node, tried)),
  );
  if ((await askSamples('oom_kill_history', counters, question)).length < clusters.length) return undefined;

  const periods: NodePeriod[] = [];
  for (let hour = hours.first + 1; hour <= hours.last; hour++) {
    // The two exporters can show one kill in neighboring hours.
    const others = nodes.filter((node) =>
      [hour - 1, hour, hour + 1].some((near) => node.hours.includes(near) && !isQuiet(node, near)),
    );
    const names = [...new Set(others.map(nameOf))];
    const isContinued = periods.at(-1)?.nodes?.join() === names.join();
    periods.push({
      sinceMs: (isContinued ? periods.pop()?.sinceMs : undefined) ?? Math.max(sinceMs, (hour - 1) * hourMs),
      timeMs: Math.min(timeMs, hour * hourMs),
      nodes: names,
    });
  }
  return periods.filter((part) => part.nodes?.length !== 0);
}
