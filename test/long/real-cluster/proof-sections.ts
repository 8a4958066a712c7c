import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const proofFile = fileURLToPath(new URL('README.md', import.meta.url));

/** The page with the text between `<!-- NAME -->` and `<!-- end -->` replaced. A new section is appended. */
export function withSection(page: string, name: string, text: string): string {
  const section = `<!-- ${name} -->\n${text.trim()}\n<!-- end -->`;
  const marked = new RegExp(`<!-- ${name} -->\\n[\\s\\S]*?<!-- end -->`);
  return marked.test(page) ? page.replace(marked, () => section) : `${page}\n${section}\n`;
}

/** Writes a suite's section of test/long/real-cluster/README.md. The text starts with its heading. */
export function writeProofSection(suite: string, text: string): void {
  writeFileSync(proofFile, withSection(readFileSync(proofFile, 'utf8'), suite, text));
}
