import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defaultExclude, defineConfig, type TestUserConfig } from 'vitest/config';
import { SlowFirst } from './test/support/slow-first.ts';

/** Calls that change or measure the process in which a test runs. */
const usesProcess =
  /\bvi\.(mock|doMock|stub|useFakeTimers|setSystemTime)|\bprocess\.(chdir|on|memoryUsage)\b|\bglobalThis\b/;

const needOwnProcess: string[] = readdirSync(join(import.meta.dirname, 'test'), { recursive: true })
  .map((name) => `test/${name}`)
  .filter((file) => file.endsWith('.test.ts') && !file.includes('node_modules'))
  .filter((file) => usesProcess.test(readFileSync(join(import.meta.dirname, file), 'utf8')));

export const commonSettings: TestUserConfig = {
  // Long enough for a busy machine, which may be ten times slower. They only end tests that hang.
  testTimeout: 300_000,
  hookTimeout: 600_000,
  expect: { poll: { timeout: 120_000 } },
  setupFiles: ['test/support/seed.ts'],
  // Prometheus, promtool and helm then spend less time collecting garbage.
  env: { GOGC: '300' },
};

export default defineConfig({
  test: {
    // Many files wait for real servers, so three workers keep two cores busy.
    maxWorkers: 3,
    sequence: { sequencer: SlowFirst },
    coverage: { include: ['src/**/*.ts'], reporter: ['text-summary', 'html'] },
    projects: [
      { test: { ...commonSettings, name: 'isolated', include: needOwnProcess } },
      {
        test: {
          ...commonSettings,
          name: 'shared',
          include: ['test/**/*.test.ts'],
          exclude: [...defaultExclude, ...needOwnProcess],
          // Importing the program again for each file would take longer than most tests.
          isolate: false,
          restoreMocks: true,
          execArgv: ['--max-semi-space-size=64'],
        },
      },
    ],
  },
});
