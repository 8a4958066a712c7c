/** The lines where a workload that can't be edited probably has its amount, in files of any format. */
import { groupBy, valueAt } from '../foundation/maps.ts';
import type { State } from './environments.ts';
import { type Literal, literalsIn } from './literals.ts';
import { hasPart, wordsOf } from './words.ts';
import { isUnder, readableText, type WorkingTree } from './working-tree.ts';
import type { AmountChange, RunningWorkload } from './workload.ts';

export interface Pointer {
  readonly file: string;
  readonly line: number;
  /** Otherwise the line names the workload or its release, and the amount must be added. */
  readonly hasAmount: boolean;
}

export interface Clues {
  /** The files of renderings that resemble the workload. */
  readonly inputs: readonly string[];
  /** Those that a rendering has shown to decide its amount. */
  readonly literals: readonly Literal[];
}

/** An amount of memory, with the words around it. */
interface Mention extends Pointer {
  readonly bytes: number;
  readonly isLimit: boolean;
  /** Of the path, and of the lines that enclose it by their indentation. */
  readonly owners: ReadonlySet<string>;
  readonly above: ReadonlySet<string>;
  readonly inFile: ReadonlySet<string>;
  /** The other amounts of its block. */
  readonly neighbors: readonly number[];
}

const mostPointers = 3;
const linesAbove = 30;
const neverSettings = /\.(md|mdx|rst|txt|html|svg|csv|log|lock|sum|snap)$|(^|\/)(node_modules|\.fixtures)\//;

/** The repository is searched once, at the first question. */
export function pointerSearch(
  state: State,
  scope: string,
): (wanted: RunningWorkload, clues: Clues) => Pointer[] {
  const { tree } = state;
  let byAmount: ReadonlyMap<string, readonly Mention[]> | undefined;
  return (wanted, { inputs, literals }) => {
    if (literals.length > 0)
      return literals
        .slice(0, mostPointers)
        .map(({ file, start }) => pointer(file, tree.text(file), start, true));
    byAmount ??= groupBy(allMentions(tree), ({ bytes }) => String(bytes));
    const related = new Set([...inputs, scope]);
    const scored = wanted.changes.flatMap((change) =>
      (byAmount?.get(String(change.fromBytes)) ?? []).flatMap((mention) => {
        const score = scoreOf(mention, change, wanted, related.has(mention.file));
        return score === undefined ? [] : { mention, score: score + (isUnder(mention.file, scope) ? 6 : 0) };
      }),
    );
    const [best] = scored.sort((a, b) => b.score - a.score);
    if (best === undefined) return namings(wanted, inputs.length > 0 ? inputs : state.unread, tree, scope);
    const likely = new Set(
      scored.filter(({ score }) => score >= best.score - 2).map(({ mention }) => mention),
    );
    return [...likely].slice(0, mostPointers).map(({ file, line }) => ({ file, line, hasAmount: true }));
  };
}

function pointer(file: string, text: string, offset: number, hasAmount: boolean): Pointer {
  return { file, line: text.slice(0, offset).split('\n').length, hasAmount };
}

function allMentions(tree: WorkingTree): Mention[] {
  return tree
    .under('.')
    .filter((file) => tree.real(file) === file && !neverSettings.test(file))
    .flatMap((file) => mentionsIn(file, tree.glance(file)));
}

