/** Pastes what evictrank prints into a shell, and checks that it has the stated effect. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { mebibyte } from '../../../../src/base/foundation/byte-units.ts';
import type { Action } from '../../../../src/explain/advice/remedies/commands.ts';
import { shellWord } from '../../../../src/explain/commands/spelling.ts';
import { createNamespace, startControlPlane } from '../control-plane.ts';
import type { KubernetesApi } from '../kubernetes-api.ts';
import { type ClusterNode, nodeAddress, startNode } from '../node.ts';
import { type NodeAddress, prometheusUrl } from '../observers.ts';
import { installedVersions } from '../parts/parts.ts';
import { until } from '../processes.ts';
import { writeProofSection } from '../proof-sections.ts';
import { priorityClasses } from '../scenarios.ts';
import type { Suite } from '../suite.ts';
import { startMonitoringWithHistory } from './patches/history.ts';
import { filler, namespaceOf, rows, shop, sized, usedMib, workloadManifest } from './patches/workloads.ts';

interface Cluster {
  readonly folder: string;
  readonly api: KubernetesApi;
  readonly node: ClusterNode;
  readonly address: NodeAddress;
}

interface PodObject {
  readonly metadata: { readonly name: string; readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: {
    readonly priorityClassName?: string;
    readonly containers: readonly {
      readonly resources: { readonly limits?: { readonly memory?: string } };
    }[];
  };
  readonly status: {
    readonly qosClass: string;
    readonly phase: string;
    readonly reason?: string;
    readonly containerStatuses?: readonly { readonly restartCount: number }[];
    readonly initContainerStatuses?: readonly { readonly restartCount: number }[];
  };
}

interface NodeAnswer {
  readonly headroomBytes: number;
  readonly actions: readonly Action[];
  readonly pods: readonly {
    namespace: string;
    pod: string;
    group: string;
    usageBytes: number;
    requestBytes: number;
  }[];
}

const namespaces = [...new Set(rows.map(namespaceOf))];
const thresholdMib = 500;
const program = fileURLToPath(new URL('../../../../dist/main.js', import.meta.url));
const evictrank = `${shellWord(process.execPath)} ${shellWord(program)}`;
/** The file has no current context, so a command that lacks either option fails. */
const target = `--kubeconfig 'my config' --context prod`;
const shortageMib = 300;

export const suite: Suite = {
  async run({ root, image }) {
    const cluster = await startCluster(root, image);
    const before = await untilMeasured(cluster, 'exceeds_request');
    await startMonitoringWithHistory(
      root,
      { kubeconfig: join(root, 'kubeconfig'), nodes: [cluster.address] },
      before.pods,
    );
    const lossMib = Math.round(before.headroomBytes / mebibyte) + shortageMib;
    const protection = await shell(
      cluster,
      `${evictrank} protect -n shop --loss ${lossMib}Mi -o patch ${target}`,
    );
    // Prometheus must scrape the pods first.
    await delay(20_000);
    const source = `--prometheus.url=${prometheusUrl} --kubernetes.pod-specs=true --kubelet.memory-threshold=${thresholdMib}Mi`;
    const review = await shell(
      cluster,
      `${evictrank} review -n shop -n sized --patch --limits --review.margin=50% ${source} ${target}`,
    );
    assert.equal(countPatches(review), shop.length + sized.length, review);
    assert.equal(countPatches(protection), shop.length, protection);
    const { resizes, rollouts } = await followPodAdvice(cluster);
    await followReview(cluster, review);
    await followProtection(cluster, protection);
    const nodeCommands = await followNodeAdvice(cluster);
    await surviveLoss(cluster, lossMib);
    writeProofSection(
      'patches',
      `## Commands and patches

\`npm run test:cluster -- patches\` runs what evictrank prints, unedited, on one node of Kubernetes ${installedVersions().Kubernetes}. ${shop.length} workloads
exceed their requests. They have a native sidecar, two containers, pod-level resources, a \`resizePolicy\` that restarts, and no request.
${sized.length} more need a lower request, a lower limit and a higher limit.
The cluster is reachable only with \`--kubeconfig\` and \`--context\`. The test fails if a command or patch is rejected.

| Printed by | Accepted | Checked afterward |
|---|---|---|
| \`pod\`, in place | ${resizes} commands | The pods are within their requests. A container restarts only if that was announced. |
| \`pod\`, for the workload | ${rollouts} commands | The new pods are within their requests. |
| \`node\` | ${nodeCommands} commands | When a pod fills the node, the node is cordoned and a pod deleted. After the uncordon, all workloads run. When a system service fills it, no deletion is offered. |
| \`protect -o patch\` | ${countPatches(protection)} patches | The pods have higher requests and a higher priority class. A process outside pods takes the stated ${lossMib} MiB. The kubelet evicts other pods and no protected one. |
| \`review --patch --limits\` | ${countPatches(review)} patches | The new pods have the stated requests and limits, are within them, and don't restart. The Guaranteed pod keeps its class. |

The review's week of history is generated from the pods' specs and measured usage. Not tested here: the commands \`ssh\` and \`kubectl debug\`, and patches of DaemonSets and CronJobs.`,
    );
  },
};

