import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { requireTool } from '../../demo/tools.ts';
import { loadConfig } from '../../src/base/config/options.ts';
import { missingProgram } from '../support/test-programs.ts';
import { Helm, objectsOf, only, settingsOf } from './helm.ts';

const missing = missingProgram('helm');
const promtool = requireTool('promtool');
const recipes = readFileSync('docs/reference/backends.md', 'utf8')
  .split(/^##+ /m)
  .flatMap((text) =>
    [...text.matchAll(/```yaml\n(# values\.yaml[^`]*)```/g)].map(([, values = '']) => ({
      title: text.split('\n')[0],
      values: parse(values),
    })),
  );

describe.skipIf(missing !== '')(`the chart values in docs/reference/backends.md${missing}`, () => {
  let helm: Helm;
  beforeAll(async () => {
    helm = await Helm.obtain();
  });
  const render = (values: object) =>
    objectsOf(
      helm.template({ ...values, dashboards: { enabled: false } }, '--api-versions=monitoring.coreos.com/v1'),
    );
  const objectsFor = (title: string) => render(recipes.find((one) => one.title === title)?.values);

  it.each(recipes)(
    'give valid settings, and the evidence says how they were checked: $title',
    ({ title = '', values }) => {
      expect(readFileSync('docs/evidence.md', 'utf8')).toContain(
        `backends.md#${title.toLowerCase().replaceAll(' ', '-')})`,
      );
      const objects = render(values);
      const config = loadConfig({ flags: {}, environment: {}, fileText: settingsOf(objects) });
      expect(config.prometheusUrl?.toLowerCase()).toBe(values.prometheus.url.toLowerCase());
      expect(only(objects, 'ServiceAccount').metadata.annotations).toEqual(
        values.serviceAccount?.annotations,
      );
      expect(only(objects, 'Pod').metadata.labels).toMatchObject(values.podLabels ?? {});
    },
  );

  it('let the service account query the monitoring of OpenShift', () => {
    const objects = objectsFor('The chart on OpenShift');
    const { serviceAccountName: name, securityContext } = only(objects, 'Deployment').spec.template.spec;
    const binding = objects.find(({ roleRef }) => roleRef?.name === 'cluster-monitoring-view');
    expect(binding?.subjects).toEqual([{ kind: 'ServiceAccount', name, namespace: 'monitoring' }]);
    expect(Object.keys(securityContext)).toEqual(['runAsNonRoot', 'seccompProfile']);
  });

  const managedBy = (cloud: string, config = {}) => {
    const values = recipes.find((one) => one.values.managedPrometheus === cloud)?.values;
    return render({ ...values, config: { ...values.config, ...config } });
  };

  it('let Azure scrape the service with its labels, and create no rules', () => {
    const objects = managedBy('azure');
    expect(only(objects, 'ServiceMonitor')).toMatchObject({
      apiVersion: 'azmonitoring.coreos.com/v1',
      spec: { labelLimit: 63, endpoints: [{ honorLabels: true }] },
    });
    expect(objects.map(({ kind }) => kind)).not.toContain('PrometheusRule');
  });

  it('give Google a monitor without target labels, and only rules that it accepts', () => {
    // The compact setting would leave the recording rules unchecked.
    const objects = managedBy('google', { 'metrics.compact': false });
    expect(objects.filter(({ apiVersion }) => apiVersion.includes('coreos'))).toEqual([]);
    expect(only(objects, 'ClusterPodMonitoring').spec).toMatchObject({
      selector: only(objects, 'Deployment').spec.selector,
      targetLabels: { metadata: [] },
    });
    const rulesOf = ({ groups }: { groups: { rules: Record<string, string>[] }[] }) =>
      groups.flatMap(({ rules }) => rules);
    const rules = rulesOf(only(objects, 'ClusterRules').spec);
    const all = rulesOf(parse(readFileSync('alerts/prometheusrule.yaml', 'utf8')).spec);
    expect(rules).toEqual(
      all
        .filter(({ alert }) => alert !== 'EvictrankClusterAbsent')
        .map(({ keep_firing_for, ...rule }) => rule),
    );
    // Google adds its own matchers for these labels, and rejects others.
    expect(rules.filter(({ expr = '' }) => /\b(cluster|location|project_id)[!=][=~]?"/.test(expr))).toEqual(
      [],
    );
  });

  it('admit the service and its test to kube-prometheus, without making the test an endpoint', () => {
    const objects = objectsFor('kube-prometheus');
    const { matchLabels } = only(objects, 'NetworkPolicy').spec.ingress[0].from[0].podSelector;
    const testLabels = only(objects, 'Pod').metadata.labels;
    expect(only(objects, 'Deployment').spec.template.metadata.labels).toMatchObject(matchLabels);
    expect(testLabels).toMatchObject(matchLabels);
    expect(testLabels).not.toMatchObject(only(objects, 'Service').spec.selector);
  });

  it.each([
    ['restore the namespace on OpenShift', {}, ['a', 'b'], []],
    [
      'alert if OpenShift enforces the namespace of rules',
      { namespace: 'monitoring' },
      ['monitoring', 'monitoring'],
      [{ labels: '{job="evictrank"}', value: 1 }],
    ],
  ])('%s', (_name, enforced, namespaces, firing) => {
    const folder = mkdtempSync(join(tmpdir(), 'evictrank-recipe-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const [group] =
      objectsFor('The chart on OpenShift').find(({ metadata }) => metadata.name === 'evictrank-labels')?.spec
        .groups ?? [];
    const rules = group.rules.map((rule: object) => ({ ...rule, labels: enforced }));
    const test = {
      interval: '1m',
      input_series: ['a', 'b'].map((namespace, i) => ({
        series: `scraped_evictrank_pod_info{job="evictrank", namespace="monitoring", exported_namespace="${namespace}", pod="p${i}"}`,
        values: '1+0x12',
      })),
      promql_expr_test: [
        {
          expr: 'evictrank_pod_info',
          eval_time: '12m',
          exp_samples: namespaces.map((namespace, i) => ({
            labels: `evictrank_pod_info{job="evictrank", namespace="${namespace}", pod="p${i}"}`,
            value: 1,
          })),
        },
        { expr: 'count by (job) (ALERTS{alertstate="firing"})', eval_time: '12m', exp_samples: firing },
      ],
    };
    writeFileSync(join(folder, 'rules.json'), JSON.stringify({ groups: [{ ...group, rules }] }));
    writeFileSync(join(folder, 'test.json'), JSON.stringify({ rule_files: ['rules.json'], tests: [test] }));
    const { stdout, stderr } = spawnSync(promtool, ['test', 'rules', 'test.json'], {
      cwd: folder,
      encoding: 'utf8',
    });
    expect(stdout + stderr).toContain('SUCCESS');
  });
});
