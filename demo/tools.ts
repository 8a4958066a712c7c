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
  /** Debian and Ubuntu package that contains it. */
  readonly aptPackage: string;
  /** True if the program needs no other package, so that it can be unpacked without root. */
  readonly isSelfContained: boolean;
  /** True if it only makes the tests faster. */
  readonly isOptional?: boolean;
}

/** Every such program, one row each. */
export const tools = {
  prometheus: {
    environmentVariable: 'PROMETHEUS_BIN',
    programs: ['prometheus'],
    aptPackage: 'prometheus',
    isSelfContained: true,
  },
  promtool: {
    environmentVariable: 'PROMTOOL_BIN',
    programs: ['promtool'],
    aptPackage: 'prometheus',
    isSelfContained: true,
  },
  alertmanager: {
    environmentVariable: 'ALERTMANAGER_BIN',
    programs: ['alertmanager', 'prometheus-alertmanager'],
    aptPackage: 'prometheus-alertmanager',
    isSelfContained: true,
  },
  victoriaMetrics: {
    environmentVariable: 'VICTORIA_METRICS_BIN',
    programs: ['victoria-metrics', 'victoria-metrics-prod'],
    aptPackage: 'victoria-metrics',
    isSelfContained: true,
  },
  kubectl: {
    environmentVariable: 'KUBECTL_BIN',
    programs: ['kubectl'],
    aptPackage: 'kubernetes-client',
    isSelfContained: true,
  },
  chromium: {
    environmentVariable: 'CHROMIUM_BIN',
    programs: ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'],
    aptPackage: 'chromium',
    isSelfContained: false,
  },
  chromiumShell: {
    environmentVariable: 'CHROMIUM_SHELL_BIN',
    programs: ['chromium-headless-shell', 'chrome-headless-shell'],
    aptPackage: 'chromium-headless-shell',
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
  return findInPath(programs, environment.PATH) ?? findInPath(programs, join(unpackedFolder, 'usr/bin'));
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
