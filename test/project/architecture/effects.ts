import { dirname, join } from 'node:path';
import { parseSync } from 'vite';

/** A top-level name of a file, or a statement that runs when the file is loaded. */
interface Declaration {
  /** The clock or I/O in its own code. */
  effect?: string | undefined;
  /** Other declarations, as `file#name`. `file#*` stands for all of a file. */
  readonly uses: string[];
}

// biome-ignore lint/suspicious/noExplicitAny: the walk treats all kinds of syntax nodes alike
type Syntax = any;

const impureModule = /^(?:node:(?!path$|util$|buffer$)|axios|pino|express|node-cache|prom-client)/;
const impureGlobals = ['process', 'fetch', 'performance', 'console', 'setTimeout', 'setInterval'];
const onlyTypes = /^TS(?:Type|Interface)/;

/** The nodes that are evaluated: without types and the names of properties. */
function* walk(node: Syntax): Generator<Syntax> {
  if (node === null || typeof node !== 'object' || onlyTypes.test(node.type ?? '')) return;
  yield node;
  for (const [field, child] of Object.entries(node)) {
    if (node.computed || (field !== 'key' && field !== 'property')) yield* walk(child);
  }
}

function effectOf(node: Syntax): string | undefined {
  // A client may be passed in, without any import. Its answer has to be awaited, though.
  if (node.async === true || node.type === 'AwaitExpression') return 'async';
  if (node.type === 'ImportExpression') return 'import()';
  if (node.type === 'Identifier' && impureGlobals.includes(node.name)) return node.name;
  if (node.object?.name === 'Date' && node.property.name === 'now') return 'Date.now';
  if (node.callee?.name === 'Date' && node.arguments.length === 0) return 'new Date()';
  const method = node.callee?.property?.name;
  return ['then', 'instant', 'range'].includes(method) ? `.${method}()` : undefined;
}

/** The names of an import, or of an export from another file. */
function* borrowed(file: string, statement: Syntax): Generator<[string, Declaration]> {
  const from: string = statement.source.value;
  // `export *` and a bare import have no specifiers.
  for (const one of statement.specifiers?.length > 0 ? statement.specifiers : [{}]) {
    if ([statement, one].some((node) => (node.importKind ?? node.exportKind) === 'type')) continue;
    const original = (one.exported === undefined ? one.imported : one.local)?.name ?? '*';
    const uses = from.startsWith('.') ? [`${join(dirname(file), from)}#${original}`] : [];
    const effect = impureModule.test(from) ? from : undefined;
    yield [(one.exported ?? one.local)?.name ?? from, { effect, uses }];
  }
}

const namesIn = (node: Syntax): string[] =>
  [...walk(node)].filter(({ type }) => type === 'Identifier').map(({ name }) => name);

function* declarationsOf(file: string, text: string): Generator<[string, Declaration]> {
  for (const statement of parseSync(file, text).program.body as Syntax[]) {
    if (statement.source) {
      yield* borrowed(file, statement);
      continue;
    }
    const inner = statement.declaration ?? statement;
    if (onlyTypes.test(inner.type)) continue;
    for (const one of inner.declarations ?? [inner]) {
      const effect = [...walk(one)].map(effectOf).find(Boolean);
      const uses = namesIn(one).map((name) => `${file}#${name}`);
      for (const name of one.id ? namesIn(one.id) : [`at ${one.start}`]) yield [name, { effect, uses }];
    }
  }
}

/**
 * For each of these files that reaches a clock or I/O, the shortest way there. Follows names and not whole files, so a
 * constant may come from a file that also queries.
 */
export function waysToEffects(files: readonly string[], read: (file: string) => string): string[] {
  const parsed = new Map<string, Map<string, Declaration>>();

  function find(id: string): Declaration | undefined {
    const [file = '', name = ''] = id.split('#');
    if (!/\.tsx?$/.test(file)) return undefined;
    const names = parsed.get(file) ?? new Map(declarationsOf(file, read(file)));
    parsed.set(file, names);
    return name === '*' ? { uses: [...names.keys()].map((one) => `${file}#${one}`) } : names.get(name);
  }

  return files.flatMap((file) => {
    const ways = new Map<string, string[]>([[`${file}#*`, []]]);
    for (const [id, way] of ways) {
      const { effect, uses = [] } = find(id) ?? {};
      if (effect !== undefined) return [[...way, effect].join(' → ')];
      for (const used of uses) if (!ways.has(used)) ways.set(used, [...way, used]);
    }
    return [];
  });
}
