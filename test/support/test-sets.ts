import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** `fast` and `slow` divide the test files between `npm test` and `npm run test:slow`. `unit` is a part of `fast`. */
export type TestSet = 'fast' | 'slow' | 'unit' | 'all';

const root = join(import.meta.dirname, '../..');

/** Imports and exports that load code, also on demand. */
const loadsCode = /^(?:import|export) (?!type )(?:[^;']*?from )?'([^']+)'|\bimport\(\s*'([^']+)'/gm;

/** Code that can start a server or another process. */
const startsSomething =
  /^import (?!type )[^;]*'(?:node:child_process|playwright-core|express)'|\bcreateServer\b/m;

const findsProgram = /\b(?:requireTool|obtainProgram|obtainPackage)\('([\w-]+)/g;

interface Source {
  readonly text: string;
  /** Files of the project that it loads directly. */
  readonly loads: readonly string[];
  readonly isPure: boolean;
  readonly programs: readonly string[];
}

const sources = new Map<string, Source>();

function readSource(file: string): Source {
  const text = readFileSync(join(root, file), 'utf8');
  const loads = [...text.matchAll(loadsCode)]
    .map(([, eager, onDemand]) => eager ?? onDemand ?? '')
    .filter((target) => /^\..*\.(tsx?|mjs)$/.test(target))
    .map((target) => join(dirname(file), target))
    .filter((target) => existsSync(join(root, target)));
  const programs = [...text.matchAll(findsProgram)].map(([, name = '']) => name);
  return { text, loads, programs, isPure: !startsSomething.test(text) };
}

function sourceOf(file: string): Source {
  const source = sources.get(file) ?? readSource(file);
  sources.set(file, source);
  return source;
}

export function textOf(file: string): string {
  return sourceOf(file).text;
}

/** These files, and all files of the project that they load. */
export function loadedBy(files: readonly string[]): string[] {
  const loaded = new Set(files);
  for (const file of loaded) {
    for (const target of sourceOf(file).loads) loaded.add(target);
  }
  return [...loaded];
}

function isSlow(file: string): boolean {
  return file.endsWith('.slow.test.ts');
}

function isPure(file: string): boolean {
  return loadedBy([file]).every((one) => sourceOf(one).isPure);
}

const rules: Record<TestSet, (file: string) => boolean> = {
  fast: (file) => !isSlow(file),
  slow: isSlow,
  unit: (file) => !isSlow(file) && isPure(file),
  all: () => true,
};

export function isTestSet(name: string): name is TestSet {
  return Object.hasOwn(rules, name);
}

function filesBelow(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules')
    .flatMap((entry) =>
      entry.isDirectory() ? filesBelow(`${folder}/${entry.name}`) : `${folder}/${entry.name}`,
    );
}

export function testFilesOf(set: TestSet): string[] {
  return filesBelow('test').filter((file) => file.endsWith('.test.ts') && rules[set](file));
}

/** The programs that test files run, by the names that they or their helpers pass to the functions that find them. */
export function programsOf(files: readonly string[]): string[] {
  return [...new Set(loadedBy(files).flatMap((file) => sourceOf(file).programs))];
}

/** Whether a set needs a program. */
export function programFilterOf(set: TestSet): (name: string) => boolean {
  // Slow tests also run scripts and compose files, whose programs no import shows.
  if (set === 'slow' || set === 'all') return () => true;
  const names = programsOf(testFilesOf(set));
  return (name) => names.includes(name);
}
