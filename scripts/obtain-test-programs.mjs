// Installs or builds every program that a set of tests runs, once, so that none of it happens during a test.
// The first argument is the set. Without one, it obtains all programs.
import { fileURLToPath } from 'node:url';
import { runnerImport } from 'vite';

const load = async (path) => {
  const file = fileURLToPath(new URL(`../${path}`, import.meta.url));
  return (await runnerImport(file, { configFile: false, logLevel: 'error' })).module;
};
const { isPackaged, obtainTools } = await load('demo/tool-install.ts');
const { findTool, tools } = await load('demo/tools.ts');
const { isTestSet, programFilterOf } = await load('test/support/test-sets.ts');

const isNeeded = programFilterOf(process.argv.slice(2, 3).find(isTestSet) ?? 'all');
const needed = Object.keys(tools).filter(isNeeded);
const required = needed.filter((name) => !tools[name].isOptional);
for (const name of obtainTools(required, console.error)) {
  const { environmentVariable } = tools[name];
  console.error(
    `${name} is missing: its tests will fail. Install it, or set ${environmentVariable} to its path`,
  );
}
// Not every distribution has them, and none should be asked about at each run.
const optional = needed.filter((name) => tools[name].isOptional && !findTool(name));
obtainTools(optional.filter(isPackaged), console.error);

const { obtainTestPrograms } = await load('test/support/test-programs.ts');
await obtainTestPrograms((line) => console.log(line), isNeeded);
