import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EvictrankError } from '../src/foundation/errors.ts';

/** A third-party program that the demo or the tests run. */
export interface Tool {
  /** Environment variable that names the program and overrides every search. */
  readonly environmentVariable: string;
  /** Its names in PATH: upstream, Debian, other distributions. */
  readonly programs: readonly string[];
  /** Debian and Ubuntu packages that contain it. The first one that the release has is used. */
  readonly aptPackages: readonly string[];
  /** Its package in conda-forge, with the versions that work. */
  readonly condaPackage?: string;
  readonly brewFormula?: string;
  /** True if the program needs no other package, so that it can be unpacked without root. */
  readonly isSelfContained: boolean;
  /** True if it only makes the tests faster. */
  readonly isOptional?: boolean;
}

/** The alert rules use `keep_firing_for`, which came with this release. */
export const oldestPrometheus = '2.42';

const prometheusPackages = { condaPackage: `prometheus>=${oldestPrometheus},<4`, brewFormula: 'prometheus' };

/** Every such program, one row each. */
export const tools = {
  prometheus: {
    environmentVariable: 'PROMETHEUS_BIN',
    programs: ['prometheus'],
    aptPackages: ['prometheus'],
    ...prometheusPackages,
    isSelfContained: true,
  },
  promtool: {
    environmentVariable: 'PROMTOOL_BIN',
    programs: ['promtool'],
    aptPackages: ['promtool', 'prometheus'],
    ...prometheusPackages,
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
 * @throws ToolMissingError if the variable names nothing executable: falling back would hide the mistake.
 */
export function findTool(
  name: ToolName,
  environment: NodeJS.ProcessEnv = process.env,
  unpackedFolder = unpackedToolsFolder,
): string | undefined {
  const { environmentVariable, programs } = tools[name];
  const named = environment[environmentVariable];
  if (named) {
    if (isExecutable(named)) return named;
    throw new ToolMissingError(`${environmentVariable} names ${named}, which is not an executable file`, {
      remedy: `correct or unset ${environmentVariable}`,
    });
  }
  const unpacked = ['usr/bin', 'conda/bin'].map((folder) => join(unpackedFolder, folder));
  return findInPath(programs, [environment.PATH, ...unpacked].join(delimiter));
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
  return path
    .split(delimiter)
    .filter((folder) => folder !== '')
    .flatMap((folder) => programs.map((program) => join(folder, program)))
    .find(isExecutable);
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
