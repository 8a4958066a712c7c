// cspell:ignore memcg failcnt Ofpods
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { explainPastedText } from '../../../src/explain/messages/findings.ts';
import { askForMore } from '../../../src/explain/messages/next-text.ts';

const answers = (text: string) =>
  explainPastedText(text).map((one) => [one.summary, ...('remedies' in one ? one.remedies : [])].join(' '));
const matching = (...patterns: RegExp[]) => patterns.map((one) => expect.stringMatching(one));

const evicted =
  'The node was low on resource: memory. Container api was using 1002400Ki, request is 256Mi, has larger consumption of memory.';
const container = (name: string, limit?: string, reason = 'Error') =>
  `  ${name}:\n    Image:  app:1\n    Last State:  Terminated\n      Reason:  ${reason}\n      Exit Code:  137\n` +
  `${limit ? `    Limits:\n      cpu:     1\n      memory:  ${limit}\n` : ''}    Requests:\n      memory:  256Mi\n`;
const description = (containers: string, head = '', events = '<none>') =>
  `Name:  ledger\nNamespace:  books\n${head}\nContainers:\n${containers}QoS Class:  Burstable\nEvents:  ${events}\n`;
const object = (status: object) =>
  JSON.stringify({
    metadata: { name: 'ledger' },
    spec: { containers: [{ name: 'api', resources: { limits: { memory: '1Gi' } } }] },
    status,
  });

describe('an advised request', () => {
  const both = container('web', '8Gi') + container('api', '1Gi');
  test.each([
    ['a description', description(both, `Message: ${evicted}`)],
    ['a description without indentation', description(both, evicted).replaceAll(/^ +/gm, '')],
    ['an event and a description', `2m Warning Evicted pod/ledger ${evicted}\n${description(both)}`],
    ['a message above a description', `${evicted}\n${description(both)}`],
    ['an object', object({ message: evicted })],
    ['a part of a manifest', `${evicted}\nresources:\n  limits:\n    memory: "1Gi"`],
    [
      'pod-level resources',
      description(container('api'), `${evicted}\nResources:\n  Limits:\n    memory:  1Gi`),
    ],
  ])('comes with a higher limit, given %s', (_name, text) => {
    expect(answers(text)).toEqual(matching(/Request 1344Mi .* limit from 1Gi to at least 1344Mi/));
  });

  test.each([
    ['a limit that is high enough', container('api', '2Gi')],
    ['the limit of another container', container('api') + container('web', '1Gi')],
  ])('leaves %s alone', (_name, containers) => {
    expect(answers(description(containers, evicted))).toEqual(matching(/Request 1344Mi .* use less\.$/));
  });
});

describe('an OOM kill', () => {
  const killed = description(container('web', '2Gi') + container('resize', '340Mi', 'OOMKilled'));
  const kernel = (cgroup: string) =>
    `[8.1] memory: usage 348160kB, limit 348160kB, failcnt 9\n[8.2] oom-kill:constraint=CONSTRAINT_MEMCG,oom_memcg=${cgroup},task_memcg=/kubepods/pod1/7c,task=indexer,pid=7\n[8.3] Memory cgroup out of memory: Killed process 7 (indexer)\n`;
  const slice = '/kubepods.slice/kubepods-burstable.slice';

  test.each([
    [killed, /container resize reached its memory limit of 340Mi/],
    [`ledger  1/2  OOMKilled  7  4m\n${killed}`, /container resize reached its memory limit of 340Mi/],
    [description(container('api', undefined, 'OOMKilled')), /api has no memory limit, so the node/],
    [
      object({ containerStatuses: [{ name: 'api', lastState: { terminated: { reason: 'OOMKilled' } } }] }),
      /container api reached its memory limit of 1Gi/,
    ],
    [kernel('/kubepods'), /all pods together .* \(340Mi\), and the kernel killed the process indexer/],
    [kernel('/kubelet.slice/kubelet-kubepods.slice'), /all pods together/],
    [kernel(slice), /one QoS class/],
    [kernel(`${slice}/kubepods-burstable-pod1_2.slice`), /a pod reached/],
    [kernel(`${slice}/kubepods-burstable-pod1_2.slice/cri-containerd-7c.scope`), /a container reached/],
    [kernel('/system.slice/backup.service'), /belongs to no pod/],
    [
      'Task in /kubepods/pod1/7c killed as a result of limit of /kubepods\n[8.1] memory: usage 2048kB, limit 2048kB',
      /all pods together .* \(2Mi\)/,
    ],
  ])('is explained once from %j', (text, answer) => {
    expect(answers(text)).toEqual(matching(answer));
  });

  test('is not blamed on a limit if the log shows that the node ran out of memory', () => {
    expect(answers(kernel('/kubepods') + killed)).toEqual(
      matching(/all pods together/, /resize was killed.*340Mi is probably not the cause/),
    );
  });
});

