import { afterAll, describe, expect, test } from 'vitest';
import { clusterFiles, seedFiles, using } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession({ columns: 100 });
afterAll(session.end);
const files = seedFiles(session);

describe('evictrank pod', () => {
  test('shows the place of a pod of the worked example, the reasons, and what would change it', async () => {
    const { status, stdout, stderr } = await session.run(
      ...['pod', 'ingress/ingress-nginx', '--verbose'],
      ...files,
    );
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    expect(stdout).toMatchInlineSnapshot(`
      "SAFE FOR NOW: its node has 822Mi of memory left.
      pod      ingress/ingress-nginx on ip-10-0-1-8
      order    Second of 6 on ip-10-0-1-8: it uses 524Mi more than the 256Mi it requests; evicted before
               it: 1 pod over its request with a lower priority.

      memory   █████████▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒  uses 780Mi, request 256Mi (█), no limit
      ratio    It uses 305% of its request. Its peak is unknown.
      class    Burstable, group "over request", rank 2 for memory

      Eviction for memory
        - Evicted once the node's pods use another 1.1Gi: the node has 822Mi of headroom (limited by
          pods), and evicting the pod before it frees 300Mi.
        - logging/log-shipper is evicted before ingress/ingress-nginx: both use more than they request, so
          priority decides: logging/log-shipper has the lower one (0 against 1000).
        - ingress/ingress-nginx is evicted before batch/batch-import: ingress/ingress-nginx uses more
          memory than it requests, batch/batch-import does not.

      What would change it
        - A memory request of 1152Mi would cover what it uses now: it would be 6th of 6.

      QoS class Burstable
        - Some cpu or memory request or limit is set, but not every limit is set and equal to its request.
        - controller: cpu request 100m, but no limit. To be Guaranteed: controller: set the cpu limit to
          the request, 100m.
        - controller: memory request 256Mi, but no limit. To be Guaranteed: controller: set the memory
          limit to the request, 256Mi.
        - A CPU limit throttles a container, even if the node has CPU to spare.

      The kernel's out-of-memory (OOM) killer
        - If the node runs out of memory, it is number 1 of 6 in the kernel's order (an estimate if
          containers have several processes). The kernel kills the process with the highest score: its
          memory, plus oom_score_adj thousandths of the node's memory.

      Caveats
        - Peaks are unknown: they need the history in a Prometheus.
      "
    `);
  });

  test('has its details, such as the OOM killer, only with --verbose', async () => {
    const { stdout } = await session.run('pod', 'ingress/ingress-nginx', ...files);
    const titles = stdout.split('\n').filter((line, i, lines) => lines[i - 1] === '' && /^[A-Z]/.test(line));
    expect(titles).toEqual(['Add --verbose for other options and 1 caveat.']);
  });

  test('accepts a name that is unique, and prints JSON like the API', async () => {
    const { stdout } = await session.run('pod', 'api-7d9f', ...files, '--output', 'json');
    expect(JSON.parse(stdout)).toMatchObject({
      namespace: 'prod',
      pod: 'api-7d9f',
      now: { rank: 4, group: 'within_request' },
      explanation: {
        summary: expect.stringMatching(/^Fourth of 6 on ip-10-0-1-8: it is under its request/),
        resources: {
          qos: { qosClass: 'Guaranteed', reported: 'Guaranteed', difference: null, findings: [] },
          containers: [{ name: 'api', oomScoreAdj: -997, lastTerminatedReason: null }],
          memoryQos: {
            areSettingsAssumed: true,
            settings: { throttlingFactor: 0.9, reservationPolicy: 'TieredReservation' },
          },
        },
      },
    });
  });

  test('reads Memory QoS from a KubeletConfiguration, and warns about disabled thresholds', async () => {
    const file = session.file(
      'kubelet.yaml',
      'kind: KubeletConfiguration\nevictionHard:\n  memory.available: 500Mi\nmemoryThrottlingFactor: 0.5\n',
    );
    const run = await session.run(
      ...['pod', 'ingress-nginx', ...files],
      ...['--kubelet-config', file, '--output', 'json'],
    );
    expect(run.stderr).toContain('evictionHard is set, which');
    expect(JSON.parse(run.stdout)).toMatchObject({
      explanation: {
        resources: {
          memoryQos: {
            areSettingsAssumed: false,
            settings: { throttlingFactor: 0.5, reservationPolicy: 'None' },
            // 256Mi + half of the way to the 6Gi that pods may use on the node.
            containers: [{ highBytes: 256 * 2 ** 20 + (6 * 2 ** 30 - 256 * 2 ** 20) / 2 }],
          },
        },
      },
    });
  });

  test('shows the class that Kubernetes reports if the containers imply another', async () => {
    const pod = {
      namespace: 'a',
      name: 'x',
      containers: [{ name: 'c' }],
      qosClass: 'Burstable',
      stats: using(1),
    };
    const { stdout } = await session.run('pod', 'x', '--verbose', ...clusterFiles(session, [pod]));
    expect(stdout).toContain('QoS class Burstable\n');
    expect(stdout).toContain('Kubernetes reports Burstable, but the spec gives BestEffort');
  });

  test.each<[words: string[], status: number, note: string]>([
    [
      ['prod/api-7d9', ...files],
      1,
      'pod prod/api-7d9 not found on any node (did you mean prod/api-7d9f? To see past evictions, run evictrank evictions)',
    ],
    [files as string[], 2, "missing required argument 'NAMESPACE/NAME'"],
    [['prod/api-7d9f', ...files, '--output', 'xml'], 2, 'Allowed choices are table, json'],
    [['prod/api-7d9f', ...files, '--kubelet-config', '/nowhere'], 1, 'cannot be read (no such file)'],
  ])('%j ends with %i', async (words, status, note) => {
    const run = await session.run('pod', ...words);
    expect(run.stderr.replaceAll(/\s+/g, ' ')).toContain(note);
    expect(run).toMatchObject({ status, stdout: '' });
  });

  test('fits the width of the terminal', async () => {
    const narrow = startSession({ columns: 60 });
    const { stdout } = await narrow.run('pod', 'ingress-nginx', ...files);
    narrow.end();
    expect(Math.max(...stdout.split('\n').map((line) => line.length))).toBeLessThanOrEqual(60);
  });
});

