import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { compareText } from '../../../src/base/foundation/text.ts';
import { earliest, isBefore } from '../../../src/base/kubelet/place.ts';
import { explainPod, type PodExplanation } from '../../../src/explain/advice/explain/pod-explanation.ts';
import type { Node } from '../../../src/rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { problem } from '../../../src/rank/cluster/problems/problem.ts';
import type { RankedNode, RankedPod } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { assertProperty } from '../../support/property.ts';
import { arbitrarySnapshot } from './arbitrary-nodes.ts';

const MIB = 2 ** 20;
const GIB = 2 ** 30;

type Facts = Partial<Pod> & { name: string };

function explain(name: string, pods: readonly Facts[], node: Partial<Node> = {}): PodExplanation {
  const snapshot = snapshotOf([nodeOf({ name: 'node-7', ...node, pods: pods.map(podOf) })]);
  return explainIn(snapshot, name);
}

function explainIn(snapshot: Snapshot, name: string): PodExplanation {
  for (const node of snapshot.nodes) {
    const ranked = node.pods.find(({ pod }) => pod.name === name);
    if (ranked !== undefined) return explainPod(snapshot, { ranked, node });
  }
  throw new Error(`no pod ${name}`);
}

const over = { usageBytes: 1408 * MIB, requestBytes: GIB };
const under = { usageBytes: 100 * MIB, requestBytes: 200 * MIB };

const summaries: readonly (readonly [name: string, pods: readonly Facts[], summary: string])[] = [
  [
    'the only pod, over its request',
    [{ name: 'it', ...over }],
    'The only pod on node-7 that the kubelet could evict: it uses 384 MiB more than the 1 GiB it requests.',
  ],
  [
    'the only evictable pod next to a protected one',
    [
      { name: 'it', ...under },
      { name: 'proxy', priority: 2_000_001_000 },
    ],
    'The only pod on node-7 that the kubelet could evict: it is under its request.',
  ],
  [
    'a pod under its request',
    [
      { name: 'it', ...under },
      { name: 'a', ...over },
      { name: 'b', ...over },
      { name: 'c', ...under, priority: 7 },
    ],
    'Third of 4 on node-7: it is under its request; evicted before it: 2 pods over their request.',
  ],
  [
    'the first, alone over its request',
    [
      { name: 'it', ...over },
      { name: 'c', ...under },
    ],
    'First of 2 on node-7: it uses 384 MiB more than the 1 GiB it requests, and no other pod over its request has a lower priority.',
  ],
  [
    'no request at all',
    [
      { name: 'it', usageBytes: 50 * MIB, requestBytes: 0 },
      { name: 'a', ...over, priority: -1 },
    ],
    'Last of 2 on node-7: it requests no memory, so all of the 50 MiB it uses is over its request; evicted before it: 1 pod over its request with a lower priority.',
  ],
  [
    'no memory stats',
    [
      { name: 'it', usageBytes: undefined },
      { name: 'a', ...over },
    ],
    'First of 2 on node-7: there are no memory stats for it, and the kubelet evicts such pods first.',
  ],
  [
    'not started yet',
    [
      { name: 'it', usageBytes: undefined, isRunning: false, priority: 3 },
      { name: 'a', usageBytes: undefined, isRunning: false },
      { name: 'b', ...over },
    ],
    'Second of 3 on node-7: none of its containers runs, so there are no memory stats for it, and the kubelet evicts such pods first; evicted before it: 1 pod without memory stats with a lower priority.',
  ],
  [
    'a tie',
    [
      { name: 'it', ...under },
      { name: 'a', ...under },
      { name: 'b', ...under },
      { name: 'c', ...over },
    ],
    'Second of 4 on node-7 (tied with 2 others): it is under its request; evicted before it: 1 pod over its request.',
  ],
  [
    'the first pod on a node where no pod is over its request',
    [
      { name: 'it', ...under },
      { name: 'a', ...under, priority: 1 },
    ],
    'First of 2 on node-7: it is under its request, but no other pod is over its request or has a lower priority.',
  ],
  [
    'exactly at its request, the last one',
    [
      { name: 'it', usageBytes: GIB, requestBytes: GIB, priority: 5 },
      { name: 'gone', usageBytes: undefined },
      { name: 'a', ...over },
      { name: 'b', ...under },
    ],
    'Last of 4 on node-7: it uses no more than its request; evicted before it: 1 pod without memory stats, 1 pod over its request and 1 pod within its request with a lower priority.',
  ],
  [
    'a static pod',
    [{ name: 'it', isStatic: true }, { name: 'a' }],
    'Never evicted: it is a static pod, and the kubelet never evicts those.',
  ],
  [
    'a critical pod',
    [{ name: 'it', priority: 2_000_000_000, priorityClass: 'system-cluster-critical' }],
    'Never evicted: its priority 2000000000 (system-cluster-critical) is 2000000000 or more, and the kubelet never evicts such pods.',
  ],
  [
    'a node without usage data',
    [{ name: 'it', usageBytes: undefined }],
    'Not ranked: no pod on node-7 has a known memory usage, so its pods cannot be ranked.',
  ],
  [
    'a node without requests',
    [{ name: 'it', requestBytes: undefined }],
    'Not ranked: no memory request of the 1 pod on node-7 is known, so its pods cannot be ranked.',
  ],
  [
    'an unknown request on a node that is ranked',
    [{ name: 'it', requestBytes: undefined }, { name: 'a' }],
    'No rank: its memory request is unknown, so it may be evicted before or after any other pod of the node.',
  ],
  [
    'a Guaranteed pod of unknown request',
    [{ name: 'it', requestBytes: undefined, qosClass: 'Guaranteed' }, { name: 'a' }],
    'Last of 2 on node-7: it uses no more than its request; evicted before it: 1 pod of the same priority closer to its request.',
  ],
];

