import { afterAll, describe, expect, it } from 'vitest';
import { compareText } from '../../../src/base/foundation/text.ts';
import { startSession } from '../../show/cli/session.ts';
import { recordedJson, recordedText } from './recordings.ts';

const session = startSession({ nowMs: Date.parse('2026-12-25T01:10:00Z'), columns: 500 });
afterAll(session.end);

const mib = 2 ** 20;
type Json = ReturnType<typeof recordedJson>;
type Edit = (objects: { pods: Json; nodes: Json; summary: Json }) => void;

function files(moment: string, edit?: Edit) {
  const read = (kind: string) => recordedJson(`disk/${moment}/${kind}.json`);
  const objects = { pods: read('pods'), nodes: read('nodes'), summary: read('summary') };
  edit?.(objects);
  return Object.entries(objects).map(
    ([kind, content]) => `--${kind}=${session.file(`${kind}.json`, content)}`,
  );
}
const text = async (...args: string[]) => (await session.run(...args)).stdout;
const json = async (...args: string[]) => JSON.parse(await text(...args, '-ojson'));
const nodeOf = async (...args: string[]) => (await json('nodes', ...args)).nodes[0];
const names = (rows: Json[]) => rows.map(({ pod }) => pod);
const specOf = (pods: Json, name: string) =>
  pods.items.find(({ metadata }: Json) => metadata.name === name).spec;
const setFilesystem = ({ node }: Json, sizes: object) => {
  for (const one of [node.fs, node.runtime.imageFs, node.runtime.containerFs]) Object.assign(one, sizes);
};

/** The recorded pods have no controller. */
const owned = (victimPriority = 0) =>
  files('near', ({ pods }) => {
    specOf(pods, 'innocent').priority = victimPriority;
    for (const { metadata } of pods.items) {
      metadata.ownerReferences = [{ kind: 'StatefulSet', name: metadata.name, controller: true }];
    }
  });

describe('35 MiB before an eviction for nodefs', () => {
  it('has the threshold of the eviction message, and names the victim and the cause', async () => {
    const threshold = Number(/Threshold quantity: (\d+)/.exec(recordedText('disk/after/pods.json'))?.[1]);
    const node = await nodeOf(...files('near'));
    expect(node).toMatchObject({ state: 'tight', signal: 'nodefs.available', nextPod: { pod: 'innocent' } });
    expect(node.signals[1]).toMatchObject({ threshold, thresholdSource: 'allocatable' });
    const shown = await text('nodes', '--verbose', ...files('near'));
    expect(shown).toMatch(/tight +35\.5Mi +disk\/innocent +nodefs\.available/);
    expect(shown).toContain('disk/disk-emptydir holds 620Mi. Next to go: disk/innocent.');
    expect(await text('n4', '--verbose', ...files('near'))).toContain(
      'On disk: emptyDirs 620Mi, writable layers 100Mi',
    );
  });

  it('keeps the meaning of the memory fields', async () => {
    const ofMemory = await nodeOf('--signal=memory', ...files('near'));
    expect(ofMemory).toMatchObject({ state: 'fine', nextPod: { pod: 'mem-hog' } });
    expect(await nodeOf(...files('near'))).toMatchObject({
      firstToGo: ofMemory.nextPod,
      headroomBytes: ofMemory.signals[0].headroom,
    });
  });

  it('shows the disk order first, and gives tied pods one distance', async () => {
    expect(await text('node', ...files('near'))).toMatch(/\nn4: nodefs\.available[\s\S]*\n\nn4: memory/);
    const { pods } = await json('pods', '--signal=disk', ...files('near'));
    expect(names(pods).slice(0, 3)).toEqual(['innocent', 'disk-emptydir', 'disk-rootfs']);
    expect(pods.map(({ distance }: Json) => Math.floor(distance / mib))).toEqual([
      35, 35, 655, 755, 755, 755,
    ]);
    expect(pods[3].distance).toBe(pods[4].distance);
    expect((await session.run('pods', ...files('near'))).stderr).toMatch(/add\s+--signal\s+nodefs.available/);
    expect(await text('pod', 'disk/innocent', ...files('near'))).toMatch(
      /1st to be evicted, after at least\s+another\s35\.5Mi/,
    );
  });

  it('prints one word for each name', async () => {
    const renamed = files('near', (objects) =>
      Object.assign(objects, JSON.parse(JSON.stringify(objects).replaceAll('"innocent"', '"a --all"'))),
    );
    expect(await text('pods', '--signal=disk', '-oname', ...renamed)).toMatch(/^pod\/a\uFFFD--all\n/);
  });

  it.each([
    ['35Mi', []],
    ['60Mi', ['innocent', 'disk-emptydir']],
  ])('simulates %s more', async (amount, evicted) => {
    expect(names((await json('simulate', amount, '--signal=disk', ...files('near'))).evictions)).toEqual(
      evicted,
    );
  });

  it('advises deleting the pod that fills the disk, in every command', async () => {
    const { actions } = await nodeOf(...owned());
    expect(actions).toMatchObject([
      { command: 'kubectl cordon n4' },
      {
        command: 'kubectl delete pod -n disk disk-emptydir',
        effect: expect.stringContaining('frees 620 MiB'),
      },
      {
        command: expect.stringMatching(
          /^kubectl patch -n disk statefulset disk-emptydir .*"sizeLimit":"\d+Mi"/,
        ),
      },
    ]);
    expect((await json('node', ...owned())).nodes[0].actions).toEqual(actions);
  });

  it('says that the pod is more important than the victim, and that it will not come back', async () => {
    expect((await nodeOf(...owned(-100))).actions[1].effect).toMatch(/more important .* than disk\/innocent/);
    expect((await nodeOf(...files('near'))).actions.at(-1).effect).toContain('will NOT come back');
  });

  it('refuses changes that it cannot simulate', async () => {
    const { status, stderr } = await session.run(
      'simulate',
      '--signal=disk',
      '--threshold=5%',
      ...files('near'),
    );
    expect([status, stderr]).toEqual([2, expect.stringContaining('work only for memory')]);
  });

  it('gives the same answer from a snapshot', async () => {
    const file = session.file('snapshot.json', await text('snapshot', '-', ...files('near')));
    expect(await json('node', '--signal=disk', `--snapshot=${file}`)).toEqual(
      await json('node', '--signal=disk', ...files('near')),
    );
  });
});

