import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startSession } from '../../show/cli/session.ts';
import { repeated, type Scenario, scenarioSeries, threePods, without } from '../../show/service/scenarios.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';

/** Faults of a store, and the expected output of `evictrank check`. */
const faults: Readonly<
  Record<
    string,
    Scenario & {
      readonly says: readonly RegExp[];
      readonly silent?: readonly RegExp[];
      readonly status: number;
    }
  >
> = {
  fine: {
    name: 'nothing wrong',
    says: [/kube_pod_info/, /100% of pods/],
    silent: [/\b\d{1,2}% of pods/],
    status: 0,
  },
  scheduler: {
    name: 'priorities from kube-scheduler',
    scrape: { scheduler: 'honored' },
    says: [/^pod_priority +kube_pod_resource_request .* ok$/m],
    status: 0,
  },
  renamed: {
    name: 'renamed labels, with the setting that fixes it',
    scrape: { honorsStateLabels: false },
    says: [/--labels\.ksm\.namespace=exported_namespace/],
    status: 1,
  },
  silent: {
    name: 'missing cAdvisor metrics',
    change: without(/^container_/),
    says: [/pod_usage/, /cadvisor/],
    status: 1,
  },
  twice: {
    name: 'no problem if targets are scraped twice',
    change: repeated(/^kube_|^container_/, { job: 'another' }),
    says: [/^3 running pods on 1 node, newest samples \d+ s old$/m],
    status: 0,
  },
  evictions: {
    name: 'that evictions are not checked',
    change: without(/^kube_pod_status_reason$/),
    says: [/- evictions: keep kube_pod_status_reason/],
    status: 0,
  },
  crashing: {
    name: 'no problem with a pod in a crash loop',
    pods: () =>
      threePods.map((pod) => (pod.name === 'none' ? { ...pod, containers: [{ usage: 'none' }] } : pod)),
    says: [/^2 running pods on 1 node, newest samples \d+ s old$/m],
    silent: [/have no usage/],
    status: 0,
  },
  empty: {
    name: 'no problem without pods',
    pods: () => [],
    says: [/0 running pods on 1 node, newest samples \d+ s old$/m],
    silent: [/kube-state-metrics found/, /cadvisor found/, /No pod is known/],
    status: 0,
  },
  bestEffort: {
    name: 'no problem if all pods are BestEffort',
    pods: () => threePods.filter(({ name }) => name === 'none'),
    says: [/1 running pod on 1 node, newest samples \d+ s old$/m],
    // Its pods have owners and requests. The cluster only lacks special ones.
    silent: [/No memory request is known/, /no series of kube_pod_owner/],
    status: 0,
  },
  unmapped: {
    name: 'an unknown priority class',
    pods: () => threePods.map((pod) => ({ ...pod, priorityClass: 'gold', priority: 7 })),
    says: [/PriorityClass gold is unknown.*3 pods/, /set --priority-classes=NAME=VALUE/],
    status: 1,
  },
};

const nowMs = fixedMoment();
const session = startSession();
let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(
    Object.entries(faults).flatMap(([id, fault]) => [...scenarioSeries(id, fault, nowMs)]),
  );
});
afterAll(async () => {
  session.end();
  await prometheus?.stop();
});

describe('check', () => {
  test.each(Object.entries(faults).map(([id, fault]) => [fault.name, id, fault] as const))(
    'reports %s',
    async (_name, id, { says, silent = [], status }) => {
      const flags = ['--prometheus.url', prometheus.url, '--prometheus.selector', `scenario="${id}"`];
      const result = await live(...flags);
      for (const pattern of says) expect(result.stdout).toMatch(pattern);
      for (const pattern of silent) expect(result.stdout).not.toMatch(pattern);
      expect(result.status).toBe(status);
    },
  );

  test('prints the same as JSON', async () => {
    const flags = ['--prometheus.url', prometheus.url, '--prometheus.selector', 'scenario="unmapped"'];
    const { stdout } = await live(...flags, '--output', 'json');
    expect(JSON.parse(stdout)).toMatchObject({
      runningPods: 3,
      findings: expect.arrayContaining([expect.objectContaining({ severity: 'problem' })]),
    });
  });

  test('lists unused sources in JSON, too', async () => {
    const { stdout } = await live(
      `--prometheus.url=${prometheus.url}`,
      '--prometheus.selector=scenario="scheduler"',
      '-o',
      'json',
    );
    const input = (id: string) => JSON.parse(stdout).inputs.find((one: { id: string }) => one.id === id);
    expect(input('pods').coverage).toEqual({ of: 'pods', covered: 3, total: 3, isExpectedFull: true });
    expect(input('pod_request').sources).toEqual([
      { metric: 'kube_pod_resource_request', series: 2, coveredPods: 2, error: null },
      { metric: 'kube_pod_container_resource_requests', series: 2, coveredPods: 2, error: null },
      expect.objectContaining({
        metric: 'kube_pod_container_resource_requests (other resources)',
        error: null,
      }),
    ]);
    expect(input('pod_priority').sources).toMatchObject([{ coveredPods: 2 }]);
  });

  test('prints the inputs as CSV, and problems to standard error', async () => {
    const { stdout, stderr, status } = await live(
      `--prometheus.url=${prometheus.url}`,
      '--prometheus.selector=scenario="unmapped"',
      '-o',
      'csv',
    );
    expect(stdout).toMatch(
      /^input,outcome,source,series,coverageOf,covered,total,cost,remedy\npods,ok,kube_pod_info,3,pods,3,3,Nothing/,
    );
    expect(stderr).toContain('PriorityClass gold');
    expect(status).toBe(1);
  });

  test('names a selector that matches nothing', async () => {
    const flags = ['--prometheus.url', prometheus.url, '--prometheus.selector', 'scenario="nope"'];
    const { stdout, status } = await live(...flags);
    expect(stdout).toContain('check --prometheus.selector');
    expect(status).toBe(1);
  });

  test('fails in one line if Prometheus cannot be reached', async () => {
    const { status, stderr, stdout } = await session.run('check', '--prometheus.url', 'http://127.0.0.1:1');
    expect(stderr.trim().split('\n').at(-1)).toMatch(/nothing listens at http/);
    expect(stdout).toBe('');
    expect(status).toBe(1);
  });
});

/** Runs at the time of the store, which has only the last ten minutes. */
async function live(...args: readonly string[]) {
  const session = startSession({ nowMs });
  try {
    return await session.run('check', ...args);
  } finally {
    session.end();
  }
}
