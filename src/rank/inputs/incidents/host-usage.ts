/** The usage of one node from node-exporter, for collectors that drop the root cgroup. */
import { groupBy, maxBy, oneOf } from '../../../base/prometheus/promql.ts';
import { workingSetFromMeminfo } from '../catalogue/node-inputs.ts';
import { askSamples, type Question } from '../queries/ask-in-parts.ts';
import { atHosts, onKubelets, shortHostName } from '../queries/host-name.ts';
import { narrow, series } from '../queries/scope.ts';

/**
 * Returns the node's highest working set in the range. It finds the node's exporter as `nodeFinder` does.
 * @throws PrometheusError
 */
export async function askHostPeak(
  node: string,
  range: string,
  question: Question,
): Promise<number | undefined> {
  const { scope } = question;
  const { ksm, cadvisor } = scope.labels;
  const ask = (queries: readonly string[]): ReturnType<typeof askSamples> =>
    askSamples('oom_kill_evidence', queries.join(' or '), question);
  const addresses = await ask([
    groupBy(['internal_ip'], series(scope, 'kube_node_info', oneOf(ksm.node, [node]))),
    groupBy(['instance'], series(scope, 'node_uname_info', onKubelets('nodename', [node]))),
  ]);
  const hosts = [node, shortHostName(node), ...addresses.flatMap(({ labels }) => Object.values(labels))];
  const peakOf = (matcher: string): string =>
    maxBy([], `max_over_time((${workingSetFromMeminfo(narrow(scope, [matcher]))})[${range}:5s])`);
  return (await ask([onKubelets(cadvisor.node, [node]), atHosts(hosts)].map(peakOf)))[0]?.value;
}
