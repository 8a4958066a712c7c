// Obtains the programs of a set of tests. The first argument is the set. Without one, it obtains all programs.
import { runnerImport } from 'vite';
import { root } from './dependencies.mjs';

const { module } = await runnerImport(`${root}test/support/obtain-programs.ts`, {
  configFile: false,
  logLevel: 'error',
});

/** The files that can't run, and why. Undefined if all can. */
export const skipped = await module
  .obtainPrograms(process.argv[2] === 'fast' ? 'fast' : 'all', console.log)
  .catch((error) => {
    console.error(error.message);
    process.exit(1);
  });
