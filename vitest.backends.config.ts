import { defineConfig } from 'vitest/config';
import { obtainNewerServers } from './test/support/newer-servers.ts';
import { commonSettings } from './vitest.config.ts';

/** `npm run test:backends`: runs the tests that use real servers on newer versions than Debian's. */
export default defineConfig(async () => ({
  test: {
    ...commonSettings,
    maxWorkers: 2,
    include: ['window', 'prometheus', 'service', 'demo'].map((folder) => `test/${folder}/**/*.test.ts`),
    env: await obtainNewerServers((line) => console.log(line)),
  },
}));
