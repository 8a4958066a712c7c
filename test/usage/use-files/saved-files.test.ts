import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { clusterFiles, nodeList, podList, statsSummary, using } from '../../show/cli/kubectl-output.ts';
import { startSession } from '../../show/cli/session.ts';

const session = startSession();
afterAll(session.end);

const [Mi, Gi] = [2 ** 20, 2 ** 30];
const containers = [{ name: 'c', resources: { requests: { memory: '100Mi' } } }];
const pods = [
  { namespace: 'web', name: 'front', priority: 0, containers, stats: using(50 * Mi) },
  { namespace: 'jobs', name: 'sweeper', priority: 0, containers, stats: using(300 * Mi) },
];
const nodeStats = { memory: { workingSetBytes: Gi, availableBytes: 7 * Gi } };
const cluster = clusterFiles(session, pods, { nodes: nodeList(8 * Gi, 'v1.34.3', 7 * Gi), nodeStats });
const summary = session.file('summary.json', statsSummary(pods));
const { items } = podList(pods) as { items: object[] };
const list = { apiVersion: 'v1', items, kind: 'List' };
const bare = items.map((item) => ({ ...item, kind: undefined }));
const json = (value: unknown) => JSON.stringify(value, null, 4);
const order = /1 +jobs\/sweeper.*\n *2 +web\/front/s;

function saved(content: string | Buffer): string {
  const path = session.file('saved', '');
  writeFileSync(path, content);
  return path;
}
const rank = (content: string | Buffer) =>
  session.run('node', '--pods', saved(content), '--summary', summary);
const windows = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`;

describe.each<[string, (text: string) => Buffer]>([
  ['UTF-8 with BOM and CRLF', (text) => Buffer.from(windows(text))],
  ['UTF-16 of PowerShell', (text) => Buffer.from(windows(text), 'utf16le')],
  ['big-endian UTF-16', (text) => Buffer.from(windows(text), 'utf16le').swap16()],
  ['UTF-16 without BOM', (text) => Buffer.from(text, 'utf16le')],
  ['CR line ends', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
  ['no-break spaces', (text) => Buffer.from(text.replaceAll(/(?<=^ *|:|^ *-) /gm, '\u00a0'))],
  ['a Markdown code block', (text) => Buffer.from(`\`\`\`yaml\n${text.trimEnd()}\n\`\`\`\n`)],
  ['a code block with tildes and CRLF', (text) => Buffer.from(windows(`\n~~~\n${text.trimEnd()}\n~~~`))],
])('in %s', (_name, encode) => {
  test('pods', async () => {
    expect((await rank(encode(json(list)))).stdout).toMatch(order);
    expect((await rank(gzipSync(encode(stringify(list))))).stdout).toMatch(order);
  });

  test('a KubeletConfiguration', async () => {
    const file = saved(encode('kind: KubeletConfiguration\nevictionHard:\n  memory.available: 330Mi\n'));
    expect((await session.run('thresholds', file)).stdout).toMatch(/memory\.available.*330 ?Mi/);
  });

  test('settings', async () => {
    const file = saved(encode('kubelet.memory-threshold: 450Mi\n'));
    expect((await session.run('node', '--config.file', file, ...cluster)).stdout).toMatch(/450 ?Mi/);
  });

  test('a wrong value in --kubelet-config', async () => {
    const file = saved(encode('kind: KubeletConfiguration\nevictionHard:\n  memory.available: much\n'));
    const { stderr } = await session.run('pod', 'web/front', '--kubelet-config', file, ...cluster);
    expect(stderr).toContain('evictionHard.memory.available: ');
  });

  test('a manifest', async () => {
    const file = saved(
      encode(stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'cart' }, spec: { containers } })),
    );
    expect((await session.run('admit', '-f', file, ...cluster)).stdout).toMatch(/cart.*node-1/s);
  });

  test('a snapshot', async () => {
    const { stdout } = await session.run('snapshot', '-', ...cluster);
    expect((await session.run('node', '--snapshot', saved(encode(stdout)))).stdout).toMatch(order);
  });
});

test('a CRLF between two chunks is one line end', async () => {
  const text = `#${'x'.repeat(64 * 1024 - 2)}\r\n\tkind: List\r\n`;
  expect((await rank(text)).stderr).toContain('line 2, column 1: a tab');
});

test.each([
  ['YAML documents', items.map((item) => stringify(item)).join('---\n')],
  ['JSON documents', items.map(json).join('\n')],
  ['an array', json(items)],
  ['a List of Lists', json({ kind: 'List', items: [list] })],
  [
    'a NodeList and a PodList',
    json({ kind: 'NodeList', items: [{ metadata: { name: 'n' } }] }) + json({ kind: 'PodList', items: bare }),
  ],
])('pods are read from %s', async (_name, text) => {
  expect(await rank(text)).toMatchObject({ status: 0, stdout: expect.stringMatching(order) });
});

test.each([
  ['was cut off: "kind: List" is missing', stringify(list).replace(/kind: List\n$/, '')],
  ['is not JSON: line 1: it was cut off', JSON.stringify(list).slice(0, -40)],
  ['cannot be read (its gzip data was cut off)', gzipSync(json(list)).subarray(0, -20)],
  ['is a NodeList', json({ items: bare, kind: 'NodeList' })],
  ['documents[1].metadata: ', json(items[0]) + json({ kind: 'Pod' })],
])('no pod is ranked from a file with the problem: %s', async (problem, content) => {
  expect(await rank(content)).toEqual({
    status: 1,
    stdout: '',
    stderr: expect.stringContaining(`saved: ${problem}`),
  });
});

test.each([
  ['node', '--snapshot'],
  ['evictions', '--pods'],
  ['node', '--config.file'],
])('%s %s names a directory as one', async (...args) => {
  expect((await session.run(...args, dirname(summary))).stderr).toContain('it is a directory');
});

describe('pod without --summary', () => {
  const message = 'The node was low on resource: memory. ';
  const evicted = { ...items[1], status: { phase: 'Failed', reason: 'Evicted', message } };
  const lastState = { terminated: { reason: 'OOMKilled' } };
  const restarted = {
    ...items[0],
    status: { phase: 'Running', containerStatuses: [{ name: 'c', lastState }] },
  };
  const pod = (name: string) => session.run('pod', name, '--pods', saved(json([evicted, restarted])));

  test('explains a pod that has ended', async () => {
    expect(await pod('sweeper')).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/jobs\/sweeper.* evicted/),
    });
  });

  test('asks for it if the pod runs, even after an OOM kill', async () => {
    expect(await pod('front')).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('has not ended, and --summary'),
    });
  });
});