function mentionsIn(file: string, text: string): Mention[] {
  const literals = /mem|request/i.test(text) ? literalsIn(file, text) : [];
  if (literals.length === 0) return [];
  const lines = text.split('\n');
  const wholeFile = new Map<string, ReadonlySet<string>>();
  let [index, lineEnd] = [0, lines[0]?.length ?? 0];
  const placed = literals.map(({ start, bytes }) => {
    while (lineEnd < start) lineEnd += 1 + (lines[++index]?.length ?? 0);
    const lineStart = lineEnd - (lines[index]?.length ?? 0);
    return { bytes, index, before: text.slice(Math.max(lineStart, start - 200), start) };
  });
  return placed.flatMap(({ bytes, index: at, before }, position): Mention[] => {
    const trail = [...enclosingLines(lines, at), before];
    const key = trail.slice(-2).join(' ');
    if (!/mem/i.test(key) && (!/request|limit/i.test(before) || /storage|cpu|size/i.test(before))) return [];
    const around = placed.slice(Math.max(0, position - 3), position + 4);
    return [
      {
        file,
        line: at + 1,
        hasAmount: true,
        bytes,
        isLimit: /limit(?!.*request)/is.test(key),
        owners: wordSet(`${file} ${trail.join(' ')}`),
        above: wordSet(
          lines
            .slice(Math.max(0, at - linesAbove), at)
            .map((line) => line.slice(0, 200))
            .join(' '),
        ),
        inFile: valueAt(wholeFile, file, () => wordSet(text)),
        neighbors: around.filter((other) => Math.abs(other.index - at) <= 6).map((other) => other.bytes),
      },
    ];
  });
}

function enclosingLines(lines: readonly string[], index: number): string[] {
  const found: string[] = [];
  let indent = lines[index]?.search(/\S/) ?? 0;
  for (let at = index - 1; at >= 0 && indent > 0; at--) {
    const line = lines[at] ?? '';
    const own = line.search(/\S/);
    if (own < 0 || own >= indent || /^\s*(#|\/\/|\{\{)/.test(line)) continue;
    found.unshift(line.slice(0, 200));
    indent = own;
  }
  return found;
}

/** Also has each two words as one, because `argo-cd` makes workloads named `argocd-…`. */
function wordSet(text: string): ReadonlySet<string> {
  const words = wordsOf(text.replaceAll('apiVersion', ''));
  return new Set([...words, ...words.map((word, index) => word + (words[index + 1] ?? ''))]);
}

/** Undefined if too little connects the amount with the workload. */
function scoreOf(
  { owners, above, inFile, isLimit, neighbors }: Mention,
  change: AmountChange,
  { workload, containers }: RunningWorkload,
  isRelated: boolean,
): number | undefined {
  const { requestBytes, limitBytes } = containers.find(({ name }) => name === change.container) ?? {};
  const isOtherField = isLimit !== (change.field === 'limits');
  if (isOtherField && requestBytes !== limitBytes) return undefined;
  const weightOf = (word: string): number =>
    owners.has(word) ? 3 : above.has(word) ? 2 : Number(inFile.has(word));
  const weights = wordsOf(workload.name).map(weightOf);
  const known = weights.filter((weight) => weight > 0).length;
  if (!isRelated && (known < weights.length / 2 || (weights[0] === 0 && known < 2))) return undefined;
  const others = [...wordsOf(change.container ?? ''), ...wordsOf(workload.namespace)].map(weightOf);
  const hasBoth = [requestBytes, limitBytes].every(
    (bytes) => bytes !== undefined && neighbors.includes(bytes),
  );
  const sum = (all: readonly number[]): number => all.reduce((total, one) => total + one, 0);
  return 2 * sum(weights) + sum(others) + (hasBoth ? 4 : 0) + (isRelated ? 10 : 0) - (isOtherField ? 3 : 0);
}

/** Without an amount: the line with the longest name that is a part of the workload's. */
function namings(
  { workload }: RunningWorkload,
  files: readonly string[],
  tree: WorkingTree,
  scope: string,
): Pointer[] {
  const found = files.flatMap((file) => {
    const text = readableText(tree, file);
    return [...text.matchAll(/\b(?:name|releaseName|\w+Override)"? *[:=] *["']?([\w.-]+)/g)]
      .filter(([, name = '']) => workload.name.startsWith(name) && hasPart(workload.name, name))
      .map(({ 1: name = '', index }) => ({
        file,
        text,
        index,
        score: 2 * name.length + Number(isUnder(file, scope)),
      }));
  });
  const [best] = found.sort((a, b) => b.score - a.score);
  return best === undefined ? [] : [pointer(best.file, best.text, best.index, false)];
}
