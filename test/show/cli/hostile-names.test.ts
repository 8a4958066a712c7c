import { marked } from 'marked';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { csvText } from '../../../src/show/cli/terminal/output.ts';
import { escapeMarkdown } from '../../../src/show/cli/terminal/table.ts';
import { readSnapshotFile, serializeSnapshot } from '../../../src/sources/snapshot-file/file.ts';
import { clusterFiles, nodeList, using } from './kubectl-output.ts';
import { startSession } from './session.ts';

const session = startSession();
afterAll(session.end);

const Gi = 2 ** 30;
const name = 'evil\u001B[2J\u009B\u202E\u2028\r\nforged';
const pods = [name, `${name}-2`].map((pod) => ({
  namespace: name,
  name: pod,
  node: name,
  priority: 0,
  containers: [{ name }],
  stats: using(3 * Gi),
}));
const files = clusterFiles(session, pods, {
  nodes: nodeList(8 * Gi, 'v1.34.3', 7 * Gi, name),
  nodeStats: { memory: { workingSetBytes: 7 * Gi, availableBytes: Gi } },
});
const now = session.file('now.json', (await session.run('snapshot', '-', ...files)).stdout);
// A review needs history.
const withHistory = { ...(await readSnapshotFile(now)), windowCoverageRatio: 1 };
const snapshot = session.file('snapshot.json', serializeSnapshot(withHistory, '1.0.0'));

const commands: [string[], string[]][] = [
  [
    ['nodes', ...files],
    ['table', 'wide', 'name', 'csv', 'json', 'yaml'],
  ],
  [
    ['pods', ...files],
    ['table', 'wide', 'name', 'csv'],
  ],
  [
    ['node', ...files],
    ['table', 'name', 'csv'],
  ],
  [['pod', name, ...files], ['table']],
  [
    ['simulate', '2Gi', ...files],
    ['table', 'csv'],
  ],
  [
    ['lose-node', name, ...files],
    ['table', 'markdown'],
  ],
  [
    ['review', '--snapshot', snapshot],
    ['table', 'csv', 'markdown', 'html'],
  ],
];

test.each(commands.flatMap(([args, formats]) => formats.map((format) => [args[0], format, args] as const)))(
  '%s -o %s prints no control character or line break of a name',
  async (_command, format, args) => {
    const { stdout, stderr } = await session.run(...args, '-o', format);
    expect(stdout, stderr).toContain('evil');
    expect(stdout + stderr).not.toMatch(/(?!\n)[\p{Cc}\p{Cf}\u2028]|^forged/mu);
  },
);

test('JSON and YAML keep the exact name', async () => {
  for (const format of ['json', 'yaml']) {
    const { stdout } = await session.run('nodes', ...files, '-o', format);
    expect(parse(stdout).nodes[0].node).toBe(name);
  }
});

test('Markdown has no mention or markup', () => {
  expect(marked.parseInline(escapeMarkdown('@org/team ~a~ &amp; <b> [x]'))).toBe(
    '<code>@org/team</code> ~a~ &amp;amp; &lt;b&gt; [x]',
  );
});

test('Markdown makes no link of a name', () => {
  expect(marked.parseInline(escapeMarkdown('www.e.example http://e.example'))).toBe(
    'www.e.example http://e.example',
  );
});

test('CSV has no formula, and keeps negative numbers', () => {
  expect(csvText(['a', 'b'], [{ a: '\n=1', b: -1 }])).toBe("a,b\n' =1,-1\n");
});
