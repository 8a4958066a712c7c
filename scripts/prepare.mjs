// npm runs this before it packs the project or installs it from git. A fresh clone has neither packages nor dist/.
import { existsSync } from 'node:fs';
import { installDependencies, requireNode, root } from './dependencies.mjs';

const { env } = process;
/** npm sets this variable while it installs the packages of its temporary clone. It runs this script again to pack it. */
const isTemporaryClone = env._PACOTE_NO_PREPARE_ !== undefined;
/** `npm ci --omit=dev` next to a finished build must not bring the build tools back. */
const isPruning =
  ['ci', 'install'].includes(env.npm_command) &&
  env.NODE_ENV === 'production' &&
  existsSync(`${root}dist/main.js`);

requireNode();
if (isTemporaryClone && env.npm_config_global === 'true' && env.npm_config_install_links !== 'true') {
  console.error('npm would link the global command to a temporary clone, and then delete that clone.');
  console.error('Run `npm pack GIT_URL`, then `npm install --global` with the file that it writes.');
  process.exit(1);
}
if (!isTemporaryClone && !isPruning) {
  await installDependencies();
  await import('./build.mjs');
}