describe('the first sentence', () => {
  test.each(summaries)('%s', (_name, pods, summary) => expect(explain('it', pods).summary).toBe(summary));
});

function everyPod(
  snapshot: Snapshot,
  check: (explanation: PodExplanation, ranked: RankedPod, node: RankedNode) => void,
): void {
  for (const node of snapshot.nodes) {
    for (const ranked of node.pods) check(explainPod(snapshot, { ranked, node }), ranked, node);
  }
}

describe('every explanation', () => {
  test('names as many earlier pods as its rank implies', async () => {
    let counted = 0;
    await assertProperty(
      fc.property(arbitrarySnapshot, (snapshot) =>
        everyPod(snapshot, ({ summary }, { now }) => {
          const before = /; evicted before it: (.*)\.$/.exec(summary)?.[1];
          const numbers = [...(before ?? '').matchAll(/(\d+) pods?/g)].map(([, number]) => Number(number));
          if (now.rank === undefined) {
            expect(summary).toMatch(/^(Never evicted|Not ranked): /);
            return;
          }
          counted += numbers.length;
          expect(numbers.reduce((sum, number) => sum + number, 0)).toBe(earliest(now.rank) - 1);
        }),
      ),
    );
    expect(counted).toBeGreaterThan(100);
  });

  test('says that no other pod has a lower priority only if that is true', async () => {
    await assertProperty(
      fc.property(arbitrarySnapshot, (snapshot) =>
        everyPod(snapshot, ({ summary }, ranked, node) => {
          if (!summary.includes('no other pod')) return;
          const rivals = node.pods.filter(({ now }) => now.group === ranked.now.group);
          expect(ranked.pod.priority).toBe(Math.min(...rivals.map(({ pod }) => Number(pod.priority))));
          if (ranked.now.group === 'exceeds_request') return;
          expect(node.pods.filter(({ now }) => now.group === 'exceeds_request')).toEqual([]);
        }),
      ),
    );
  });

  test('compares with the nearest pods of other ranks, by the comparator that decides between the two', async () => {
    await assertProperty(
      fc.property(arbitrarySnapshot, (snapshot) =>
        everyPod(snapshot, (explanation, ranked, node) => {
          for (const basis of ['now', 'peak'] as const) {
            const { neighbors, tiedWith, values } = explanation[basis];
            const { rank } = ranked[basis];
            const others = node.pods.filter((other) => other !== ranked && other[basis].rank !== undefined);
            if (rank === undefined) {
              expect([neighbors, tiedWith]).toEqual([[], []]);
              continue;
            }
            const same = others.filter((other) => other[basis].rank === rank);
            expect(tiedWith.toSorted(compareText)).toEqual(
              same.map(({ pod }) => `${pod.namespace}/${pod.name}`).toSorted(compareText),
            );
            expect(neighbors).toHaveLength(
              Number(others.some((other) => isBefore(other[basis].rank, rank))) +
                Number(others.some((other) => isBefore(rank, other[basis].rank))),
            );
            for (const { other, own, others: theirs, decidedBy, rank: otherRank, sentence } of neighbors) {
              expect(own).toEqual(values);
              const [first, second] = other === 'after' ? [own, theirs] : [theirs, own];
              expect(Math.sign(Number(otherRank) - earliest(rank))).toBe(other === 'after' ? 1 : -1);
              const differs = {
                no_stats: first.exceedsRequest === undefined && second.exceedsRequest !== undefined,
                exceeds_request: first.exceedsRequest === true && second.exceedsRequest === false,
                priority:
                  first.exceedsRequest === second.exceedsRequest &&
                  Number(first.priority) < Number(second.priority),
                over_request:
                  first.exceedsRequest === second.exceedsRequest &&
                  first.priority === second.priority &&
                  (first.overRequestBytes ?? 0) > (second.overRequestBytes ?? 0),
              };
              expect(differs[decidedBy], sentence).toBe(true);
            }
          }
        }),
      ),
    );
  });

  test('gives the distance of the snapshot, or says why it is unknown', async () => {
    const reasons = new Set<string>();
    await assertProperty(
      fc.property(arbitrarySnapshot, (snapshot) =>
        everyPod(snapshot, ({ distance }, ranked) => {
          expect(distance.bytes).toBe(ranked.distanceBytes);
          reasons.add(distance.sentence.split(/[: ]/)[0] ?? '');
          expect(/^(Unknown|None:|At most)/.test(distance.sentence)).toBe(distance.bytes === undefined);
          expect(distance.sentence.startsWith('Can be evicted now')).toBe(distance.bytes === 0);
        }),
      ),
      500,
    );
    expect(reasons).toEqual(new Set(['Evicted', 'None', 'Unknown', 'At', 'Can']));
  });
});

