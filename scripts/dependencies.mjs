// Ensures that node_modules matches package-lock.json. Uses only Node, because it runs before any install.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));

/** Ends the process with a clear message if this Node is too old for the project. */
export function requireNode() {
  if (Number.parseInt(process.versions.node, 10) < 26) {
    console.error(`Node ${process.versions.node} is too old: install Node 26 or later`);
    process.exit(1);
  }
}

/** Runs `npm ci` if packages are missing or don't match the lock file. The folder ends with a slash. */
export async function installDependencies(folder = root) {
  if (areInstalled(folder)) {
    return;
  }
  console.error(`Installing the npm packages of ${folder.slice(root.length)}package-lock.json`);
  const npm = process.env.npm_execpath;
  const [command, ...before] = npm === undefined ? ['npm'] : [process.execPath, npm];
  // The npm that runs this script passes its own options on, such as --global. Scripts would run this one again.
  const options = ['--ignore-scripts', '--include=dev', '--no-global', '--location=project', '--no-dry-run'];
  const child = spawn(command, [...before, 'ci', ...options], { cwd: folder, stdio: ['ignore', 2, 2] });
  const [status] = await once(child, 'exit');
  if (status !== 0) {
    console.error('npm ci failed: see above');
    process.exit(1);
  }
}

/** npm keeps what it installed in `node_modules/.package-lock.json`; packages for other platforms are not in it. */
function areInstalled(folder) {
  const wanted = packagesOf(`${folder}package-lock.json`);
  const installed = packagesOf(`${folder}node_modules/.package-lock.json`);
  return (
    installed !== undefined &&
    Object.entries(wanted ?? {}).every(
      ([path, { version, optional }]) =>
        path === '' || installed[path]?.version === version || (optional === true && !(path in installed)),
    )
  );
}

function packagesOf(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8')).packages;
  } catch {
    return undefined;
  }
}