async function startCluster(root: string, image: string): Promise<Cluster> {
  const api = await startControlPlane(root);
  const address = nodeAddress('n1', 0);
  const kubelet = { evictionHard: { 'memory.available': `${thresholdMib}Mi` } };
  const setup = { name: 'n1', pods: rows, mib: 3600, kubelet, kubeletFlags: ['--housekeeping-interval=5s'] };
  const [node] = await Promise.all([
    startNode(setup, address, { root, image, api }),
    ...namespaces.map((name) => createNamespace(name, api)),
    api.create('/apis/scheduling.k8s.io/v1/priorityclasses', {
      metadata: { name: 'high' },
      value: priorityClasses.high,
    }),
  ]);
  const folder = join(root, 'user');
  const workloads = rows.map((row) => workloadManifest(row, node));
  mkdirSync(folder);
  writeFileSync(
    join(folder, 'base.json'),
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items: workloads }),
  );
  writeFileSync(
    join(folder, 'kustomization.yaml'),
    'resources: [base.json]\npatches: [{path: memory.yaml}]\n',
  );
  writeFileSync(join(folder, 'empty'), '');
  const cluster = { folder, api, node, address };
  await shell(
    cluster,
    `kubectl --kubeconfig ../kubeconfig config view --flatten > 'my config'
export KUBECONFIG='my config'
kubectl config rename-context "$(kubectl config current-context)" prod
kubectl config unset current-context
kubectl create -f base.json ${target}`,
  );
  return cluster;
}

/** Rejects unless the script exits with 0. */
async function shell({ folder }: Cluster, script: string): Promise<string> {
  const env = { PATH: process.env.PATH, HOME: folder, KUBECONFIG: join(folder, 'empty') };
  return (await promisify(execFile)('sh', ['-ec', script], { cwd: folder, env })).stdout;
}

async function paste(cluster: Cluster, command: string): Promise<void> {
  process.stdout.write(`$ ${command}\n${await shell(cluster, command)}`);
}

function countPatches(text: string): number {
  return text.match(/^kind: /gm)?.length ?? 0;
}

/** Replaces the workloads, so that no earlier change remains. */
async function applyPatches(cluster: Cluster, patches: string): Promise<void> {
  process.stdout.write(patches);
  writeFileSync(join(cluster.folder, 'memory.yaml'), patches);
  await paste(cluster, `kubectl kustomize -o all.yaml && kubectl replace -f all.yaml ${target}`);
}

async function podsIn({ api }: Cluster, namespace: string): Promise<readonly PodObject[]> {
  return (await api.get<{ items: PodObject[] }>(`/api/v1/namespaces/${namespace}/pods`)).items;
}

function restartsOf({ status }: PodObject): number {
  const containers = [...(status.containerStatuses ?? []), ...(status.initContainerStatuses ?? [])];
  return containers.reduce((sum, { restartCount }) => sum + restartCount, 0);
}

