import { spawnSync } from 'node:child_process';
import { truncateSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { Session } from './session.ts';

export const Mi = 2 ** 20;

interface Run {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
  readonly seconds: number;
  readonly bytes: number;
}

/** Runs the built program, and measures CPU time and memory. The shell keeps this process out of the peak memory. */
export function run(args: readonly string[], { heapMi = 384, input = Buffer.alloc(0) } = {}): Run {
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
export type Content = string | Buffer | number;

export function save(session: Session, content: Content): string {
  const path = session.file('input', '');
  if (typeof content === 'number') truncateSync(path, content);
  else writeFileSync(path, content);
  return path;
}

const lines = (length: number, line: (n: number) => string) =>
  Array.from({ length }, (_, n) => `${line(n)}\n`).join('');
export const pods = ['evictions', '--pods'];
const [snapshot, thresholds] = [['node', '--snapshot'], ['thresholds']];

export const manyKeys = `kind: List\nitems: []\n${lines(10_000, (n) => `key${n}: 1`)}`;

export const refusedFiles: [name: string, limit: string, args: string[], content: () => Content][] = [
  ['a large text', '64Mi', thresholds, () => 65 * Mi],
  ['a large list', '4Gi', pods, () => 4097 * Mi],
  ['a large snapshot', '511Mi', snapshot, () => 512 * Mi],
  ['large settings', '16Mi', ['node', '--config.file'], () => 17 * Mi],
  ['20 MB of YAML', '16Mi for YAML', pods, () => '- a\n'.repeat(5_000_000)],
  ['a large item', '64Mi for one object', pods, () => `{"items":["${'a'.repeat(65 * Mi)}"]}`],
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
];
