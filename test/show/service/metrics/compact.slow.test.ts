import { describe, expect, it } from 'vitest';
import type { Pod } from '../../../../src/rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../../../src/rank/ranking/snapshot.ts';
import { createPodChooser, holdMs, maxHeldPods } from '../../../../src/show/service/metrics/pods-at-risk.ts';
import { renderSnapshot } from '../../../../src/show/service/metrics/render.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';

const minuteMs = 60_000;
const roomy = { capacityBytes: 1e6, allocatableBytes: 1e6, workingSetBytes: 1e5 };
const web = { kind: 'Deployment', name: 'web' } as const;
const range = (length: number) => Array.from({ length }, (_, i) => i);

/** A service with the compact setting: gives the series of a snapshot, without their values. */
function startCompact(maxRank = 0, disabled: string[] = []) {
  const choosePods = createPodChooser();
  return (snapshot: Snapshot, minute = 0): string[] =>
    [...renderSnapshot({ ...snapshot, evaluatedAtMs: minute * minuteMs }, maxRank, disabled, choosePods)]
      .join('')
      .match(/(?<=^evictrank_).*(?= )/gm) ?? [];
}

const podsWith = (series: string[], metric: string) =>
  series.filter((one) => one.startsWith(`pod_${metric}{`)).map((one) => /pod="(.*?)"/.exec(one)?.[1]);

/** The Park–Miller generator. */
function randomFrom(seed: number) {
  let state = seed;
  return () => {
    state = (state * 16_807) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}

describe('--metrics.compact', () => {
  const calmPods = range(30).map((i) => podOf({ name: `p${i}`, usageBytes: 150 - i, workload: web }));
  const calm = snapshotOf([nodeOf({ ...roomy, pods: calmPods })]);

  it('gives a pod that is not at risk a rank, a group with its workload, and its ratio', () => {
    expect(startCompact()(calm).filter((one) => one.includes('"p20"'))).toEqual([
      'pod_eviction_risk_rank{namespace="default",pod="p20",node="n1",basis="now"}',
      'pod_comparator_group{namespace="default",pod="p20",node="n1",basis="now",group="within_request",qos_class="Burstable",workload_kind="Deployment",workload="web"}',
      'pod_memory_usage_request_ratio{namespace="default",pod="p20",node="n1",basis="peak"}',
    ]);
  });

  it('names the pods of a node that is not ranked', () => {
    const pods = calmPods.map((pod) => ({ ...pod, usageBytes: undefined }));
    const series = startCompact()(snapshotOf([nodeOf({ ...roomy, pods })]));
    expect(['comparator_group', 'info'].map((metric) => podsWith(series, metric).length)).toEqual([0, 30]);
  });

  it('omits the series that no alert or dashboard reads, and what --metrics.disable and --metrics.max-rank omit', () => {
    const series = startCompact(2, ['evictrank_pod_priority', 'evictrank_workload_memory_total_usage_bytes'])(
      calm,
    );
    expect(podsWith(series, 'comparator_group')).toEqual(['p0', 'p1']);
    expect(podsWith(series, 'memory_usage_bytes')).toEqual(['p0', 'p1']);
    expect(series.join('\n')).not.toMatch(
      /^(pod_priority|workload_memory_total_usage|priority_pods|pod_memory_over)/m,
    );
    expect(series.join('\n')).toMatch(/^workload_memory_total_request_bytes/m);
  });

  it('keeps the series of a pod for an hour after its last reason, but not across a restart', () => {
    const pods = calmPods.map((pod) => (pod.name === 'p20' ? { ...pod, usageBytes: 900 } : pod));
    const scrape = startCompact();
    const distances = (series: string[]) => podsWith(series, 'eviction_distance_bytes');
    expect(distances(scrape(snapshotOf([nodeOf({ ...roomy, pods })])))).toEqual(['p20']);
    expect(distances(scrape(calm, holdMs / minuteMs - 1))).toEqual(['p0', 'p20']);
    expect(distances(scrape(calm, holdMs / minuteMs))).toEqual(['p0']);
    expect(distances(startCompact()(calm))).toEqual(['p0']);
  });

  /** The facts that change, given a number that is random from -1 to 1. */
  type Border = (noise: () => number) => {
    pod: (i: number) => Partial<Pod>;
    peak?: (i: number) => number;
    workingSetBytes?: number;
  };
  it.each<[string, Border]>([
    ['the first place', (noise) => ({ pod: (i) => (i < 3 ? { usageBytes: 170 + 5 * noise() } : {}) })],
    [
      'the third largest',
      (noise) => ({ pod: (i) => (i >= 2 && i < 5 ? { usageBytes: 147 + noise() } : {}) }),
    ],
    [
      'the request of an important pod',
      (noise) => ({
        pod: (i) => (i < 2 ? { priority: 1000, usageBytes: 200 + noise() } : {}),
        peak: () => 201,
      }),
    ],
    [
      'the request, at the peak',
      (noise) => ({ pod: () => ({}), peak: (i) => (i > 27 ? 200 + noise() : 160) }),
    ],
    ['a tight node', (noise) => ({ pod: () => ({}), workingSetBytes: 950_000 - 100 + 50 * noise() })],
  ])('has no series that comes and goes while usage hovers at %s', (_, border) => {
    const random = randomFrom(54);
    const scrape = startCompact();
    const scrapes = range(130).map((minute) => {
      const { pod, peak, workingSetBytes = roomy.workingSetBytes } = border(() => 2 * random() - 1);
      const pods = calmPods.map((one, i) => ({ ...one, ...pod(i) }));
      const peaks = peak && Object.fromEntries(pods.map(({ name }, i) => [name, peak(i)]));
      const snapshot = snapshotOf([nodeOf({ ...roomy, workingSetBytes, pods })], { peaks: peaks ?? {} });
      // A group or a danger is a state, which has to change as it does without the setting.
      return scrape(snapshot, minute).filter((one) => /^pod_(?!comparator_group|danger)/.test(one));
    });
    const ended = scrapes.flatMap((series, i) =>
      series.filter((one) => scrapes[i + 1]?.includes(one) === false),
    );
    expect(ended).toEqual([]);
    expect(podsWith(scrapes.flat(), 'memory_request_bytes')).not.toContain('p20');
  });

  it('stays bounded if all pods are over their request and take turns, and always has a pod for the alert', () => {
    const random = randomFrom(7);
    const scrape = startCompact();
    const names = range(200).map((i) => `p${i}`);
    const peaks = Object.fromEntries(names.map((name, i) => [name, 400 + i]));
    for (const minute of range(70)) {
      const pods = names.map((name) =>
        podOf({ name, workload: web, priority: 1000, usageBytes: Math.round(190 + 200 * random()) }),
      );
      const series = scrape(snapshotOf([nodeOf({ ...roomy, pods })], { peaks }), minute);
      const over = pods.filter(({ usageBytes = 0 }) => usageBytes > 200).map(({ name }) => name);
      expect(podsWith(series, 'info').some((name) => over.includes(name ?? ''))).toBe(true);
      expect(podsWith(series, 'eviction_distance_bytes').length).toBeLessThanOrEqual(
        maxHeldPods.cluster + maxHeldPods.node,
      );
      expect(series.length).toBeLessThan(6 * names.length);
    }
  });
});