async function readNode(cluster: Cluster): Promise<NodeAnswer> {
  return JSON.parse(await shell(cluster, `${evictrank} node n1 -o json ${target}`)).nodes[0];
}

/** Waits until each workload has one pod that uses all its memory, and the pods of the shop are in a group. */
function untilMeasured(cluster: Cluster, group: string, only?: readonly string[]): Promise<NodeAnswer> {
  return until(`pods in the group ${group}`, 240, async () => {
    const objects = (await Promise.all(namespaces.map((name) => podsIn(cluster, name)))).flat();
    const states = objects.map(({ metadata, status }) => metadata.deletionTimestamp ?? status.phase);
    assert.deepEqual(states, Array(rows.length).fill('Running'));
    await delay(4000);
    const answer = await readNode(cluster);
    for (const row of rows) {
      const found = answer.pods.find(({ pod }) => pod.startsWith(row.name));
      assert.ok(found && found.usageBytes >= usedMib(row) * mebibyte, `${row.name} is still starting`);
      if (shop.includes(row) && (only?.includes(found.pod) ?? true))
        assert.equal(found.group, group, row.name);
    }
    return answer;
  });
}

async function untilRolledOut(cluster: Cluster): Promise<NodeAnswer> {
  for (const name of ['shop', 'sized'])
    await shell(cluster, `kubectl rollout status -n ${name} deployment,statefulset --timeout=240s ${target}`);
  return untilMeasured(cluster, 'within_request');
}

async function followReview(cluster: Cluster, patches: string): Promise<void> {
  await applyPatches(cluster, patches);
  const { pods } = await untilRolledOut(cluster);
  const objects = [...(await podsIn(cluster, 'shop')), ...(await podsIn(cluster, 'sized'))];
  const directions = new Set<string>();
  for (const { name, isGuaranteed } of [...shop, ...sized]) {
    const notes = patches.split('---').find((part) => part.includes(`/${name} `)) ?? '';
    const [, request = '0', newRequest] = /(?:from (\d+)Mi to|a request of) (\d+)Mi/.exec(notes) ?? [];
    const [, limit, newLimit] = /limit (\d+)Mi → (\d+)Mi/.exec(notes) ?? [];
    const ranked = pods.find(({ pod }) => pod.startsWith(name));
    const object = objects.find(({ metadata }) => metadata.name === ranked?.pod);
    assert.ok(ranked && object, name);
    assert.deepEqual(
      [ranked.requestBytes / mebibyte, ranked.group, restartsOf(object)],
      [Number(newRequest), 'within_request', 0],
      name,
    );
    assert.equal(object.spec.containers[0]?.resources.limits?.memory, newLimit && `${newLimit}Mi`, name);
    assert.equal(object.status.qosClass, isGuaranteed ? 'Guaranteed' : 'Burstable', name);
    directions.add(Number(newRequest) < Number(request) ? 'lower request' : 'higher request');
    if (newLimit) directions.add(Number(newLimit) < Number(limit) ? 'lower limit' : 'higher limit');
  }
  assert.deepEqual(directions, new Set(['lower request', 'higher request', 'lower limit', 'higher limit']));
}

async function followProtection(cluster: Cluster, patches: string): Promise<void> {
  await applyPatches(cluster, patches);
  await untilRolledOut(cluster);
  for (const { spec, metadata } of await podsIn(cluster, 'shop'))
    assert.equal(spec.priorityClassName, 'high', metadata.name);
}

async function isCordoned({ api }: Cluster): Promise<boolean> {
  return (
    (await api.get<{ spec: { unschedulable?: boolean } }>('/api/v1/nodes/n1')).spec.unschedulable === true
  );
}

