import { select } from '../prometheus/promql.ts';
import { type MetricFamily, metrics } from '../service/metrics/catalogue.ts';
import { everyPod, nodeKey } from './promql.ts';
import { bytesOf } from './wording.ts';

// Parts of annotations that query facts about the workload of the alert.

export const ofWorkload = 'cluster=%[1]q,namespace=%[2]q,workload_kind=%[3]q,workload=%[4]q';

function query(expression: string): string {
  return `printf \`${expression}\` $labels.cluster $labels.namespace $labels.workload_kind $labels.workload | query`;
}

function mebibytesOf({ name }: MetricFamily): string {
  return `ceil(max(${select(name, ofWorkload)}) / 1024^2)`;
}

/** The result of the enclosing query, in the unit of manifests. */
const amount = '{{ . | first | value | printf "%.0f" }}Mi';
const recommended = mebibytesOf(metrics.workloadMemoryRecommendedRequest);
const request = mebibytesOf(metrics.workloadMemoryRequest);
const pods = everyPod(ofWorkload);
const exceptions = metrics.nodeMemoryException.name;
const review = '`evictrank review --namespace {{ $labels.namespace }}`';

/** What happens to pods over their request. A workload may run on both kinds of node. */
export const overRequestRisk = [
  `{{ $off := ${query(`count(${pods} and on (${nodeKey}) ${select(exceptions, 'reason="threshold_off"')})`)} }}`,
  `{{ if ${query(`count(${pods} unless on (${nodeKey}) ${exceptions})`)} }}`,
  ' If a node{{ if $off }} with a memory threshold{{ end }} runs out of memory, the kubelet evicts these pods before all pods within their requests, whatever their priority.{{ end }}',
  '{{ if $off }} It has pods on nodes without a memory threshold, where the OOM killer acts instead of an eviction.{{ end }}',
].join('');

const leak = query(`max(${select(metrics.workloadMemoryLeak.name, ofWorkload)})`);

/** Empty unless the workload grows like a leak. */
export const leakCause = `{{ with ${leak} }} It leaks ${bytesOf('(. | first | value)')} an hour: find the leak.{{ end }}`;

export const raiseRequest = [
  `{{ with ${query(`${recommended} > ${request}`)} }}{{ if ${leak} }}Until it is fixed, raise{{ else }}Raise{{ end }} the memory request to ${amount} per pod. {{ end }}`,
  `{{ with ${query(mebibytesOf(metrics.workloadMemoryLimitToRaise))} }}That is above its limit of ${amount}, so raise the limit too. {{ end }}`,
  `${review} shows what to change.`,
].join('');

/** Empty unless the recommendation is above the limit. */
export const raiseLimit = `{{ with ${query(`${recommended} and ${mebibytesOf(metrics.workloadMemoryLimitToRaise)}`)} }}If it was the limit, raise request and limit to ${amount} per pod. {{ end }}`;

export const lowerRequest = `{{ with ${query(recommended)} }}Lower the memory request to ${amount} per pod. {{ end }}${review} shows what to change.`;
