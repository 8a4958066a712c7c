import { describe, expect, it } from 'vitest';
import { nodeListOf } from '../../../../src/show/answers/nodes/nodes.ts';
import { disabledMetricWarnings } from '../../../../src/show/service/metrics/disabled.ts';
import { renderSnapshot } from '../../../../src/show/service/metrics/render.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';

describe('--metrics.disable', () => {
  const pods = [podOf({ name: 'a', uid: 'u1', priority: 7, usageBytes: 100, requestBytes: 400 })];
  const snapshot = snapshotOf([nodeOf({ pods })], { peaks: { a: 700 } });
  const series = (...disabled: string[]): string[] =>
    [...renderSnapshot(snapshot, 0, disabled)]
      .join('')
      .replaceAll('namespace="default",pod="a",node="n1",', '')
      .match(/^evictrank_.*/gm) ?? [];
  const omittedBy = (name: string) => series().filter((line) => !series(name).includes(line));

  it('omits a metric by name', () => {
    expect(omittedBy('evictrank_node_complete')).toEqual(['evictrank_node_complete{node="n1"} 1']);
  });

  it('warns of no name that it omits, but of those about the service itself', () => {
    const names = series().map((line) => line.replace(/[{ ].*/, ''));
    expect(disabledMetricWarnings([...names, 'evictrank_workload_plan_change_bytes'])).toEqual([]);
    expect(disabledMetricWarnings(['evictrank_source_up'])).toHaveLength(1);
  });

  it('warns of names without effect', () => {
    expect(disabledMetricWarnings(['evictrank_pod_info', 'pod_info'])).toEqual([
      expect.stringContaining('=pod_info has no effect'),
    ]);
  });
});

describe('QoS classes in the list of nodes', () => {
  const rowWith = (change: Partial<Parameters<typeof podOf>[0]>) => {
    const same = { usageBytes: 100, requestBytes: 400, priority: 0 };
    const pods = [
      podOf({ name: 'a', qosClass: 'Guaranteed', ...same }),
      podOf({ name: 'b', qosClass: 'Burstable', ...same, ...change }),
    ];
    return nodeListOf(snapshotOf([nodeOf({ pods })])).nodes[0];
  };

  it('counts pods by class', () => {
    expect(rowWith({})?.qosClasses).toEqual({ Guaranteed: 1, Burstable: 1 });
  });

  it.each([
    ['is evicted later', { priority: 1 }, 1],
    ['is evicted first', { priority: -1 }, 0],
    ['is tied', {}, 0],
    ['is never evicted', { isStatic: true }, 0],
    ['is unknown', { qosClass: undefined }, undefined],
  ])('counts inversions if the lower class %s', (_, change, inversions) => {
    expect(rowWith(change)?.qosOrderInversions).toBe(inversions);
  });
});