const unfit = "Pod was rejected: Node didn't have enough resource:";
test.each([
  [
    `Reason: OutOfpods\n${unfit} pods, requested: 1, used: 29, capacity: 29`,
    /number of pods \(29\).*maxPods/,
  ],
  ['cart-1  0/1  OutOfpods  0  4m', /maximum number of pods, /],
  [`${unfit} cpu, requested: 500, used: 1800, capacity: 2000`, /cpu \(500m\).* 1800m/],
  [`${unfit} memory, requested: 1073741824, used: 7516192768, capacity: 8053063680`, /\(1 GiB\).* 7 GiB/],
  ['0/3 nodes are available: 3 Too many pods.', /maximum number of pods/],
  [
    description(
      container('api'),
      '',
      'Normal Killing 4m kubelet Container api failed liveness probe, will be restarted',
    ),
    /not an eviction.*container api was killed because its liveness probe failed/,
  ],
  ['Warning Unhealthy Readiness probe failed: timeout', /not an eviction.*keeps running/],
  [description(container('api')), /Exit code 137.*journalctl/],
  ['Name: d\nRoles: <none>\nMemoryPressure  False\nDiskPressure  True', /^Node d is short of disk space/],
  [
    'Name: d\nRoles: <none>\nTaints: a=b:NoSchedule\n  node.kubernetes.io/pid-pressure:NoSchedule',
    /process IDs/,
  ],
  [
    '3m Normal NodeHasInsufficientMemory node/d Node d status is now',
    /^Node d was short of memory.*evictrank node d/,
  ],
  [
    'Node e on prod is evicting Pods due to\nnodefs.inodesFree.  Eviction occurs',
    /^Node e ran low on inodes/,
  ],
  ['e on cluster prod has active Condition MemoryPressure.', /is short of memory/],
  [
    'Failed to garbage collect required amount of images. Attempted to free 22 bytes',
    /disk that is filling up/,
  ],
  ['Warning ImageGCFailed failed to get imageFs info', /failed to delete unused images/],
  [
    'pod eviction from n1 node by sigs.k8s.io/descheduler failed: total eviction limit exceeded',
    /was not evicted/,
  ],
  ['pod eviction from n1 node by sigs.k8s.io/descheduler', /the descheduler removed the pod/],
  ['Deleting the pod to accommodate the terminationTime 2026-03-02 of the node.', /Karpenter deleted/],
  ['VPA Updater evicted Pod cart-1 to apply resource recommendation.', /Vertical Pod Autoscaler/],
])('explains %j', (text, answer) => {
  expect(answers(text)).toEqual(matching(answer));
});

test('names the pressure that keeps a pod from being scheduled', () => {
  expect(
    answers('0/2 nodes are available: 2 node(s) had untolerated taint {node.kubernetes.io/disk-pressure: }.'),
  ).toEqual(matching(/scheduler found no node.*End the pressure/, /short of disk space/));
});

