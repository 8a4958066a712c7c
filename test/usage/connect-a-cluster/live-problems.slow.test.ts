import { afterAll, describe, expect, it, vi } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { withKubectl } from '../../../src/base/kubernetes/kubectl.ts';
import type { SourceReport } from '../../../src/show/check/cluster.ts';
import { createAuthority } from '../../base/prometheus/certificates.ts';
import { sendJson } from '../../base/prometheus/wire-server.ts';
import { answerRecorded, startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';

const environment = { PATH: `${requireTool('kubectl')}/..:${process.env.PATH}` };
const session = startSession({ environment });
afterAll(session.end);

/** Pauses of `--watch`, which take no time. It ends once none is left. */
const pauses = vi.hoisted((): boolean[] => []);
vi.mock('node:timers/promises', () => ({ setTimeout: async () => pauses.pop() ?? false }));

const nodes = ['nodes', '--prometheus.service=none'];

describe('a cluster with problems', () => {
  it('needs kubectl, which is reported in one line', async () => {
    const without = startSession({ environment: { PATH: '/nowhere' } });
    const { stderr, status } = await without.run();
    without.end();
    expect(stderr).toMatch(/^evictrank: kubectl is not in the PATH.*\n$/);
    expect(status).toBe(1);
  });

  it('shows the other nodes if a kubelet is down, and reports it once', async () => {
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      if (request.path?.includes('/mixed/proxy/')) sendJson(response, { message: 'connection refused' }, 500);
      else answerRecorded(response, request, count);
    });
    const { stdout, stderr, status } = await session.run(...nodes, '--kubeconfig', kubeconfig);
    expect(stdout).toMatch(/^mixed +unknown +\? /m);
    expect(stderr).toMatch(/^evictrank: mixed: .*connection refused\n$/);
    expect(status).toBe(0);
    const lines = (await session.run('nodes', '-o', 'wide', '--kubeconfig', kubeconfig)).stdout.split('\n');
    const end = /^.*OVER REQUEST/m.exec(lines.join('\n'))?.[0].length;
    const cellOf = (node: string) =>
      lines
        .find((line) => line.startsWith(`${node} `))
        ?.slice(0, end)
        .at(-1);
    expect(cellOf('mixed')).toBe('?');
    expect(cellOf('page-cache')).toMatch(/\d/);
  });

  it('is ranked without its priority classes, with a note after the answer', async () => {
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      if (request.path?.includes('priorityclasses')) sendJson(response, {}, 403);
      else answerRecorded(response, request, count);
    });
    const { stdout, stderr } = await session.run(...nodes, '--kubeconfig', kubeconfig);
    expect(stdout).toContain('mixed/log-shipper');
    expect(stderr).toContain('only the priority classes of existing pods are known');
  });

  it('is shown without its priority classes if no pod runs there', async () => {
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      if (request.path?.includes('priorityclasses')) sendJson(response, {}, 403);
      else if (request.path?.includes('/pods?')) sendJson(response, { kind: 'PodList', items: [] });
      else answerRecorded(response, request, count);
    });
    const { stdout, status } = await session.run(...nodes, '--kubeconfig', kubeconfig);
    expect(stdout).toMatch(/^mixed +fine /m);
    expect(status).toBe(0);
  });

  it.each([
    [/./, 'failed', '2 problems'],
    [/nodes/, 'ok', '1 problem'],
  ])('has its other permissions checked if %s is denied', async (denied, state, total) => {
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      if (denied.test(request.path ?? '')) sendJson(response, {}, 403);
      else answerRecorded(response, request, count);
    });
    const { stdout } = await session.run('check', '--kubeconfig', kubeconfig);
    for (const list of ['pods', 'priorityclasses'])
      expect(stdout).toMatch(new RegExp(`list ${list} +${state === 'ok' ? '\\d+' : '\\?'} +${state}\n`));
    expect(stdout.match(/get nodes\/proxy +\? +unchecked\n/g)).toHaveLength(2);
    expect(stdout).toContain(`${total} to fix.`);
    expect(stdout).toMatch(state === 'ok' ? /^\d+ running pods on \? nodes/ : /^\? running pods on \? nodes/);
  });

  it.each([
    [/\/nodes\?/, ['total nodes', 'nodes', 'memory usage', 'thresholds']],
    [/\/pods\?/, ['total pods', 'pods']],
    [/priorityclasses/, ['priority classes']],
    [/jobs|events/, ['jobs', 'eviction events']],
    [/\/proxy\//, ['memory usage', 'thresholds']],
    [/configz/, ['thresholds']],
    [/\/mixed\/proxy\//, []],
  ])('has null in the check for each count that is unknown if %s is denied', async (denied, expected) => {
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      if (denied.test(request.path ?? '')) sendJson(response, {}, 403);
      else answerRecorded(response, request, count);
    });
    const { stdout } = await session.run('check', '-o', 'json', '--kubeconfig', kubeconfig);
    const { runningPods, nodes, inputs }: SourceReport = JSON.parse(stdout);
    const counts = [
      { id: 'total pods', series: runningPods },
      { id: 'total nodes', series: nodes },
      ...inputs,
    ];
    expect(counts.filter(({ series }) => series === null).map(({ id }) => id)).toEqual(expected);
    for (const { coverage, series } of inputs) if (coverage) expect(coverage.covered).toBe(series);
  });

  it('can be behind a server address with a path', async () => {
    const path = '/k8s/clusters/c-1';
    const { kubeconfig } = await startRecordedApi(
      session,
      (response, request, count) =>
        answerRecorded(response, { ...request, path: request.path?.split(path)[1] }, count),
      { path },
    );
    const { stdout } = await session.run(...nodes, '--kubeconfig', kubeconfig);
    expect(stdout).toMatch(/^mixed +fine /m);
  });

  it.each(['pods', 'nodes'])('is read again if its list of %s expires, or not ranked', async (list) => {
    let failures = 0;
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      const path = request.path?.replace('limit=500', 'limit=5') ?? '';
      const isLaterPage = path.includes(`/${list}?`) && path.includes('continue=');
      if (isLaterPage && failures-- > 0) sendJson(response, {}, 410);
      else answerRecorded(response, { ...request, path }, count);
    });
    const whole = await session.run(...nodes, '--kubeconfig', kubeconfig);
    failures = 1;
    expect(await session.run(...nodes, '--kubeconfig', kubeconfig)).toEqual(whole);
    failures = Number.POSITIVE_INFINITY;
    const { stdout, stderr, status } = await session.run(...nodes, '--kubeconfig', kubeconfig);
    expect({ stdout, status }).toEqual({ stdout: '', status: 1 });
    expect(stderr).toMatch(new RegExp(`^evictrank: ${list}: .* answered 410`));
  });

  it.each<[string, object, number, RegExp, RegExp]>([
    [
      'only the node, if its pods have no limit',
      { kubeletconfig: { evictionHard: { 'memory.available': '100Mi' } } },
      200,
      /^mixed: .*limited by the node/m,
      /^$/,
    ],
    [
      'only its pods, as a bound, if the threshold is unknown',
      {},
      404,
      /^mixed: .*headroom ≤/m,
      /threshold of a node could not/,
    ],
  ])('measures headroom by %s', async (_name, configz, code, expected, note) => {
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      if (request.path?.includes('/mixed/proxy/configz')) sendJson(response, configz, code);
      else answerRecorded(response, request, count);
    });
    const { stdout, stderr } = await session.run('node', '--kubeconfig', kubeconfig);
    expect(stdout).toMatch(expected);
    expect(stderr).toMatch(note);
  });

  it('waits for a login, shows its output, and waits less for later answers', async () => {
    const authority = await createAuthority('CA');
    const credential = { apiVersion: 'client.authentication.k8s.io/v1beta1', kind: 'ExecCredential' };
    const answer = JSON.stringify({ ...credential, status: { token: 'reader' } });
    const script = `echo 'To sign in, open https://login.example' >&2; sleep 1.5; echo '${answer}'`;
    const exec = { apiVersion: credential.apiVersion, command: 'sh', args: ['-c', script] };
    const { kubeconfig } = await startRecordedApi(
      session,
      (response, request, count) => {
        if (!request.path?.includes('/proxy/')) answerRecorded(response, request, count);
      },
      { user: { exec }, tls: { key: authority.private, cert: authority.cert } },
    );
    const shown: string[] = [];
    const options = { flags: [`--kubeconfig=${kubeconfig}`], environment, timeoutMs: 1_000 };
    await withKubectl({ ...options, show: (text) => shown.push(text) }, async (api) => {
      expect(await api('/api/v1/nodes?limit=1')).toMatchObject({ kind: 'NodeList' });
      await expect(api('/api/v1/nodes/mixed/proxy/configz')).rejects.toThrow('no answer within 1 s');
    });
    expect(shown.join('')).toContain('To sign in, open https://login.example\n');
  });

  it('logs in only once for a command with several reads', async () => {
    const authority = await createAuthority('CA');
    const credential = { apiVersion: 'client.authentication.k8s.io/v1beta1', kind: 'ExecCredential' };
    const answer = JSON.stringify({ ...credential, status: { token: 'reader' } });
    const args = ['-c', `echo 'Signing in' >&2; echo '${answer}'`];
    const { kubeconfig } = await startRecordedApi(session, answerRecorded, {
      user: { exec: { apiVersion: credential.apiVersion, command: 'sh', args } },
      tls: { key: authority.private, cert: authority.cert },
    });
    const { stderr } = await session.run('shop/missing', `--kubeconfig=${kubeconfig}`);
    expect(stderr).toContain('no node, pod or running workload is named');
    expect(stderr.match(/Signing in/g)).toHaveLength(1);
  });

  it('names a missing permission whose effect is not described', async () => {
    const { kubeconfig } = await startRecordedApi(session, (response) => sendJson(response, {}, 403));
    await withKubectl({ flags: [`--kubeconfig=${kubeconfig}`], environment, show() {} }, async (api) => {
      const remedy = 'you need permission to list persistentvolumes';
      await expect(api('/api/v1/persistentvolumes')).rejects.toMatchObject({ remedy });
    });
  });

  it('is watched despite a temporary error', async () => {
    let looks = 0;
    const { kubeconfig } = await startRecordedApi(session, (response, request, count) => {
      if (request.path?.includes('/nodes?') && ++looks === 2) sendJson(response, {}, 500);
      else answerRecorded(response, request, count);
    });
    pauses.push(true, true);
    const { stdout, stderr, status } = await session.run('nodes', '-w', '--kubeconfig', kubeconfig);
    expect(stdout.match(/^mixed +fine /gm)).toHaveLength(3);
    expect(stderr).toMatch(/^evictrank: nodes: .* answered 500.*showing the last data received\n$/);
    expect(status).toBe(0);
  });
});

describe('completion', () => {
  it.each<[string[], string]>([
    [['nod'], 'node\tShow the pods of a node in eviction order'],
    [['node', '--out'], '--output\toutput format'],
    [['node', '--output', 'y'], 'yaml'],
    [['pod', '--context', 'rec'], 'recorded'],
  ])('of %s suggests %s', async (words, expected) => {
    const { kubeconfig } = await startRecordedApi(session);
    const [command = '', ...rest] = words;
    const given = words.length === 1 ? words : [command, '--kubeconfig', kubeconfig, ...rest];
    const { stdout } = await session.run('__complete', ...given);
    expect(stdout.split('\n')).toContain(expected);
    expect(stdout).toMatch(/\n:4\n$/);
  });
});
