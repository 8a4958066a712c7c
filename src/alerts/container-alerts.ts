import { rollingKinds } from '../advice/commands.ts';
import { minBy, oneOf, select } from '../prometheus/promql.ts';
import { metrics } from '../service/metrics/catalogue.ts';
import type { Alert } from './alert.ts';
import { everyPod, podNameKey } from './promql.ts';

export const nearingLimit = {
  name: 'EvictrankContainerNearingLimit',
  waitMinutes: 2,
  keepFiringMinutes: 10,
} as const;

const rolling = everyPod(
  `cluster=%[1]q,namespace=%[2]q,pod=%[3]q,${oneOf('workload_kind', [...rollingKinds])}`,
);
const restart = `{{ with printf \`${rolling}\` $labels.cluster $labels.namespace $labels.pod | query }}{{ with first . }}: \`kubectl rollout restart -n {{ $labels.namespace }} {{ .Labels.workload_kind | toLower }}/{{ .Labels.workload }}\`{{ end }}{{ end }}`;

/** @param namespaces a label matcher. */
export function containerAlerts(namespaces: string): readonly Alert[] {
  return [
    {
      alert: nearingLimit.name,
      severity: 'warning',
      expr: `60 * ceil(${minBy(`${podNameKey}, container`, select(metrics.containerLimitTimeLeft.name, namespaces))} / 60)`,
      for: `${nearingLimit.waitMinutes}m`,
      keepFiringFor: `${nearingLimit.keepFiringMinutes}m`,
      summary: 'A container is growing into its memory limit.',
      description: `Container {{ $labels.container }} of pod {{ $labels.namespace }}/{{ $labels.pod }}{{ with $labels.cluster }} of cluster {{ . }}{{ end }} is growing into its memory limit. At the current rate, it is OOM-killed in about {{ $value | humanizeDuration | reReplaceAll " 0s$" "" }}. \`kubectl evictrank pod {{ $labels.namespace }}/{{ $labels.pod }}\` shows its usage and limit. If it needs the memory, raise the limit. If it leaks, restart it before then${restart}.`,
      page: 'pod',
    },
  ];
}