describe('the distance in words', () => {
  test('says so if the eviction threshold is only assumed', () => {
    const snapshot = snapshotOf([nodeOf({ pods: [podOf({ name: 'it' })] })]);
    const nodes = snapshot.nodes.map((node) => ({ ...node, thresholdSource: 'default' as const }));
    expect(explainIn({ ...snapshot, nodes }, 'it').distance.sentence).toMatch(
      / The eviction threshold is assumed to be the default, 100 B\.$/,
    );
  });

  const first = { name: 'a', usageBytes: 300, requestBytes: 0 };
  test.each<[string, readonly Facts[], string, Partial<Node>?]>([
    [
      'the first pod has all of the headroom',
      [{ name: 'it' }],
      "Evicted once the node's pods use another 400 B, which is all the headroom of the node.",
    ],
    [
      'a later pod also has the memory of pods evicted before it',
      [{ name: 'it' }, first],
      "Evicted once the node's pods use another 700 B: the node has 400 B of headroom (limited by the node), and evicting the pod before it frees 300 B.",
    ],
    [
      'the first pod below the threshold',
      [{ name: 'it' }],
      'Can be evicted now: the node is at its eviction threshold.',
      { workingSetBytes: 1950 },
    ],
    [
      'a later pod below the threshold',
      [{ name: 'it' }, first],
      "Evicted once the node's pods use another 250 B: the node is 50 B past its eviction threshold, and evicting the pod before it frees 300 B.",
      { workingSetBytes: 1950 },
    ],
    [
      'evicting the other pods is not enough',
      [{ name: 'it' }, first],
      'Can be evicted now: the node is at its eviction threshold, even after evicting the pod before it.',
      { workingSetBytes: 2300 },
    ],
    [
      'a pod without stats before it',
      [{ name: 'it' }, { name: 'a', usageBytes: undefined }],
      "Evicted once the node's pods use another 400 B: the node has 400 B of headroom (limited by the node), and evicting the pod before it frees at least 0 B. It may be more: evicted pods may free their page cache too.",
    ],
    [
      'a pod with page cache before it, on a node limited by its pods',
      [{ name: 'it' }, { ...first, rssBytes: 100 }],
      "Evicted once the node's pods use another 300 B: the node has 200 B of headroom (limited by pods), and evicting the pod before it frees at least 100 B. It may be up to 500 B: evicted pods may free their page cache too.",
      { allocatableBytes: 600 },
    ],
    [
      'only the memory of the pods is known',
      [{ name: 'it' }],
      'At most another 1.8 KiB: the memory in use outside of pods is unknown, and the node may run out earlier.',
      { capacityBytes: undefined },
    ],
    [
      'nothing is known about the node',
      [{ name: 'it' }],
      'Unknown: the size of node-7, or how much of its memory is in use, is missing.',
      { capacityBytes: undefined, allocatableBytes: undefined },
    ],
    [
      'its request is unknown',
      [{ name: 'it', requestBytes: undefined }, { name: 'a' }],
      'Unknown: its memory request is unknown, so it may be evicted before or after any other pod of the node.',
    ],
  ])('%s', (_name, pods, sentence, node) =>
    expect(explain('it', pods, node).distance.sentence).toBe(sentence),
  );
});

