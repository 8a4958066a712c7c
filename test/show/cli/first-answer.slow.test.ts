/** Which source answers a person who names none. The clock is held, so a busy machine never makes Prometheus slow. */

import { execFileSync } from 'node:child_process';
import { chmodSync, readFileSync, statSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { dirname } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { prefersPrometheus } from '../../../src/show/cli/reading/first-answer.ts';
import { openShiftLoginCommands } from '../../../src/sources/discovery/openshift.ts';
import { deadlineMs } from '../../../src/sources/discovery/patience.ts';
import { service, stores } from '../../base/kubernetes/chart-services.ts';
import { sendJson, startWireServer } from '../../base/prometheus/wire-server.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { forwardQuery, startRecordedApi } from './recorded-api.ts';
import { startSession } from './session.ts';

const [mi, gi] = [2 ** 20, 2 ** 30];
const lastScrapeMs = fixedMoment();
const startedAtMs = lastScrapeMs - 86_400_000;
/** Each has used this much for two hours. The JVM stays close to its limit. */
const pods = [
  { name: 'jvm', requestMi: 1000, usedMi: 980, limitMi: 1000 },
  { name: 'db', requestMi: 100, usedMi: 300 },
  { name: 'cache', requestMi: 100, usedMi: 200 },
].map((pod) => ({ ...pod, namespace: 'shop', uid: pod.name, podName: `${pod.name}-0` }));

function series() {
  const node = 'n1';
  const rows: [string, object, number][] = [
    ['kube_node_info', { node }, 1],
    ['kube_node_status_capacity', { node, resource: 'memory' }, 8 * gi],
    ['kube_node_status_allocatable', { node, resource: 'memory' }, 7 * gi],
    ['node_memory_working_set_bytes', { node }, 2 * gi],
  ];
  for (const { name, podName: pod, namespace, uid, requestMi, usedMi, limitMi } of pods) {
    const own = { namespace, pod, uid };
    const memory = { ...own, container: 'app', resource: 'memory' };
    rows.push(
      ['kube_pod_info', { ...own, node, created_by_kind: 'StatefulSet', created_by_name: name }, 1],
      ['kube_pod_start_time', own, startedAtMs / 1000],
      ['kube_pod_status_phase', { ...own, phase: 'Running' }, 1],
      ['kube_pod_container_resource_requests', memory, requestMi * mi],
      ['pod_memory_working_set_bytes', { namespace, pod, node }, usedMi * mi],
      [
        'container_memory_working_set_bytes',
        { namespace, pod, node, container: 'app', image: 'app' },
        usedMi * mi,
      ],
      ['container_memory_rss', { namespace, pod, node, container: 'app', image: 'app' }, usedMi * mi],
    );
    if (limitMi) rows.push(['kube_pod_container_resource_limits', memory, limitMi * mi]);
  }
  const timesMs = Array.from({ length: 121 }, (_, i) => lastScrapeMs - (120 - i) * 60_000);
  return rows.map(([__name__, labels, value]) => ({
    labels: { __name__, ...labels },
    timesMs,
    values: timesMs.map(() => value),
  }));
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startPrometheusWith(series());
});
afterAll(() => prometheus?.stop());
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  return () => vi.useRealTimers();
});

interface Situation {
  readonly services?: readonly object[];
  /** Replaces the answer of Prometheus if it returns true. */
  readonly onQuery?: (response: ServerResponse, query: string) => boolean;
  readonly lagMinutes?: number;
  readonly isTerminal?: boolean;
  readonly environment?: Readonly<Record<string, string>>;
  /** What only Kubernetes knows. */
  readonly nodeUsedMi?: number;
  readonly diskLeftGi?: number;
  readonly dbPodRequestMi?: number;
  readonly endedPods?: readonly object[];
}

