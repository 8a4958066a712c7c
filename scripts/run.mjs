// Runs a TypeScript file that imports JSX, which Node.js can't read: node scripts/run.mjs scripts/docs/main.ts
import { resolve } from 'node:path';
import { runnerImport } from 'vite';

const [file = ''] = process.argv.splice(2, 1);
await runnerImport(resolve(file), { configFile: false, logLevel: 'warn' });
