/** Changes YAML as text, so that every other character stays. A rendering checks each result. */
import {
  type Alias,
  Document,
  isAlias,
  isCollection,
  isMap,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  type ParsedNode,
  parseAllDocuments,
  stringify,
  visit,
  type YAMLMap,
} from 'yaml';
import { at, documentsIn, isMapping, type Path, withValue } from './data.ts';

type ParsedPair = Pair<ParsedNode, ParsedNode | null>;

export interface YamlDocument {
  readonly value: unknown;
  /** The whole text with one value set. An index after the end of a list appends. Undefined if that can't be written. */
  set(path: Path, value: unknown): string | undefined;
}

export function splice(text: string, start: number, end: number, replacement: string): string {
  return text.slice(0, start) + replacement + text.slice(end);
}

export function lineEndOf(text: string): string {
  return text.includes('\r\n') ? '\r\n' : '\n';
}

/** Returns the documents of a text: none if it is invalid YAML, and one empty mapping if it has no values. */
export function editableDocuments(text: string): readonly YamlDocument[] {
  if (recent.size > maxRecentTexts) recent.clear();
  return recent.getOrInsertComputed(text, () => readDocuments(text));
}

/** Caches the parsed texts, because hundreds of workloads can be in one file. */
const recent = new Map<string, readonly YamlDocument[]>();
const maxRecentTexts = 64;

function readDocuments(text: string): YamlDocument[] {
  // This also applies the limits of size and nesting.
  const values = documentsIn(text);
  if (values === undefined) return [];
  if (values.length === 0)
    return [
      {
        value: {},
        set: (path, value) => withLines(text, text.length, blockLines(withValue({}, path, value), 2)),
      },
    ];
  const nodes = parse(text).flatMap(({ contents }) =>
    contents === null || (isScalar(contents) && contents.value === null) ? [] : contents,
  );
  return nodes.map((node, index) => ({
    value: values[index],
    set: (path, value) => setIn(text, node, values[index], path, value),
  }));
}

/**
 * Replaces the aliases of each anchored value that contains the offset with copies of that value. Returns undefined if there is
 * no such alias, or if the text is not valid YAML.
 */
export function withoutAliasesOf(text: string, offset: number): string | undefined {
  if (!text.includes('*') || documentsIn(text) === undefined) return undefined;
  const copies: { readonly alias: Alias; readonly copy: string }[] = [];
  for (const document of parse(text)) {
    visit(document, {
      Alias(_, alias) {
        const target = alias.resolve(document);
        const [start = 0, end = 0] = target?.range ?? [];
        if (start <= offset && offset < end)
          copies.push({ alias, copy: flowText(target?.toJS(document, { maxAliasCount: -1 })) });
      },
    });
  }
  if (copies.length === 0) return undefined;
  return copies.reduceRight((all, { alias, copy }) => replaced(all, alias, copy), text);
}

function parse(text: string): readonly Document.Parsed[] {
  return parseAllDocuments(text, { uniqueKeys: false, merge: true, logLevel: 'silent' });
}

