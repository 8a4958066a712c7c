import { execFile } from 'node:child_process';
import { cpSync, lstatSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { missingProgram } from '../support/test-programs.ts';
import { startWireBackend } from '../support/wire-backend.ts';
import { json } from '../support/wire-cluster.ts';
import { minimum } from './chart-values.ts';
import { discoveryAnswers } from './discovery.ts';
import { chart, Helm, image, newestKubernetes, objectsOf, only, settingsOf, type Values } from './helm.ts';

const missing = missingProgram('helm');
const withOperator = '--api-versions=monitoring.coreos.com/v1';
const kubeVersion = `--kube-version=${newestKubernetes}`;
const stackValues = 'values-kube-prometheus-stack.yaml';
const guide = readFileSync('docs/install.md', 'utf8');
// The guide has values of the stack too.
const guideValues = /```yaml\n([^`]*?^ingress:.+?)```/ms.exec(guide)?.[1] ?? '';

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-gitops-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** The label `release` of the monitor and of the rules. */
const releasesIn = (manifest: string) =>
  ['ServiceMonitor', 'PrometheusRule'].map(
    (kind) => only(objectsOf(manifest), kind).metadata.labels?.release,
  );

/** As kube-prometheus-stack creates it. */
function prometheus(namespace: string, release: string, readsAllNamespaces = true) {
  const selector = { matchLabels: { release } };
  return {
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'Prometheus',
    metadata: { name: release, namespace },
    spec: {
      routePrefix: '/',
      serviceMonitorSelector: selector,
      ruleSelector: selector,
      ...(readsAllNamespaces ? { serviceMonitorNamespaceSelector: {}, ruleNamespaceSelector: {} } : {}),
    },
  };
}

describe.skipIf(missing !== '')(`the Helm chart${missing}`, () => {
  let helm: Helm;
  beforeAll(async () => {
    helm = await Helm.obtain();
  });

  describe('without a cluster, as in Argo CD', () => {
    const at = (service: string) => ({ prometheus: { url: `http://${service}.monitoring.svc:9090` } });

    it.each<[Values, string]>([
      [{ serviceMonitor: { labels: { release: 'a' } } }, 'a'],
      [{ prometheusRule: { labels: { release: 'a' } } }, 'a'],
      [at('kube-prometheus-stack-prometheus'), 'kube-prometheus-stack'],
      [at('prometheus-kube-prometheus-prometheus'), 'prometheus'],
      [at('observability-kube-prometh-prometheus'), 'observability'],
      [{ ...at('kube-prometheus-stack-prometheus'), commonLabels: { release: 'a' } }, 'a'],
    ])('labels the monitor and the rules for %j', (values, release) => {
      const manifest = helm.template({ ...minimum, ...values }, withOperator);
      expect(releasesIn(manifest)).toEqual([release, release]);
      expect(manifest).not.toContain('WARNING');
    });

    it('keeps different labels apart', () => {
      const values = {
        serviceMonitor: { labels: { release: 'a' } },
        prometheusRule: { labels: { role: 'b' } },
      };
      expect(releasesIn(helm.template({ ...minimum, ...values }, withOperator))).toEqual(['a', undefined]);
    });

    it.each(['prometheus-operated', 'my-kube-prometheus-stack-prometheus', 'my-kubecost-prometheus'])(
      'warns that the labels for %s are unknown',
      (service) => {
        const manifest = helm.template({ ...minimum, ...at(service) }, withOperator);
        expect(releasesIn(manifest)).toEqual([undefined, undefined]);
        expect(manifest).toMatch(/# WARNING: .* set serviceMonitor\.labels/);
        expect(manifest).toMatch(/# WARNING: .* set prometheusRule\.labels/);
      },
    );

    it('warns if it creates no monitor, unless that was chosen', () => {
      expect(helm.template(minimum)).toContain('# WARNING: The Prometheus operator was not found');
      expect(helm.template({ ...minimum, serviceMonitor: { enabled: false } })).not.toContain('WARNING');
    });
  });

  /** The manifest of `helm install` in the namespace "apps" of a cluster with these Prometheus resources. */
  async function installed(items: readonly ReturnType<typeof prometheus>[], ...flags: readonly string[]) {
    const listOf = (found: typeof items) => ({
      apiVersion: 'monitoring.coreos.com/v1',
      kind: 'PrometheusList',
      items: found,
    });
    const group = '/apis/monitoring.coreos.com/v1';
    const answers: Record<string, object> = {
      ...discoveryAnswers(),
      [`${group}/prometheuses`]: listOf(items),
      [`${group}/namespaces/apps/prometheuses`]: listOf(
        items.filter((one) => one.metadata.namespace === 'apps'),
      ),
    };
    const api = await startWireBackend((request, response) => {
      const answer = answers[request.url?.split('?')[0] ?? ''];
      if (answer === undefined) response.writeHead(404).end();
      else json(answer)(request, response);
    });
    const kubeconfig = join(temporaryFolder(), 'kubeconfig');
    const config = {
      clusters: [{ name: 'test', cluster: { server: api.url } }],
      contexts: [{ name: 'test', context: { cluster: 'test' } }],
      'current-context': 'test',
    };
    writeFileSync(kubeconfig, JSON.stringify(config), { mode: 0o600 });
    const { stdout } = await promisify(execFile)(helm.program, [
      ...['template', 'evictrank', chart, '--namespace=apps', kubeVersion, withOperator],
      ...['--dry-run=server', `--kubeconfig=${kubeconfig}`, '--disable-openapi-validation'],
      `--set=dashboards.enabled=false,image.repository=${image.repository}`,
      ...flags,
    ]);
    return stdout;
  }

  describe('in a cluster', () => {
    const two = [prometheus('monitoring', 'stack'), prometheus('other', 'other')];

    it.each([
      ['its own namespace first', [prometheus('apps', 'stack'), prometheus('other', 'other')], 'apps'],
      ['another namespace', [prometheus('monitoring', 'stack')], 'monitoring'],
    ])('finds Prometheus and its labels in %s', async (_name, items, namespace) => {
      const manifest = await installed(items, '--set=commonLabels.release=own');
      expect(settingsOf(objectsOf(manifest))).toContain(
        `url: "http://prometheus-operated.${namespace}:9090"\n`,
      );
      expect(releasesIn(manifest)).toEqual(['stack', 'stack']);
      expect(manifest).not.toContain('WARNING');
    });

    it('chooses among several by the URL, and fails without one', async () => {
      const manifest = await installed(two, '--set=prometheus.url=http://p.monitoring:9090');
      expect(releasesIn(manifest)).toEqual(['stack', 'stack']);
      await expect(installed(two)).rejects.toThrow(/set prometheus\.url/);
    });

    it('stays in its namespace if it needs no cluster-wide rights', async () => {
      const values = '--set=priorityClasses.read=false,prometheus.url=http://p.monitoring:9090';
      expect(releasesIn(await installed(two, values))).toEqual([undefined, undefined]);
    });

    it('warns if Prometheus ignores its namespace or its labels', async () => {
      expect(await installed([prometheus('monitoring', 'stack', false)])).toContain(
        'Prometheus monitoring/stack ignores the PrometheusRule, because it reads only its own namespace',
      );
      expect(
        await installed([prometheus('apps', 'stack')], '--set=prometheusRule.labels.release=a'),
      ).toContain('Set prometheusRule.labels to release=stack');
    });
  });

  describe('in a copy without links, as in Flux', () => {
    function copyOfChart(): string {
      const copy = temporaryFolder();
      cpSync(chart, copy, { recursive: true, filter: (path) => !lstatSync(path).isSymbolicLink() });
      return copy;
    }
    const render = (folder: string, values: Values = {}) =>
      helm.run(
        [
          'template',
          'evictrank',
          folder,
          '--namespace=apps',
          kubeVersion,
          `--values=${folder}/${stackValues}`,
        ],
        { image, ...values },
      );

    it('gives the same objects with the valuesFiles of the reference, which replace values.yaml', () => {
      const copy = copyOfChart();
      const ownFile = join(copy, 'my-values.yaml');
      writeFileSync(ownFile, guideValues);
      const recipe = readFileSync('docs/reference/deployment.md', 'utf8');
      const files = [...recipe.matchAll(/^ +- (deploy\/helm\/evictrank\/\S+)$/gm)].map(([, file]) =>
        file === 'deploy/helm/evictrank/my-values.yaml' ? ownFile : file,
      );
      const args = ['template', 'evictrank', copy, '--namespace=apps', kubeVersion];
      const expected = helm.run([...args, `--values=${ownFile}`]);
      writeFileSync(join(copy, 'values.yaml'), '');
      expect(helm.run([...args, ...files.map((file) => `--values=${file}`)])).toBe(expected);
    });

    it("has teams and working links with the guide's values file alone", () => {
      const values = parse(guideValues);
      expect(values).toMatchObject(parse(readFileSync(`${chart}/${stackValues}`, 'utf8')));
      values.ingress.enabled = true;
      const manifest = helm.run(['template', 'evictrank', copyOfChart(), kubeVersion], values);
      const objects = objectsOf(manifest);
      const rules = JSON.stringify(only(objects, 'PrometheusRule').spec.groups);
      expect(rules).toContain('https://grafana.example.org/d/');
      expect(rules).toContain('https://evictrank.example.org/runbook/');
      expect(manifest).not.toMatch(/WARNING|http:\/\/127\.0\.0\.1:9896/);
      expect(parse(settingsOf(objects))).toMatchObject({ 'team-label': 'team' });
    });

    it(`is complete with ${stackValues}, and the same as in a cluster`, async () => {
      const copy = copyOfChart();
      const manifest = render(copy);
      const objects = objectsOf(manifest);
      expect(releasesIn(manifest)).toEqual(['kube-prometheus-stack', 'kube-prometheus-stack']);
      expect(JSON.stringify(only(objects, 'PrometheusRule').spec.groups)).toContain(
        'EvictrankNodeNearEviction',
      );
      const boards = objects.filter(({ metadata }) => metadata.labels?.grafana_dashboard === '1');
      expect(boards.flatMap(({ data }) => Object.keys(data)).sort()).toEqual(
        ['capacity', 'cluster', 'itself', 'node', 'workload', 'workloads'].map(
          (name) => `evictrank-${name}.json`,
        ),
      );
      expect(manifest).not.toContain('WARNING');
      const stack = prometheus('monitoring', 'kube-prometheus-stack');
      expect(await installed([stack], `--values=${chart}/${stackValues}`)).toBe(
        render(copy, { dashboards: { enabled: false } }),
      );
    });

    it.each(['alerts', 'dashboards'])('fails without files/%s', (folder) => {
      const copy = copyOfChart();
      rmSync(join(copy, 'files', folder), { recursive: true });
      expect(() => render(copy)).toThrow(new RegExp(`has no files/${folder}.*copy the whole folder`));
    });
  });
});