function documentsOf({
  services = [stores.stack],
  nodeUsedMi = 2048,
  diskLeftGi = 80,
  dbPodRequestMi,
  endedPods = [],
}: Situation): Record<string, object> {
  const amount = (units: number | undefined) => (units === undefined ? undefined : { memory: `${units}Mi` });
  const memory = (usedMi: number) => ({ workingSetBytes: usedMi * mi, rssBytes: usedMi * mi });
  const fs = { capacityBytes: 100 * gi, availableBytes: diskLeftGi * gi, inodes: 1e6, inodesFree: 9e5 };
  const status = { capacity: amount(8192), allocatable: amount(7168) };
  const items = pods.map(({ name, podName, namespace, uid, requestMi, limitMi }) => ({
    metadata: {
      namespace,
      name: podName,
      uid,
      ownerReferences: [{ kind: 'StatefulSet', name, controller: true }],
    },
    spec: {
      nodeName: 'n1',
      containers: [{ name: 'app', resources: { requests: amount(requestMi), limits: amount(limitMi) } }],
      ...(name === 'db' && dbPodRequestMi && { resources: { requests: amount(dbPodRequestMi) } }),
    },
    status: { phase: 'Running', startTime: new Date(startedAtMs).toISOString() },
  }));
  return {
    services: { items: services },
    nodes: { kind: 'NodeList', items: [{ metadata: { name: 'n1' }, status }] },
    pods: { kind: 'PodList', metadata: {}, items: [...items, ...endedPods] },
    jobs: { kind: 'JobList', items: [] },
    events: { kind: 'EventList', items: [] },
    priorityclasses: { kind: 'PriorityClassList', items: [{ metadata: { name: 'high' }, value: 1 }] },
    configz: { kubeletconfig: { evictionHard: { 'memory.available': '100Mi', 'nodefs.available': '10%' } } },
    summary: {
      node: {
        nodeName: 'n1',
        memory: { ...memory(nodeUsedMi), availableBytes: 8 * gi - nodeUsedMi * mi },
        fs,
        runtime: { imageFs: fs },
      },
      pods: pods.map(({ namespace, podName: name, uid, usedMi }) => ({
        podRef: { namespace, name, uid },
        memory: memory(usedMi),
        containers: [{ name: 'app', memory: memory(usedMi) }],
      })),
    },
  };
}

async function startCluster(situation: Situation = {}) {
  const { onQuery, lagMinutes = 0, isTerminal = true } = situation;
  const PATH = `${dirname(requireTool('kubectl'))}:${process.env.PATH}`;
  const environment: Record<string, string> = { PATH, NO_COLOR: '1', ...situation.environment };
  const nowMs = lastScrapeMs + lagMinutes * 60_000;
  const session = startSession({ environment, nowMs, isTerminal });
  onTestFinished(session.end);
  const documents = documentsOf(situation);
  const { kubeconfig, requests } = await startRecordedApi(session, (response, { path = '' }) => {
    if (path.includes('/api/v1/query') && onQuery?.(response, decodeURIComponent(path))) return;
    if (forwardQuery(path, prometheus.url, response)) return;
    const document = documents[/(\w+)(?:\?|$)/.exec(path)?.[1] ?? ''];
    sendJson(response, document ?? {}, document ? 200 : 404);
  });
  environment.KUBECONFIG = kubeconfig;
  return {
    run: (...words: string[]) => session.run(...words, '--window.duration=2h'),
    searches: () => requests.filter(({ path }) => path?.includes('/services')),
  };
}

const withoutFlag = (text: string): string => text.replaceAll(/ --prometheus\.service=\w+/g, '');
const failWith = (status: number) => (response: ServerResponse) => Boolean(response.writeHead(status).end());

