import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { findInPath, findTool, type Tool, type ToolName, tools, unpackedToolsFolder } from './tools.ts';

/**
 * Installs the packages given as arguments, except those that this release does not have. Their services must not run
 * next to the servers of the demo and the tests: run level 1 keeps invoke-rc.d(8) from starting them, and systemd stops
 * them.
 */
const installScript = `
export DEBIAN_FRONTEND=noninteractive RUNLEVEL=1
known() { for package; do ! apt-cache show "$package" >/dev/null 2>&1 || printf '%s ' "$package"; done; }
[ "$(known "$@" | wc -w)" = "$#" ] || apt-get update
packages=$(known "$@")
[ -n "$packages" ] || exit 1
apt-get install -y --no-install-recommends $packages ||
  { apt-get update && apt-get install -y --no-install-recommends $packages; } || exit 1
for package in $packages; do systemctl disable --now "$package.service" >/dev/null 2>&1; done
exit 0
`;

/**
 * Unpacks the packages given as arguments into the current folder: no root needed, nothing else is touched.
 * If the system's package lists are missing or outdated, it gets its own.
 */
const unpackScript = `
own() { apt-get -o APT::Sandbox::User= -o Dir::State::Lists="$PWD/lists" -o Dir::Cache="$PWD/lists" "$@"; }
apt-get -o APT::Sandbox::User= download "$@" || {
  mkdir -p lists/partial && own update && for package; do own download "$package"; done
  rm -rf lists
}
for file in *.deb; do [ -f "$file" ] && dpkg-deb --extract "$file" . && rm "$file" || exit 1; done
`;

const askScript = `
printf '%s [y/N] ' "$1"
read -r answer && [ "$answer" = y ]
`;

const succeeds = (program: string, args: readonly string[], cwd?: string): boolean =>
  spawnSync(program, args, { stdio: ['inherit', 2, 2], ...(cwd !== undefined && { cwd }) }).status === 0;

function isKnownToApt(name: string): boolean {
  return spawnSync('apt-cache', ['show', name], { encoding: 'utf8' }).stdout?.includes('Version:') === true;
}

/** Whether apt knows the package of a tool, without updating its lists. */
export function isPackaged(name: ToolName): boolean {
  return tools[name].aptPackages.some(isKnownToApt);
}

interface Invocation {
  readonly isRoot: boolean;
  readonly isTerminal: boolean;
  /** Value of the variable CI. */
  readonly ci: string | undefined;
  readonly args: readonly string[];
}

type Permission = 'granted' | 'ask' | 'denied';

/** Reads the value of the variable CI. */
export function isCi(value = ''): boolean {
  return !['', '0', 'false'].includes(value);
}

/** Whether system packages may be installed. Outside CI, sudo needs the user's consent. */
export function installPermission({ isRoot, isTerminal, ci, args }: Invocation): Permission {
  if (args.includes('--yes') || isCi(ci)) return 'granted';
  if (isTerminal) return 'ask';
  return isRoot ? 'granted' : 'denied';
}

interface Attempt {
  /** Path of the package manager. */
  readonly manager: string;
  readonly missing: readonly Tool[];
  readonly permission: Permission;
  readonly report: (line: string) => void;
}

const runsAsRoot = process.getuid?.() === 0;

const distinct = (names: readonly string[]): string[] => [...new Set(names)];

/** Without package lists, apt knows no name yet, and all are tried. */
function aptPackagesOf(wanted: readonly Tool[]): string[] {
  return distinct(wanted.flatMap(({ aptPackages }) => aptPackages.find(isKnownToApt) ?? aptPackages));
}

function isAllowed(permission: Permission, question: string): boolean {
  return permission === 'ask' ? succeeds('sh', ['-c', askScript, 'ask', question]) : permission === 'granted';
}

function installWithApt({ missing, permission, report }: Attempt): void {
  const packages = aptPackagesOf(missing);
  report(`Missing system packages: ${packages.join(', ')}`);
  if (permission === 'denied' && missing.some(({ isSelfContained }) => !isSelfContained)) {
    report('To install them with sudo, run the command again with `-- --yes`');
  }
  const question = 'Install them with apt-get? Otherwise they are unpacked into .cache/ if possible.';
  if (!isAllowed(permission, question)) return;
  const install = ['-c', installScript, 'install', ...packages];
  if (runsAsRoot) succeeds('sh', install);
  else succeeds('sudo', [...(permission === 'ask' ? [] : ['-n']), 'sh', ...install]);
}

function unpackWithApt({ missing, report }: Attempt): void {
  const packages = aptPackagesOf(missing.filter(({ isSelfContained }) => isSelfContained));
  if (packages.length === 0) return;
  report(`Unpacking into .cache/tools: ${packages.join(', ')}`);
  mkdirSync(unpackedToolsFolder, { recursive: true });
  succeeds('sh', ['-c', unpackScript, 'unpack', ...packages], unpackedToolsFolder);
}

function unpackWithConda({ manager, missing, report }: Attempt): void {
  const packages = distinct(missing.flatMap(({ condaPackage }) => condaPackage ?? []));
  if (packages.length === 0) return;
  report(`Looking for ${packages.join(' and ')} in conda-forge`);
  const prefix = ['--prefix', join(unpackedToolsFolder, 'conda')];
  const channel = ['--override-channels', '--channel', 'conda-forge'];
  succeeds(manager, ['create', '--yes', '--quiet', ...prefix, ...channel, ...packages]);
}

function installWithBrew({ manager, missing, permission }: Attempt): void {
  const formulas = distinct(missing.flatMap(({ brewFormula }) => brewFormula ?? []));
  if (formulas.length > 0 && isAllowed(permission, `Install ${formulas.join(', ')} with Homebrew?`)) {
    succeeds(manager, ['install', ...formulas]);
  }
}

/** In the order in which they are tried. */
const sources: readonly { managers: readonly string[]; obtain: (attempt: Attempt) => void }[] = [
  { managers: ['apt-get'], obtain: installWithApt },
  { managers: ['apt-get'], obtain: unpackWithApt },
  { managers: ['micromamba', 'mamba', 'conda'], obtain: unpackWithConda },
  { managers: ['brew'], obtain: installWithBrew },
];

/**
 * Installs missing tools, or unpacks them into the project. On a terminal, it asks before it installs any, unless the
 * program was started with `--yes`. Returns the tools that are still missing.
 */
export function obtainTools(
  names: readonly ToolName[],
  report: (line: string) => void = () => undefined,
): readonly ToolName[] {
  const isMissing = (name: ToolName): boolean => findTool(name) === undefined;
  for (const { managers, obtain } of sources) {
    const missing = names.filter(isMissing).map((name) => tools[name]);
    const manager = findInPath(managers, process.env.PATH);
    if (missing.length === 0 || manager === undefined) continue;
    const permission = installPermission({
      isRoot: runsAsRoot,
      isTerminal: process.stdin.isTTY === true,
      ci: process.env.CI,
      args: process.argv,
    });
    obtain({ manager, missing, permission, report });
  }
  return names.filter(isMissing);
}
