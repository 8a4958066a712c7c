import { describe, expect, test } from 'vitest';
import { seriesOf } from '../../../demo/cluster/cluster-series.ts';
import { minuteMs } from '../../../demo/cluster/units.ts';
import { buildShownCluster } from '../../../demo/shown-cluster.ts';
import { readRecordedSeries } from '../../long/real-cluster/recording.ts';

const cluster = buildShownCluster({ nowMs: Date.UTC(2026, 9, 14, 10, 30) });
const range = { startMs: cluster.nowMs - 5 * minuteMs, endMs: cluster.nowMs };

/** The names of all labels that the series of each metric have. */
function labelsByMetric(
  series: Iterable<{ readonly labels: Readonly<Record<string, string>> }>,
): ReadonlyMap<string, ReadonlySet<string>> {
  const found = new Map<string, Set<string>>();
  for (const { labels } of series) {
    const { __name__: metric = '', ...rest } = labels;
    const names = found.get(metric) ?? new Set();
    found.set(metric, names);
    for (const name of Object.keys(rest)) names.add(name);
  }
  return found;
}

describe('the series of the demo', () => {
  const recorded = labelsByMetric(readRecordedSeries());
  const written = labelsByMetric(seriesOf(cluster, { ...range, hasResourceMetrics: true }));

  test.each([...recorded])('have the labels that %s has in a real cluster', (metric, labels) => {
    // The recording is of kube-state-metrics 2.19, and the demo of 2.21, which dropped this label.
    const dropped = metric.startsWith('kube_pod_init_container_resource_') ? ['node'] : [];
    expect([...labels].filter((label) => !written.get(metric)?.has(label))).toEqual(dropped);
  });

  test('can come from a scheduler scraped without honor_labels', () => {
    const found = labelsByMetric(seriesOf(cluster, { ...range, scheduler: 'exported' }));
    const labels = ['exported_namespace', 'exported_pod', 'priority'];
    expect([...(found.get('kube_pod_resource_request') ?? [])]).toEqual(expect.arrayContaining(labels));
  });

  test('can come from kube-state-metrics scraped without honor_labels', () => {
    const found = labelsByMetric(seriesOf(cluster, { ...range, honorsStateLabels: false }));
    const labels = ['exported_namespace', 'exported_pod', 'exported_container', 'node'];
    expect([...(found.get('kube_pod_container_resource_requests') ?? [])]).toEqual(
      expect.arrayContaining(labels),
    );
  });

  test('can have external labels', () => {
    const series = [...seriesOf(cluster, { ...range, externalLabels: { cluster: 'east' } })];
    expect(series.filter(({ labels }) => labels.cluster !== 'east')).toEqual([]);
  });
});

describe('cAdvisor exports for a pod', () => {
  const series = [...seriesOf(cluster, range)].filter(
    ({ labels }) => labels.__name__ === 'container_memory_working_set_bytes',
  );
  const of = (name: string) => series.filter(({ labels }) => labels.pod === name);

  test('its cgroup without an image, the pause container with one, and its container, in one slice', () => {
    const [cgroup, pause, app, ...others] = of('redis-cache').map(({ labels }) => labels);
    expect(others).toEqual([]);
    expect([cgroup?.container, cgroup?.image, cgroup?.name]).toEqual(['', '', '']);
    expect([pause?.container, app?.container]).toEqual(['', 'redis']);
    for (const labels of [pause, app]) {
      expect(labels?.id).toBe(`${cgroup?.id}/cri-containerd-${labels?.name}.scope`);
    }
  });

  test('nothing if the kubelet has no stats', () => {
    expect(series.filter(({ labels }) => labels.pod?.startsWith('ghost-'))).toEqual([]);
  });

  test('both the old and the new container after a restart', () => {
    const containers = series.filter(
      ({ labels }) => labels.pod?.startsWith('flaky-bridge-') === true && labels.container !== '',
    );
    expect(new Set(containers.map(({ labels }) => labels.id)).size).toBe(2);
  });
});
