import { spawnSync } from 'node:child_process';
import { obtainTools } from './tool-install.ts';
import { findInPath, findTool, oldestPrometheus, requireTool, ToolMissingError } from './tools.ts';

/** How to start Prometheus: a program, and the arguments that come before Prometheus' own. */
export interface PrometheusProgram {
  readonly command: string;
  /** Arguments before Prometheus' own; `folder` is the only folder it needs to read and write. */
  readonly argumentsBefore: (folder: string) => readonly string[];
}

/** A release with the remote write receiver, pinned so that the demo does not change by itself. */
const release = '3.5.0';

export const dockerImage = `prom/prometheus:v${release}`;

/** A shell command that provides Prometheus and promtool without root. */
function installCommand(isReplacement: boolean): string {
  if (!isReplacement && findInPath(['brew'], process.env.PATH)) return 'brew install prometheus';
  const folder = '.cache/tools/usr/bin';
  const platform = `${process.platform}-${process.arch === 'x64' ? 'amd64' : process.arch}`;
  const url = `https://github.com/prometheus/prometheus/releases/download/v${release}/prometheus-${release}.${platform}.tar.gz`;
  const download = `mkdir -p ${folder} && curl -fL ${url} | tar -xzf - --strip-components=1 -C ${folder}`;
  return isReplacement ? `${download} && export PATH="$PWD/${folder}:$PATH"` : download;
}

/** Why a program of Prometheus can't be used, and the command that helps. Undefined if it can be used. */
export function whyUnusable(name: 'prometheus' | 'promtool'): string | undefined {
  const path = findTool(name);
  const remedy = `Run this command in the project's folder, then try again:\n  ${installCommand(path !== undefined)}`;
  if (path === undefined) return `The program ${name} is missing. ${remedy}`;
  const { stdout, stderr } = spawnSync(path, ['--version'], { encoding: 'utf8' });
  // A build from source has no version.
  const version = /, version (\d+\.\d+)/.exec(`${stdout}${stderr}`)?.[1] ?? oldestPrometheus;
  return version.localeCompare(oldestPrometheus, 'en', { numeric: true }) < 0
    ? `${path} has version ${version}, but ${oldestPrometheus} or later is needed. ${remedy}`
    : undefined;
}

/**
 * A real Prometheus: `$PROMETHEUS_BIN`, PATH, a package manager, Docker.
 * @throws ToolMissingError with what to do. `report` is called before every slow step.
 */
export function obtainPrometheus(report?: (line: string) => void): PrometheusProgram {
  obtainTools(['prometheus'], report);
  const problem = whyUnusable('prometheus');
  if (problem === undefined) return { command: requireTool('prometheus'), argumentsBefore: () => [] };
  if (spawnSync('docker', ['version'], { stdio: 'ignore' }).status === 0) {
    // The container shares the host's network and the folder's path, so that Prometheus' own arguments stay the same.
    const user = `${process.getuid?.() ?? 0}:${process.getgid?.() ?? 0}`;
    return {
      command: 'docker',
      argumentsBefore: (folder) => [
        ...['run', '--rm', '--network', 'host', '--user', user],
        ...['--volume', `${folder}:${folder}`, dockerImage],
      ],
    };
  }
  throw new ToolMissingError(problem);
}
