// Runs a benchmark: node --expose-gc bench/run.mjs window.ts [arguments]
const [name, ...args] = process.argv.slice(2);
const { run } = await import(new URL(name, import.meta.url));
await run(args);
