import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { eagerImportsOf } from './imports-of.ts';

/** The files and packages that are loaded with a file. Types and imports on demand are not. */
function loadedWith(entry: string): string[] {
  const loaded = new Set([entry]);
  for (const file of loaded) {
    if (!/\.tsx?$/.test(file)) continue;
    for (const { target } of eagerImportsOf(file)) {
      loaded.add(target.startsWith('.') ? join(dirname(file), target) : target);
    }
  }
  return [...loaded];
}

it.each(['axios', 'src/sources/refresh.ts', 'src/show/service/operations.ts'])(
  'the service starts with %s only in its refreshing thread',
  (name) => {
    expect(loadedWith('src/show/service/refresh-worker.ts')).toContain(name);
    const serving = loadedWith('src/show/cli/commands/serve.ts');
    expect(serving).toContain('express');
    expect(serving).not.toContain(name);
  },
);

it('the core loads no extra', () => {
  const loaded = loadedWith('src/sources/refresh.ts');
  expect(loaded).toContain('src/base/kubelet/rank.ts');
  expect(loaded.filter((file) => /\/(extras|advice|dangers|review)\//.test(file))).toEqual([]);
});
