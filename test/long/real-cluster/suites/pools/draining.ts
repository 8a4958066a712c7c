/** Runs the commands of the manual's steps of a drain with a real kubectl, on the nodes that a review names. */
import { deepStrictEqual, ok } from 'node:assert';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { PoolList } from '../../../../../src/show/answers/pools/pools.ts';
import type { KubernetesApi } from '../../kubernetes-api.ts';
import { chosenNode } from '../scheduler/binding.ts';
import { runReview } from './advice.ts';
import type { Node, Pod } from './cluster.ts';
import { namespace, podNameOf } from './history.ts';
import { container, nodeObject } from './scheduling.ts';

const podsPath = `/api/v1/namespaces/${namespace}/pods`;
const nodes = Array.from(
  { length: 6 },
  (_, i): Node => ({ name: `drain-${i}`, pool: 'general', isTainted: false, memory: 8000, cpu: 4000 }),
);
/** Every pod has an emptyDir. The StatefulSet has the emptiest node, which series alone would offer first. */
const store: Pod = { workload: 'store', memory: 256, cpu: 100, peak: 210, node: 'drain-0' };
const firstPods: readonly Pod[] = [
  store,
  ...nodes.slice(1).map(({ name }) => ({ workload: 'web', memory: 1024, cpu: 100, peak: 850, node: name })),
  ...nodes.map(({ name }) => ({
    workload: 'agent',
    memory: 128,
    cpu: 100,
    peak: 105,
    node: name,
    daemonOf: name,
  })),
];

const guide = readFileSync(
  fileURLToPath(new URL('../../../../../docs/reference/draining.md', import.meta.url)),
  'utf8',
);

/** Returns a command of the guide, with other nodes. */
function guideCommand(verb: string, names: readonly string[]): string {
  const match = new RegExp(`^ *kubectl ${verb}(?: ip-\\S+)+(.*)$`, 'm').exec(guide);
  ok(match, `The guide has no kubectl ${verb}`);
  return `kubectl ${verb} ${names.join(' ')}${match[1]}`;
}

export async function followGuide(api: KubernetesApi, root: string): Promise<void> {
  const env = { HOME: root, PATH: process.env.PATH, KUBECONFIG: join(root, 'kubeconfig') };
  async function run(command: string): Promise<string> {
    console.log(command);
    return (await promisify(execFile)('kubectl', command.split(' ').slice(1), { env, timeout: 120_000 }))
      .stdout;
  }
  async function cordonedNames(): Promise<readonly string[]> {
    const listed = await run('kubectl get nodes --field-selector=spec.unschedulable=true --output=name');
    return listed.match(/drain-\d+/g) ?? [];
  }
  const pods = [...firstPods];
  async function review(): Promise<NonNullable<PoolList['capacity']>[number]> {
    const cordoned = await cordonedNames();
    const today = nodes.map((node) => ({ ...node, isCordoned: cordoned.includes(node.name) }));
    const { capacity } = (await runReview(today, pods, env)) as PoolList;
    ok(capacity?.[0], 'The review has no capacity');
    console.log(...capacity[0].summary, capacity[0].pools[0]?.advice);
    return capacity[0];
  }

  await createCluster(api);
  const before = await review();
  const named = before.pools.flatMap(({ removableNodes }) => removableNodes);
  deepStrictEqual(named, ['drain-1', 'drain-2', 'drain-3', 'drain-4']);
  deepStrictEqual(before.drainCommands, [
    guideCommand('cordon', named),
    guideCommand('drain', named.slice(0, 1)),
  ]);

  await run(guideCommand('cordon', named));
  for (const name of named) {
    await run(guideCommand('drain', [name]));
    // No controller runs. Creating a pod again fails unless the drain has deleted it.
    for (const [i, pod] of pods.entries())
      if (pod.node === name && !pod.daemonOf) pods[i] = await startPod({ ...pod, node: undefined }, i, api);
  }
  const [pool] = (await review()).pools;
  deepStrictEqual([pool?.drainedNodes.toSorted(), pool?.removableNodesAfterPlan], [named, []]);

  await run(guideCommand('uncordon', named));
  deepStrictEqual(await cordonedNames(), []);
  for (const [i, pod] of pods.entries()) await api.remove(`${podsPath}/${podNameOf(pod, i)}`);
  for (const { name } of nodes) await api.remove(`/api/v1/nodes/${name}`);
  console.log(`The guide's commands drained ${named.length} nodes, and no pod stayed Pending.`);
}

async function createCluster(api: KubernetesApi): Promise<void> {
  await api.create('/api/v1/namespaces', { metadata: { name: namespace } });
  // kubectl ignores the pod of a DaemonSet only if that object exists.
  const labels = { app: 'agent' };
  await api.create(`/apis/apps/v1/namespaces/${namespace}/daemonsets`, {
    metadata: { name: 'agent' },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [container] } },
    },
  });
  for (const node of nodes) await api.create('/api/v1/nodes', nodeObject(node));
  for (const [i, pod] of firstPods.entries()) await startPod(pod, i, api);
}

const ownerKinds: Readonly<Record<string, string>> = {
  store: 'StatefulSet',
  web: 'ReplicaSet',
  agent: 'DaemonSet',
};

async function startPod(pod: Pod, index: number, api: KubernetesApi): Promise<Pod> {
  const { workload, memory, cpu } = pod;
  const name = podNameOf(pod, index);
  const owner = {
    apiVersion: 'apps/v1',
    kind: ownerKinds[workload],
    name: workload,
    uid: workload,
    controller: true,
  };
  await api.create(podsPath, {
    metadata: { name, labels: { app: workload }, ownerReferences: [owner] },
    spec: {
      nodeName: pod.node,
      // Without a kubelet, nothing would end a grace period.
      terminationGracePeriodSeconds: 0,
      containers: [{ ...container, resources: { requests: { memory: `${memory}Mi`, cpu: `${cpu}m` } } }],
      volumes: [{ name: 'scratch', emptyDir: {} }],
    },
  });
  const node = await chosenNode(`${podsPath}/${name}`, api);
  ok(node, `${name} stays Pending`);
  await api.patch(`${podsPath}/${name}/status`, { status: { phase: 'Running' } });
  return { ...pod, node };
}
