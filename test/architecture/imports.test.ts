import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type Edge, fileCircles, folderCircles } from './circles.ts';
import { waysToEffects } from './effects.ts';
import { type Import, importsOf } from './imports-of.ts';

/** Left to right; a folder imports only from folders to its left, and from itself. */
const order = [
  'foundation',
  'kubelet',
  'config',
  'prometheus',
  'kubernetes',
  'inputs',
  'cluster',
  'ledger',
  'ranking',
  'sizing',
  'advice',
  'messages',
  'incidents',
  'dangers',
  'rehearsal',
  'placement',
  'review',
  'repository',
  'sources',
  'check',
  'answers',
  'web',
  'report',
  'service',
  'alerts',
  'cli',
];

/** Packages that only these folders may use. */
const onlyUsers: Readonly<Record<string, string>> = {
  axios: 'prometheus',
  'prom-client': 'service/metrics',
  'node-cache': 'service|sources',
  bcryptjs: 'service',
  express: 'service',
  helmet: 'service',
  compression: 'service',
  pino: 'foundation',
  // The HTML report is drawn with the page's components.
  preact: 'web|report',
};

/** Folders without a clock, the network or files: everything between inputs and snapshot, and the rules. */
const pureFolders = [
  'kubelet',
  'cluster',
  'ledger',
  'sizing',
  'ranking',
  'advice',
  'rehearsal',
  'placement',
  'review',
  'messages',
  'incidents',
  'dangers',
  'answers',
];

/** Each puts the parts in its subfolders together. Those may still use the files next to it. */
const assemblers = [
  'src/alerts/rules.ts',
  'src/cli/program.ts',
  'src/prometheus/http-client.ts',
  'src/web/app.tsx',
];

