// `npm run demo`: installs the npm packages and builds if needed, and runs demo/main.ts in this process.
import { isBuilt } from './build-stamp.mjs';
import { installDependencies, requireNode } from './dependencies.mjs';

requireNode();
await installDependencies();
if (!isBuilt()) {
  console.error('Building evictrank');
  await import('./build.mjs');
}
await import('../demo/main.ts');
