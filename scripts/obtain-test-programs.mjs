// Obtains the programs of a set of tests. The first argument is the set. Without one, it obtains all programs.
import { obtainPrograms } from '../test/support/obtain-programs.ts';

/** The files that can't run, and why. Undefined if all can. */
export const skipped = await obtainPrograms(process.argv[2] === 'fast' ? 'fast' : 'all', console.log).catch(
  (error) => {
    console.error(error.message);
    process.exit(1);
  },
);
