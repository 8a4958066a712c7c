/** Files that must not be edited. A rendering can't show it: an edit of a generated file would be lost at the next build. */
import { readableText, type WorkingTree } from './working-tree.ts';

const generatedFolder = /(^|\/)(generated|rendered|vendor|vendored|upstream)\/|[.-](gen|generated)\.\w+$/;
const notice =
  /^\W*#.*\b(do not (edit|modify)|don't (edit|modify)|auto-?generated|@generated|generated (by|from|with|file)|(is|was) generated)\b/im;
const helmOutput = /^# Source: \S+\/templates\//m;
/** An edit would break the signature of a file that SOPS encrypted. */
const encrypted = /^sops:\s*$/m;

/** Undefined if it may be edited. */
export function whyLocked(tree: WorkingTree, path: string): string | undefined {
  const real = tree.real(path);
  if (tree.edits.has(real)) return undefined;
  if (isGenerated(tree, real)) return `${real} is generated or copied: change its source`;
  const text = tree.text(real);
  if (encrypted.test(text)) return `${real} is signed by SOPS: edit it with sops`;
  if (!tree.original(real).equals(Buffer.from(text))) return `${real} is not UTF-8: convert it`;
  return tree.isReadOnly(real) ? `${real} is read-only` : undefined;
}

export function isGenerated(tree: WorkingTree, path: string): boolean {
  if (tree.isForeign(path) || generatedFolder.test(path) || isJsonnetOutput(tree, path)) return true;
  const text = readableText(tree, path);
  return notice.test(headerOf(text)) || helmOutput.test(text);
}

/** Jsonnet writes no notice. By convention, its output is next to the file of its package manager. */
function isJsonnetOutput(tree: WorkingTree, path: string): boolean {
  const folder = /^(.*\/)?manifests\//.exec(path);
  return folder !== null && tree.has(`${folder[1] ?? ''}jsonnetfile.json`);
}

/** The comments before the first value. */
function headerOf(text: string): string {
  const lines = text.slice(0, 4096).split('\n');
  const end = lines.findIndex((line) => !/^\s*(#|---|$)/.test(line));
  return lines.slice(0, end < 0 ? undefined : end).join('\n');
}
