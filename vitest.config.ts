import { availableParallelism } from 'node:os';
import { defineConfig, type TestUserConfig, type ViteUserConfig } from 'vitest/config';
import { SlowFirst } from './test/support/slow-first.ts';
import { isTestSet, testFilesOf, textOf } from './test/support/test-sets.ts';

/** Calls that change or measure the process in which a test runs. */
const usesProcess =
  /\bvi\.(mock|doMock|stub|useFakeTimers|setSystemTime)|\bprocess\.(chdir|on|memoryUsage)\b|\bglobalThis\b/;

export const commonSettings: TestUserConfig = {
  // Long enough for a busy machine, which may be ten times slower. They only end tests that hang.
  testTimeout: 300_000,
  hookTimeout: 600_000,
  expect: { poll: { timeout: 120_000 } },
  setupFiles: ['test/support/seed.ts'],
  env: {
    // Prometheus, promtool and helm then spend less time collecting garbage.
    GOGC: '300',
    // No test may reach the developer's own cluster.
    KUBECONFIG: '/dev/null',
    // Nor may a command that inherits the environment use the developer's cache.
    EVICTRANK_WINDOW_CACHE: 'none',
  },
};

/** `--mode=fast`, `slow` or `unit` chooses a set of files. Without it, any file can be run. */
export default defineConfig(({ mode }): ViteUserConfig => {
  const skipped: readonly string[] = JSON.parse(process.env.TEST_SKIPPED_FILES ?? '{}').files ?? [];
  const files = testFilesOf(isTestSet(mode) ? mode : 'all').filter((file) => !skipped.includes(file));
  const needOwnProcess = files.filter((file) => usesProcess.test(textOf(file)));
  return {
    test: {
      // Many files wait for real servers, so it takes one more worker than cores to keep them busy. The cap bounds memory.
      maxWorkers: Math.min(8, availableParallelism() + 1),
      sequence: { sequencer: SlowFirst },
      coverage: { include: ['src/**/*.ts'], reporter: ['text-summary', 'html'] },
      projects: [
        { test: { ...commonSettings, name: 'isolated', include: needOwnProcess } },
        {
          test: {
            ...commonSettings,
            name: 'shared',
            include: files.filter((file) => !needOwnProcess.includes(file)),
            // Importing the program again for each file would take longer than most tests.
            isolate: false,
            restoreMocks: true,
            execArgv: ['--max-semi-space-size=64'],
          },
        },
      ],
    },
  };
});
