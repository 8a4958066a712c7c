import { lstatSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { seriesOf } from '../../demo/cluster/cluster-series.ts';
import { gi, mi, minuteMs } from '../../demo/cluster/units.ts';
import { requireTool } from '../../demo/tools.ts';
import { chartSettings, chartSettingsFile } from '../../scripts/docs/chart-settings.ts';
import { readChartValues } from '../../scripts/docs/chart-values.ts';
import { loadConfig, options } from '../../src/base/config/options.ts';
import { startSession } from '../show/cli/session.ts';
import { missingBuild } from '../support/build.ts';
import { clusterOf } from '../support/cluster.ts';
import { runProcess } from '../support/process.ts';
import { startPrometheusWith } from '../support/prometheus.ts';
import { missingProgram } from '../support/test-programs.ts';
import { missingPip } from '../support/tool-cache.ts';
import { everything, minimum, otherValues, valueAt, withValue } from './chart-values.ts';
import {
  chart,
  Helm,
  newestKubernetes,
  objectsOf,
  only,
  plainManifest,
  requiredValues,
  settingsOf,
  type Values,
} from './helm.ts';
import { KubernetesSchemas } from './kubernetes-schemas.ts';

const missing = missingProgram('helm');
const cases: readonly (readonly [string, Values])[] = [
  ['only the required values', requiredValues],
  ['every option', everything],
  ['the fewest objects', minimum],
];
const readText = (path: string): string => readFileSync(path, 'utf8');
const readYaml = (path: string) => parse(readText(path));
const withOperator = '--api-versions=monitoring.coreos.com/v1';

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

it('the schema of the chart has exactly the values of values.yaml', () => {
  const schema = JSON.parse(readText(`${chart}/values.schema.json`));
  delete schema.properties.global;
  delete schema.properties.enabled;
  const check = (values: Values, { properties, additionalProperties }: typeof schema, path: string): void => {
    const used = Object.keys(properties);
    expect(used, path).toEqual(Object.keys(values));
    expect(additionalProperties, path).toBe(false);
    for (const key of used) {
      const inner = properties[key];
      if (inner.properties !== undefined) check(values[key] as Values, inner, `${path}.${key}`);
    }
  };
  check(readYaml(`${chart}/values.yaml`), schema, 'values');
});

it.each(['alerts', 'dashboards'])('the chart has current copies, not links (npm run build:%s)', (folder) => {
  const filesIn = (path: string) =>
    readdirSync(path, { recursive: true, encoding: 'utf8' })
      .filter((name) => /(\.json|prometheusrule\.yaml)$/.test(name))
      .sort();
  const copy = join(chart, 'files', folder);
  expect(lstatSync(copy).isDirectory()).toBe(true);
  expect(filesIn(copy)).toEqual(filesIn(folder));
  const differing = filesIn(copy).filter(
    (name) => readText(join(copy, name)) !== readText(join(folder, name)),
  );
  expect(differing).toEqual([]);
});

describe.skipIf(missing !== '')(`the Helm chart${missing}`, () => {
  let helm: Helm;
  beforeAll(async () => {
    helm = await Helm.obtain();
  });
  const podOf = (values: Values) => only(helm.objects(values), 'Deployment').spec.template.spec;

  it.each(cases)('passes the strict linter with %s', (_name, values) => {
    const said = helm.run(['lint', chart, '--strict'], values);
    expect(said).toContain('0 chart(s) failed');
    expect(said).not.toMatch(/WARNING|ERROR/);
  });

  it.skipIf(missingPip !== '')(`is valid for every supported Kubernetes version${missingPip}`, async () => {
    const schemas = await KubernetesSchemas.obtain();
    expect(readYaml(`${chart}/Chart.yaml`).kubeVersion).toBe(`>=${schemas.versions[0]}.0-0`);
    expect(newestKubernetes).toBe(`${schemas.versions.at(-1)}.0`);
    const builtIn = cases
      .flatMap(([, values]) => objectsOf(helm.template(values)))
      .filter(
        ({ apiVersion }) => !/^(monitoring\.coreos\.com|gateway\.networking\.k8s\.io)\//.test(apiVersion),
      );
    expect(schemas.problemsOf(builtIn)).toBe('');
    const wrong = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' }, spec: { prots: [] } };
    expect(schemas.problemsOf([wrong])).toContain('prots');
  });

  it.each(readChartValues().map((row) => [row.path, row] as const))('uses the value %s', (path, row) => {
    const isSet = valueAt(everything, path) !== undefined;
    const other = otherValues[path] ?? (isSet ? { value: JSON.parse(row.default) as unknown } : undefined);
    expect(other, 'add another value for it to otherValues').toBeDefined();
    // Dashboards are most of the output, and few values change them.
    const required = {
      ...(path.startsWith('dashboards.') ? {} : { 'dashboards.enabled': false }),
      ...other?.required,
    };
    const before = Object.entries(required).reduce<Values>(
      (values, [name, value]) => withValue(values, name, value),
      everything,
    );
    expect(helm.template(withValue(before, path, other?.value))).not.toBe(helm.template(before));
  });

  it.each<[string, Values, RegExp]>([
    ['a missing Prometheus URL', {}, /set prometheus\.url to .* `helm template` and Argo CD can't look/],
    [
      'the placeholder for the image',
      withValue(requiredValues, 'image.repository', 'registry.example/OWNER/evictrank'),
      /set image\.repository: no image is published/,
    ],
    ['an Ingress without a host', withValue(everything, 'ingress.host', ''), /needs ingress\.host/],
    ['a URL as the host', withValue(everything, 'ingress.host', 'https://a.example'), /ingress.host/],
    ['a route without a host', withValue(everything, 'httpRoute.host', ''), /needs httpRoute\.host/],
    ['a route without a Gateway', withValue(everything, 'httpRoute.parentRefs', []), /name your Gateway/],
    ['rules on Azure', { ...everything, managedPrometheus: 'azure' }, /Azure loads no rules/],
    [
      'restored labels without the operator',
      { ...minimum, managedPrometheus: 'google', serviceMonitor: { restoreLabels: true } },
      /restoreLabels needs the Prometheus operator/,
    ],
    ['two replicas on one volume', { ...everything, replicas: 2 }, /only one replica/],
    [
      'a manifest without rules',
      withValue(everything, 'prometheusRule.manifest', 'rules.yaml'),
      /no spec\.groups/,
    ],
    ['an unknown value', { ...requiredValues, replica: 1 }, /additional properties 'replica' not allowed/],
    [
      'a setting that has its own value',
      { ...requiredValues, config: { 'prometheus.url': 'x' } },
      /prometheus\.url/,
    ],
    [
      'a misspelled setting',
      { ...requiredValues, config: { 'kubelet.memory-treshold': '1Gi' } },
      /unknown setting "kubelet\.memory-treshold".*Its group has .*kubelet\.memory-threshold/,
    ],
    [
      'a setting of an unknown group',
      { ...requiredValues, config: { 'kublet.memory-threshold': '1Gi' } },
      /unknown setting "kublet\.memory-threshold": see docs\/reference\/settings\.md\n/,
    ],
    [
      'a missing service account',
      withValue(requiredValues, 'serviceAccount.create', false),
      /name is required/,
    ],
    [
      'an endpoint with another port',
      withValue(everything, 'serviceMonitor.endpoint', { port: 'other' }),
      /invalid propertyName 'port'/,
    ],
  ])('refuses %s', (_name, values, message) => {
    expect(() => helm.template(values)).toThrow(message);
  });

  it('accepts every setting of the service that has no value of its own', () => {
    expect(readFileSync(chartSettingsFile, 'utf8'), 'run npm run build:docs').toBe(chartSettings());
    const schema = JSON.parse(readFileSync(`${chart}/values.schema.json`, 'utf8'));
    const own: string[] = schema.properties.config.propertyNames.not.enum;
    const names = Object.values(options).flatMap(({ flag }) => (own.includes(flag) ? [] : [flag]));
    const config = Object.fromEntries(names.map((name) => [name, []]));
    expect(parse(settingsOf(helm.objects({ ...requiredValues, config })))).toMatchObject({
      ...config,
      'web.external-url': ownUrls,
    });
  });

  const ownUrls = ['', '.monitoring.svc', '.monitoring.svc.cluster.local'].map(
    (end) => `http://evictrank${end}`,
  );

  it.each<[Values, string[]]>([
    [{}, []],
    [{ ingress: { enabled: true, host: 'page.example.org' } }, ['http://page.example.org']],
    [
      {
        ingress: { enabled: true, host: 'page.example.org' },
        externalUrl: 'https://sso.example.org:8443/ev',
      },
      ['http://page.example.org', 'http://sso.example.org'],
    ],
    [{ config: { 'web.external-url': 'https://own.example.org' } }, ['https://own.example.org']],
    [{ config: { 'web.external-url': ['https://own.example.org'] } }, ['https://own.example.org']],
  ])('passes the host names that it knows to the service, with %j', (values, urls) => {
    const fileText = settingsOf(helm.objects({ ...requiredValues, ...values }));
    const { webExternalUrls } = loadConfig({ flags: {}, environment: {}, fileText });
    expect(webExternalUrls.map((url) => new URL(url).origin)).toEqual([...ownUrls, ...urls]);
  });

  it('passes exceptions to the service', () => {
    const config = { 'review.exception': [{ workload: 'shop/api', floor: '2Gi', reason: 'month end' }] };
    const fileText = settingsOf(helm.objects({ ...requiredValues, config }));
    expect(loadConfig({ flags: {}, environment: {}, fileText }).reviewExceptions).toMatchObject([
      { workload: 'shop/api', floorBytes: gi(2), reason: 'month end' },
    ]);
  });

  it('passes skipped days to the service, with and without quotes', () => {
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'values.yaml');
    const days = '[2026-01-05, "2026-01-07", 2026-01-09/2026-01-11]';
    writeFileSync(
      file,
      `config:\n  review.exception:\n    - {workload: shop/api, skip: ${days}, reason: tests}\n`,
    );
    const fileText = settingsOf(helm.objects(requiredValues, '--values', file));
    expect(loadConfig({ flags: {}, environment: {}, fileText }).reviewExceptions).toMatchObject([
      { skippedDays: ['2026-01-05', '2026-01-07', '2026-01-09/2026-01-11'] },
    ]);
  });

  it('needs no nodes/proxy if it connects to kubelets directly', () => {
    const objects = helm.objects({ ...requiredValues, kubeletThresholds: { read: true, direct: true } });
    expect(settingsOf(objects)).toContain('kubernetes.direct-kubelets: true');
    expect(JSON.stringify(objects)).toContain('"resources":["nodes","nodes/configz"]');
    expect(JSON.stringify(only(objects, 'ClusterRole'))).not.toContain('nodes/proxy');
  });

  // https://kubernetes.io/docs/concepts/security/pod-security-standards/, profile "restricted".
  it.each(cases)('creates a restricted pod with valid settings from %s', (_name, values) => {
    expect(
      loadConfig({ flags: {}, environment: {}, fileText: settingsOf(helm.objects(values)) }),
    ).toMatchObject({
      prometheusUrl: 'http://prometheus:9090',
      listen: { host: undefined, port: 9896 },
      kubernetesPriorityClasses: values !== minimum,
    });
    const pod = podOf(values);
    expect(pod.securityContext).toMatchObject({
      runAsNonRoot: true,
      runAsUser: 65532,
      seccompProfile: { type: 'RuntimeDefault' },
    });
    for (const field of ['hostNetwork', 'hostPID', 'hostIPC']) expect(pod[field]).toBeUndefined();
    expect(pod.containers).toHaveLength(1);
    expect(pod.containers[0].securityContext).toEqual({
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    });
  });

  it('may only list PriorityClasses, and has a token only for that', () => {
    const objects = helm.objects(requiredValues);
    expect(only(objects, 'ClusterRole').rules).toEqual([
      { apiGroups: ['scheduling.k8s.io'], resources: ['priorityclasses'], verbs: ['list'] },
    ]);
    const { subjects, roleRef } = only(objects, 'ClusterRoleBinding');
    expect(subjects).toEqual([{ kind: 'ServiceAccount', name: 'evictrank', namespace: 'monitoring' }]);
    expect(roleRef.name).toBe(only(objects, 'ClusterRole').metadata.name);
    expect(podOf(requiredValues).automountServiceAccountToken).toBe(true);
    expect(podOf(minimum).automountServiceAccountToken).toBe(false);
    expect(helm.objects(minimum).map(({ kind }) => kind)).toEqual(['ConfigMap', 'Service', 'Deployment']);
  });

  it('renders without the values that helm upgrade --reuse-values omits after an earlier version', () => {
    const missing = {
      window: null,
      podDisruptionBudget: null,
      kubeletThresholds: null,
      externalUrl: null,
      ingress: null,
      httpRoute: null,
      managedPrometheus: null,
      prometheusRule: { namespaces: null },
    };
    expect(helm.template({ ...requiredValues, ...missing }, withOperator)).toBe(
      helm.template(requiredValues, withOperator),
    );
  });

  it('keeps a namespace a string if it looks like a number', () => {
    const manifest = helm.template(withValue(everything, 'dashboards.namespace', ''), '--namespace=2024');
    expect(new Set(manifest.match(/namespace: "?2024"?/g))).toEqual(new Set(['namespace: "2024"']));
  });

  it('selects its pods by labels that must never change, because upgrades would fail', () => {
    const objects = helm.objects(everything);
    const matchLabels = { 'app.kubernetes.io/name': 'evictrank', 'app.kubernetes.io/instance': 'evictrank' };
    const { selector, template } = only(objects, 'Deployment').spec;
    expect(selector).toEqual({ matchLabels });
    expect(template.metadata.labels).toMatchObject(matchLabels);
    expect(only(objects, 'Service').spec.selector).toEqual(matchLabels);
    expect(only(objects, 'Service').metadata.labels).toMatchObject(matchLabels);
    expect(only(objects, 'NetworkPolicy').spec.podSelector).toEqual({ matchLabels });
    expect(only(objects, 'ServiceMonitor').spec).toMatchObject({
      selector: { matchLabels },
      endpoints: [{ port: 'http', honorLabels: true }],
    });
  });

  it('installs the rules and dashboards of this repository, with links to the page', async () => {
    const { externalUrl } = everything;
    const linked = (file: string): string => readText(file).replaceAll('http://127.0.0.1:9896', externalUrl);
    const values = { ...requiredValues, externalUrl };
    const rules = only(helm.objects(values, withOperator), 'PrometheusRule').spec;
    expect(rules).toEqual(parse(linked('alerts/prometheusrule.yaml')).spec);
    const found = helm.objects(values).filter(({ metadata }) => metadata.labels?.grafana_dashboard === '1');
    const boards = readdirSync('dashboards')
      .filter((name) => name.endsWith('.json'))
      .map((name) => linked(join('dashboards', name)));
    const files = found.flatMap(({ data }) => Object.entries<string>(data));
    expect(Object.fromEntries(files.map(([name, text]) => [name, JSON.parse(text)]))).toEqual(
      Object.fromEntries(boards.map((text) => [`${JSON.parse(text).uid}.json`, JSON.parse(text)])),
    );
  });

  const host = 'ranks.example.org';
  it.each<[string, Values, string]>([
    ['Ingress', { ingress: { enabled: true, host } }, `http://${host}`],
    ['Ingress', { ingress: { enabled: true, host, tlsSecretName: 'tls' } }, `https://${host}`],
    ['HTTPRoute', { httpRoute: { enabled: true, host, parentRefs: [{ name: 'a' }] } }, `https://${host}`],
    ['Ingress', { ingress: { enabled: true, host }, externalUrl: 'https://a.example' }, 'https://a.example'],
  ])('links alerts and dashboards to the %s of %j', (kind, values, url) => {
    const objects = helm.objects({ ...requiredValues, ...values, service: { port: 80 } }, withOperator);
    const [rule] = only(objects, kind).spec.rules;
    expect(rule.backendRefs?.[0] ?? rule.http.paths[0].backend.service).toEqual({
      name: only(objects, 'Service').metadata.name,
      port: kind === 'Ingress' ? { name: 'http' } : 80,
    });
    expect(JSON.stringify(only(objects, 'PrometheusRule'))).toContain(`"${url}/runbook/EvictrankAbsent"`);
    const board = objects.find(({ metadata }) => metadata.name === 'evictrank-node');
    expect(board?.data['evictrank-node.json']).toContain(`"value":"${url}"`);
    expect(JSON.stringify(objects)).not.toContain('127.0.0.1:9896');
  });

  it('installs the rules that `evictrank alerts` prints for a team', async () => {
    const session = startSession();
    const namespaces = everything.prometheusRule.namespaces.map((name) => `--namespace=${name}`);
    const url = `--web.external-url=${everything.externalUrl}`;
    const { stdout } = await session.run('alerts', ...namespaces, url, '--output=prometheusrule');
    session.end();
    expect(only(helm.objects(everything), 'PrometheusRule').spec).toEqual(parse(stdout).spec);
  });

  it('keeps the window on a claim that only the service mounts', () => {
    const objects = objectsOf(helm.template(everything));
    expect(only(objects, 'PersistentVolumeClaim').metadata.name).toBe('evictrank-window');
    expect(only(objects, 'Deployment').spec.strategy).toEqual({ type: 'Recreate' });
    expect(settingsOf(objects)).toContain('window.file: /var/lib/evictrank/window\n');
    const volume = { name: 'window', persistentVolumeClaim: { claimName: 'evictrank-window' } };
    const { volumes, containers } = podOf(everything);
    expect(volumes).toContainEqual(volume);
    expect(containers[0].volumeMounts).toContainEqual({ name: 'window', mountPath: '/var/lib/evictrank' });
    expect(only(objects, 'Pod').spec.volumes).not.toContainEqual(volume);
  });

  const rulesOf = (prometheusRule: Values) =>
    only(helm.objects({ ...minimum, prometheusRule }, withOperator), 'PrometheusRule').spec;

  it('installs the rules of a manifest instead of its own', () => {
    const spec = { groups: [{ name: 'own', rules: [{ alert: 'Own', expr: 'up == 0' }] }] };
    expect(rulesOf({ manifest: JSON.stringify({ spec }) })).toEqual(spec);
  });

  it('links each alert to its section of runbookUrl', () => {
    const rules = JSON.stringify(rulesOf({ runbookUrl: 'https://wiki.example/Book' }));
    expect(rules).toContain('"https://wiki.example/Book#evictranknodeneareviction"');
    expect(rules).not.toMatch(/"runbook_url":"(?!https:\/\/wiki)/);
  });

  it('fits into the Secret that Helm stores a release in', () => {
    // The chart and what it rendered, as gzipped JSON in base64 (helm `pkg/storage/driver/util.go`); a Secret holds 1 MiB.
    const folder = temporaryFolder();
    helm.package(folder);
    const archive = readFileSync(join(folder, readdirSync(folder)[0] ?? ''));
    const manifest = gzipSync(helm.template(everything));
    expect(((archive.length + manifest.length) * 4) / 3).toBeLessThan(500_000);
  });

  it('renders deploy/kubernetes.yaml for users without Helm', async () => {
    await expect(plainManifest(helm)).toMatchFileSnapshot('../../deploy/kubernetes.yaml');
  });

  it.skipIf(missingBuild() !== '')(
    `has a test that ranks pods, and fails without data${missingBuild()}`,
    async () => {
      const nowMs = Date.now();
      const containers = [{ request: mi(100), usage: mi(200) }];
      const cluster = clusterOf({
        nowMs,
        nodes: [{ name: 'n1', capacityBytes: gi(4) }],
        pods: [{ namespace: 'a', name: 'x', node: 'n1', containers }],
      });
      const full = await startPrometheusWith(
        seriesOf(cluster, { startMs: nowMs - 5 * minuteMs, endMs: nowMs + minuteMs }),
      );
      onTestFinished(full.stop);
      const empty = await startPrometheusWith([]);
      onTestFinished(empty.stop);
      const runTest = (url: string) => {
        const objects = objectsOf(helm.template({ prometheus: { url } }));
        const file = join(temporaryFolder(), 'evictrank.yaml');
        writeFileSync(file, settingsOf(objects));
        const args: string[] = only(objects, 'Pod').spec.containers[0].args;
        return runProcess(
          args.map((arg) => arg.replace('/etc/evictrank/evictrank.yaml', file)),
          { PATH: dirname(requireTool('kubectl')) },
        );
      };
      const { status, output } = await runTest(full.url);
      expect(status).toBe(0);
      expect(output).toMatch(/1 +a\/x /);
      // Like the service, it reads PriorityClasses from the cluster, but none runs here.
      expect(output).toContain('be read: kubectl config current-context failed');
      expect(await runTest(empty.url)).toMatchObject({ status: 1 });
    },
  );
});
