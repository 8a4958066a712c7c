import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { parseChartFile } from '../../../src/show/alerts/chart-file.ts';
import { valuesSchema } from '../../../src/show/alerts/chart-schema.ts';
import { chartSettingsOf } from '../../../src/show/alerts/chart-values.ts';
import { type SessionResult, startSession } from '../cli/session.ts';

const session = startSession();
afterAll(() => session.end());

const chart = 'deploy/helm/evictrank';
const over = 'EvictrankWorkloadOverRequest';
const values = { prometheusRule: { alerts: { [over]: { ratio: 1.75 } } } };

const rulesOf = async (...flags: string[]): Promise<string> =>
  (await session.run('alerts', '--output=prometheusrule', ...flags)).stdout;

function read(...documents: unknown[]): Promise<SessionResult> {
  const text = documents.map((document) => stringify(document)).join('---\n');
  return session.run('alerts', '--output=prometheusrule', `--values=${session.file('values.yaml', text)}`);
}

const release = (name: string, spec: object): object => ({ kind: 'HelmRelease', metadata: { name }, spec });
const application = (spec: object): object => ({ kind: 'Application', metadata: { name: 'tools' }, spec });

test('a setting of 0 reaches the preview, and an empty one does not', () => {
  const file = parseChartFile('teamLabel: ""\nconfig: {kubelet.memory-threshold: 0}', 'values');
  expect(chartSettingsOf(file.values).environment).toEqual({ EVICTRANK_KUBELET_MEMORY_THRESHOLD: '0' });
});

test('knows the keys of the chart', async () => {
  const { properties } = JSON.parse(readFileSync(`${chart}/values.schema.json`, 'utf8'));
  expect(new Set(Object.keys(valuesSchema.shape))).toEqual(new Set(Object.keys(properties)));
  expect(await rulesOf(`--values=${chart}/values.yaml`)).toBe(await rulesOf());
});

test.each<[string, unknown[]]>([
  ['a wrapper chart', [{ global: {}, redis: {}, evictrank: { enabled: true, ...values } }]],
  ['a HelmRelease', [release('memory', { values })]],
  [
    'one of several objects',
    [{ kind: 'Namespace' }, release('redis', { values: {} }), release('evictrank', { values })],
  ],
  ['a list from kubectl', [{ kind: 'List', items: [release('evictrank', { values })] }]],
  ['an Application, as text', [application({ source: { helm: { values: stringify(values) } } })]],
  [
    'the Application of a wrapper chart',
    [application({ source: { helm: { valuesObject: { evictrank: values } } } })],
  ],
  [
    'one of several sources',
    [
      application({
        sources: [
          { chart: 'redis', helm: {} },
          { path: chart, helm: { values: 'a: 1', valuesObject: values } },
        ],
      }),
    ],
  ],
])('finds the values in %s', async (_, documents) => {
  expect(await read(...documents)).toEqual({
    status: 0,
    stderr: '',
    stdout: await rulesOf(`--set=${over}.ratio=1.75`),
  });
});

test.each<[string, unknown[]]>([
  ['"prometheusRules"; did you mean prometheusRule?', [{ prometheusRules: {} }]],
  ['evictrank.ingress: unknown key "hosts"', [{ evictrank: { ingress: { hosts: [] } } }]],
  ['did you mean team-label?', [{ config: { 'team-labels': 'team' } }]],
  ['teamLabel: must be the name of a label', [{ teamLabel: 'my team' }]],
  ['uses an alias', [{ memory: values }]],
  ['no HelmRelease or Application', [{ kind: 'ConfigMap' }]],
  ['2 releases', [release('evictrank-a', { values }), release('evictrank-b', { values })]],
  ['the values of its valuesFrom', [release('evictrank', { valuesFrom: [{ name: 'values' }] })]],
  ['several YAML documents', [values, values]],
])('refuses a file with: %s', async (message, documents) => {
  expect(await read(...documents)).toEqual({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining(message),
  });
});

test('names the fields with values that it does not read', async () => {
  const helm = {
    valuesObject: values,
    valueFiles: ['prod.yaml'],
    parameters: [{ name: 'teamLabel', value: 'team' }],
  };
  expect((await read(application({ source: { helm } }))).stderr).toContain('valueFiles and parameters');
});

test('reads "no" as Helm does', async () => {
  const { stdout } = await read({ prometheusRule: { alerts: { [over]: { enabled: 'no' } } } });
  expect(stdout).toBe(await rulesOf(`--set=${over}.enabled=false`));
});

test('keeps the labels by which a Prometheus selects the rules', async () => {
  const { stdout } = await read({
    prometheusRule: { labels: {} },
    serviceMonitor: { labels: { release: 'stack' } },
  });
  expect(parse(stdout).metadata.labels.release).toBe('stack');
});

test('flags, a settings file and values give the same rules', async () => {
  const config = { 'team-label': 'team', 'labels.cluster': 'site' };
  const expected = await rulesOf('--team-label=team', '--labels.cluster=site');
  expect(expected).toMatch(/"site".*workload_team_info/s);
  expect(await rulesOf(`--config.file=${session.file('settings.yaml', config)}`)).toBe(expected);
  expect((await read({ config })).stdout).toBe(expected);
});

test('names a setting without a value', async () => {
  const { stderr } = await session.run(
    'alerts',
    `--config.file=${session.file('settings.yaml', 'team-label:')}`,
  );
  expect(stderr).toContain('"team-label" in the settings file');
});
