import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { leadsOrder } from '../../../src/base/kubelet/place.ts';
import { describeSystemUse, findSystemUse } from '../../../src/explain/advice/causes/system-use.ts';
import { describeNode } from '../../../src/explain/advice/nodes/node-state.ts';
import { nodeActions, podActions, whyNoRequest } from '../../../src/explain/advice/planner/actions.ts';
import { podVerdict } from '../../../src/explain/dangers/pod-verdict.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import type { RankedNode, RankedPod } from '../../../src/rank/ranking/ranked-node.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { podSteps } from '../../../src/show/answers/pods/pod-lead.ts';
import { nodeFacts } from '../../../src/show/answers/signals/memory-order.ts';
import { app, mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { assertProperty } from '../../support/property.ts';
import { arbitrarySnapshot } from './arbitrary-nodes.ts';

const thumbnailer = podOf({
  name: 'thumbnailer-6gj',
  namespace: 'media',
  usageBytes: mi(366),
  requestBytes: 0,
  workload: { kind: 'Deployment', name: 'thumbnailer' },
});
const checkout = podOf({
  name: 'checkout-1',
  namespace: 'shop',
  priority: 1000,
  priorityClass: 'standard',
  usageBytes: mi(420),
  requestBytes: mi(192),
  workload: { kind: 'Deployment', name: 'checkout' },
});

const calm = podOf({ name: 'calm' });

/** A node with 4000Mi and the default threshold. Memory that pods don't use is used outside them. */
function worldOf(
  availableMib: number,
  pods: readonly Pod[],
  facts: Partial<Parameters<typeof nodeOf>[0]> = {},
): Snapshot {
  return snapshotOf(
    [
      nodeOf({
        capacityBytes: mi(4000),
        allocatableBytes: mi(3900),
        workingSetBytes: mi(4000 - availableMib),
        kubeletVersion: 'v1.34.1',
        pods,
        ...facts,
      }),
    ],
    { settings: { threshold: { quantity: parseQuantity('100Mi') } } },
  );
}

function nodeIn({ nodes: [node] }: Snapshot): RankedNode {
  if (node === undefined) throw new Error('no node');
  return node;
}

describe('the state of a node', () => {
  const next = 'Next: media/thumbnailer-6gj (no request, priority 0).';
  test.each<[string, Snapshot, string, string]>([
    [
      'evicting because the machine is low on memory',
      worldOf(90, [thumbnailer, checkout]),
      'evicting',
      `90 MiB available, below the threshold of 100 MiB. ${next}`,
    ],
    [
      'evicting because of the limit on all pods',
      worldOf(3000, [thumbnailer, checkout], { allocatableBytes: mi(700) }),
      'evicting',
      `Its pods use 786 MiB, more than the 700 MiB that the node has for them. ${next}`,
    ],
    [
      'tight',
      worldOf(250, [thumbnailer]),
      'tight',
      `Evictions start once its pods use another 150 MiB. ${next}`,
    ],
    [
      'fine',
      worldOf(2148, [checkout]),
      'fine',
      'Evictions start once its pods use another 2 GiB. Next: shop/checkout-1 (228 MiB over its request, priority 1000).',
    ],
    [
      'partly known',
      worldOf(0, [thumbnailer], { workingSetBytes: undefined, availableBytes: undefined }),
      'unknown',
      `Evictions start once its pods use another 3.5 GiB, or earlier: memory data is missing. ${next}`,
    ],
    [
      'without data of its pods',
      worldOf(2148, [podOf({ name: 'x', usageBytes: undefined })], { podsWorkingSetBytes: undefined }),
      'unknown',
      'Evictions start once its pods use another 2 GiB, or earlier: memory data is missing. The next pod is unknown.',
    ],
    [
      'unknown',
      worldOf(0, [podOf({ name: 'x', usageBytes: undefined })], {
        workingSetBytes: undefined,
        availableBytes: undefined,
        podsWorkingSetBytes: undefined,
      }),
      'unknown',
      'Its headroom is unknown: memory data is missing. The next pod is unknown.',
    ],
    [
      'without the allocatable memory, which may run out first',
      worldOf(3000, [checkout], { allocatableBytes: undefined }),
      'unknown',
      'Evictions start once its pods use another 2.8 GiB, or earlier: memory data is missing. Next: shop/checkout-1 (228 MiB over its request, priority 1000).',
    ],
    [
      'without pods that can be evicted',
      worldOf(90, [podOf({ name: 'x', isStatic: true })]),
      'evicting',
      '90 MiB available, below the threshold of 100 MiB. No pod can be evicted.',
    ],
  ])('%s', (_name, snapshot, state, sentence) => {
    const node = nodeIn(snapshot);
    expect(describeNode(node)).toEqual({ state, sentence });
    expect(nodeFacts(node).headroomIsUpperBound).toBe(state === 'unknown');
  });

  test('compares memory outside pods with other nodes only if they use far less', () => {
    const used = nodeIn(worldOf(90, [thumbnailer]));
    const calm = nodeIn(worldOf(3000, [checkout]));
    const use = findSystemUse([used, calm, calm])(used);
    expect(use && describeSystemUse(use)).toBe('System services use 3.5 GiB (typical: 580 MiB).');
    expect(findSystemUse([used, used, calm])(used)?.basis).toBe('reserved');
    expect(findSystemUse([used, calm, calm])(calm)).toBeUndefined();
  });
});

describe('the actions for a node', () => {
  // As if the system used as much on every node, so that it is not the cause.
  const typical = () => undefined;
  const commandsOf = (snapshot: Snapshot) => nodeActions(nodeIn(snapshot), snapshot, typical);

  test('delete the pod whose end saves the most others, and cordon the node', () => {
    expect(commandsOf(worldOf(90, [thumbnailer, checkout]))).toEqual([
      {
        command: 'kubectl cordon n1',
        effect: 'keeps new pods off the node',
        undo: 'kubectl uncordon n1',
      },
      {
        kind: 'delete_pod',
        command: 'kubectl delete pod -n media thumbnailer-6gj',
        effect:
          'frees 366 MiB, but interrupts its work and deletes its emptyDir files; then 356 MiB of headroom. This stops the only known replica',
      },
    ]);
  });

  test('are empty for a node that is fine', () => {
    expect(commandsOf(worldOf(2000, [thumbnailer]))).toEqual([]);
  });

  test.each<[string, Partial<Pod>]>([
    ['starts again on the same node', { workload: { kind: 'DaemonSet', name: 'x' } }],
    ['has no controller that replaces it', { workload: { kind: 'Pod', name: 'x' } }],
    ['may free nothing', { rssBytes: 0 }],
    ['has an invalid name', { name: '--all' }],
    ['would run another command in a shell', { namespace: 'x;reboot' }],
  ])('do not delete a pod that %s', (_what, facts) => {
    expect(commandsOf(worldOf(90, [{ ...thumbnailer, ...facts }])).map(({ command }) => command)).toEqual([
      'kubectl cordon n1',
    ]);
  });

  test('do not delete a pod that would stay, unless it is less important', () => {
    const thumbnailers = Array.from({ length: 6 }, (_, i) => ({
      ...thumbnailer,
      name: `thumbnailer-${i}`,
      usageBytes: mi(60),
    }));
    const database = podOf({
      name: 'database-0',
      workload: { kind: 'StatefulSet', name: 'database' },
      usageBytes: mi(3000),
      requestBytes: mi(3100),
    });
    const deleted = (priority: number) =>
      commandsOf(worldOf(150, [...thumbnailers, { ...database, priority }])).at(-1)?.command;
    expect(deleted(0)).toBe('kubectl delete pod -n media thumbnailer-0');
    expect(deleted(-1)).toBe('kubectl delete pod -n default database-0');
  });

  test('never delete a pod that is more important than one it saves', async () => {
    let advised = 0;
    await assertProperty(
      fcProperty((node, snapshot) => {
        const deletion = nodeActions(node, snapshot, typical).find(({ command }) =>
          command.includes('delete'),
        );
        if (deletion === undefined) return;
        advised++;
        const [, namespace, name] = /-n (\S+) (\S+)$/.exec(deletion.command) ?? [];
        const deleted = node.pods.find(({ pod }) => pod.name === name && pod.namespace === namespace);
        const first = node.pods.find(({ now }) => leadsOrder(now));
        expect(deleted?.now.rank).toBeDefined();
        expect(deleted?.pod.priority).toBeLessThanOrEqual(first?.pod.priority ?? Number.NaN);
      }),
      500,
    );
    expect(advised).toBeGreaterThan(50);
  });
});

function fcProperty(check: (node: RankedNode, snapshot: Snapshot) => void) {
  return fc.property(arbitrarySnapshot, (snapshot) => check(nodeIn(snapshot), snapshot));
}

describe('the actions for a pod', () => {
  const actionsFor = (name: string, snapshot: Snapshot, spec = app(192)) => {
    const node = nodeIn(snapshot);
    const ranked = node.pods.find(({ pod }) => pod.name === name);
    if (ranked === undefined) throw new Error('no pod');
    return podActions({ ranked, node }, snapshot, spec);
  };

  test('start with the node if the planned request would not save the pod', () => {
    const snapshot = worldOf(90, [thumbnailer, { ...checkout, usageBytes: mi(100) }]);
    const node = nodeIn(snapshot);
    const found = { node, ranked: node.pods.find(({ pod }) => pod === thumbnailer) as RankedPod };
    const raise = { kind: 'set_memory', command: 'kubectl set resources', effect: '' } as const;
    const explanation = { summary: '', actions: [raise], whyNoRequest: whyNoRequest(found, snapshot) };
    const explained = { explanation, warnings: [], limitActions: [] };
    const steps = podSteps({ explained, found, snapshot, verdict: podVerdict(found, undefined, snapshot) });
    expect(steps.map(({ command }) => command)).toEqual(['kubectl evictrank n1', raise.command]);
  });

  test('name the rank before the change as a bound, if an unknown priority may change it', () => {
    const open = { ...thumbnailer, priority: undefined, priorityClass: 'edge' };
    const [action] = actionsFor('checkout-1', worldOf(2000, [open, checkout, calm]));
    expect(action?.effect).toContain('3rd of 3 to be evicted instead of 1st at the earliest');
  });

  test('raise an exceeded request, permanently and in place', () => {
    expect(actionsFor('checkout-1', worldOf(2000, [thumbnailer, checkout, calm]))).toEqual([
      {
        kind: 'set_memory',
        command: 'kubectl set resources -n shop deployment checkout -c app --requests=memory=483Mi',
        effect:
          'covers its usage: 3rd of 3 to be evicted instead of 2nd; the kubelet evicts default/calm in its place; restarts its pods',
      },
      {
        kind: 'set_memory',
        command: `kubectl patch pod -n shop checkout-1 --subresource resize --patch '{"spec":{"containers":[{"name":"app","resources":{"requests":{"memory":"483Mi"}}}]}}'`,
        effect: 'does the same for this pod only, until it is replaced; without a restart by default',
      },
    ]);
  });

  test.each<[string, Snapshot, ReturnType<typeof app>]>([
    [
      'an older kubelet',
      worldOf(2000, [thumbnailer, checkout, calm], { kubeletVersion: 'v1.32.9' }),
      app(192),
    ],
    [
      'a node that cannot reserve more',
      worldOf(2000, [thumbnailer, checkout, { ...calm, requestBytes: mi(3600), priority: -1 }]),
      app(192),
    ],
    [
      'a pod whose class would change',
      worldOf(2000, [thumbnailer, { ...checkout, qosClass: 'Guaranteed' }, calm]),
      app(192),
    ],
  ])('do not resize with %s', (_what, snapshot, spec) => {
    const commands = actionsFor('checkout-1', snapshot, spec).map(({ command }) => command);
    expect(commands).toContainEqual(expect.stringContaining('set resources'));
    expect(commands).not.toContainEqual(expect.stringContaining('resize'));
  });

  test('raise a request to the limit if that covers the usage, but not the whole margin', () => {
    const actions = actionsFor('checkout-1', worldOf(2000, [thumbnailer, checkout, calm]), app(192, 450));
    expect(actions[0]?.command).toMatch(/--requests=memory=450Mi$/);
  });

  test('do not raise a request above the limit', () => {
    expect(actionsFor('checkout-1', worldOf(2000, [thumbnailer, checkout, calm]), app(192, 300))).toEqual([]);
  });

  test('do not change a container that the template does not have', () => {
    const limited = app(192, 300);
    const containers = [
      ...limited.containers,
      ...app(64).containers.map((one) => ({ ...one, name: 'istio-proxy' })),
    ];
    const snapshot = worldOf(2000, [thumbnailer, checkout, calm]);
    expect(actionsFor('checkout-1', snapshot, { ...limited, containers })).toEqual([]);
  });
});
