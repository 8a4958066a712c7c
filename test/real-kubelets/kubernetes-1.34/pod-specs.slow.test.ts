import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { parseQuantity, quantityToNumber } from '../../../src/base/foundation/quantity.ts';
import { type Backend, PROMETHEUS, startBackend } from '../../base/prometheus/start-prometheus.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';
import { recordedJson, recordedText } from './recordings.ts';

const mi = 2 ** 20;
const amount = (text: string) => quantityToNumber(parseQuantity(text));
const line = (metric: string, labels: object, value = 1) =>
  `${metric}{${Object.entries(labels).map(([name, text]) => `${name}="${text}"`)}} ${value}`;

/** For recordings without kube-state-metrics, which exports the requests of the containers' specs. */
function podSeries(scenario: string) {
  const lines = [];
  for (const { metadata, spec, status } of recordedJson(`${scenario}/before/pods.json`).items) {
    const pod = { namespace: metadata.namespace, pod: metadata.name, uid: metadata.uid };
    lines.push(
      line('kube_pod_info', { ...pod, node: spec.nodeName }),
      line('kube_pod_status_phase', { ...pod, phase: status.phase }),
      line('kube_pod_status_qos_class', { ...pod, qos_class: status.qosClass }),
    );
    for (const [kind, containers = []] of [
      ['container', spec.containers],
      ['init_container', spec.initContainers],
    ]) {
      for (const { name: container, restartPolicy = '', resources } of containers) {
        lines.push(line(`kube_pod_${kind}_info`, { ...pod, container, restart_policy: restartPolicy }));
        const request = resources?.requests?.memory;
        const labels = { ...pod, container, resource: 'memory' };
        if (request) lines.push(line(`kube_pod_${kind}_resource_requests`, labels, amount(request)));
      }
    }
  }
  return lines.join('\n');
}

function recorded(scenario: string) {
  const node = recordedJson(`${scenario}/before/summary.json`).node.nodeName;
  const { status } = recordedJson(`${scenario}/before/nodes.json`).items.find(
    (one: { metadata: { name: string } }) => one.metadata.name === node,
  );
  return [
    scenario === 'pod-level' ? recordedText('pod-level/before/ksm.txt') : podSeries(scenario),
    recordedText(`${scenario}/before/cadvisor.txt`).replaceAll(/ \d{13}$/gm, ''),
    line('kube_node_info', { node }),
    line('kube_node_status_allocatable', { node, resource: 'memory' }, amount(status.allocatable.memory)),
  ];
}

const of = (pod: string, labels = {}) => ({ namespace: 'modern2', pod, ...labels });
const scheduled = (pod: string, resource: string, value: number) =>
  line('kube_pod_resource_request', of(pod, { resource, priority: 0 }), value);
const cgroupLimit = (pod: string, bytes: number) => line('container_spec_memory_limit_bytes', of(pod), bytes);
const limit = (pod: string, bytes: number) =>
  line('kube_pod_container_resource_limits', of(pod, { container: 'main', resource: 'memory' }), bytes);

const jobs = {
  'pod-level': recorded('pod-level'),
  resize: recorded('resize'),
  sidecars: recorded('sidecars'),
  // Series that were not recorded.
  signs: [
    ...recorded('pod-level'),
    scheduled('podlevel-cpu', 'cpu', 0.01),
    scheduled('podlevel-cpu', 'memory', 200 * mi),
    scheduled('podlevel-mixed', 'cpu', 0.01),
    scheduled('podlevel-mixed', 'memory', 400 * mi),
    scheduled('init-then-side', 'memory', 200 * mi),
    cgroupLimit('podlevel-mixed', 500 * mi),
    cgroupLimit('side-over', 0),
    limit('side-over', 300 * mi),
    cgroupLimit('up', 300 * mi),
    limit('up', 400 * mi),
    cgroupLimit('shm', 499_998_720),
    limit('shm', 500e6),
  ],
  deferred: recorded('pod-level').map((text) =>
    text.replace(/^(kube_node_status_allocatable\S+) .*/, `$1 ${9100 * mi}`),
  ),
};
type Job = keyof typeof jobs;

