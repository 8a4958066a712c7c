import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    include: ['test/**/*.test.ts'],
    // Some files start real servers, so more workers would overload two cores.
    maxWorkers: 2,
    // Long enough for a busy machine, which may be ten times slower. They only end tests that hang.
    testTimeout: 300_000,
    hookTimeout: 600_000,
    coverage: { include: ['src/**/*.ts'], reporter: ['text-summary', 'html'] },
    expect: { poll: { timeout: 120_000 } },
  },
});
