import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { obtainProgram } from '../support/test-programs.ts';

/** A Kubernetes object, with the fields that the tests read. */
export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    labels?: Record<string, string>;
    annotations?: Record<string, string>;
  };
  // biome-ignore lint/suspicious/noExplicitAny: the fields depend on the kind, and a wrong path fails the test.
  readonly [field: string]: any;
}

export type Values = Readonly<Record<string, unknown>>;

export const chart = 'deploy/helm/evictrank';
export const newestKubernetes = '1.37.0';

export const image = { repository: 'registry.example/evictrank' };

/** Only the required values. */
export const requiredValues = { image, prometheus: { url: 'http://prometheus:9090' } };

export class Helm {
  /** A cache, because rendering is slow. */
  private readonly rendered = new Map<string, string>();
  readonly program: string;

  private constructor(program: string) {
    this.program = program;
  }

  static async obtain(): Promise<Helm> {
    return new Helm(await obtainProgram('helm'));
  }

  /** Runs helm with values from standard input. Throws its output if it fails. */
  run(args: readonly string[], values: Values = {}): string {
    const options = { input: JSON.stringify(values), encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 } as const;
    const { status, stdout, stderr } = spawnSync(this.program, [...args, '--values', '-'], options);
    if (status !== 0) throw new Error(`${stdout}${stderr}`);
    return stdout;
  }

  /** The text of `helm template` for a release "evictrank", with `image` unless another is given. Later flags replace earlier ones. */
  template(given: Values, ...flags: readonly string[]): string {
    const values = { ...given, image: { ...image, ...(given.image as Values | undefined) } };
    const defaults = ['--namespace=monitoring', `--kube-version=${newestKubernetes}`];
    const args = ['template', 'evictrank', chart, ...defaults, ...flags];
    const key = JSON.stringify([args, values]);
    const text = this.rendered.get(key) ?? this.run(args, values);
    this.rendered.set(key, text);
    return text;
  }

  /** The objects that `helm install` would create. */
  objects(values: Values, ...flags: readonly string[]): readonly KubernetesObject[] {
    return objectsOf(this.template(values, '--skip-tests', ...flags));
  }

  package(into: string): void {
    execFileSync(this.program, ['package', chart, '--destination', into], { stdio: 'pipe' });
  }
}

export function objectsOf(manifest: string): readonly KubernetesObject[] {
  return parseAllDocuments(manifest).flatMap((document) => {
    if (document.errors[0] !== undefined) throw document.errors[0];
    const object = document.toJS() as KubernetesObject | null;
    return object === null ? [] : [object];
  });
}

/** The only object of a kind. Throws if there are none or several. */
export function only(objects: readonly KubernetesObject[], kind: string): KubernetesObject {
  const [found, ...more] = objects.filter((object) => object.kind === kind);
  if (found === undefined || more.length > 0) throw new Error(`there is not exactly one ${kind}`);
  return found;
}

/** The settings file of the release. */
export function settingsOf(objects: readonly KubernetesObject[]): string {
  return objects.find(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === 'evictrank')?.data[
    'evictrank.yaml'
  ];
}

const plainHeader = `# evictrank without Helm. Written by \`npx vitest run test/deploy -u\` from deploy/helm/evictrank.
# Set the image, and prometheus.url to the address of your Prometheus, then run "kubectl apply --filename deploy/kubernetes.yaml".
# Alert rules: alerts/prometheusrule.yaml. Dashboards: see docs/reference/dashboards.md.
`;

/** The text of deploy/kubernetes.yaml. It omits Helm's labels, and the checksum of the settings, which users edit. */
export function plainManifest(helm: Helm): string {
  const values = {
    prometheus: { url: 'http://prometheus.monitoring:9090' },
    dashboards: { enabled: false },
    // The image has a numeric user, and OpenShift rejects a fixed one.
    assignedUser: true,
  };
  const namespace = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'evictrank', labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } },
  };
  const objects = structuredClone(helm.objects(values, '--namespace=evictrank'));
  for (const object of objects) {
    for (const metadata of [object.metadata, object.spec?.template?.metadata]) {
      delete metadata?.labels?.['helm.sh/chart'];
      delete metadata?.labels?.['app.kubernetes.io/managed-by'];
      delete metadata?.annotations;
    }
  }
  const text = [namespace, ...objects].map((one) => stringify(one, { lineWidth: 0 })).join('---\n');
  const published: string = parse(readFileSync(`${chart}/values.yaml`, 'utf8')).image.repository;
  return plainHeader + text.replace(image.repository, published);
}
