import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runnerImport } from 'vite';

/** What a suite gets inside the namespaces of machine.sh. Nothing runs there until the suite starts it. */
export interface Machine {
  /** An empty folder, which is removed after the run. */
  readonly root: string;
  /** Archive of the container image; see parts/hog.go. */
  readonly image: string;
  /** Words after the name of the suite on the command line. */
  readonly args: readonly string[];
}

/** Each file in the folder `suites` exports one as `suite`. The name of the file is its name. */
export interface Suite {
  /** True if it runs only when it is named. */
  readonly isOptional?: true;
  /** True if it needs only Kubernetes' control plane and Prometheus with these arguments. It then gets no image. */
  needsOnlyControlPlane?(args: readonly string[]): boolean;
  /** Runs outside the namespaces, so it can download programs. Returns environment variables for `run`. */
  prepare?(report: (line: string) => void): Promise<Readonly<Record<string, string>>>;
  /** Fails by rejecting, or by setting `process.exitCode`. */
  run(machine: Machine): Promise<void>;
}

const folder = fileURLToPath(new URL('suites', import.meta.url));

export function suiteNames(): readonly string[] {
  return readdirSync(folder)
    .filter((file) => /^[^.]+\.ts$/.test(file))
    .map((file) => basename(file, '.ts'));
}

export async function loadSuite(name: string): Promise<Suite> {
  const { module } = await runnerImport<{ suite: Suite }>(join(folder, `${name}.ts`), {
    configFile: false,
    logLevel: 'warn',
  });
  return module.suite;
}