it('does not call a node under DiskPressure fine', async () => {
  expect(await nodeOf(...files('after'))).toMatchObject({ state: 'fine', conditions: [] });
  const given = files('after', ({ nodes }) => {
    nodes.items[0].status.conditions.find(({ type }: Json) => type === 'DiskPressure').status = 'True';
  });
  expect(await nodeOf(...given)).toMatchObject({ state: 'tight', conditions: ['DiskPressure'] });
  expect(await text('nodes', '--verbose', ...given)).toMatch(
    /^now +n4 +reports DiskPressure\n.*the shortage may be over/m,
  );
});

it('trusts the conditions of a node over an assumed threshold', async () => {
  const given = files('near', ({ nodes, summary }) => {
    nodes.items[0].status.allocatable['ephemeral-storage'] = '500Mi';
    setFilesystem(summary, { availableBytes: 120 * mib });
  });
  const node = await nodeOf(...given);
  expect(node).toMatchObject({ state: 'tight', signal: 'imagefs.available' });
  expect(node.sentence).toContain('below the assumed threshold of 146 MiB');
  // nodefs is the same filesystem, so its lower threshold gives no extra distance.
  expect((await json('pods', '--signal=nodefs.available', ...given)).pods[0].distance).toBe(0);
});

it('means the full image filesystem by --signal disk, in nodes and in node', async () => {
  const given = files('before', ({ summary: { node } }) => {
    const full = { capacityBytes: 2 ** 30, availableBytes: mib };
    for (const one of [node.runtime.imageFs, node.runtime.containerFs]) Object.assign(one, full);
  });
  const { signal, signalHeadroom, actions } = await nodeOf('--signal=disk', ...given);
  expect([signal, signalHeadroom < 0, actions.length > 0]).toEqual(['imagefs.available', true, true]);
  const { nodes } = await json('node', '--signal=disk', ...given);
  expect(nodes).toMatchObject([{ signal, signalHeadroom, actions }]);
});

it('notices a shortage of inodes and of process IDs', async () => {
  const inodes = files('before', ({ summary }) => setFilesystem(summary, { inodesFree: 3300 }));
  expect((await nodeOf(...inodes)).sentence).toMatch(/^Inodes \(nodefs\.inodesFree\): 24 inodes left/);
  const processes = files('before', ({ summary }) => Object.assign(summary.node.rlimit, { maxpid: 1000 }));
  expect(await nodeOf(...processes)).toMatchObject({
    state: 'tight',
    signal: 'pid.available',
    nextPod: null,
  });
});

describe("a pod's own limits", () => {
  const near = async (edit?: Edit) =>
    names((await nodeOf(...files('before', edit))).nearLimits).sort(compareText);

  it('are announced for the two pods that were evicted next', async () => {
    expect(await near()).toEqual(['ephlimit', 'sizelimit']);
    for (const command of [
      ['nodes', '--verbose'],
      ['node'],
      ['pods', '-o', 'wide'],
      ['pod', 'disk/sizelimit'],
    ]) {
      expect(await text(...command, ...files('before'))).toMatch(
        /The emptyDir "d" uses 45(Mi| MiB) of its sizeLimit of 50\1/,
      );
    }
  });

  it('evict neither a critical pod nor one with a volume in memory', async () => {
    const edit: Edit = ({ pods }) => {
      specOf(pods, 'ephlimit').priority = 2_000_000_000;
      specOf(pods, 'sizelimit').volumes[1].emptyDir.medium = 'Memory';
    };
    expect(await near(edit)).toEqual([]);
  });

  it.each([
    ['with', {}, 100],
    ['without', { capacityBytes: 2 ** 40 }, 0],
  ])('count a container %s its writable layer, by the layout', async (_, imageFs, usedMib) => {
    const given = files('before', ({ pods, summary }) => {
      specOf(pods, 'disk-rootfs').containers[0].resources.limits = { 'ephemeral-storage': '1Gi' };
      Object.assign(summary.node.runtime.imageFs, imageFs);
    });
    const { storageLimits } = await json('pod', 'disk/disk-rootfs', ...given);
    expect(Math.floor(storageLimits.find(({ kind }: Json) => kind === 'container').usedBytes / mib)).toBe(
      usedMib,
    );
  });

  it('have no names in a redacted snapshot', async () => {
    const snapshot = await text('snapshot', '-', '--redact', ...files('before'));
    expect(snapshot).toContain('"limit_1"');
    expect(snapshot).not.toMatch(/"(?:d|main)"/);
  });
});
