import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startSession } from '../../show/cli/session.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';

const GiB = 2 ** 30;
const nowMs = fixedMoment();
const session = startSession({ nowMs });
const signals = ['nodefs.available', 'imagefs.available', 'nodefs.inodesFree', 'imagefs.inodesFree'];
/** One filesystem, with 13% of its space and half of its inodes free. */
const fs = { availableBytes: 13 * GiB, capacityBytes: 100 * GiB, inodesFree: 500, inodes: 1000 };

/** The thresholds are percentages, in the order of `signals`. */
const nodes = [
  { name: 'eks', version: 'v1.33.5-eks-113cf36', image: 'Amazon Linux 2023', thresholds: [10, 0, 5, 0] },
  { name: 'aks-main-12345678-vmss000000', version: 'v1.33.5', image: 'Ubuntu', thresholds: [10, 0, 5, 0] },
  { name: 'k3s', version: 'v1.33.5+k3s1', image: 'Debian', thresholds: [5, 5, 0, 0] },
  { name: 'rke2', version: 'v1.34.1+rke2r1', image: 'SLES', thresholds: [5, 5, 0, 0] },
  { name: 'rocket', version: 'v1.33.4-eks-e386d34', image: 'Bottlerocket OS', thresholds: [10, 15, 5, 5] },
  { name: 'peaks-main-1', version: 'v1.33.5', image: 'Ubuntu', thresholds: [10, 15, 5, 5] },
];
type GivenNode = (typeof nodes)[number];

const series = (metric: string, labels: Record<string, string>, value: number) => ({
  labels: { __name__: metric, ...labels },
  timesMs: [nowMs - 60_000, nowMs],
  values: [value, value],
});

function seriesOf({ name: node, version, image }: GivenNode) {
  const pod = { namespace: 'shop', pod: `on-${node}`, uid: node };
  const mount = { node, device: '/dev/root', mountpoint: '/' };
  return [
    series('kube_node_info', { node, kubelet_version: version, os_image: image }, 1),
    series('kube_node_status_capacity', { node, resource: 'memory' }, 8 * GiB),
    series('kube_node_status_allocatable', { node, resource: 'memory' }, 7 * GiB),
    series('node_memory_working_set_bytes', { node }, 2 * GiB),
    series('kube_pod_info', { ...pod, node }, 1),
    series('kube_pod_status_phase', { ...pod, phase: 'Running' }, 1),
    series('kube_pod_container_resource_requests', { ...pod, node, container: 'a', resource: 'memory' }, GiB),
    series('pod_memory_working_set_bytes', { namespace: pod.namespace, pod: pod.pod, node }, GiB),
    series('node_filesystem_avail_bytes', mount, fs.availableBytes),
    series('node_filesystem_size_bytes', mount, fs.capacityBytes),
    series('node_filesystem_files_free', mount, fs.inodesFree),
    series('node_filesystem_files', mount, fs.inodes),
  ];
}

function filesOf({ name, version, image }: GivenNode) {
  const status = { nodeInfo: { kubeletVersion: version, osImage: image } };
  const memory = { availableBytes: 6 * GiB, workingSetBytes: 2 * GiB };
  const spec = { nodeName: name, priority: 0, containers: [{ name: 'a' }] };
  const podRef = { namespace: 'shop', name: 'a' };
  const summary = {
    node: { nodeName: name, memory, fs, runtime: { imageFs: fs } },
    pods: [{ podRef, memory: { workingSetBytes: GiB } }],
  };
  return [
    `--pods=${session.file('pods.json', { kind: 'Pod', metadata: podRef, spec, status: { phase: 'Running' } })}`,
    `--nodes=${session.file('nodes.json', { kind: 'Node', metadata: { name }, status })}`,
    `--summary=${session.file('summary.json', summary)}`,
  ];
}

async function thresholdsOf({ name }: GivenNode, ...flags: string[]) {
  const { stdout, stderr } = await session.run('nodes', '--output=json', ...flags);
  expect(stdout, stderr).not.toBe('');
  const found = JSON.parse(stdout).nodes.find(({ node }: { node: string }) => node === name);
  const rows = signals.map((signal) =>
    found.signals.find((one: { signal: string }) => one.signal === signal),
  );
  return {
    percentages: rows.map(({ threshold, capacity }) => Math.round((100 * threshold) / capacity)),
    sources: [...new Set(rows.map(({ thresholdSource }) => thresholdSource))],
  };
}

let prometheus: TestPrometheus;
let service: TestService;
beforeAll(async () => {
  prometheus = await startPrometheusWith(nodes.flatMap(seriesOf));
  service = await startServiceAt(nowMs, prometheus.url, ['--window.duration=1h']);
});
afterAll(async () => {
  session.end();
  await service?.stop();
  await prometheus?.stop();
});

describe.each(nodes)('the disk thresholds of $name', (node) => {
  const assumed = { percentages: node.thresholds, sources: ['default'] };

  it('are assumed with files, and kept in a redacted snapshot', async () => {
    expect(await thresholdsOf(node, ...filesOf(node))).toEqual(assumed);
    const file = session.file('snapshot.json', '');
    await session.run('snapshot', file, '--redact', ...filesOf(node));
    const { stdout } = await session.run('snapshot', '-', `--snapshot=${file}`);
    const [stored] = JSON.parse(stdout).snapshot.nodes;
    expect(stored.node.distribution).toBeNull();
    expect(Math.round(stored.pressureThresholds['imagefs.available'] / GiB)).toBe(node.thresholds[1]);
  });

  it('are assumed with Prometheus', async () => {
    const flags = [`--prometheus.url=${prometheus.url}`, '--window.duration=1h'];
    expect(await thresholdsOf(node, ...flags)).toEqual(assumed);
  });

  it('decide the headroom that the disk alert reads', async () => {
    const ratios = (await service.get('/metrics')).body
      .split('\n')
      .filter(
        (line) => line.startsWith('evictrank_node_disk_headroom_ratio') && line.includes(`"${node.name}"`),
      )
      .map((line) => Number(line.split(' ').at(-1)));
    expect(100 * Math.min(...ratios)).toBeCloseTo(13 - Math.max(...node.thresholds));
  });

  it('yield to --kubelet.disk-threshold', async () => {
    const given = await thresholdsOf(
      node,
      ...filesOf(node),
      '--kubelet.disk-threshold=imagefs.available=20%',
    );
    expect(given).toEqual({ percentages: [0, 20, 0, 0], sources: ['setting'] });
  });
});
