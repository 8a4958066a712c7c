import { afterAll, describe, expect, test, vi } from 'vitest';
import * as files from '../../../src/base/foundation/files.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const kind = 'kind: KubeletConfiguration\n';

function thresholds(yaml: string, ...flags: readonly string[]) {
  return session.run('thresholds', session.file('kubelet.yaml', kind + yaml), ...flags);
}

describe('the table of thresholds', () => {
  test('has one row each, in bytes if the capacity is known', async () => {
    const { status, stdout, stderr } = await thresholds(
      'evictionHard: { memory.available: 10%, nodefs.inodesFree: 5%, pid.available: "500" }\nenforceNodeAllocatable: []\n',
      ...['--capacity', 'memory.available=6Gi', '--capacity', 'nodefs.inodesFree=1000'],
    );
    expect(status).toBe(0);
    expect(stderr).toContain('disables the default thresholds it omits: nodefs.available, ');
    expect(stdout).toMatchInlineSnapshot(`
      "SIGNAL             KIND  EVICTS BELOW    AFTER  RECLAIMS
      memory.available   hard   10% = 614Mi  at once         -
      nodefs.inodesFree  hard       5% = 50  at once         -
      pid.available      hard           500  at once         -
      "
    `);
  });

  test('says so if all are disabled', async () => {
    const { stdout } = await thresholds('evictionHard: { memory.available: 0% }\n');
    expect(stdout).toBe(
      'No threshold is set: this kubelet evicts no pods if memory, disk or processes run short.\n',
    );
  });

  test.each([
    ['v1.20.2', 'never'],
    ['v1.21.0', '1024Mi'],
  ])('shows allocatableMemory.available of kubelet %s as: %s', async (version, level) => {
    const settings = 'evictionHard: { allocatableMemory.available: 1Gi }\n';
    const { stdout } = await thresholds(settings, '--kubelet-version', version);
    expect(stdout).toMatch(new RegExp(`allocatableMemory\\.available +hard +${level} `));
  });

  test.each(['Inf%', 'NaN%', '1e30%'])('does not crash on values such as %s', async (amount) => {
    const { status, stdout } = await thresholds(
      `evictionHard: { memory.available: 100Mi }\nevictionMinimumReclaim: { memory.available: "${amount}" }\n`,
      ...['--capacity', 'memory.available=6Gi'],
    );
    expect({ status, stdout }).toMatchObject({ status: 0, stdout: expect.stringContaining('100Mi') });
  });

  test('follows the version of the kubelet', async () => {
    const rows = async (...flags: string[]) => (await thresholds('', ...flags)).stdout;
    expect(await rows('--kubelet-version', 'v1.29.4')).not.toContain('imagefs.inodesFree');
    expect(await rows('--kubelet-version', 'v1.30.0')).toContain('imagefs.inodesFree');
    expect(await rows()).toContain('imagefs.inodesFree');
  });

  test.each([
    [['--capacity', 'memory=6Gi'], '--capacity memory=6Gi must be written SIGNAL=QUANTITY'],
    [['--capacity', 'memory.available'], '--capacity memory.available must be written SIGNAL=QUANTITY'],
    [
      ['--capacity', 'memory.available=6GB'],
      '--capacity memory.available: "6GB" is not a quantity. Did you mean 6Gi?',
    ],
    [['--capacity', 'memory.available=-1'], 'must not be negative'],
    [['--kubelet-version', 'newest'], '--kubelet-version newest must be written like v1.29.4'],
  ])('rejects %j as a usage error', async (flags, message) => {
    const { status, stdout, stderr } = await thresholds('', ...flags);
    expect(stderr).toContain(message);
    expect({ status, stdout }).toEqual({ status: 2, stdout: '' });
  });

  test('fails for a missing file', async () => {
    expect(await session.run('thresholds', '/nowhere')).toEqual({
      status: 1,
      stdout: '',
      stderr: 'evictrank: /nowhere: cannot be read (no such file)\n',
    });
  });
});

test('a warning names standard input', async () => {
  vi.spyOn(files, 'readText').mockResolvedValueOnce(`${kind}evictionHard: { memory.available: 1Gi }`);
  const { stderr } = await session.run('thresholds', '-');
  expect(stderr).toMatch(/^evictrank: standard input: evictionHard is set/);
});
