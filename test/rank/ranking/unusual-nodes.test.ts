import { expect, it } from 'vitest';
import { loadConfig } from '../../../src/base/config/options.ts';
import { KubernetesApiError } from '../../../src/base/kubernetes/api.ts';
import type { KubeletThresholds } from '../../../src/base/kubernetes/kubelet-thresholds.ts';
import { noHistory } from '../../../src/explain/sizing/history.ts';
import { buildSnapshot } from '../../../src/plan/review/sized-snapshot.ts';
import { snapshotSettings } from '../../../src/rank/ranking/build-snapshot.ts';
import { renderSnapshot } from '../../../src/show/service/metrics/render.ts';
import { join } from '../cluster/collected.ts';

const settings = snapshotSettings(
  loadConfig({ flags: { 'prometheus.url': 'http://localhost:9090' }, environment: {} }),
);

function rank(rows: Parameters<typeof join>[0], kubelets?: KubeletThresholds) {
  const cluster = join({ node_working_set: [[{ node: 'n1' }, 900]], ...rows });
  const snapshot = buildSnapshot({ cluster, history: noHistory, inputs: [], kubelets }, settings);
  return {
    kinds: snapshot.problems.map(({ kind }) => kind),
    text: [...renderSnapshot(snapshot, undefined)].join(''),
  };
}

it('exports no distance for a node without a threshold', () => {
  const distance = /^evictrank_pod_eviction_distance/m;
  const { text, kinds } = rank({ node_allocatable: [[{ node: 'n1' }, 1000]] });
  expect(kinds).toContain('threshold_off');
  expect(text).toContain('evictrank_node_memory_exception{node="n1",reason="threshold_off"} 1');
  expect(text).not.toMatch(distance);
  expect(rank({}).text).toMatch(distance);
});

it('exports nothing that alerts for a virtual node', () => {
  const { text, kinds } = rank(
    { node_info: [[{ node: 'n1', kubelet_version: 'v1.25.0-vk-azure-aci-1.6.2' }]] },
    { values: new Map(), failures: new Map([['n1', new KubernetesApiError('configz answered 404')]]) },
  );
  expect(kinds).toEqual(['platform_unsupported']);
  expect(text).not.toMatch(/^evictrank_node_(complete|eviction_headroom|memory_available)/m);
});
