/** Parts of annotations that name what fills a node. They follow the rules of the node's page. */
import { notableBytes } from '../advice/node-memory.ts';
import { unusualFactor } from '../advice/system-use.ts';
import { maxBy, select } from '../prometheus/promql.ts';
import { notableDiskGrowthBytes, spanMinutes } from '../ranking/near-eviction.ts';
import { type MetricFamily, metrics } from '../service/metrics/catalogue.ts';
import { type RuleSettings, watchedNamespaces } from './promql.ts';
import { bytesOf } from './wording.ts';

const ofNode = 'cluster=%[1]q,node=%[2]q';
const query = (expression: string): string => `printf \`${expression}\` $labels.cluster $labels.node | query`;
const thePod = '{{ .Labels.namespace }}/{{ .Labels.pod }}';
const byPod = (vector: string): string => maxBy('namespace, pod', vector);

/** The alerts of a team name only its own pods. */
function podsOf({ name }: MetricFamily, settings: RuleSettings): string {
  return select(name, ofNode, settings.namespaces.length === 0 ? '' : watchedNamespaces(settings));
}

/** `text`, with the first result of the query as the dot. */
function withFirst(expression: string, text: string, otherwise = ''): string {
  return `{{ with ${query(expression)} }}{{ with first . }}${text}{{ end }}${otherwise && `{{ else }}${otherwise}`}{{ end }}`;
}

/** System services if they use far more than on other nodes, or else the pod that grew most in the last hour. */
export function memoryCause(settings: RuleSettings): string {
  const outside = metrics.nodeMemoryOutsidePods.name;
  const typical = `quantile(0.5, ${maxBy('cluster, node', outside)})`;
  const usage = podsOf(metrics.podMemoryUsage, settings);
  return withFirst(
    `max(${select(outside, ofNode)}) >= ${unusualFactor} * ${typical} > ${notableBytes}`,
    ` Cause: system services use ${bytesOf('.Value')}, far more than on a typical node. \`kubectl debug node/{{ $labels.node }} -it --image=busybox -- top -m\` shows which.`,
    withFirst(
      `topk(1, ${byPod(`${usage} - min_over_time(${usage}[1h])`)} >= ${notableBytes})`,
      ` Pod ${thePod} grew most in the last hour, by ${bytesOf('.Value')}.`,
      withFirst(`topk(1, ${byPod(usage)})`, ` The largest pod is ${thePod}, with ${bytesOf('.Value')}.`),
    ),
  );
}

/** The pod whose files grow fastest, at the slower rate of the spans, or else the largest. */
export function diskCause(settings: RuleSettings): string {
  const usage = podsOf(metrics.nodeDiskPodUsage, settings);
  const rates = spanMinutes.map((minutes) => {
    const hourly = `(${byPod(usage)} - ${byPod(`${usage} offset ${minutes}m`)}) * ${60 / minutes}`;
    return `label_replace(${hourly}, "span", "${minutes}", "", "")`;
  });
  const fastest = `topk(1, min by (namespace, pod) (${rates.join(' or ')}) >= ${notableDiskGrowthBytes})`;
  const size = withFirst(`${byPod(usage)} and ${fastest}`, ` uses ${bytesOf('.Value')} and`);
  return withFirst(
    fastest,
    ` Pod ${thePod}${size} grows by ${bytesOf('.Value')} an hour.`,
    withFirst(`topk(1, ${byPod(usage)})`, ` The largest pod is ${thePod}, with ${bytesOf('.Value')}.`),
  );
}
