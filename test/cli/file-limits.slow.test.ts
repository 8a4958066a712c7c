import { spawnSync } from 'node:child_process';
import { appendFileSync, truncateSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { missingBuild } from '../support/build.ts';
import { startSession } from './session.ts';

const session = startSession();
afterAll(session.end);
const Mi = 2 ** 20;

/** Measures CPU time, which a busy machine changes little. The shell keeps this process out of the peak memory. */
function run(args: readonly string[], { heapMi = 384, input = Buffer.alloc(0) } = {}) {
  const node = [
    process.execPath,
    `--max-old-space-size=${heapMi}`,
    '--import=./test/support/report-usage.mjs',
  ];
  const { status, stdout, stderr, output } = spawnSync(
    '/bin/sh',
    ['-c', 'ulimit -t 60; "$@"; exit $?', 'sh', ...node, 'dist/main.js', ...args],
    { input, encoding: 'utf8', env: {}, stdio: ['pipe', 'pipe', 'pipe', 'pipe'] },
  );
  return { status, stdout, stderr, ...(JSON.parse(output[3] || '{}') as { seconds: number; bytes: number }) };
}

/** A number stands for a sparse file of that size. */
function saved(content: string | Buffer | number): string {
  const path = session.file('input', '');
  if (typeof content === 'number') truncateSync(path, content);
  else writeFileSync(path, content);
  return path;
}

const lines = (length: number, line: (n: number) => string) =>
  Array.from({ length }, (_, n) => `${line(n)}\n`).join('');
const [pods, snapshot, thresholds] = [['evictions', '--pods'], ['rank', '--snapshot'], ['thresholds']];

describe.skipIf(missingBuild() !== '')(`the limits on files${missingBuild()}`, () => {
  // Machines differ, so the cap is a multiple of a run that reads nothing.
  let mostSeconds = 0;
  beforeAll(() => {
    mostSeconds = Math.max(2, 8 * run([...pods, saved('')]).seconds);
  });

  test.each<[string, string, string[], () => string | Buffer | number]>([
    ['a large text', '64 MiB', thresholds, () => 65 * Mi],
    ['a large list', '4 GiB', pods, () => 4097 * Mi],
    ['a large snapshot', '511 MiB', snapshot, () => 512 * Mi],
    ['large settings', '16 MiB', ['rank', '--config.file'], () => 17 * Mi],
    ['20 MB of YAML', '16 MiB for YAML', pods, () => '- a\n'.repeat(5_000_000)],
    ['a large item', '64 MiB for one object', pods, () => `{"items":["${'a'.repeat(65 * Mi)}"]}`],
    [
      'a gzip bomb',
      '250 times',
      snapshot,
      () => Buffer.concat(Array(400).fill(gzipSync('{},'.repeat(Mi / 3)))),
    ],
    ['a dense snapshot', '3,000,001 values', snapshot, () => gzipSync(`[${'{},'.repeat(10_000_000)}0]`)],
    ['dense JSON', '2,000,000 values', pods, () => `{"a":[${'{},'.repeat(2_000_000)}0]}`],
    ['dense YAML', '300,000 YAML tokens', pods, () => `a: [${'1,'.repeat(Mi)}]`],
    [
      'too many objects',
      '1,000,000 objects',
      pods,
      () => `{"kind":"NodeList","items":[${'{},'.repeat(1_000_000)}{}]}`,
    ],
    [
      'a dense pod',
      '50,000 values',
      pods,
      () => `{"kind":"Pod","spec":{"containers":[${'{},'.repeat(900_000)}{}]}}`,
    ],
    ['deep JSON', '100 levels', pods, () => '{"a":'.repeat(100_000)],
    ['deep YAML', '100 levels', pods, () => '- '.repeat(100_000)],
    [
      'aliases that multiply',
      '2,000,000 values',
      pods,
      () => `a0: &a0 x\n${lines(40, (n) => `a${n + 1}: &a${n + 1} [*a${n}, *a${n}]`)}`,
    ],
  ])('%s is refused with the limit of %s', (_name, limit, args, content) => {
    const { status, stderr, seconds, bytes } = run([...args, saved(content())]);
    expect(stderr).toContain(`limit of ${limit}`);
    expect(status).toBe(args.includes('--config.file') ? 2 : 1);
    expect(seconds).toBeLessThan(mostSeconds);
    expect(bytes).toBeLessThan(512e6);
  });

  test('standard input has a limit, too', () => {
    const { stderr, bytes } = run(['message'], { input: Buffer.alloc(16 * Mi + 1, 'a') });
    expect(stderr).toContain('standard input: is larger than the limit of 16 MiB');
    expect(bytes).toBeLessThan(512e6);
  });

  test('standard input may be UTF-16', () => {
    const text =
      '\uFEFFThe node was low on resource: memory. Container resizer was using 614400Ki, request is 128Mi, has larger consumption of memory.\r\n';
    expect(run(['message'], { input: Buffer.from(text, 'utf16le') }).stdout).toMatch(/resizer.*600 ?Mi/);
  });

  test('10,000 YAML keys are read quickly', () => {
    const { status, seconds } = run([
      ...pods,
      saved(`kind: List\nitems: []\n${lines(10_000, (n) => `key${n}: 1`)}`),
    ]);
    expect(status).toBe(0);
    expect(seconds).toBeLessThan(mostSeconds);
  });

  test('a pod list larger than the heap is read to its end', () => {
    const spec = { nodeName: 'n', containers: [{ name: 'c', args: ['a'.repeat(Mi / 4)] }] };
    const pod = (name: string, status: object) =>
      JSON.stringify({ kind: 'Pod', metadata: { name }, spec, status });
    const path = saved('{"items":[');
    for (let n = 0; n < 400; n++) appendFileSync(path, `${pod(`pod-${n}`, { phase: 'Running' })},`);
    const message = 'The node was low on resource: memory. ';
    appendFileSync(path, `${pod('last', { phase: 'Failed', reason: 'Evicted', message })}],"kind":"List"}`);
    expect(run([...pods, path], { heapMi: 64 }).stdout).toContain('default/last');
  });
});
