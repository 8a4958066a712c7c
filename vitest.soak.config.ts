import { defineConfig } from 'vitest/config';

/** `npm run test:soak`: long runs that find leaks. docs/reference/limits.md has the last results. */
export default defineConfig({ test: { include: ['test/soak/**/*.soak.ts'], maxWorkers: 1 } });
