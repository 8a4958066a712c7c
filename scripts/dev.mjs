// `npm run dev -- OPTIONS`: runs `evictrank serve OPTIONS`, and builds and restarts it whenever src/ changes.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, watch } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { installDependencies, requireNode, root } from './dependencies.mjs';

requireNode();
await installDependencies();

let service;
for (const signal of ['SIGINT', 'SIGTERM']) {
  process.once(signal, () => void stopService().then(() => process.exit()));
}

for (;;) {
  // Watches during the build, so that no edit is missed.
  const changed = nextChange();
  const build = spawnSync(process.execPath, [join(root, 'scripts/build.mjs')], { stdio: 'inherit' });
  if (build.status === 0) {
    await stopService();
    const args = [join(root, 'dist/main.js'), 'serve', ...process.argv.slice(2)];
    service = spawn(process.execPath, args, { stdio: 'inherit' });
  }
  console.error(`${build.status === 0 ? 'Built' : 'The build failed'}. Waiting for changes in src/`);
  await changed;
  // Editors and git write several files in a row.
  await delay(200);
}

/** Watches each folder, because a recursive watch on Linux loses files that an editor replaces. */
async function nextChange() {
  const source = join(root, 'src');
  const folders = readdirSync(source, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ parentPath, name }) => join(parentPath, name));
  const watchers = [source, ...folders].map((folder) => watch(folder));
  await Promise.race(watchers.map((watcher) => once(watcher, 'change')));
  for (const watcher of watchers) watcher.close();
}

async function stopService() {
  if (service?.kill('SIGTERM')) await once(service, 'exit');
}
