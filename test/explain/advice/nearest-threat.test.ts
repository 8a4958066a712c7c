import { describe, expect, it } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { earliest } from '../../../src/base/kubelet/place.ts';
import { rankNode } from '../../../src/rank/ranking/rank-node.ts';
import {
  nearestDangerOf,
  podDanger,
  podsInDanger,
} from '../../../src/show/answers/signals/nearest-threat.ts';
import { fromStored } from '../../../src/sources/snapshot-file/from-stored.ts';
import { storedJson } from '../../../src/sources/snapshot-file/to-stored.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

const capacity = 4000;
const threshold = { quantity: parseQuantity('100') };

function user(name: string, memory: number, disk: number, { priority = 0, limitBytes = 10_000 } = {}) {
  const parts = (rootfs: number) => ({ rootfs, logs: 0, localVolumes: 0 });
  const diskAndPids = {
    diskRequestBytes: 0,
    disk: { bytes: parts(disk), inodes: parts(1) },
    processes: 1,
    limits: [{ kind: 'pod' as const, name: undefined, limitBytes, usedBytes: disk }],
  };
  return podOf({ name, priority, usageBytes: memory, requestBytes: 0, diskAndPids });
}

/** `left` is what remains of a pod's memory limit. */
function nodeWith({
  memory = 2000,
  disk = 2000,
  storageLimit = 10_000,
  isSteady = false,
  left = {} as Record<string, number>,
}) {
  const node = nodeOf({
    pods: [
      user('hungry', 300, 100, { limitBytes: storageLimit }),
      user('writer', 100, 300),
      user('critical', 50, 50, { priority: 2_000_000_000 }),
    ],
    capacityBytes: capacity,
    allocatableBytes: capacity,
    workingSetBytes: capacity - memory,
    diskAndPids: { layout: 'single', observations: { 'nodefs.available': { available: disk, capacity } } },
    nearMemoryLimits: Object.entries(left).map(([pod, bytes]) => ({
      namespace: 'default',
      pod,
      container: 'app',
      anonymousBytes: 5000 - bytes,
      limitBytes: 5000,
      ...(!isSteady && { isGrowthUnknown: true as const }),
    })),
  });
  return rankNode(node, undefined, { threshold, diskAndPids: { 'nodefs.available': threshold } });
}

function dangers(situation: Parameters<typeof nodeWith>[0]) {
  const node = nodeWith(situation);
  return Object.fromEntries(
    node.pods.map((ranked) => {
      const danger = podDanger({ node, ranked });
      return [
        ranked.pod.name,
        danger && `${danger.cause} ${danger.state} ${earliest(danger.rank)} ${danger.distance}`,
      ];
    }),
  );
}

describe('the nearest danger of a pod', () => {
  it('is memory if nothing is in danger, and none for a critical pod', () => {
    expect(dangers({})).toEqual({
      hungry: 'memory.available fine 1 1900',
      writer: expect.stringMatching(/^memory.available fine 2 /),
      critical: undefined,
    });
    expect(podsInDanger(nodeWith({}))).toEqual([]);
  });

  it('has the rank and distance of the worst signal', () => {
    expect(dangers({ disk: 40, memory: 150 })).toMatchObject({
      writer: 'nodefs.available evicting 1 0',
      hungry: 'nodefs.available evicting 2 240',
    });
  });

  it('is the signal that evicts the pod now, if two thresholds are met', () => {
    expect(dangers({ disk: 90, memory: 90 })).toMatchObject({
      hungry: 'memory.available evicting 1 0',
      writer: 'nodefs.available evicting 1 0',
    });
  });

  it.each([
    [{ left: { hungry: 30 } }, 'memory_limit tight undefined 30'],
    [{ left: { hungry: 30 }, disk: 40 }, 'memory_limit tight undefined 30'],
    [{ left: { hungry: 300 }, disk: 40 }, 'nodefs.available evicting 2 240'],
    [{ left: { hungry: 30 }, storageLimit: 110 }, 'storage_limit tight undefined 10'],
    [{ left: { hungry: 5 }, storageLimit: 110 }, 'memory_limit tight undefined 5'],
    [{ left: { hungry: 30 }, disk: 40, isSteady: true }, 'nodefs.available evicting 2 240'],
    [{ storageLimit: 90, memory: 90 }, 'storage_limit evicting undefined 0'],
  ])('is a limit only if that is closer: %j', (situation, expected) => {
    expect(dangers(situation).hungry).toBe(expected);
  });

  it('can be the memory limit of a critical pod', () => {
    const found = podsInDanger(nodeWith({ left: { critical: 7 } }));
    expect(found.map(({ ranked, danger }) => [ranked.pod.name, danger.distance])).toEqual([['critical', 7]]);
  });
});

it.each([
  [{}, ['memory.available', 'fine', 1900, 'hungry']],
  [{ disk: 40, left: { hungry: 1 } }, ['nodefs.available', 'evicting', -60, 'writer']],
  [{ left: { hungry: 30, writer: 20 } }, ['memory_limit', 'tight', 20, 'writer']],
])('the nearest danger of a node is a signal in danger, then a limit: %j', (situation, expected) => {
  const { cause, state, distance, pod } = nearestDangerOf(nodeWith(situation));
  expect([cause, state, distance, pod?.name]).toEqual(expected);
});

it('a snapshot file keeps the memory limits that are near', () => {
  const stored = storedJson({ ...snapshotOf([]), nodes: [nodeWith({ left: { hungry: 30 } })] });
  const { nodes } = fromStored(JSON.parse(stored));
  expect(nodes.map(nearestDangerOf)).toMatchObject([{ cause: 'memory_limit', distance: 30 }]);
});
