// Runs a module of this folder from its TypeScript source: node test/long/real-cluster/run.mjs main.ts [arguments]
import { fileURLToPath } from 'node:url';
import { runnerImport } from 'vite';

const [name, ...args] = process.argv.slice(2);
const path = fileURLToPath(new URL(name, import.meta.url));
const { module } = await runnerImport(path, { configFile: false, logLevel: 'warn' });
await module.run(args);
