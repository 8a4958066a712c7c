import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, normalize, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type Edge, fileCircles, folderCircles } from './circles.ts';
import { waysToEffects } from './effects.ts';
import { type Import, importsOf } from './imports-of.ts';

/** A folder imports only from the layers above it, from folders to its left, and from itself. */
const layers = {
  base: ['foundation', 'kubelet', 'config', 'prometheus', 'kubernetes'],
  rank: ['inputs', 'cluster', 'ledger', 'ranking'],
  explain: ['commands', 'sizing', 'decisions', 'advice', 'messages', 'incidents', 'dangers'],
  plan: ['rehearsal', 'placement', 'review', 'repository'],
  sources: [''],
  show: ['check', 'answers', 'web', 'report', 'service', 'alerts', 'cli'],
};
const order = Object.entries(layers).flatMap(([layer, folders]) => folders.map((one) => join(layer, one)));

/** Packages that only these folders may use. */
const onlyUsers: Readonly<Record<string, string>> = {
  axios: 'base/prometheus',
  'prom-client': 'show/service/metrics',
  'node-cache': 'show/service|sources',
  bcryptjs: 'show/service',
  express: 'show/service',
  helmet: 'show/service',
  compression: 'show/service',
  pino: 'base/foundation',
  // The HTML report is drawn with the page's components.
  preact: 'show/web|show/report',
};

/** Folders without a clock, the network or files: everything between inputs and snapshot, and the rules. */
const pureFolders = [
  'base/kubelet',
  'rank/cluster',
  'rank/ledger',
  'explain/commands',
  'explain/sizing',
  'explain/decisions',
  'rank/ranking',
  'explain/advice',
  'plan/rehearsal',
  'plan/placement',
  'plan/review',
  'explain/messages',
  'explain/incidents',
  'explain/dangers',
  'show/answers',
];

/** Each puts the parts in its subfolders together. Those may still use the files next to it. */
const assemblers = [
  'src/show/alerts/rules.ts',
  'src/show/cli/program.ts',
  'src/base/prometheus/http-client.ts',
  'src/show/web/app.tsx',
];

const files = readdirSync('src', { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.tsx?$/.test(file))
  .map((file) => join('src', file));
const imports = files.flatMap(importsOf);

/** A layer and a folder in it, such as `base/kubelet`. The layer `sources` counts as one folder. */
function folderOf(file: string): string {
  const [layer = '', folder = ''] = relative('src', file).split('/');
  return layer === 'sources' ? layer : join(layer, folder);
}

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

  it('lets a folder import only from folders before it', () => {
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
        ({ file, target }) =>
          folderOf(file) === 'show/cli' && folderOf(join(dirname(file), target)) === 'show/service',
      )
      .map(({ file }) => file);
    expect([...new Set(users)]).toEqual(['src/show/cli/commands/serve.ts']);
  });

  it('assembles the parts of a refresh only in sources', () => {
    const assembling = /(?<!function )\b(?:createSizingKeeper|createPriorityClassReader|createPipeline)\(/;
    const folders = files.filter((file) => assembling.test(readFileSync(file, 'utf8'))).map(folderOf);
    expect([...new Set(folders)]).toEqual(['sources']);
  });

  it('detects each kind of violation', () => {
    const wrong = [
      { file: 'src/base/kubelet/rank.ts', target: '../../rank/ranking/snapshot.ts' },
      { file: 'src/base/kubelet/rank.ts', target: '../config/options.ts' },
      { file: 'src/rank/ranking/snapshot.ts', target: '../../explain/sizing/gate.ts' },
      { file: 'src/sources/refresh.ts', target: '../show/cli/program.ts' },
      { file: 'src/rank/cluster/pods/pod.ts', target: '../../main.ts' },
    ];
    expect(brokenImports(wrong)).toHaveLength(wrong.length);
    expect(
      brokenImports([{ file: 'src/rank/cluster/pods/pod.ts', target: '../../../base/kubelet/rank.ts' }]),
    ).toEqual([]);
    expect(strayUsers([{ file: 'src/rank/inputs/refresh/collect.ts', target: 'axios' }])).toHaveLength(1);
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
