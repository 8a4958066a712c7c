import { expect, it } from 'vitest';
import type { Node } from '../../../../src/rank/cluster/nodes/cluster.ts';
import { renderSnapshot } from '../../../../src/show/service/metrics/render.ts';
import { maxPodsInDanger } from '../../../../src/show/service/metrics/threat-gauges.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';

function dangerSeries(nodes: readonly Node[], maxRank = 0): string[] {
  const text = [...renderSnapshot(snapshotOf(nodes), maxRank)].join('');
  return text.match(/(?<=^evictrank_)(node|pod)_danger_.*/gm) ?? [];
}

const pods = [podOf({ name: 'over', usageBytes: 300 }), podOf({ name: 'within' })];
const evicting = nodeOf({ pods, workingSetBytes: 1950 });

it('a node that is fine has three series, and its pods have none', () => {
  expect(dangerSeries([nodeOf({ pods })])).toEqual([
    'node_danger_info{node="n1",cause="memory.available",state="fine"} 1',
    'node_danger_distance_bytes{node="n1",cause="memory.available"} 400',
    'node_danger_distance_ratio{node="n1",cause="memory.available"} 0.2',
  ]);
});

it('an evicting node names its next pod, and its pods have their rank and distance', () => {
  expect(dangerSeries([evicting])).toEqual(
    expect.arrayContaining([
      'node_danger_distance_bytes{node="n1",cause="memory.available"} -50',
      'node_danger_pod_info{node="n1",namespace="default",pod="over"} 1',
      'pod_danger_rank{namespace="default",pod="within",node="n1",cause="memory.available"} 2',
      'pod_danger_distance_bytes{namespace="default",pod="over",node="n1",cause="memory.available"} 0',
    ]),
  );
});

it('a container near its limit is the danger of its pod alone', () => {
  const limit = {
    namespace: 'default',
    pod: 'within',
    container: 'app',
    anonymousBytes: 95,
    limitBytes: 100,
  };
  const series = dangerSeries([nodeOf({ pods, nearMemoryLimits: [limit] })]);
  expect(series.filter((line) => line.includes('distance'))).toEqual([
    'pod_danger_distance_bytes{namespace="default",pod="within",node="n1",cause="memory_limit"} 5',
    'node_danger_distance_bytes{node="n1",cause="memory_limit"} 5',
  ]);
});

it('honors --metrics.max-rank', () => {
  expect(dangerSeries([evicting], 1).join()).not.toContain('within');
});

it('exports a bounded number of pods, those of evicting nodes first', () => {
  const many = Array.from({ length: maxPodsInDanger }, (_, i) =>
    podOf({ name: `pod-${i}`, node: 'a-tight', usageBytes: 0 }),
  );
  const tight = nodeOf({ name: 'a-tight', pods: many, workingSetBytes: 1850 });
  const listed = dangerSeries([tight, evicting]).filter((line) => line.startsWith('pod_danger_info'));
  expect(listed).toHaveLength(maxPodsInDanger);
  expect(listed.filter((line) => line.includes('state="evicting"'))).toHaveLength(2);
});