describe('the comparison with a neighbor in words', () => {
  const cases: readonly [string, Facts, string][] = [
    [
      'no stats',
      { name: 'a', usageBytes: undefined },
      'default/a is evicted before default/it: the kubelet has no memory stats for default/a; it evicts such pods first, and has stats for default/it.',
    ],
    [
      'over its request',
      { name: 'a', ...over },
      'default/a is evicted before default/it: default/a uses more memory than it requests, default/it does not.',
    ],
    [
      'priority',
      { name: 'a', ...under, priority: -3 },
      'default/a is evicted before default/it: neither uses more than it requests, so priority decides: default/a has the lower one (-3 against 0).',
    ],
    [
      'amount',
      { name: 'a', ...under, usageBytes: 150 * MIB },
      'default/a is evicted before default/it: neither uses more than it requests and both have priority 0, so usage minus request decides: -50 MiB for default/a, -100 MiB for default/it.',
    ],
    [
      'an amount that rounding hides',
      { name: 'a', ...under, usageBytes: 100 * MIB + 4096 },
      'default/a is evicted before default/it: neither uses more than it requests and both have priority 0, so usage minus request decides: -100 MiB for both, but 4 KiB more for default/a.',
    ],
  ];
  for (const [name, other, sentence] of cases) {
    test(`${name}`, () =>
      expect(explain('it', [{ name: 'it', ...under }, other]).now.neighbors[0]?.sentence).toBe(sentence));
  }
});

describe('the cautions', () => {
  test('mention an incomplete window, and the problems of this pod and its node', () => {
    const full = snapshotOf([nodeOf({ pods: [podOf({ name: 'it', priorityClass: 'odd' })] })]);
    const odd = problem('priority_class_unmapped', {
      subject: 'odd',
      message: 'odd is not known',
      remedy: 'map it',
    });
    const other = problem('priority_class_unmapped', {
      subject: 'other',
      message: 'other',
      remedy: 'map it',
    });
    const snapshot = { ...full, windowCoverageRatio: 0.959, problems: [odd, other] };
    expect(explainIn(snapshot, 'it').cautions).toEqual([
      'The peaks cover only 95% of the window so far, so they may be too low.',
      'odd is not known (map it)',
    ]);
    expect(explainIn(full, 'it').cautions).toEqual([]);
    expect(explainIn({ ...full, windowCoverageRatio: 0 }, 'it').cautions).toEqual([
      'Peaks are unknown: they need the history in a Prometheus.',
    ]);
    expect(explainIn({ ...full, windowCoverageRatio: 0.299 }, 'it').cautions).toEqual([
      'Peaks are unknown: reading history, 29%.',
    ]);
  });

  test('name all unknown classes of the node in one sentence', () => {
    const classes = ['high', 'low'];
    const pods = classes.map((name) => podOf({ name, priorityClass: name, priority: undefined }));
    const problems = classes.map((subject) =>
      problem('priority_class_unmapped', { subject, message: subject, remedy: 'map them' }),
    );
    expect(explainIn({ ...snapshotOf([nodeOf({ pods })]), problems }, 'low').cautions).toEqual([
      'the values of the PriorityClasses high and low are unknown, so 2 pods may have no rank, and other pods may be evicted later than their rank says (map them)',
    ]);
  });

  test('mention that pods of the node are missing', () => {
    const full = snapshotOf([nodeOf({ pods: [podOf({ name: 'it' })] })]);
    const nodes = full.nodes.map((node) => ({
      ...node,
      complete: false,
      pods: node.pods.map((pod) => ({ ...pod, distanceAtMostBytes: undefined })),
    }));
    expect(explainIn({ ...full, nodes }, 'it')).toMatchObject({
      summary: 'The only pod on n1 that the kubelet could evict: it is under its request.',
      distance: { bytes: 400, atMostBytes: undefined },
      cautions: ['Some pods of this node are missing from the data, so it may be evicted later than shown.'],
    });
  });
});

test('omits the containers of a pod with pod-level resources', () => {
  const pods = [
    { name: 'it', qosClass: 'Burstable' as const, requestBytes: undefined },
    { name: 'other', ...under },
  ];
  const snapshot = snapshotOf([nodeOf({ pods: pods.map(podOf) })]);
  const [node] = snapshot.nodes;
  const ranked = node?.pods.find(({ pod }) => pod.name === 'it');
  if (node === undefined || ranked === undefined) throw new Error('no such pod');
  const detail = {
    spec: { containers: [{ name: 'app' }], initContainers: [] },
    isQosClassReported: true,
    lastTerminations: [],
    restartPolicy: undefined,
    gaps: [],
  };
  const { resources, cautions } = explainPod(snapshot, { ranked, node }, { detail });
  expect(resources).toBeUndefined();
  expect(cautions).toContainEqual(expect.stringContaining('pod-level resources'));
});
