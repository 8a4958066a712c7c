/** Disk evictions: the default command must announce each, and name the pod that the kubelet then evicts. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { DangerList, DangerRow } from '../../../../src/show/answers/incidents/dangers.ts';
import type { NodeList, NodeRow } from '../../../../src/show/answers/nodes/nodes.ts';
import { installedVersions } from '../parts/parts.ts';
import { until } from '../processes.ts';
import { writeProofSection } from '../proof-sections.ts';
import type { Suite } from '../suite.ts';
import { addBytes, addInodes, type DiskNode, growFile, mib, startDiskNode } from './disk/disk-node.ts';

/** Long enough for new filesystem stats and a check of the kubelet, which runs every 10 seconds. */
const quietMs = 30_000;

export const suite: Suite = {
  async run({ root, image }) {
    const node = await startDiskNode(root, image);
    // Keeps the image in use, so that the kubelet doesn't remove it.
    await node.startPod('keeper', { priorityClassName: 'system-node-critical' });
    const rows = [...(await tryLimits(node)), await trySpace(node), await tryInodes(node)];
    node.stop();
    writeProofSection('disk', proofOf(rows));
  },
};

type Overview = NodeRow & Pick<DangerList, 'dangers'>;

/** What the default command says about the only node. */
async function overview(node: DiskNode): Promise<Overview> {
  const answer = await node.evictrank('-o', 'json');
  const { nodes, dangers }: NodeList & DangerList = JSON.parse(/^\{[\s\S]*?^\}/m.exec(answer)?.[0] ?? answer);
  assert.ok(nodes[0]);
  return { ...nodes[0], dangers };
}

/** Waits until the overview passes a check. Its text must then name each pod that is hit first. */
async function announcement(node: DiskNode, what: string, check: (answer: Overview) => void): Promise<void> {
  const text = await until(`the announcement of ${what}`, 120, async () => {
    await delay(8000);
    const answer = await overview(node);
    check(answer);
    const printed = await node.evictrank('--verbose');
    for (const { hit } of answer.dangers.filter(({ when }) => when !== 'past'))
      assert.ok(printed.includes(`disk/${hit[0]?.pod}`), printed);
    return printed;
  });
  console.log(text);
}

const inMib = (bytes: number) => `${(bytes / mib).toFixed(1)} MiB`;

async function tryLimits(node: DiskNode) {
  const resources = { limits: { 'ephemeral-storage': '20Mi' } };
  const [volume, total] = await Promise.all([
    node.startPod('volume', { sizeLimit: '20Mi' }),
    node.startPod('total', { containers: { main: { resources } } }),
    // The second container raises the limit of the pod, so that the container's own is reached first.
    node.startPod('layer', {
      containers: { main: { resources, args: ['hold', '/none', '/layer', '18'] }, other: { resources } },
    }),
  ]);
  const layer = await node.layerFile('layer');
  for (const folder of [volume, total]) addBytes(folder, 18 * mib);
  await announcement(node, 'three storage limits', ({ dangers }) =>
    assert.deepEqual(dangers.map(({ kind, subject, cause }) => [subject, kind, cause.name]).sort(), [
      ['disk/layer', 'storage_limit', 'container main'],
      ['disk/total', 'storage_limit', 'its files'],
      ['disk/volume', 'storage_limit', 'emptyDir data'],
    ]),
  );
  const { state, nearLimits } = await overview(node);
  assert.deepEqual([state, node.evicted()], ['fine', []]);
  for (const folder of [volume, total]) addBytes(folder, 3 * mib);
  growFile(layer, 3 * mib);
  const rows: string[][] = [];
  for (const [name, cause, message] of [
    ['volume', '`sizeLimit`', /EmptyDir volume "data" exceeds/],
    ['total', 'Limit of the pod', /exceeds the total limit/],
    ['layer', 'Limit of a container', /Container main exceeded/],
  ] as const) {
    assert.match(await node.evictionMessage(name), message);
    const limit = nearLimits.find(({ pod }) => pod === name);
    assert.ok(limit?.usedBytes);
    rows.push([cause, limit.pod, name, inMib(limit.limitBytes - limit.usedBytes), '-', inMib(3 * mib)]);
  }
  return rows;
}

