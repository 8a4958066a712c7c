import { defineConfig } from 'vitest/config';
import { commonSettings } from '../vitest.config.ts';
import { programsOf, testFilesOf } from './support/test-sets.ts';

/** Slow tests are chosen by folder, because some start Prometheus through a script, which no import shows. */
const slowSubjects =
  /^test\/(\w+\/)?(ledger|prometheus|service|demo|dashboards|alerts|run-the-service|call-the-api|get-alerts)\//;

/** `npm run test:backends`: runs the tests that use real servers on newer versions than Debian 12 has. */
export default defineConfig({
  test: {
    ...commonSettings,
    maxWorkers: 2,
    include: [
      ...testFilesOf('fast').filter((file) => programsOf([file]).length > 0),
      ...testFilesOf('slow').filter((file) => slowSubjects.test(file)),
      'test/usage/review-capacity/{limited-stores,real-mimir}.slow.test.ts',
    ],
    globalSetup: ['test/support/newer-servers.ts'],
    reporters: ['default', './scripts/skipped-reporter.mjs'],
  },
});
