import { describe, expect, it } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { describeWorstSignal } from '../../../src/explain/advice/nodes/signal-sentences.ts';
import { nodeActions, podActions } from '../../../src/explain/advice/planner/actions.ts';
import { podWarnings } from '../../../src/explain/advice/threats/pod-warnings.ts';
import type { NodeDiskAndPids, Store } from '../../../src/rank/cluster/pods/disk-and-pids.ts';
import type { Pod } from '../../../src/rank/cluster/pods/pod.ts';
import { rankNode } from '../../../src/rank/ranking/rank-node.ts';
import { withSignalRows } from '../../../src/rank/ranking/signal-rows.ts';
import { nodeDetailOf } from '../../../src/show/answers/nodes/nodes.ts';
import { mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

function storing(name: string, mebibytes: number, facts: Partial<Pod> = {}, largestStore?: Store): Pod {
  const parts = (localVolumes: number) => ({ rootfs: 0, logs: 0, localVolumes });
  const disk = { bytes: parts(mi(mebibytes)), inodes: parts(1) };
  const diskAndPids = { diskRequestBytes: 0, disk, processes: 1, largestStore };
  return podOf({ name, workload: { kind: 'Deployment', name }, diskAndPids, ...facts });
}

interface Situation {
  readonly pods: readonly Pod[];
  /** Of 1000 MiB, with a threshold of 100 MiB. */
  readonly available?: number;
  readonly hourly?: number;
  readonly disk?: Partial<NodeDiskAndPids>;
  readonly isReported?: boolean;
}

function adviceFor({ pods, available = 90, hourly, disk, isReported }: Situation) {
  const observations = { 'nodefs.available': { available: mi(available), capacity: mi(1000) } };
  const ranked = rankNode(
    nodeOf({
      pods,
      capacityBytes: mi(8000),
      allocatableBytes: mi(7900),
      workingSetBytes: mi(2000),
      conditions: isReported ? ['DiskPressure'] : undefined,
      diskAndPids: { layout: 'single', observations, ...disk },
    }),
    undefined,
    {
      threshold: { quantity: parseQuantity('100Mi') },
      diskAndPids: { 'nodefs.available': { quantity: parseQuantity('100Mi') } },
    },
  );
  const growth = hourly === undefined ? undefined : { hourly: mi(hourly), expected: mi(hourly), ending: 0 };
  const node = growth ? withSignalRows({ ...ranked, diskGrowth: { 'nodefs.available': growth } }) : ranked;
  const snapshot = { ...snapshotOf([]), nodes: [node] };
  const actions = nodeActions(node, snapshot);
  return {
    node,
    snapshot,
    actions,
    commands: actions.map(({ command }) => command),
    sentence: describeWorstSignal(node).sentence,
    ofPod: (name: string) =>
      node.pods
        .filter(({ pod }) => pod.name === name)
        .flatMap((one) => podActions({ ranked: one, node }, snapshot)),
  };
}

const important = { priority: 1000 };
const small = storing('small', 5);
const spool = storing('spool', 600, important);
const cordon = 'kubectl cordon n1';
const deleteSpool = 'kubectl delete pod -n default spool';

describe('the pod that fills the disk', () => {
  it('is deleted and limited if evicting the others is not enough', () => {
    const { commands, actions, ofPod } = adviceFor({ pods: [small, spool] });
    expect(commands).toEqual([
      cordon,
      deleteSpool,
      'kubectl set resources -n default deployment spool --limits=ephemeral-storage=540Mi --requests=ephemeral-storage=0',
    ]);
    expect(actions[1]?.effect).toBe(
      'frees 600 MiB by deleting its local files; then 590 MiB of headroom. It is more important (priority 1000) than default/small, which the kubelet evicts otherwise',
    );
    expect(ofPod('small')).toEqual(actions.slice(1));
  });

  const pods = [storing('cache', 200), spool];

  it('is named, but stays, if a less important pod frees enough', () => {
    const { commands, sentence } = adviceFor({ pods });
    expect(sentence).toContain('Largest: default/spool (uses 600 MiB)');
    expect(commands).not.toContain(deleteSpool);
  });

  it('is deleted all the same if it keeps growing', () => {
    const disk = { fastestPod: { namespace: 'default', name: 'spool', hourlyBytes: mi(130) } };
    const { commands, sentence } = adviceFor({ pods, disk });
    expect(sentence).toContain('Cause: default/spool uses 600 MiB and grows by 130 MiB an hour.');
    expect(commands).toContain(deleteSpool);
  });

  it.each<[Store, string]>([
    [{ kind: 'emptyDir', name: 'data' }, '{"name":"data","emptyDir":{"sizeLimit":"540Mi"}}'],
    [{ kind: 'container', name: 'app' }, '-c app --limits=ephemeral-storage=540Mi'],
  ])('gets a limit on its largest part, %j', (store, words) => {
    expect(adviceFor({ pods: [small, storing('spool', 600, important, store)] }).commands.at(-1)).toContain(
      words,
    );
  });

  it.each([
    ['Pod', 'will NOT come back'],
    ['Job', 'may not start it again'],
  ])('is marked if it belongs to a %s', (kind, mark) => {
    const { actions } = adviceFor({ pods: [small, { ...spool, workload: { kind, name: 'spool' } }] });
    expect(actions.at(-1)).toMatchObject({ command: deleteSpool, effect: expect.stringContaining(mark) });
    expect(actions.at(-1)?.isFinal).toBe(kind === 'Pod' || undefined);
  });

  it('can be kept if it would not come back', () => {
    const { actions } = adviceFor({ pods: [small, { ...spool, workload: { kind: 'Pod', name: 'spool' } }] });
    expect(actions).toMatchObject([
      { command: cordon, undo: 'kubectl uncordon n1' },
      {
        command: deleteSpool,
        isFinal: true,
        instead: { command: 'kubectl exec -it -n default spool -- sh' },
      },
    ]);
  });

  const many = [...Array.from({ length: 12 }, (_, i) => storing(`small-${i}`, 5)), spool];

  it('is named apart from the headline of its node, and in its own warning', () => {
    const { node, snapshot } = adviceFor({ pods: many });
    const { headline, culprit, sentence } = nodeDetailOf(node, 'now', snapshot);
    expect(culprit).toBe('Largest: default/spool (uses 600 MiB).');
    expect(`${headline} ${culprit}`).toBe(sentence);
    const blamed = node.pods.filter((ranked) =>
      podWarnings({ ranked, node })[0]?.sentence.includes('the largest pod'),
    );
    expect(blamed.map(({ pod }) => pod.name)).toEqual(['spool']);
  });

  it('is not deleted if it is static', () => {
    expect(adviceFor({ pods: [{ ...spool, isStatic: true }] })).toMatchObject({
      commands: [cordon],
      sentence: expect.stringContaining('No pod can be evicted. Largest: default/spool'),
    });
  });
});

describe('a disk that pods do not fill', () => {
  const onNode = 'kubectl debug node/n1 -it --image=busybox -- chroot /host';
  const du = `${onNode} du -xh --max-depth=2 /var`;
  const pods = [storing('spool', 5, { workload: { kind: 'Pod', name: 'spool' } })];

  it('loses its unused images only before the kubelet removes them', () => {
    expect(adviceFor({ pods, available: 110 }).commands).toEqual([
      du,
      `${onNode} crictl rmi --prune`,
      cordon,
    ]);
    expect(adviceFor({ pods, available: 50 }).commands).toEqual([du, cordon]);
  });

  it('needs no action while it is steady, unless the node reports pressure', () => {
    const steady = { pods, available: 110, hourly: 0 };
    expect(adviceFor(steady)).toMatchObject({
      commands: [],
      sentence: expect.stringContaining('needs no action'),
    });
    expect(adviceFor({ ...steady, isReported: true }).commands).toContain(cordon);
  });
});

it('points to the kubelet if a node reports pressure and the source has no usage by pod', () => {
  const situation = { pods: [podOf({ name: 'a' })], disk: { hasOnlyPodTotals: true }, isReported: true };
  expect(adviceFor({ ...situation, available: 500 }).commands).toEqual([
    'kubectl evictrank node n1 --signal disk',
  ]);
});