describe('with a Prometheus that works', () => {
  it('knows that a container near its limit is steady', async () => {
    const { run } = await startCluster();
    const { stdout, stderr } = await run();
    expect(stdout).toMatch(/^Nothing to do on 1 node\. Little left, but steady: shop\/jvm\./);
    expect(stdout).not.toContain('--prometheus.service');
    expect(stderr).not.toContain('no growth or history');
    expect((await run('--prometheus.service=none')).stdout).toMatch(/^1 danger/);
  });

  it.each(['shop/db', 'shop/db-0', 'db-0', 'pod/db-0'])('shows the week of %s', async (name) => {
    const { run } = await startCluster();
    expect((await run(name)).stdout).toMatch(/peaked at 300(?:%|Mi)/);
    expect((await run(name, '--prometheus.service=none')).stdout).toContain('Its peak is unknown');
  });

  it.each([[['nodes']], [['n1']], [['node', 'n1']]])('%j ranks with the pod specs', async (words) => {
    const { run, searches } = await startCluster({ dbPodRequestMi: 400 });
    const { stdout } = await run(...words);
    expect(stdout).toMatch(/(?:^1|Gi) +shop\/cache/m);
    expect(stdout).not.toMatch(/uncertain|Not measured/);
    expect(searches().length).toBeGreaterThan(5);
    expect((await run(...words, '--prometheus.service=auto')).stdout).toMatch(/(?:^1|Gi) +shop\/db/m);
  });

  it.each([
    ['a spike after the last scrape', { nodeUsedMi: 8150 }, /^now +n1 +out of memory/m],
    ['a full disk that is not scraped', { diskLeftGi: 5 }, /^now +n1 +disk/m],
  ])('shows %s', async (_name, situation, expected) => {
    const { run } = await startCluster(situation);
    const { stdout, stderr } = await run();
    expect(stdout).toMatch(expected);
    expect(stderr).not.toContain('no growth or history');
  });

  it('shows an eviction after the last scrape', async () => {
    const finishedAt = new Date(lastScrapeMs).toISOString();
    const evicted = {
      metadata: { namespace: 'shop', name: 'report', uid: 'report' },
      spec: { nodeName: 'n1', containers: [{ name: 'app' }] },
      status: {
        phase: 'Failed',
        reason: 'Evicted',
        message: 'The node was low on resource: memory. ',
        conditions: [
          {
            type: 'DisruptionTarget',
            status: 'True',
            reason: 'TerminationByKubelet',
            lastTransitionTime: finishedAt,
          },
        ],
        containerStatuses: [{ name: 'app', state: { terminated: { exitCode: 137, finishedAt } } }],
      },
    };
    const { run } = await startCluster({ endedPods: [evicted] });
    expect((await run()).stdout).toContain('Evicted: shop/report');
    for (const words of [['shop/report'], ['evictions', 'shop/report']]) {
      const { stdout, stderr } = await run(...words);
      expect(stdout, stderr).toMatch(/shop\/report was evicted/);
      expect(stderr).not.toContain('--prometheus.service');
    }
  });

  it.each([[], ['nodes'], ['nodes', '--no-headers'], ['n1'], ['shop/db-0']].map((words) => [words]))(
    '%j reads Prometheus in a pipe too',
    async (words) => {
      const { run, searches } = await startCluster({ isTerminal: false });
      expect((await run(...words)).status).toBe(0);
      expect(searches()).not.toEqual([]);
    },
  );

  it.each([
    [['-o', 'json']],
    [['n1', '-o', 'json']],
    [['nodes', '--signal=disk']],
    [['--prometheus.service=none']],
  ])('%j keeps the kubelets', async (words) => {
    const { run, searches } = await startCluster({ isTerminal: true });
    expect((await run(...words)).status).toBe(0);
    expect(searches()).toEqual([]);
  });
});

const portForwardLines = [
  expect.stringMatching(/^evictrank: a firewall .* and then your command again:$/),
  '  kubectl port-forward -n monitoring service/stack-prometheus 9090:9090 &',
  '  export EVICTRANK_PROMETHEUS_URL=http://localhost:9090 EVICTRANK_KUBERNETES_PRIORITY_CLASSES=true',
];

