import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseQuantity, quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import { requestText } from '../../../src/base/foundation/words.ts';
import { findCounterfactuals } from '../../../src/explain/advice/remedies/counterfactuals.ts';
import { buildSnapshot } from '../../../src/plan/review/sized-snapshot.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import type { Basis, RankedNode, RankedPod } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { nodeOf, podOf, settings, snapshotOf, windowOf } from '../../rank/ranking/sample-snapshot.ts';
import { assertProperty } from '../../support/property.ts';
import { arbitrarySnapshot } from './arbitrary-nodes.ts';

/** Ranks the pods from scratch, with one pod changed, without the code under test. */
function rebuild(snapshot: Snapshot, changed: RankedPod, facts: Partial<Pod>): RankedPod {
  const [ranked] = snapshot.nodes;
  if (ranked === undefined) throw new Error('no node');
  const peaks = new Map(ranked.pods.map((one) => [one.pod.name + one.pod.namespace, one.peak.usageBytes]));
  const pods = ranked.pods.map((one) => (one === changed ? { ...one.pod, ...facts } : one.pod));
  const rebuilt = buildSnapshot(
    {
      cluster: {
        evaluatedAtMs: 0,
        nodes: [nodeOf({ ...ranked.node, pods })],
        problems: [],
        initNeedBytes: new Map(),
      },
      history: {
        ...windowOf(),
        ofPod(pod) {
          const peak = peaks.get(pod.name + pod.namespace);
          return peak === undefined
            ? undefined
            : { peakBytes: peak, timeOverRequestRatio: 0, observedHours: 168 };
        },
      },
      inputs: [],
    },
    settings,
  );
  const found = rebuilt.nodes[0]?.pods.find(
    ({ pod }) => pod.name === changed.pod.name && pod.namespace === changed.pod.namespace,
  );
  if (found === undefined) throw new Error('the pod is gone');
  return found;
}

function everyPod(snapshot: Snapshot, check: (ranked: RankedPod, node: RankedNode) => void): void {
  for (const node of snapshot.nodes) for (const ranked of node.pods) check(ranked, node);
}

const bases: readonly Basis[] = ['now', 'peak'];
const mebibyte = 2 ** 20;

describe('a counterfactual', () => {
  test('gives the rank that the pod has after the change, on both bases', async () => {
    await assertProperty(
      fc.property(arbitrarySnapshot, (snapshot) => {
        everyPod(snapshot, (ranked, node) => {
          for (const found of findCounterfactuals(ranked, node, snapshot)) {
            const { requestBytes, priority, usageBytes } = found.change;
            const after = rebuild(snapshot, ranked, {
              ...(requestBytes === undefined ? {} : { requestBytes }),
              ...(priority === undefined ? {} : { priority }),
              ...(usageBytes === undefined ? {} : { usageBytes }),
            });
            for (const basis of bases) {
              const { group, rank, tied } = after[basis];
              expect(found[basis]).toMatchObject({ group, rank, tied });
            }
          }
        });
      }),
      300,
    );
  });

  test.each([
    ['is recommended for the workload', { it: 400 * mebibyte }, 460],
    ['covers what the pod uses now, if there is no history', {}, 345],
  ])('suggests the request that %s', (_name, peaks, expectedMi) => {
    const pods = [
      podOf({ name: 'it', usageBytes: 300 * mebibyte, requestBytes: 0 }),
      podOf({ name: 'other', priority: -1 }),
    ];
    const snapshot = snapshotOf([nodeOf({ pods, capacityBytes: 2 ** 32, allocatableBytes: 2 ** 32 })], {
      peaks,
    });
    everyPod(snapshot, (ranked, node) => {
      const [found] = findCounterfactuals(ranked, node, snapshot);
      if (ranked.pod.name === 'it') expect(found?.change.requestBytes).toBe(expectedMi * mebibyte);
    });
    const [summary] = snapshot.workloads;
    expect(summary?.recommendedRequestBytes).toBe('it' in peaks ? expectedMi * mebibyte : undefined);
  });

  test('exists for every other priority in use below the critical ones, except for static pods', async () => {
    await assertProperty(
      fc.property(arbitrarySnapshot, (snapshot) => {
        everyPod(snapshot, (ranked, node) => {
          const found = findCounterfactuals(ranked, node, snapshot).filter(({ kind }) => kind === 'priority');
          const others = snapshot.priorities.filter(
            ({ priority }) =>
              priority !== undefined && priority !== ranked.pod.priority && priority < 2_000_000_000,
          );
          expect(found).toHaveLength(node.complete && !ranked.pod.isStatic ? others.length : 0);
        });
      }),
    );
  });
});