async function followPodAdvice(cluster: Cluster): Promise<Record<'resizes' | 'rollouts', number>> {
  const actions: (Action & { readonly pod: string })[] = [];
  for (const { metadata } of await podsIn(cluster, 'shop')) {
    const text = await shell(cluster, `${evictrank} pod shop/${metadata.name} -o json ${target}`);
    for (const action of JSON.parse(text).explanation.actions)
      actions.push({ ...action, pod: metadata.name });
  }
  const resizes = actions.filter(({ command }) => command.includes('--subresource resize'));
  const rollouts = actions.filter((action) => !resizes.includes(action));
  assert.equal(resizes.length, 3, 'all but the pod-level and the BestEffort pod can be resized');
  assert.equal(rollouts.length, shop.length);
  for (const { command } of resizes) await paste(cluster, command);
  await untilMeasured(
    cluster,
    'within_request',
    resizes.map(({ pod }) => pod),
  );
  const announced = resizes.filter(({ effect }) => effect.includes('resizePolicy')).map(({ pod }) => pod);
  await until('the announced restarts', 60, async () => {
    const restarted = (await podsIn(cluster, 'shop')).filter((pod) => restartsOf(pod) > 0);
    assert.deepEqual(
      restarted.map(({ metadata }) => metadata.name),
      announced,
    );
    return true;
  });
  for (const { command } of rollouts) await paste(cluster, command);
  await untilRolledOut(cluster);
  return { resizes: resizes.length, rollouts: rollouts.length };
}

/** Lets a process grow until the node is tight, because it gets no commands otherwise, and then shrink again. */
async function actionsAfterGrowth(
  cluster: Cluster,
  name: string,
  usualMib: number,
): Promise<readonly Action[]> {
  let takenMib = usualMib;
  const actions = await until('commands for the node', 120, async () => {
    const { actions, headroomBytes } = await readNode(cluster);
    if (actions.length > 0) return actions;
    // In steps, because the stats may still include pods that were just replaced.
    takenMib += headroomBytes / mebibyte - 80;
    cluster.node.setMemory(name, takenMib);
    await delay(15_000);
    throw new Error(`none at ${headroomBytes} bytes of headroom`);
  });
  cluster.node.setMemory(name, usualMib);
  await until('the end of the shortage', 120, async () => {
    await delay(5000);
    assert.deepEqual((await readNode(cluster)).actions, []);
    return true;
  });
  return actions;
}

const verbOf = ({ command }: Action): string | undefined => command.split(' ')[1];

/** Returns the number of commands that ran. */
async function followNodeAdvice(cluster: Cluster): Promise<number> {
  const againstService = await actionsAfterGrowth(cluster, 'daemon', 1);
  assert.deepEqual(againstService.map(verbOf), ['debug', 'cordon']);
  const actions = await actionsAfterGrowth(cluster, filler.name, filler.use);
  const undoes = actions.flatMap(({ undo }) => undo ?? []);
  assert.deepEqual(actions.map(verbOf), ['cordon', 'delete']);
  for (const { command } of actions) await paste(cluster, command);
  assert.equal(await isCordoned(cluster), true);
  for (const command of undoes) await paste(cluster, command);
  assert.equal(await isCordoned(cluster), false);
  await untilMeasured(cluster, 'within_request');
  return actions.length + undoes.length;
}

async function surviveLoss(cluster: Cluster, lossMib: number): Promise<void> {
  const states = async (): Promise<unknown> =>
    (await podsIn(cluster, 'shop')).map((pod) => [pod.metadata.uid, pod.status.phase, restartsOf(pod)]);
  const before = await states();
  // The test's pods tolerate memory pressure, so an evicted one would return at once.
  await shell(cluster, `kubectl cordon n1 ${target}`);
  cluster.node.setMemory('daemon', 1 + lossMib);
  await until('an eviction', 120, async () =>
    (await podsIn(cluster, 'other')).find(
      ({ metadata, status }) => metadata.name.startsWith(filler.name) && status.reason === 'Evicted',
    ),
  );
  // Two more rounds of the eviction manager.
  await delay(25_000);
  assert.ok((await readNode(cluster)).headroomBytes > 0, 'the node is still short of memory');
  assert.deepEqual(await states(), before);
}
