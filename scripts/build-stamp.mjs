// Tells whether dist/ was built from the files as they are now, so that the demo and the tests can skip the build.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './dependencies.mjs';

const stampFile = join(root, '.cache/build.stamp');

/** Hashes the name, size and time of change of each file. */
function stampOf(paths) {
  const hash = createHash('sha256');
  for (const path of paths.map((name) => join(root, name)).filter(existsSync)) {
    const names = statSync(path).isDirectory() ? readdirSync(path, { recursive: true }).sort() : [''];
    for (const name of names) {
      const stats = statSync(join(path, name), { throwIfNoEntry: false });
      hash.update(`${name} ${stats?.size} ${stats?.ctimeMs}\n`);
    }
  }
  return hash.digest('hex');
}

export function stampOfSources() {
  return stampOf(['src', 'alerts', 'scripts', 'package.json', 'package-lock.json', 'tsconfig.json']);
}

/** Takes the stamp of the sources from before the build, because they may be edited while it runs. */
export function recordBuild(sourceStamp) {
  writeFileSync(stampFile, sourceStamp + stampOf(['dist']));
}

export function isBuilt() {
  return existsSync(stampFile) && readFileSync(stampFile, 'utf8') === stampOfSources() + stampOf(['dist']);
}