function setIn(
  text: string,
  node: ParsedNode,
  current: unknown,
  path: Path,
  value: unknown,
): string | undefined {
  const [key, ...rest] = path;
  if (key === undefined || isAlias(node)) {
    const quote =
      isScalar(node) && typeof value === 'string' ? /^["']/.exec(text.slice(node.range[0])) : null;
    return replaced(
      text,
      node,
      quote ? `${quote[0]}${value}${quote[0]}` : flowText(withValue(current, path, value)),
    );
  }
  if (isSeq(node) && typeof key === 'number') {
    const item = node.items[key];
    if (item !== undefined) return setIn(text, item, at(current, key), rest, value);
    if (node.flow) return intoFlow(text, node, node.items.at(-1), flowText(value));
    return afterBlock(text, node, node.range[0], blockLines([value], 2));
  }
  if (isMap(node)) return setInMap(text, node, current, path, value);
  if (isScalar(node) && node.type === 'BLOCK_LITERAL') return setInBlockText(text, node, path, value);
  return undefined;
}

function setInMap(
  text: string,
  map: YAMLMap.Parsed,
  current: unknown,
  path: Path,
  value: unknown,
): string | undefined {
  const [key = '', ...rest] = path;
  const pair = map.items.findLast((one) => isScalar(one.key) && String(one.key.value) === key);
  // A key may also come from a merge, and then keeps the rest of what it inherits.
  const inner = withValue(at(current, key), rest, value);
  const step = stepOf(text, map);
  if (pair === undefined) {
    const last = map.items.at(-1);
    if (!map.flow)
      return afterBlock(text, map, map.items[0]?.key.range[0] ?? 0, blockLines({ [key]: inner }, step));
    const isJson = text[last?.key.range[0] ?? -1] === '"';
    const entry = isJson ? JSON.stringify({ [key]: inner }) : flowText({ [key]: inner });
    return intoFlow(text, map, last?.value ?? last?.key, entry.slice(1, -1));
  }
  const node = pair.value;
  if (node === null) return undefined;
  const isEmpty = isScalar(node) ? node.value === null : isCollection(node) && node.items.length === 0;
  if (!isEmpty) return setIn(text, node, at(current, key), rest, value);
  if (map.flow)
    return replaced(text, node, text[pair.key.range[0]] === '"' ? JSON.stringify(inner) : flowText(inner));
  const colon = text.indexOf(':', pair.key.range[1]) + 1;
  const end = node.range[0] === node.range[1] ? colon : node.range[1];
  if (typeof inner !== 'object') return splice(text, colon, end, ` ${flowText(inner)}`);
  const kept = node.anchor === undefined ? '' : ` &${node.anchor}`;
  const indent = ' '.repeat(columnOf(text, pair.key.range[0]) + step);
  const emptied = splice(text, colon, end, kept);
  return withLines(
    emptied,
    endOfLine(emptied, colon),
    blockLines(inner, step).map((line) => indent + line),
  );
}

/** Sets a value in YAML that is embedded in a block string, such as the `values` of an Application. */
function setInBlockText(text: string, node: ParsedNode, path: Path, value: unknown): string | undefined {
  const start = endOfLine(text, node.range[0]);
  const edited = editableDocuments(text.slice(start, node.range[1]))[0]?.set(path, value);
  return edited === undefined ? undefined : splice(text, start, node.range[1], edited);
}

function replaced(text: string, { range }: Node, replacement: string): string {
  return splice(text, range?.[0] ?? 0, range?.[1] ?? 0, replacement);
}

function intoFlow(text: string, collection: ParsedNode, last: ParsedNode | undefined, entry: string): string {
  const offset = last === undefined ? collection.range[0] + 1 : last.range[1];
  return splice(text, offset, offset, last === undefined ? entry : `, ${entry}`);
}

/** Adds lines after the last value of a collection, and so before comments about what follows. */
function afterBlock(text: string, collection: ParsedNode, first: number, lines: readonly string[]): string {
  const indent = ' '.repeat(columnOf(text, first));
  const end = text.slice(0, contentEnd(collection)).trimEnd().length;
  return withLines(
    text,
    endOfLine(text, end),
    lines.map((line) => indent + line),
  );
}

function contentEnd(node: ParsedNode): number {
  if (isSeq(node) && !node.flow) return contentEnd(node.items.at(-1) as ParsedNode);
  if (!isMap(node) || node.flow) return node.range[1];
  const { key, value } = node.items.at(-1) as ParsedPair;
  return value === null || value.range[0] === value.range[1] ? key.range[1] : contentEnd(value);
}

/** Inserts at the start of a line, or at the end of a text whose last line has no line end. */
function withLines(text: string, offset: number, lines: readonly string[]): string {
  const lineEnd = lineEndOf(text);
  const isOpen = offset > 0 && text[offset - 1] !== '\n';
  return splice(text, offset, offset, isOpen ? lineEnd + lines.join(lineEnd) : lines.join(lineEnd) + lineEnd);
}

/** The offset after the line end. */
function endOfLine(text: string, offset: number): number {
  return text.indexOf('\n', offset) + 1 || text.length;
}

function columnOf(text: string, offset: number): number {
  return text.slice(text.lastIndexOf('\n', offset - 1) + 1, offset).replace('\uFEFF', '').length;
}

/** The indentation of the file, from the first nested key before the end of the mapping. */
function stepOf(text: string, map: ParsedNode): number {
  const [, , more = '  '] = /^( *)[\w.-]+:\r?\n\1( +)\w/m.exec(text.slice(0, map.range[1])) ?? [];
  return more.length;
}

function blockLines(value: unknown, indent: number): string[] {
  return stringify(value, { indent, compat: 'yaml-1.1', lineWidth: 0, aliasDuplicateObjects: false })
    .trimEnd()
    .split('\n');
}

function flowText(value: unknown): string {
  const document = new Document(value, { compat: 'yaml-1.1', aliasDuplicateObjects: false });
  const style = isMapping(value) || Array.isArray(value) ? 'flow' : 'any';
  return document
    .toString({
      collectionStyle: style,
      flowCollectionPadding: false,
      lineWidth: 0,
      doubleQuotedAsJSON: true,
    })
    .trimEnd();
}
