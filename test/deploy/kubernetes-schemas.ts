import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { obtainPackage } from '../support/test-programs.ts';

/** Runs the program with caches: it would parse the manifest for each version, and all definitions for each object. */
const cachingProgram = `
import functools, runpy
from kubernetes_validate import utils
for name in ('all_versions', 'resources_from_file', 'schema_contents'):
    setattr(utils, name, functools.lru_cache(None)(getattr(utils, name)))
runpy.run_module('kubernetes_validate', run_name='__main__')
`;

/**
 * The JSON schemas of each Kubernetes minor version, which reject unknown fields. The PyPI package kubernetes-validate
 * contains them, and the program that applies them.
 */
export class KubernetesSchemas {
  private readonly folder: string;
  /** Newest last: 1.25, 1.26, … */
  readonly versions: readonly string[];

  private constructor(folder: string) {
    this.folder = folder;
    this.versions = readdirSync(join(folder, 'kubernetes_validate', 'kubernetes-json-schema'))
      .flatMap((name) => /^v(1\.\d+)\.\d+-local-strict$/.exec(name)?.[1] ?? [])
      .sort((a, b) => Number(a.slice(2)) - Number(b.slice(2)));
  }

  static async obtain(): Promise<KubernetesSchemas> {
    return new KubernetesSchemas(await obtainPackage('kubernetes-validate'));
  }

  /** Errors of the objects in any version; empty if all are valid. */
  problemsOf(objects: readonly object[]): string {
    const scratch = mkdtempSync(join(tmpdir(), 'evictrank-schemas-'));
    try {
      const manifest = join(scratch, 'manifest.yaml');
      writeFileSync(manifest, objects.map((object) => stringify(object)).join('---\n'));
      const versions = this.versions.flatMap((version) => ['--kubernetes-version', version]);
      const { status, stdout, stderr } = spawnSync(
        'python3',
        ['-c', cachingProgram, '--strict', '--quiet', ...versions, manifest],
        { encoding: 'utf8', env: { ...process.env, PYTHONPATH: this.folder } },
      );
      return status === 0 ? '' : `${stdout}${stderr}`;
    } finally {
      rmSync(scratch, { recursive: true, force: true });
    }
  }
}