const files = readdirSync('src', { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.tsx?$/.test(file))
  .map((file) => join('src', file));
const imports = files.flatMap(importsOf);

const folderOf = (file: string): string => relative('src', file).split('/')[0] ?? '';

function brokenImports(edges: readonly Import[]): string[] {
  return edges
    .filter(({ target }) => target.startsWith('.') && !target.endsWith('/package.json'))
    .filter(({ file, target }) => {
      const from = order.indexOf(folderOf(file));
      const to = order.indexOf(folderOf(normalize(join(dirname(file), target))));
      // main.ts is outside the folders. It may import from all of them, but none may import it.
      return from !== -1 && (to === -1 || to > from);
    })
    .map(({ file, target }) => `${file} → ${target}`);
}

function strayUsers(edges: readonly Import[]): string[] {
  return edges
    .filter(({ file, target }) => {
      const name = Object.keys(onlyUsers).find((known) => target === known || target.startsWith(`${known}/`));
      return name !== undefined && !new RegExp(`^src/(${onlyUsers[name]})/`).test(file);
    })
    .map(({ file, target }) => `${file} uses ${target}`);
}

describe('the structure', () => {
  it('is read completely', () => {
    expect(files.length).toBeGreaterThan(30);
    expect(imports.length).toBeGreaterThan(100);
  });

  it('has only folders with a place in the order', () => {
    const unknown = new Set(files.filter((file) => file.split('/').length > 2).map(folderOf));
    expect([...unknown].filter((folder) => !order.includes(folder))).toEqual([]);
  });

  it('lets a folder import only from folders to its left', () => {
    expect(brokenImports(imports)).toEqual([]);
  });

  it('lets packages be used only where they belong', () => {
    expect(strayUsers(imports)).toEqual([]);
  });

  it('loads the libraries of logins only on demand', () => {
    const vendor = /^(@aws-sdk|@smithy|@azure|google-auth-library)/;
    const users = new Set(imports.filter(({ target }) => vendor.test(target)).map(({ file }) => file));
    const loaders = imports.filter(({ file, target }) => users.has(join(dirname(file), target)));
    expect(loaders).toHaveLength(3);
    for (const { file, target } of loaders) {
      expect(readFileSync(file, 'utf8')).toContain(`() => import('${target}')`);
    }
  });

  it('keeps clocks and I/O out of the pure folders', () => {
    const pure = files.filter((file) => pureFolders.includes(folderOf(file)));
    expect(waysToEffects(pure, (file) => readFileSync(file, 'utf8'))).toEqual([]);
  });

  it('lets only serve import the service from the command line', () => {
    const users = imports
      .filter(
        ({ file, target }) => folderOf(file) === 'cli' && folderOf(join(dirname(file), target)) === 'service',
      )
      .map(({ file }) => file);
    expect([...new Set(users)]).toEqual(['src/cli/commands/serve.ts']);
  });

  it('assembles the parts of a refresh only in sources', () => {
    const assembling = /(?<!function )\b(?:createSizingKeeper|createPriorityClassReader|createPipeline)\(/;
    const folders = files.filter((file) => assembling.test(readFileSync(file, 'utf8'))).map(folderOf);
    expect([...new Set(folders)]).toEqual(['sources']);
  });

  it('detects each kind of violation', () => {
    expect(brokenImports([{ file: 'src/kubelet/rank.ts', target: '../ranking/build.ts' }])).toHaveLength(1);
    expect(brokenImports([{ file: 'src/ranking/snapshot.ts', target: '../sizing/gate.ts' }])).toHaveLength(1);
    expect(brokenImports([{ file: 'src/cluster/pod.ts', target: '../app.ts' }])).toHaveLength(1);
    expect(strayUsers([{ file: 'src/inputs/refresh/collect.ts', target: 'axios' }])).toHaveLength(1);
  });
});

describe('import circles, including those of types', () => {
  const edges = imports
    .filter(({ target }) => target.startsWith('.'))
    .map(({ file, target }): Edge => [file, join(dirname(file), target)]);

  it('do not exist between files', () => {
    expect(fileCircles(edges)).toEqual([]);
  });

  it('do not exist between folders, nor between a folder and its subfolders', () => {
    expect(folderCircles(edges.filter(([from]) => !assemblers.includes(from)))).toEqual([]);
  });

  it.each([
    ['a/x>a/y a/y>a/z a/z>a/x', 1, 0],
    ['a/x>a/b/x a/b/y>a/y', 0, 1],
    ['a/b/x>a/c/x a/c/d/y>a/b/y', 0, 1],
    ['a/b/x>a/c/x a/c/y>a/y a/x>a/b/y', 0, 1],
    ['a/x>a/b/x a/x>a/c/x a/b/x>a/c/x', 0, 0],
  ])('are counted in %s', (text, ofFiles, ofFolders) => {
    const made = text.split(' ').map((one) => one.split('>') as [string, string]);
    expect([fileCircles(made).length, folderCircles(made).length]).toEqual([ofFiles, ofFolders]);
  });
});

describe('the search for clocks and I/O', () => {
  const others: Record<string, string> = {
    'inputs.ts': `import { readFileSync } from 'node:fs';
      export const hourMs = 3_600_000;
      const ask = (client) => client.instant({});
      export const collect = (client) => ask(client);
      export const read = () => readFileSync('file');`,
    'between.ts': `export { collect as gather } from './inputs.ts';`,
  };
  const waysFrom = (code: string) => waysToEffects(['pure.ts'], (file) => others[file] ?? code);

  it.each([
    ['const now = Date.now();', 'pure.ts#now → Date.now'],
    ['const now = new Date();', 'pure.ts#now → new Date()'],
    ['const { env } = process;', 'pure.ts#env → process'],
    ['export async function rank(ask) { await ask(); }', 'pure.ts#rank → async'],
    [`import { read } from './inputs.ts';`, 'inputs.ts#read → inputs.ts#readFileSync → node:fs'],
    [`import * as all from './inputs.ts';`, 'node:fs'],
    [
      `import { gather } from './between.ts';`,
      'between.ts#gather → inputs.ts#collect → inputs.ts#ask → .instant()',
    ],
  ])('finds %s', (code, way) => {
    expect(waysFrom(code)).toEqual([expect.stringContaining(way)]);
  });

  it.each([
    `import { hourMs } from './inputs.ts';`,
    `import type { collect } from './inputs.ts';`,
    `const text = 'Date.now() ends the process.';`,
    'const moment = (ms) => new Date(ms);',
  ])('accepts %s', (code) => {
    expect(waysFrom(code)).toEqual([]);
  });
});

it('lists exactly the packages that src imports as dependencies', () => {
  const imported = files
    .flatMap(importsOf)
    .flatMap(({ target }) => /^(?:@[\w-]+\/)?\w[\w.-]*(?=\/|$)/.exec(target) ?? []);
  const { dependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
  expect(new Set(Object.keys(dependencies))).toEqual(new Set(imported));
});
