/** A rendering can't show that a file is generated: an edit would be proven, and lost at the next build. */
import { isUtf8 } from 'node:buffer';
import type { WorkingTree } from './working-tree.ts';

const generatedFolder = /(^|\/)(generated|rendered|vendor|vendored|upstream)\/|[.-](gen|generated)\.\w+$/;
const notice =
  /^\W*#.*\b(do not (edit|modify)|don't (edit|modify)|auto-?generated|@generated|generated (by|from|with|file)|(is|was) generated)\b/im;
const helmOutput = /^# Source: \S+\/templates\//m;
/** An edit would break the signature of a file that SOPS encrypted. */
const encrypted = /^sops:\s*$/m;

/** True for files that must not be edited. */
export function isGenerated(tree: WorkingTree, path: string): boolean {
  const real = tree.real(path);
  if (tree.edits.has(real)) return false;
  if (tree.isForeign(real) || generatedFolder.test(real) || isJsonnetOutput(tree, real)) return true;
  const content = tree.original(path);
  const text = content.toString();
  return !isUtf8(content) || notice.test(headerOf(text)) || helmOutput.test(text) || encrypted.test(text);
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