describe('the counterfactuals of one pod', () => {
  const pods = [
    podOf({ name: 'api', usageBytes: 300, requestBytes: 200, priority: 5, priorityClass: 'mid' }),
    podOf({ name: 'batch', usageBytes: 400, requestBytes: 0, priority: -10, priorityClass: 'low' }),
    podOf({ name: 'web', usageBytes: 100, requestBytes: 200, priority: 9, priorityClass: 'high' }),
  ];
  const snapshot = snapshotOf([nodeOf({ pods, capacityBytes: 2 ** 21, allocatableBytes: 2 ** 20 })], {
    peaks: { api: 700 },
  });
  const [node] = snapshot.nodes;
  const of = (name: string) => {
    const ranked = node?.pods.find(({ pod }) => pod.name === name);
    if (node === undefined || ranked === undefined) throw new Error(`no pod ${name}`);
    return findCounterfactuals(ranked, node, snapshot);
  };

  test('cover the peak of a pod over its request, and list every other class', () => {
    expect(of('batch').map(({ sentence }) => sentence)).toMatchInlineSnapshot(`
      [
        "A memory request of 1Mi would cover its known peak: it would be 2nd of 3, also with every pod at its peak. The node cannot reserve that much more, so the pod may not fit there.",
        "With priority class high (9) it would be 2nd of 3.",
        "With priority class mid (5) it would be 1st of 3.",
      ]
    `);
  });

  test('combine a request that does not change the rank with a class that does', () => {
    expect(of('api').map(({ sentence }) => sentence)).toEqual([
      'A memory request of 1Mi would cover its 7-day peak. With priority class high as well, it would be 3rd of 3, also with every pod at its peak. The node cannot reserve that much more, so the pod may not fit there.',
      'With priority class high (9) it would be 2nd of 3.',
      'With priority class low (-10) it would be 2nd of 3.',
      'If only this pod rose to its peak of 700 B, it would be 2nd of 3.',
    ]);
  });

  test('omit requests for a pod within its request', () => {
    expect(of('web').map(({ kind }) => kind)).toEqual(['priority', 'priority']);
  });
});

describe('a class with an unknown value', () => {
  test('is not suggested, because its effect is unknown', () => {
    const suggestedWith = (priority: number | undefined) => {
      const odd = { ...podOf({ name: 'odd', priorityClass: 'odd' }), priority };
      const nodes = [
        nodeOf({ pods: [podOf({ name: 'it', priority: 5 })] }),
        nodeOf({ name: 'n2', pods: [odd] }),
      ];
      const snapshot = snapshotOf(nodes);
      const [node] = snapshot.nodes;
      const [ranked] = node?.pods ?? [];
      if (node === undefined || ranked === undefined) throw new Error('no pod');
      return findCounterfactuals(ranked, node, snapshot);
    };
    expect(suggestedWith(0)).toMatchObject([{ priorityClass: 'odd' }]);
    expect(suggestedWith(undefined)).toEqual([]);
  });
});

describe('the request to write into a manifest', () => {
  test('is never less than the bytes it must cover, and at most 1Mi more', async () => {
    await assertProperty(
      fc.property(fc.integer({ min: 1, max: 2 ** 45 }), (bytes) => {
        const written = quantityToNumber(parseQuantity(requestText(bytes)));
        expect(written).toBeGreaterThanOrEqual(bytes);
        expect(written - bytes).toBeLessThan(2 ** 20);
      }),
    );
  });
});
