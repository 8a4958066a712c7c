import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { obtainPrometheus } from '../../../../demo/prometheus-binary.ts';
import { findInPath } from '../../../../demo/tools.ts';
import { condaCommand, goCommand, obtain, obtainGoProgram, run } from '../../../support/tool-cache.ts';

/** Versions that are installed if the programs are missing. */
const versions = {
  Kubernetes: '1.34.3',
  'kube-state-metrics': '2.21.0',
} as const;

export interface Parts {
  /** Folders with all programs, for PATH. */
  readonly folders: readonly string[];
  /** Container image archive; see hog.go. */
  readonly image: string;
}

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Builds or downloads missing programs into the user's cache. */
export async function obtainParts(report: (line: string) => void): Promise<Parts> {
  report('Preparing the programs of the cluster. The first time takes several minutes');
  const kubernetes = await obtainKubernetes();
  const packages = await obtain('container-runtime-bookworm', (folder) =>
    unpackPackages(folder, 'containerd', 'runc'),
  );
  const { folders, image } = await obtainObservers(report);
  return {
    folders: [...kubernetes, join(packages, 'usr/bin'), join(packages, 'usr/sbin'), ...folders],
    image,
  };
}

/** Gets only Kubernetes, etcd and Prometheus, so nothing is compiled. */
export async function obtainControlPlane(report: (line: string) => void): Promise<Parts> {
  return { folders: [...(await obtainKubernetes()), dirname(obtainPrometheus(report).command)], image: '' };
}

const kubernetesPrograms = [
  'kubelet',
  'kubectl',
  'kube-apiserver',
  'kube-scheduler',
  'kube-controller-manager',
  'etcd',
];

/** Folders to add to PATH: none if it already has the programs. */
async function obtainKubernetes(): Promise<readonly string[]> {
  const missing = kubernetesPrograms.filter((name) => findInPath([name], process.env.PATH) === undefined);
  if (missing.length === 0) return [];
  const folder = await obtain(`conda-kubernetes-${versions.Kubernetes}`, async (into) => {
    if (condaCommand === undefined) {
      throw new Error(
        `Missing: ${missing.join(', ')}. Add them to PATH, or install micromamba to get them from conda-forge`,
      );
    }
    await run(condaCommand, [
      ...[
        'create',
        '--yes',
        '--prefix',
        join(into, 'env'),
        '--override-channels',
        '--channel',
        'conda-forge',
      ],
      ...['server', 'node', 'client'].map((part) => `kubernetes-${part}=${versions.Kubernetes}`),
      'etcd=3.4.16',
    ]);
  });
  return [join(folder, 'env/bin')];
}

function isInstalled(name: keyof typeof versions): boolean {
  return findInPath([name], process.env.PATH)?.includes(versions[name]) === true;
}

/** Versions of the programs in PATH, for the proof. */
export function installedVersions(): Readonly<Record<string, string>> {
  const versionOf = (program: string): string =>
    /\d+\.\d+\.\d+/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[0] ?? 'unknown';
  return {
    Kubernetes: versionOf('kubelet'),
    // A build with `go install` doesn't know its version.
    'kube-state-metrics': isInstalled('kube-state-metrics') ? versions['kube-state-metrics'] : 'from PATH',
    containerd: versionOf('containerd'),
    runc: versionOf('runc'),
    etcd: versionOf('etcd'),
    Prometheus: versionOf('prometheus'),
  };
}

/** The programs that are needed in addition to an existing cluster. */
export async function obtainObservers(report: (line: string) => void): Promise<Parts> {
  const go = requireGo();
  const kubeStateMetrics =
    findInPath(['kube-state-metrics'], process.env.PATH) ??
    (await obtainGoProgram({
      name: 'kube-state-metrics',
      module: 'k8s.io/kube-state-metrics/v2',
      // The main package is in the folder of the module.
      path: '.',
      version: `v${versions['kube-state-metrics']}`,
      isOptimized: true,
    }));
  const program = createHash('sha256')
    .update(readFileSync(here('hog.go')))
    .digest('hex')
    .slice(0, 12);
  const image = await obtain(`hog-${program}`, async (folder) => {
    await run('sh', [here('image.sh'), folder, go]);
  });
  const folders = [dirname(kubeStateMetrics), image, dirname(obtainPrometheus(report).command)];
  return { folders, image: join(image, 'hog.tar') };
}

function requireGo(): string {
  if (goCommand !== undefined) return goCommand;
  throw new Error(
    'Go is missing. Install Go 1.27 or later: it builds the pods’ program and kube-state-metrics',
  );
}

/** Unpacks the packages, because installing them would start their services. */
export async function unpackPackages(folder: string, ...names: readonly string[]): Promise<void> {
  const script = `cd "$0"
    apt-get -o APT::Sandbox::User=root download "$@"
    for package in *.deb; do dpkg-deb --extract "$package" .; rm "$package"; done
    rm -rf usr/share etc lib`;
  await run('sh', ['-euc', script, folder, ...names]);
}
