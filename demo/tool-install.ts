import { spawnSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { findTool, type ToolName, tools, unpackedToolsFolder } from './tools.ts';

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

/** Unpacks the packages given as arguments into the current folder: no root needed, nothing else is touched. */
const unpackScript = `
apt-get -o APT::Sandbox::User= download "$@" || exit 1
for file in *.deb; do dpkg-deb --extract "$file" . && rm "$file" || exit 1; done
`;

const question = `
printf 'Install them with apt-get? Otherwise they are unpacked into .cache/ if possible. [y/N] '
read -r answer && [ "$answer" = y ]
`;

const succeeds = (program: string, args: readonly string[], cwd?: string): boolean =>
  spawnSync(program, args, { stdio: ['inherit', 2, 2], ...(cwd !== undefined && { cwd }) }).status === 0;

/** Whether apt knows the package of a tool, without updating its lists. */
export function isPackaged(name: ToolName): boolean {
  return spawnSync('apt-cache', ['show', tools[name].aptPackage], { stdio: 'ignore' }).status === 0;
}

interface Invocation {
  readonly isRoot: boolean;
  readonly isTerminal: boolean;
  /** Value of the variable CI. */
  readonly ci: string | undefined;
  readonly args: readonly string[];
}

type Permission = 'granted' | 'ask' | 'denied';

/** Whether system packages may be installed. Outside CI, sudo needs the user's consent. */
export function installPermission({ isRoot, isTerminal, ci = '', args }: Invocation): Permission {
  if (args.includes('--yes') || !['', '0', 'false'].includes(ci)) return 'granted';
  if (isTerminal) return 'ask';
  return isRoot ? 'granted' : 'denied';
}

/**
 * Ensures that the tools are available. Reports missing packages, asks on a terminal unless the program was started
 * with `--yes`, and installs them or unpacks them into the project. Returns the tools that are still missing.
 */
export function obtainTools(
  names: readonly ToolName[],
  report: (line: string) => void = () => undefined,
): readonly ToolName[] {
  const isMissing = (name: ToolName): boolean => findTool(name) === undefined;
  const packagesOf = (wanted: readonly ToolName[]): string[] => [
    ...new Set(wanted.map((name) => tools[name].aptPackage)),
  ];
  const absent = names.filter(isMissing);
  if (absent.length === 0 || !succeeds('sh', ['-c', 'command -v apt-get >/dev/null'])) return absent;

  const packages = packagesOf(absent);
  report(`Missing system packages: ${packages.join(', ')}`);
  const isRoot = process.getuid?.() === 0;
  const permission = installPermission({
    isRoot,
    isTerminal: process.stdin.isTTY === true,
    ci: process.env.CI,
    args: process.argv,
  });
  const mustAsk = permission === 'ask';
  if (permission === 'denied') report('To install them with sudo, run the command again with `-- --yes`');
  if (permission === 'granted' || (mustAsk && succeeds('sh', ['-c', question]))) {
    const install = ['sh', '-c', installScript, 'install', ...packages];
    if (
      isRoot ? succeeds('sh', install.slice(1)) : succeeds('sudo', mustAsk ? install : ['-n', ...install])
    ) {
      return absent.filter(isMissing);
    }
  }
  const unpackable = packagesOf(absent.filter((name) => isMissing(name) && tools[name].isSelfContained));
  if (unpackable.length > 0) {
    report(`Unpacking into .cache/tools: ${unpackable.join(', ')}`);
    mkdirSync(unpackedToolsFolder, { recursive: true });
    succeeds('sh', ['-c', unpackScript, 'unpack', ...unpackable], unpackedToolsFolder);
  }
  return absent.filter(isMissing);
}
