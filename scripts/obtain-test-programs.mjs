// Installs or builds every program that the tests run, once, so that none of it happens during a test.
import { fileURLToPath } from 'node:url';
import { runnerImport } from 'vite';

const load = async (path) => {
  const file = fileURLToPath(new URL(`../${path}`, import.meta.url));
  return (await runnerImport(file, { configFile: false, logLevel: 'error' })).module;
};
const { isPackaged, obtainTools } = await load('demo/tool-install.ts');
const { findTool, tools } = await load('demo/tools.ts');

const required = Object.keys(tools).filter((name) => !tools[name].isOptional);
for (const name of obtainTools(required, console.error)) {
  const { environmentVariable } = tools[name];
  console.error(
    `${name} is missing: its tests will fail. Install it, or set ${environmentVariable} to its path`,
  );
}
// Not every distribution has them, and none should be asked about at each run.
const optional = Object.keys(tools).filter((name) => tools[name].isOptional && !findTool(name));
obtainTools(optional.filter(isPackaged), console.error);

const { obtainTestPrograms } = await load('test/support/test-programs.ts');
await obtainTestPrograms((line) => console.log(line));
