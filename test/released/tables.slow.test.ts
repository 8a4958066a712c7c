import { afterAll, describe, expect, it } from 'vitest';
import { startSession } from '../show/cli/session.ts';
import { recorded } from './releases.ts';
import {
  brokenTables,
  cellsOf,
  parseTables,
  releasedTables,
  releasesWithTables,
  tablesIn,
} from './tables.ts';

const session = startSession();
afterAll(() => session.end());

async function piped(args: readonly string[]): Promise<string> {
  const paths = args.map((word) =>
    ['inputs', ...releasesWithTables].some((folder) => word.startsWith(`${folder}/`))
      ? `${recorded}/${word}`
      : word,
  );
  return (await session.run(...paths)).stdout;
}

describe.each(releasesWithTables)('the piped tables of %s', (commit) => {
  it.each(releasedTables(commit, 'files').map((one) => [one.args.join(' '), one] as const))(
    'keep their columns and units: %s',
    async (_line, { args, tables }) => {
      expect(tables).not.toEqual([]);
      expect(brokenTables(tables, await piped(args))).toEqual([]);
    },
  );

  it.each(['nodes', 'pods', 'node ip-10-0-1-8'])(
    'have only their rows with --no-headers: %s',
    async (line) => {
      const args = [...line.split(' '), '--snapshot', `${commit}/snapshot-peaks.json.gz`];
      const rows = parseTables(await piped(args))[0]?.rows ?? [];
      const bare = (await piped([...args, '--no-headers'])).trimEnd().split('\n').map(cellsOf);
      expect(bare.map((cells) => cells.map(({ text }) => text))).toEqual(
        rows.map((cells) => cells.map(({ text }) => text)),
      );
    },
  );
});

describe('the comparison of tables', () => {
  const released = tablesIn('A sentence.\nPOD   USED  RANK\nA group\na    300Mi     1\nb     12Gi     2\n');

  it('reads titles and units', () => {
    expect(released).toEqual([
      [
        { title: 'POD', units: [] },
        { title: 'USED', units: ['Gi', 'Mi'] },
        { title: 'RANK', units: [''] },
      ],
    ]);
  });

  it.each([
    ['other values', 'POD  USED  RANK\nc     1Mi     7\n', 0],
    ['a new last column', 'POD  USED  RANK  QOS\nc     1Mi     7  x\n', 0],
    ['a new column in between', 'POD  QOS  USED  RANK\nc    x     1Mi     7\n', 1],
    ['a renamed column', 'POD  USAGE  RANK\nc      1Mi     7\n', 1],
    ['a lost column', 'POD  USED\nc     1Mi\n', 1],
    ['another unit', 'POD   USED  RANK\nc    1 MiB     7\n', 1],
    ['a number that became a word', 'POD  USED   RANK\nc     1Mi  first\n', 1],
  ])('counts the breaks for %s', (_name, output, count) => {
    expect(brokenTables(released, output)).toHaveLength(count);
  });
});
