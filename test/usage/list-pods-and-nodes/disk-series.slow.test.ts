import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseQuantity, quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import { recordedText } from '../../real-kubelets/kubernetes-1.34/recordings.ts';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

// The recorded node just before a disk eviction. The series of the node and its disk are made from its Summary API.
const nowMs = fixedMoment();
const session = startSession({ nowMs });
const summary = JSON.parse(recordedText('disk/near/summary.json'));
const [{ status }] = JSON.parse(recordedText('disk/near/nodes.json')).items;
const { fs, memory } = summary.node;

const series = (name: string, labels: Record<string, string>, value: number) => ({
  labels: { __name__: name, ...labels },
  timesMs: [nowMs - 60_000, nowMs],
  values: [value, value],
});

function recorded(file: string, targetLabels = {}) {
  return [...recordedText(`disk/near/${file}`).matchAll(/^(\w+)\{(.*)\} (\S+)/gm)].map(
    ([, name = '', text = '', value]) => {
      const labels = Object.fromEntries(
        [...text.matchAll(/(\w+)="([^"]+)"/g)].map((match) => match.slice(1)),
      );
      return series(name, { ...labels, ...targetLabels }, Number(value));
    },
  );
}

const mount = (mountpoint: string, fields: Record<string, number>) =>
  Object.entries(fields).map(([field, value]) =>
    series(
      `node_filesystem_${field}`,
      { job: 'node', instance: 'n4:9100', device: `/dev${mountpoint}`, mountpoint },
      value,
    ),
  );

let prometheus: TestPrometheus;
beforeAll(async () => {
  const usage = [];
  for (const { podRef, 'ephemeral-storage': storage } of summary.pods) {
    const labels = { node_name: 'n4', pod_namespace: podRef.namespace, pod_name: podRef.name };
    usage.push(series('ephemeral_storage_pod_usage', labels, storage.usedBytes));
  }
  prometheus = await startPrometheusWith([
    ...recorded('ksm.txt'),
    ...recorded('cadvisor.txt', { node: 'n4' }),
    ...usage,
    ...['capacity', 'allocatable'].map((size) =>
      series(
        `kube_node_status_${size}`,
        { node: 'n4', resource: 'ephemeral_storage' },
        quantityToNumber(parseQuantity(status[size]['ephemeral-storage'])),
      ),
    ),
    series('kube_node_info', { node: 'n4' }, 1),
    series('kube_node_info', { node: 'silent' }, 1),
    series('kube_node_status_condition', { node: 'silent', condition: 'Ready', status: 'unknown' }, 1),
    series('kube_node_status_condition', { node: 'n4', condition: 'DiskPressure', status: 'false' }, 1),
    series(
      'kube_node_status_capacity',
      { node: 'n4', resource: 'memory' },
      memory.availableBytes + memory.workingSetBytes,
    ),
    series('kube_node_status_allocatable', { node: 'n4', resource: 'memory' }, memory.availableBytes),
    series('node_memory_working_set_bytes', { node: 'n4' }, memory.workingSetBytes),
    ...mount('/', { avail_bytes: 0, size_bytes: 1e9, readonly: 1 }),
    ...mount('/var', { avail_bytes: 8e9, size_bytes: 1e10, files: 0, files_free: 0 }),
    ...mount('/var/lib', {
      avail_bytes: fs.availableBytes,
      size_bytes: fs.capacityBytes,
      files: fs.inodes,
      files_free: fs.inodesFree,
      readonly: 0,
    }),
  ]);
});
afterAll(() => prometheus?.stop());
afterAll(session.end);

const run = (...words: string[]) =>
  session.run(
    ...words,
    `--prometheus.url=${prometheus.url}`,
    '--window.duration=1h',
    '--priority-classes=high=1000,low=-100',
  );
async function node(...flags: string[]) {
  const { stdout, stderr } = await run('nodes', '--output=json', ...flags);
  expect(stdout, stderr).not.toBe('');
  const found = JSON.parse(stdout).nodes.find((one: { node: string }) => one.node === 'n4');
  return {
    ...found,
    nodefs: found.signals.find((one: { signal: string }) => one.signal === 'nodefs.available'),
  };
}

it('names the pod that the kubelet evicted, and says what is assumed', async () => {
  expect(await node()).toMatchObject({
    state: 'tight',
    conditions: [],
    nextPod: { pod: 'innocent' },
    sentence: expect.stringMatching(/assumed mount \/var\/lib/),
    nodefs: { available: fs.availableBytes, thresholdSource: 'allocatable' },
  });
});

it('says that a node is not ready', async () => {
  expect((await run('nodes')).stdout).toContain('silent (Ready=Unknown)');
});

it('prefers the threshold of a node, and turns off signals that are left out', async () => {
  const { nodefs, signals } = await node(
    '--kubelet.disk-threshold=n.=nodefs.available=1Mi',
    '--kubelet.disk-threshold=nodefs.available<50%',
  );
  expect(nodefs).toMatchObject({ headroom: fs.availableBytes - 2 ** 20, thresholdSource: 'setting' });
  expect(signals).toContainEqual(expect.objectContaining({ signal: 'imagefs.available', threshold: 0 }));
});

it('ranks the other pods if one has no series, and names it', async () => {
  expect(await node('--prometheus.selector=pod_name!="innocent"')).toMatchObject({
    nextPod: { pod: 'disk-emptydir' },
    sentence: expect.stringContaining('Unknown rank, so possibly earlier: disk/innocent.'),
  });
});

it('has no order on two filesystems, and no inode headroom without inodes', async () => {
  const { nodefs, unknownSignals } = await node('--kubelet.nodefs-path=/var/data/');
  expect(nodefs).toMatchObject({
    available: 8e9,
    nextPod: null,
    mount: { mountPoint: '/var', isAssumed: false },
  });
  expect(unknownSignals).toContain('nodefs.inodesFree');
});

it('ignores a read-only root, and keeps the verdict on memory', async () => {
  expect(await node('--kubelet.nodefs-path=/', '--kubelet.imagefs-path=/')).toMatchObject({
    state: 'fine',
    nodefs: undefined,
  });
});

it('keeps mount points out of redacted snapshots', async () => {
  const { stdout } = await run('snapshot', '-', '--redact');
  expect(stdout).toContain('diskTotalBytes');
  expect(stdout).not.toContain('/var/lib');
});

it.each(['10%', 'memory.available=1Gi', 'nodefs.available=much', '(=nodefs.available=5%'])(
  'rejects the threshold %s',
  async (text) => {
    expect(await run('nodes', `--kubelet.disk-threshold=${text}`)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('must be written like'),
    });
  },
);

it.each([
  [['--history'], 'LOWEST, AT THRESHOLD, FIRST AT PEAKS'],
  [['--output=wide'], 'OVER REQUEST, REQUESTED, ALLOCATABLE, LOWEST, AT THRESHOLD, FIRST AT PEAKS'],
  [['--history', '--signal=memory.available'], undefined],
  [['--history', '--no-headers'], undefined],
  [[], undefined],
])('nodes %j names the memory columns next to rows about disk: %s', async (flags, titles) => {
  const { stdout, stderr, status } = await run('nodes', ...flags);
  expect(status, stderr).toBe(0);
  expect(/refer to memory in every row: (.*)\./.exec(stdout)?.[1]).toBe(titles);
});