const message =
  'The node was low on resource: memory. Threshold quantity: 100Mi, available: 84Mi. Container api was using 1408Mi, request is 1Gi, has larger consumption of memory. ';
describe('evictrank message', () => {
  test('explains a message without any source', async () => {
    const environment = { EVICTRANK_PROMETHEUS_URL: 'http://127.0.0.1:1' };
    const elsewhere = startSession({ columns: 100, environment });
    const { stdout } = await elsewhere.run('message', message);
    elsewhere.end();
    expect(stdout).toMatchInlineSnapshot(`
      "Evicted because the node ran low on memory: 84Mi available, below the threshold of 100Mi.

      Why this pod
        - Container api used 1.4Gi with a request of 1Gi.
        - The pod was probably over its request, and the kubelet evicts such pods first.

      What would have helped
        - Request 1792Mi of memory for api (its usage, 1408Mi, plus the default margin), or make it use
          less.

      Caveats
        - The message compares each container with its own request, but the kubelet ranks whole pods. If
          the pod has other containers or init containers, it may have been within its request: then its
          priority decided.
        - This advice is unchecked: a message is not enough to simulate the node.
      "
    `);
  });

  test.each([
    [['hello'], 1, 'not an eviction message'],
    [[message.replace('1408Mi', '1.4.8Mi')], 1, '"1.4.8Mi" is not an amount'],
  ])('%j ends with %i', async (words, status, note) => {
    const run = await session.run('message', ...words);
    expect(run.stderr.replaceAll(/\s+/g, ' ')).toContain(note);
    expect(run).toMatchObject({ status, stdout: '' });
  });
});