/** The pod that fills the disk is not the first to be evicted. */
async function trySpace(node: DiskNode) {
  const [folder] = await Promise.all([
    node.startPod('filler'),
    node.startPod('bystander', { priorityClassName: 'low' }),
  ]);
  const row = await trySignal(node, {
    signal: 'nodefs.available',
    add: (bytes) => addBytes(folder, bytes),
    kind: 'disk',
    culprit: 'filler',
    tight: 16 * mib,
    tolerance: 2 * mib,
    format: inMib,
    message: /low on resource: ephemeral-storage/,
  });
  await node.evictionMessage('filler');
  await announcement(node, 'a fine node', ({ state }) => assert.equal(state, 'fine'));
  return row;
}

/** The pod with the most bytes is not the one with the most files. */
async function tryInodes(node: DiskNode) {
  const [folder, other] = await Promise.all([node.startPod('many-files'), node.startPod('big-file')]);
  addBytes(other, 100 * mib);
  return trySignal(node, {
    signal: 'nodefs.inodesFree',
    add: (inodes) => addInodes(folder, inodes),
    kind: 'inodes',
    culprit: 'many-files',
    tight: 250,
    tolerance: 20,
    format: (inodes) => `${inodes} inodes`,
    message: /low on resource: inodes/,
  });
}

interface SignalTrial {
  signal: string;
  add: (amount: number) => void;
  kind: DangerRow['kind'];
  /** The pod that grows. It is named once the kubelet has measured it. */
  culprit: string;
  /** The headroom at which the prediction is taken. */
  tight: number;
  tolerance: number;
  format: (amount: number) => string;
  message: RegExp;
}

/** Uses a little less than the announced headroom, which must evict nothing, and then a little more. */
async function trySignal(
  node: DiskNode,
  { signal, add, kind, culprit, tight, tolerance, format, message }: SignalTrial,
) {
  const predict = async () => {
    const { signals, nextPod } = await overview(node);
    return { headroom: Number(signals.find((one) => one.signal === signal)?.headroom), named: nextPod?.pod };
  };
  // The stats must include the new pods, and no longer the evicted ones.
  await delay(quietMs / 2);
  const earlier = node.evicted().length;
  add((await predict()).headroom - tight);
  await announcement(node, signal, (answer) => {
    const danger = answer.dangers.find((one) => one.kind === kind);
    assert.deepEqual(
      [answer.state, answer.signal, danger?.cause.pod?.pod, danger?.hit[0]?.pod],
      ['tight', signal, culprit, answer.nextPod?.pod],
    );
  });
  const { headroom, named } = await predict();
  add(headroom - tolerance);
  await delay(quietMs);
  assert.deepEqual(node.evicted().slice(earlier), []);
  add(2 * tolerance);
  const first = await until(`an eviction for ${signal}`, 120, async () => node.evicted()[earlier]);
  console.log(await node.evictrank());
  assert.equal(first, named);
  assert.match(await node.evictionMessage(first), message);
  return [
    `\`${signal}\``,
    String(named),
    first,
    ...[headroom, headroom - tolerance, headroom + tolerance].map(format),
  ];
}

function proofOf(rows: readonly string[][]) {
  return `## Disk

\`npm run test:cluster -- disk\` fills a filesystem of 512 MiB under a kubelet of Kubernetes ${installedVersions().Kubernetes}, once for each cause.
Before each eviction, \`kubectl evictrank\` without arguments must announce it and name the pod. For the two signals, the test then uses a
little less than the announced amount, waits ${quietMs / 1000} seconds, and uses a little more.

| Cause | Pod named | Evicted first | Announced as left | No eviction after | Eviction after |
|---|---|---|--:|--:|--:|
${rows.map((row) => `| ${row.join(' | ')} |`).join('\n')}

The node had one filesystem and no unused images, and its kubelet measured volumes every 3 seconds instead of every minute. A separate
image filesystem, soft thresholds and process IDs were not tried.`;
}