test('says that the limit to raise is at pod level', () => {
  const spec = { resources: { limits: { memory: '1Gi' } }, containers: [{ name: 'api' }] };
  const text = JSON.stringify({ metadata: { name: 'ledger' }, spec, status: { message: evicted } });
  expect(answers(text)).toEqual(matching(/raise the pod-level memory limit from 1Gi to at least 1344Mi/));
});

test('does not take a toleration for pressure', () => {
  expect(answers('Tolerations: node.kubernetes.io/disk-pressure:NoSchedule op=Exists')).toEqual([]);
});

test.each([
  ['NodeHasNoDiskPressure', /^A node reported no DiskPressure\. This is not an eviction/],
  [
    '5m Normal NodeHasSufficientMemory node/n1 Node n1 status is now: NodeHasSufficientMemory',
    /^Node n1 reported no MemoryPressure/,
  ],
  [
    'Taints: <none>\nDiskPressure False KubeletHasNoDiskPressure kubelet has no disk pressure',
    /reported no DiskPressure/,
  ],
  ['NodeHasDiskPressure\nNodeHasNoDiskPressure', /was short of disk space/],
  [`NodeHasSufficientPID\n${evicted}`, /low on memory/],
])('reports the absence of pressure only if %j shows nothing else', (text, answer) => {
  expect(answers(text)).toEqual(matching(answer));
});

describe('the requests of a described pod', () => {
  const large = container('web').replace('256Mi', '2Gi');
  const first = (text: string) => explainPastedText(text)[0];
  const reasons = (pattern: RegExp) => expect.arrayContaining(matching(pattern));

  test.each([
    ['one container', description(container('api'), evicted)],
    ['a small neighbor', description(container('web') + container('api'), evicted)],
    ['an object', object({ message: evicted }).replace('"limits"', '"requests":{"memory":"256Mi"},"limits"')],
  ])('prove that it was over its request, given %s', (_name, text) => {
    expect(first(text)).toMatchObject({ group: 'exceeds_request', reasons: reasons(/^The pod was over/) });
  });

  test('show how much the other containers must have used', () => {
    expect(first(description(large + container('api'), evicted))).toMatchObject({
      group: undefined,
      reasons: reasons(/requests 2304Mi\. .* more than 1326Mi\. Otherwise its priority decided/),
    });
  });

  test.each([
    ['is cut off', description(container('api'), evicted).split('QoS')[0] ?? ''],
    ['has a runtime class', description(container('api'), `${evicted}\nRuntime Class Name:  kata`)],
    ['has another request', description(container('api').replace('256Mi', '300Mi'), evicted)],
    ['has a large init container', description(container('api'), `${evicted}\nInit Containers:\n${large}`)],
  ])('prove nothing if the description %s', (_name, text) => {
    expect(first(text)).toMatchObject({ group: undefined, reasons: reasons(/probably over/) });
  });

  test('explain a message without containers if there are none', () => {
    const text = description('  api:\n    Image:  app:1\n', 'Message: The node was low on resource: memory.');
    expect(first(text)).toMatchObject({ reasons: reasons(/requests no memory/) });
  });
});

test('reads the conditions of a node of Kubernetes 1.34', () => {
  const nodes = (time: string) =>
    gunzipSync(
      readFileSync(
        new URL(`../../real-kubelets/kubernetes-1.34/not-running/${time}/nodes.json.gz`, import.meta.url),
      ),
    ).toString();
  expect(answers(nodes('before'))).toEqual(
    matching(/reported no MemoryPressure, DiskPressure,? or PIDPressure/),
  );
  expect(answers(nodes('after'))).toEqual(matching(/^Node \S+ is short of memory/));
});

test('does not ask for the message of a listed pod if it follows without a name', () => {
  expect(answers(`ledger  0/1  Evicted  0  3d\nMessage: ${evicted}`)).toEqual(matching(/low on memory/));
});

test.each([
  ['hello', 'kubectl describe pod'],
  [object({ qosClass: 'Burstable' }), 'kubectl get events'],
  [description(container('api')), 'journalctl'],
])('asks for another text than %j', (text, command) => {
  expect(askForMore(text)).toContain(command);
});