describe('behind a firewall', () => {
  /** The API server's proxy never answers, and all waits run out. */
  function onQuery(): boolean {
    vi.advanceTimersByTime(3 * deadlineMs);
    return true;
  }

  it.each(['pods', 'review', 'check', 'shop/db'])('%s ends with the same two lines', async (command) => {
    const { stdout, stderr } = await (await startCluster({ onQuery })).run(command);
    expect(stderr.trimEnd().split('\n').slice(-3)).toEqual(portForwardLines);
    expect(stdout + stderr).not.toMatch(/to wait for it|when Prometheus answers/);
  });

  it.each([
    ['error trying to reach service: dial tcp 10.0.0.7:9090: connect: connection refused', true],
    ['upstream connect error or disconnect/reset before headers', true],
    ['no endpoints available for service "stack-prometheus"', false],
  ])('if the proxy answers 503 "%s", a port-forward is printed: %s', async (message, helps) => {
    vi.useRealTimers();
    const refuse = (response: ServerResponse) => {
      response.writeHead(503, { 'content-type': 'application/json' });
      return Boolean(response.end(JSON.stringify({ kind: 'Status', message, code: 503 })));
    };
    const { stderr } = await (await startCluster({ onQuery: refuse })).run('review');
    expect(stderr).toContain('503');
    expect(stderr.includes('kubectl port-forward -n monitoring service/stack-prometheus')).toBe(helps);
  });

  it.each([
    ['its variables', []],
    ['the option that overrides an option of kubectl', ['--as=tester']],
    ['the option that replaces a named Service', ['--prometheus.service=auto']],
  ])('has the week of a name after following %s', async (_name, flags) => {
    const blocked = await (await startCluster({ onQuery })).run('shop/db', ...flags);
    const step = blocked.stderr.replaceAll('http://localhost:9090', prometheus.url);
    const variables = [...step.matchAll(/(EVICTRANK_\w+)=(\S+)/g)].map(([, name, value]) => [name, value]);
    const { run } = await startCluster({ onQuery, environment: Object.fromEntries(variables) });
    const added = /again with (--prometheus\.url=\S+?):?\s/.exec(step)?.slice(1) ?? [];
    const kept = flags.filter((flag) => !step.includes(`instead of ${flag.split('=')[0]}`));
    expect((await run('shop/db', ...kept, ...added)).stdout).toContain('It peaked at 300Mi');
  });
});

describe.each([[[]], [['nodes']], [['n1']], [['shop/db']], [['shop/db-0']]])('%j', (words) => {
  async function expectKubelets(
    situation: Situation,
    reason: RegExp,
    step: readonly unknown[] = [],
  ): Promise<void> {
    const { run } = await startCluster(situation);
    const { status, stdout, stderr } = await run(...words);
    const plain = await run(...words, '--prometheus.service=none');
    // Without any Prometheus, there is no review to suggest.
    const answerOf = (text: string): string => withoutFlag(text).split(/^do |^Requests to change/m)[0] ?? '';
    // A pod is not called safe if its week is missing.
    const lacksWeek = words[0]?.startsWith('shop/') && situation.services === undefined;
    const verdict = 'NO HISTORY: its week could not be read, so no request or limit is advised.';
    const expected = lacksWeek ? plain.stdout.replace(/^SAFE.*/, verdict) : plain.stdout;
    expect([status, answerOf(stdout)]).toEqual([0, answerOf(expected)]);
    const [note, ...others] = stderr.replace(plain.stderr, '').trim().split('\n');
    expect(note).toMatch(/^evictrank: this answer has no growth or history, because /);
    expect(note).toMatch(reason);
    expect(others).toEqual(step);
  }

  it.each([
    ['is missing', { services: [] }, /no Prometheus was found/],
    ['fails', { onQuery: failWith(500) }, /stack-prometheus:9090 cannot be used: .*500/],
    ['is ten minutes behind', { lagMinutes: 10 }, /no current series/],
    ['is four minutes behind', { lagMinutes: 4 }, /is 4m behind/],
  ])('answers from the kubelets without waiting if Prometheus %s', (_name, situation, reason) =>
    expectKubelets(situation, reason),
  );

  it.each([
    ['at once', /./, /stack-prometheus:9090 cannot be used: no answer within 5 s$/, portForwardLines],
    ['after it was found', /timestamp/, /needs more than 5 s/, []],
  ])(
    'answers from the kubelets within five seconds if Prometheus hangs %s',
    async (_name, hanging, reason, step) => {
      let waitedMs = 0;
      function onQuery(_response: ServerResponse, query: string): boolean {
        if (!hanging.test(query)) return false;
        if (waitedMs === 0) vi.advanceTimersByTime(deadlineMs);
        waitedMs = deadlineMs;
        return true;
      }
      await expectKubelets({ onQuery }, reason, step);
      expect(waitedMs).toBe(5_000);
    },
  );
});

