import { spawnSync } from 'node:child_process';
import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EvictrankError } from '../src/base/foundation/errors.ts';

/** A third-party program that the demo or the tests run. */
export interface Tool {
  /** Environment variable that names the program and overrides every search. */
  readonly environmentVariable: string;
  /** Its names in PATH: upstream, Debian, other distributions. */
  readonly programs: readonly string[];
  /** Debian and Ubuntu packages that contain it. The first one that the release has is used. */
  readonly aptPackages: readonly string[];
  /** The search skips a program that reports an older version. */
  readonly oldestVersion?: string;
  /** True if the program needs no other package, so that it can be unpacked without root. */
  readonly isSelfContained: boolean;
  /** True if it only makes the tests faster. */
  readonly isOptional?: boolean;
}

/** The alert rules use `keep_firing_for`, which came with this release. */
export const oldestPrometheus = '2.42';

/** Every such program, one row each. */
export const tools = {
  prometheus: {
    environmentVariable: 'PROMETHEUS_BIN',
    programs: ['prometheus'],
    aptPackages: ['prometheus'],
    oldestVersion: oldestPrometheus,
    isSelfContained: true,
  },
  promtool: {
    environmentVariable: 'PROMTOOL_BIN',
    programs: ['promtool'],
    aptPackages: ['promtool', 'prometheus'],
    oldestVersion: oldestPrometheus,
    isSelfContained: true,
  },
  alertmanager: {
    environmentVariable: 'ALERTMANAGER_BIN',
    programs: ['alertmanager', 'prometheus-alertmanager'],
    aptPackages: ['prometheus-alertmanager'],
    isSelfContained: true,
  },
  victoriaMetrics: {
    environmentVariable: 'VICTORIA_METRICS_BIN',
    programs: ['victoria-metrics', 'victoria-metrics-prod'],
    aptPackages: ['victoria-metrics'],
    isSelfContained: true,
  },
  kubectl: {
    environmentVariable: 'KUBECTL_BIN',
    programs: ['kubectl'],
    aptPackages: ['kubernetes-client'],
    isSelfContained: true,
  },
  chromium: {
    environmentVariable: 'CHROMIUM_BIN',
    programs: ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'],
    aptPackages: ['chromium'],
    isSelfContained: false,
  },
  chromiumShell: {
    environmentVariable: 'CHROMIUM_SHELL_BIN',
    programs: ['chromium-headless-shell', 'chrome-headless-shell'],
    aptPackages: ['chromium-headless-shell'],
    isSelfContained: false,
    isOptional: true,
  },
} as const satisfies Record<string, Tool>;

export type ToolName = keyof typeof tools;

/** A required program is not available, or a setting names one that does not run. */
export class ToolMissingError extends EvictrankError {
  override readonly name = 'ToolMissingError';
}

/** Where packages are unpacked if they are not installed. */
export const unpackedToolsFolder = fileURLToPath(new URL('../.cache/tools', import.meta.url));

/**
 * Path of a tool: its environment variable, then PATH, then what was unpacked before; undefined if there is none.
 * @throws ToolMissingError if the variable names no usable program: falling back would hide the mistake.
 */
export function findTool(
  name: ToolName,
  environment: NodeJS.ProcessEnv = process.env,
  unpackedFolder = unpackedToolsFolder,
): string | undefined {
  const { environmentVariable, programs, oldestVersion }: Tool = tools[name];
  const named = environment[environmentVariable];
  if (named) {
    const problem = whyUnusable(named, oldestVersion);
    if (problem === undefined) return named;
    throw new ToolMissingError(`${environmentVariable} names ${named}, which ${problem}`, {
      remedy: `correct or unset ${environmentVariable}`,
    });
  }
  const unpacked = ['usr/bin', 'prometheus/usr/bin'].map((folder) => join(unpackedFolder, folder));
  const candidates = candidatesIn([environment.PATH, ...unpacked].join(delimiter), programs);
  return candidates.find((path) => whyUnusable(path, oldestVersion) === undefined);
}

/** The programs whose version was accepted. Tests look for a program many times, and each check starts it. */
const acceptedPaths = new Set<string>();

function whyUnusable(path: string, oldestVersion: string | undefined): string | undefined {
  if (!isExecutable(path)) return 'is not an executable file';
  if (oldestVersion === undefined || acceptedPaths.has(path)) return undefined;
  const { status, stdout, stderr } = spawnSync(path, ['--version'], { encoding: 'utf8' });
  if (status !== 0) return 'does not run on this machine';
  // A build from source has no version.
  const version = /, version (\d+\.\d+)/.exec(`${stdout}${stderr}`)?.[1] ?? oldestVersion;
  if (version.localeCompare(oldestVersion, 'en', { numeric: true }) < 0) {
    return `has version ${version}, but ${oldestVersion} or later is needed`;
  }
  acceptedPaths.add(path);
  return undefined;
}

/** Path of a tool that a test needs. @throws ToolMissingError */
export function requireTool(name: ToolName): string {
  const path = findTool(name);
  if (path !== undefined) return path;
  const { programs, environmentVariable } = tools[name];
  throw new ToolMissingError(
    `${programs[0]} is missing: install it, or set ${environmentVariable} to its path`,
  );
}

/** The first of the programs in a list of folders such as PATH. */
export function findInPath(programs: readonly string[], path = ''): string | undefined {
  return candidatesIn(path, programs).find(isExecutable);
}

function candidatesIn(path: string, programs: readonly string[]): string[] {
  return path
    .split(delimiter)
    .filter((folder) => folder !== '')
    .flatMap((folder) => programs.map((program) => join(folder, program)));
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