let prometheus: Backend;
beforeAll(async () => {
  prometheus = await startBackend(
    PROMETHEUS,
    Object.entries(jobs)
      .map(
        ([name, texts]) =>
          `${texts
            .join('\n')
            .replaceAll(/^#.*/gm, '')
            .replaceAll(/^\w+\{/gm, `$&scenario="${name}",`)}\n`,
      )
      .join(''),
  );
  const isScraped = async () =>
    (await (await fetch(`${prometheus.url}/api/v1/query?query=kube_node_info`)).text()).includes('deferred');
  await vi.waitUntil(isScraped, { timeout: 120_000, interval: 200 });
});
afterAll(() => prometheus?.stop());

async function run(job: Job, words: string[], specsOf?: Job) {
  const environment = { PATH: `${requireTool('kubectl')}/..:${process.env.PATH}` };
  const session = startSession({ nowMs: Date.now() + 60_000, environment });
  const flags = [`--prometheus.url=${prometheus.url}`, `--prometheus.selector=scenario="${job}"`];
  if (specsOf !== undefined) {
    const pods = recordedJson(`${specsOf}/before/pods.json`);
    const { kubeconfig } = await startRecordedApi(session, (response) => sendJson(response, pods));
    flags.push('--kubernetes.pod-specs=true', `--kubeconfig=${kubeconfig}`, '--context=recorded');
  }
  const result = await session.run(...words, ...flags).finally(session.end);
  return { ...result, stdout: result.stdout.replaceAll(/\s+/g, ' ') };
}

describe.each([
  ['pod-level', 7, /order of init containers.*infeasible resize/],
  ['resize', 6, /infeasible resize/],
  ['sidecars', 7, /pod-level resources.*order of init containers/],
] as const)('%s over Prometheus', (scenario, count, warning) => {
  it('has the order of the kubelet with pod specs', async () => {
    const [, logged = ''] = /pods=(\[.*\])/.exec(recordedText(`${scenario}/kubelet-eviction.log`)) ?? [];
    const [node] = JSON.parse((await run(scenario, ['node', '-o', 'json'], scenario)).stdout).nodes;
    const order = node.pods.map(({ namespace, pod }: Record<string, string>) => `${namespace}/${pod}`);
    expect(order).toHaveLength(count);
    expect(order).toEqual(JSON.parse(logged));
    expect(node.orderWarning).toBeNull();
  });

  it('has a warning without them', async () => {
    const { stdout, stderr } = await run(scenario, ['node']);
    expect(stdout).toMatch(warning);
    expect(stderr).toContain('--kubernetes.pod-specs=true');
  });
});

it('marks the next pod in the list of nodes', async () => {
  expect((await run('pod-level', ['nodes'])).stdout).toContain('modern2/podlevel-mixed (uncertain)');
});

it('names only the pods whose series contradict each other', async () => {
  const { stdout, status } = await run('signs', ['check', '-o', 'json']);
  expect(stdout).toContain('different requests, as with pod-level resources: modern2/podlevel-cpu"');
  expect(stdout).toContain('a pending resize: modern2/podlevel-mixed, modern2/up"');
  expect(stdout).toContain('Series do not show every pending resize');
  expect(status).toBe(1);
});

it('notices requests that do not fit together', async () => {
  expect((await run('deferred', ['node'])).stdout).toContain('deferred resize');
});

it('does not take the specs of other pods', async () => {
  const { stdout } = await run('pod-level', ['check'], 'sidecars');
  expect(stdout).toContain('no pod in Prometheus has the uid of a pod in Kubernetes');
});

it('does not use current specs for a past time', async () => {
  expect((await run('pod-level', ['node', '--at=-30s'], 'pod-level')).stdout).toContain('order is uncertain');
});
