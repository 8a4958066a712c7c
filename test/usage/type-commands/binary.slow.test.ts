import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { requireTool } from '../../../demo/tools.ts';
import { clusterFiles, type ListedPod } from '../../show/cli/kubectl-output.ts';
import { startRecordedApi } from '../../show/cli/recorded-api.ts';
import { startSession } from '../../show/cli/session.ts';
import { missingBuild } from '../../support/build.ts';

/** Behavior that only a separate process shows: pipes, exit codes, standard input. */
const needsBuild = missingBuild();
const session = startSession();
afterAll(session.end);

/** More than a pipe or socket buffers. */
const longOutputBytes = 256 * 1024;
const pods = Array.from(
  { length: 800 },
  (_, i): ListedPod => ({
    namespace: 'a'.repeat(63),
    name: `pod-${i}-${'x'.repeat(240)}`,
    priority: 0,
    containers: [{ name: 'c', resources: { requests: { memory: '1Mi' } } }],
    stats: { memory: { workingSetBytes: i } },
  }),
);
const files = clusterFiles(session, pods);
const [, podsFile = '', , summaryFile = ''] = files;

type Stdio = 'pipe' | 'ignore' | number;

function evictrank(
  args: readonly string[],
  stdio: { stdin?: Stdio; stdout?: Stdio; env?: NodeJS.ProcessEnv } = {},
): ChildProcess {
  return spawn(process.execPath, ['dist/main.js', ...args], {
    stdio: [stdio.stdin ?? 'ignore', stdio.stdout ?? 'pipe', 'pipe'],
    env: stdio.env ?? { PATH: process.env.PATH },
  });
}

async function outcome(child: ChildProcess) {
  const texts = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]?.on('data', (chunk: Buffer) => {
      texts[name] += chunk.toString();
    });
  }
  const [status] = (await once(child, 'close')) as [number | null];
  return { status, ...texts };
}

describe.skipIf(needsBuild !== '')(`the built program${needsBuild}`, () => {
  test.each(['table', 'json'])('writes a long %s completely into a pipe', async (format) => {
    const { status, stdout, stderr } = await outcome(evictrank(['node', ...files, '--output', format]));
    expect(stderr).toBe('');
    expect(status).toBe(0);
    expect(stdout.length).toBeGreaterThan(longOutputBytes);
    expect(stdout.match(/pod-\d+/g)).toHaveLength(pods.length);
  });

  test('ends without an error if its reader ends', async () => {
    const child = evictrank(['node', ...files, '--output', 'json']);
    child.stdout?.once('data', () => child.stdout?.destroy());
    expect(await outcome(child)).toMatchObject({ status: 0, stderr: '' });
  });

  test('reports in one line that it cannot write', async () => {
    const full = openSync('/dev/full', 'w');
    const { status, stderr } = await outcome(evictrank(['node', ...files], { stdout: full }));
    closeSync(full);
    expect(stderr).toBe('evictrank: cannot write (ENOSPC)\n');
    expect(status).toBe(1);
  });

  test('reads pods from standard input', async () => {
    const child = evictrank(['node', '--pods', '-', '--summary', summaryFile, '--output', 'csv'], {
      stdin: 'pipe',
    });
    child.stdin?.end(readFileSync(podsFile));
    const { status, stdout } = await outcome(child);
    expect(status).toBe(0);
    expect(stdout.trim().split('\n')).toHaveLength(pods.length + 1);
  });

  test('reads a KubeletConfiguration from standard input, and reports all errors of the kubelet', async () => {
    const config = { kind: 'KubeletConfiguration', evictionHard: { 'memory.available': '0', foo: '1Gi' } };
    const child = evictrank(['thresholds', '-'], { stdin: 'pipe' });
    child.stdin?.end(JSON.stringify(config));
    const { status, stdout, stderr } = await outcome(child);
    expect({ status, stdout }).toEqual({ status: 1, stdout: '' });
    expect(stderr).toContain(
      'evictionHard.memory.available: eviction threshold memory.available must be positive: 0',
    );
    expect(stderr).toContain('evictionHard.foo: unsupported eviction signal foo');
  });

  test('explains a message from standard input', async () => {
    const child = evictrank(['message'], { stdin: 'pipe' });
    child.stdin?.end(
      'The node was low on resource: memory. Container api was using 1408Mi, which exceeds its request of 1Gi. ',
    );
    const { status, stdout } = await outcome(child);
    expect(status).toBe(0);
    expect(stdout).toContain('api used 1.4Gi with a request of 1Gi');
  });

  test('leaves no files if its terminal is closed', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    let found: string[] = [];
    const { kubeconfig } = await startRecordedApi(session, () => {
      found = readdirSync(folder);
      child.kill('SIGHUP');
    });
    const env = { PATH: `${requireTool('kubectl')}/..:${process.env.PATH}`, TMPDIR: folder };
    const child = evictrank(['--kubeconfig', kubeconfig], { env });
    await once(child, 'close');
    expect(found).toHaveLength(1);
    expect(readdirSync(folder)).toEqual([]);
  });

  test.each<[string, string[], number]>([
    ['requested help', ['--help'], 0],
    ['help of a command', ['help', 'node'], 0],
    ['the version', ['--version'], 0],
    ['no command without a cluster', ['--kubeconfig', '/nowhere'], 1],
    ['an unknown command', ['reveiw', '--snapshot=none'], 2],
    ['an unknown option', ['node', '--nonsense'], 2],
    ['a missing source', ['node', '--snapshot', '/nowhere'], 1],
  ])('ends %s with its exit code', async (_name, args, status) => {
    expect((await outcome(evictrank(args))).status).toBe(status);
  });
});
