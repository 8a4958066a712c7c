// Runs a module of this folder: node test/long/real-cluster/run.mjs main.ts [arguments]
const [name, ...args] = process.argv.slice(2);
const { run } = await import(new URL(name, import.meta.url));
await run(args);
