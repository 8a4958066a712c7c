import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');

function filesBelow(folder: string, ignored: readonly string[]): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !ignored.includes(name))
    .flatMap((entry) => {
      if (entry.isDirectory()) return filesBelow(`${folder}${entry.name}/`, ignored);
      return entry.isFile() ? `${folder}${entry.name}` : [];
    });
}

/** Lists the matching paths outside the folders that .gitignore names. It doesn't use git, so it works in a source archive. */
export function projectFiles(pattern: RegExp): string[] {
  const ignored = readFileSync(join(root, '.gitignore'), 'utf8').match(/^[\w.-]+(?=\/$)/gm) ?? [];
  return filesBelow('', ['.git', ...ignored]).filter((file) => pattern.test(file));
}