it('keeps the kubelets for --watch', () => {
  expect(prefersPrometheus({ output: 'table' })).toBe(true);
  expect(prefersPrometheus({ output: 'table', watch: true })).toBe(false);
});

describe('on OpenShift', () => {
  const querier = service('thanos-querier', { 'app.kubernetes.io/name': 'thanos-query' }, { web: 9091 });
  const services = [{ ...querier, metadata: { ...querier.metadata, namespace: 'openshift-monitoring' } }];

  it.each([
    ['check', 0],
    ['check --prometheus.service=auto', 1],
    ['pods', 0],
    ['review', 1],
  ])('%s prints only the way to log in, and only once', async (command, status) => {
    const { run, searches } = await startCluster({ services });
    const result = await run(...command.split(' '));
    const commands = openShiftLoginCommands.map((line) => `  ${line}\n`).join('');
    expect(result.stderr.split(`and run:\n${commands}`)).toHaveLength(2);
    expect(result.stderr).not.toMatch(/port-forward|skipped|https: /);
    expect(result.status).toBe(status);
    expect(searches().filter(({ path }) => path?.includes('/proxy'))).toEqual([]);
  });

  it('needs no right to list pods for these commands', () => {
    expect(openShiftLoginCommands.join('\n')).not.toContain('POD_SPECS');
  });

  it('has the same commands in the manual', () => {
    expect(readFileSync('docs/reference/backends.md', 'utf8')).toContain(openShiftLoginCommands.join('\n'));
  });

  it('answers through the Route after these commands, which keep the token private', async () => {
    const route = await startWireServer((response, { headers, path = '', body }) => {
      if (headers.authorization !== 'Bearer made-up') response.writeHead(401).end();
      else forwardQuery(body ? `${path}?${body}` : path, prometheus.url, response);
    });
    const files = startSession();
    onTestFinished(files.end);
    const oc = files.file(
      'oc',
      `#!/bin/sh\n[ "$1" = whoami ] && echo made-up || echo 127.0.0.1:${route.port}`,
    );
    chmodSync(oc, 0o755);
    const env = { PATH: `${dirname(oc)}:${process.env.PATH}`, TMPDIR: dirname(oc) };
    const script = ['umask 0', ...openShiftLoginCommands, 'env | grep ^EVICTRANK_'].join('\n');
    // The stand-in for the Route has no TLS.
    const lines = execFileSync('sh', ['-ec', script], { env, encoding: 'utf8' }).replace('https:', 'http:');
    const environment = Object.fromEntries(
      lines
        .trim()
        .split('\n')
        .map((line) => line.split('=')),
    );
    expect(statSync(environment.EVICTRANK_PROMETHEUS_BEARER_TOKEN_FILE).mode & 0o777).toBe(0o600);
    const { run } = await startCluster({ services, environment });
    const { stdout, stderr } = await run('pods');
    expect(stdout, stderr).toMatch(/shop\/db\S* \S+ +300%/);
    expect(stdout + stderr).not.toMatch(/made-up|needs a login/);
  });
});

describe('check', () => {
  it("names the flag for the cluster's Prometheus", async () => {
    const { run } = await startCluster();
    expect((await run('check')).stderr).toContain('Prometheus, add --prometheus.service=auto');
  });

  it('follows the variable for PriorityClasses', async () => {
    const { run } = await startCluster({ environment: { EVICTRANK_KUBERNETES_PRIORITY_CLASSES: 'true' } });
    const { stdout } = await run('check', `--prometheus.url=${prometheus.url}`);
    expect(stdout).toMatch(/Read: [^.]*priorities\./);
  });
});
