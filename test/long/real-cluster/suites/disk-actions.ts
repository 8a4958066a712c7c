/** Runs the commands that `node` prints for a full disk, unedited. The pressure must end, and not come back. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Action } from '../../../../src/explain/advice/remedies/commands.ts';
import type { NodeList } from '../../../../src/show/answers/nodes/nodes.ts';
import { installedVersions } from '../parts/parts.ts';
import { until } from '../processes.ts';
import { writeProofSection } from '../proof-sections.ts';
import type { Suite } from '../suite.ts';
import {
  addBytes,
  type DiskNode,
  growFile,
  mib,
  type PodObject,
  podManifest,
  pods,
  startDiskNode,
} from './disk/disk-node.ts';

interface Cluster extends DiskNode {
  paste(command: string): Promise<void>;
}

/** Keeps the node under pressure for as long as the test needs. The hard threshold is 20%. */
const settings = {
  evictionSoft: { 'nodefs.available': '30%' },
  evictionSoftGracePeriod: { 'nodefs.available': '1h' },
};

export const suite: Suite = {
  async run({ root, image }) {
    const node = await startDiskNode(root, image, { hasControllers: true, settings });
    const env = { PATH: process.env.PATH, HOME: root, KUBECONFIG: join(root, 'kubeconfig') };
    const cluster: Cluster = {
      ...node,
      async paste(command) {
        console.log(`$ ${command}\n${(await promisify(execFile)('sh', ['-ec', command], { env })).stdout}`);
      },
    };
    await Promise.all([
      // Keeps the image in use, so that the kubelet doesn't remove it.
      node.startPod('keeper', { priorityClassName: 'system-node-critical' }),
      node.startPod('bystander', { priorityClassName: 'low' }),
    ]);
    const rows = [
      await tryDeployment(cluster, 'volume'),
      await tryDeployment(cluster, 'layer'),
      await tryBarePod(cluster),
    ];
    node.stop();
    writeProofSection('disk-actions', proofOf(rows));
  },
};

async function tryDeployment(cluster: Cluster, name: 'volume' | 'layer'): Promise<string[]> {
  const containers = { main: name === 'layer' ? { args: ['hold', '/none', '/layer', '1'] } : {}, other: {} };
  const labels = { app: name };
  const spec = { ...podManifest(name, { containers }).spec, nodeName: undefined };
  await cluster.api.create('/apis/apps/v1/namespaces/disk/deployments', {
    metadata: { name },
    spec: {
      strategy: { type: 'Recreate' },
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
  });
  /** Returns the name of the running pod. */
  async function fill(bytes: number): Promise<string> {
    const { metadata } = await until(`a pod of ${name}`, 240, async () => {
      const { items } = await cluster.api.get<{ items: PodObject[] }>(`${pods}?labelSelector=app%3D${name}`);
      return items.find(({ status }) => status.phase === 'Running');
    });
    if (name === 'volume') addBytes(cluster.emptyDirOf(metadata.uid), bytes);
    else growFile(await cluster.layerFile('layer'), bytes);
    return metadata.name;
  }
  // Between the soft and the hard threshold.
  const first = await fill((await hardHeadroom(cluster)) - 30 * mib);
  const [, deletion, limit] = await followAdvice(
    cluster,
    first,
    name === 'volume' ? /sizeLimit/ : /-c main --limits/,
  );
  assert.match(deletion?.effect ?? '', /more important .* than disk\/bystander/);
  const limitMib = Number(/(\d+)Mi/.exec(limit?.command ?? '')?.[1]);
  const next = await fill((limitMib + 3) * mib);
  assert.match(await cluster.evictionMessage(next), /exceeds the (total )?limit|exceeded its local/);
  assert.equal(await hasPressure(cluster), false);
  assert.ok(!cluster.evicted().includes('bystander'));
  await cluster.paste(`kubectl delete -n disk deployment ${name} --cascade=foreground`);
  return [
    name === 'volume' ? 'Deployment, in an emptyDir' : 'Deployment, in a writable layer',
    'soft',
    `cordon, delete, ${name === 'volume' ? '`sizeLimit`' : 'limit'} of ${limitMib}Mi`,
    'The pressure ends. The next pod is evicted at its limit, without pressure. No other pod is evicted.',
  ];
}

/** The kubelet never evicts a critical pod, so only the deletion can end this pressure. */
async function tryBarePod(cluster: Cluster): Promise<string[]> {
  const folder = await cluster.startPod('bare', { priorityClassName: 'system-cluster-critical' });
  addBytes(folder, (await hardHeadroom(cluster)) + 20 * mib);
  await cluster.evictionMessage('bystander');
  const [, deletion] = await followAdvice(cluster, 'bare', /delete pod/);
  assert.match(deletion?.effect ?? '', /will NOT come back/);
  return [
    'Critical pod without a controller',
    'hard',
    'cordon, delete',
    'Evicting another pod did not help. The deletion, marked as final, ends the pressure.',
  ];
}

async function answerOf(cluster: Cluster) {
  const answer = await cluster.evictrank('nodes', '-o', 'json');
  const [row] = JSON.parse(/^\{[\s\S]*?^\}/m.exec(answer)?.[0] ?? answer).nodes;
  return row as NodeList['nodes'][number] & { actions: Action[] };
}

/** Once the stats no longer include earlier pods. */
function hardHeadroom(cluster: Cluster): Promise<number> {
  return until('an empty disk', 120, async () => {
    const headroom = (await answerOf(cluster)).signals.find(
      (one) => one.signal === 'nodefs.available',
    )?.headroom;
    return headroom && headroom > 330 * mib ? headroom : undefined;
  });
}

async function hasPressure({ api }: Cluster): Promise<boolean> {
  const { status } = await api.get<{ status: { conditions: { type: string; status: string }[] } }>(
    '/api/v1/nodes/disk',
  );
  return status.conditions.some((one) => one.type === 'DiskPressure' && one.status === 'True');
}

/** @param last matches the last command. */
async function followAdvice(cluster: Cluster, culprit: string, last: RegExp): Promise<Action[]> {
  await until('DiskPressure', 120, async () => (await hasPressure(cluster)) || undefined);
  const actions = await until(`advice about ${culprit}`, 120, async () => {
    await delay(3000);
    const { actions } = await answerOf(cluster);
    assert.deepEqual(
      actions.slice(0, 2).map(({ command }) => command),
      ['kubectl cordon disk', `kubectl delete pod -n disk ${culprit}`],
    );
    assert.match(actions.at(-1)?.command ?? '', last);
    return actions;
  });
  console.log(await cluster.evictrank('node', 'disk'));
  assert.equal(await hasPressure(cluster), true);
  for (const { command } of actions) await cluster.paste(command);
  await until('the end of the pressure', 120, async () => !(await hasPressure(cluster)) || undefined);
  for (const command of actions.flatMap(({ undo }) => undo ?? [])) await cluster.paste(command);
  return actions;
}

function proofOf(rows: readonly string[][]): string {
  return `## Commands for a full disk

\`npm run test:cluster -- disk-actions\` fills the disk of a node of Kubernetes ${installedVersions().Kubernetes} until it reports \`DiskPressure\`, and runs
the printed commands unedited. Not tested here: the \`ssh\` commands, and the growth of pods, which needs Prometheus.

| What fills the disk | Threshold met | Commands | Result |
|---|---|---|---|
${rows.map((row) => `| ${row.join(' | ')} |`).join('\n')}`;
}
