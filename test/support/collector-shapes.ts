import type { Labels, Series } from '../../src/base/prometheus/client.ts';

type Stored = Series & { readonly staleAtMs?: number | undefined };
type Reshape = (all: readonly Stored[]) => readonly Stored[];

const omit = (labels: Labels, ...names: string[]) =>
  Object.fromEntries(Object.entries(labels).filter(([name]) => !names.includes(name)));
const without =
  (metrics: RegExp): Reshape =>
  (all) =>
    all.filter(({ labels }) => !metrics.test(labels.__name__ ?? ''));

/** Only the reason that is set has a series: https://github.com/kubernetes/kube-state-metrics/pull/3089 */
const onlySetReasons: Reshape = (all) =>
  all.flatMap((one) => {
    if (one.labels.__name__ !== 'kube_pod_status_reason') return [one];
    const timesMs = one.timesMs.filter((_, i) => one.values[i] === 1);
    const staleAtMs = one.timesMs[one.values.lastIndexOf(1) + 1] ?? one.staleAtMs;
    return timesMs.length === 0 ? [] : [{ ...one, timesMs, values: timesMs.map(() => 1), staleAtMs }];
  });

const nodeInInstance: Reshape = (all) =>
  all.map((one) => {
    const { __name__: metric = '', node } = one.labels;
    if (node === undefined || metric.startsWith('kube_')) return one;
    return { ...one, labels: { ...omit(one.labels, 'node'), instance: node } };
  });

/** Pods of the same name share their series. One that ends before the next begins stays a separate part, in order. */
const withoutUid: Reshape = (all) => {
  const parts = new Map<string, Stored[]>();
  for (const one of all.toSorted((a, b) => (a.timesMs[0] ?? 0) - (b.timesMs[0] ?? 0))) {
    const labels = one.labels.pod === undefined ? one.labels : omit(one.labels, 'uid', 'id');
    const key = JSON.stringify(Object.entries(labels).toSorted());
    const earlier = parts.get(key) ?? [];
    const last = earlier.at(-1);
    if (last === undefined || (last.staleAtMs ?? Infinity) < (one.timesMs[0] ?? 0)) {
      parts.set(key, [...earlier, { ...one, labels }]);
      continue;
    }
    const from = one.timesMs.findIndex((atMs) => atMs > (last.timesMs.at(-1) ?? 0));
    if (from < 0) continue;
    const [timesMs, values] = [
      [...last.timesMs, ...one.timesMs.slice(from)],
      [...last.values, ...one.values.slice(from)],
    ];
    parts.set(key, earlier.with(-1, { labels, timesMs, values, staleAtMs: one.staleAtMs }));
  }
  return [...parts.values()].flat();
};

/** How common setups store the series that the history of evictions reads. */
export const collectorShapes = {
  'kube-state-metrics 2.20': onlySetReasons,
  'Grafana k8s-monitoring': without(/^(kubelet_(evictions|http_.+)|kube_pod_created)$/),
  'Azure Monitor': (all) => nodeInInstance(without(/^kubelet_(evictions|http_.+)$/)(all)),
  'prometheus chart': (all) => nodeInInstance(onlySetReasons(all)),
  'victoria-metrics-k8s-stack': withoutUid,
  OpenShift: without(
    /^kube_(.+_created|pod_(restart_policy|completion_time|status_scheduled|(init_)?container_status_(running|terminated)))$/,
  ),
} satisfies Record<string, Reshape>;
