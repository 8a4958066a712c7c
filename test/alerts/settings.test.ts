import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { chartTemplate } from '../../src/alerts/chart-template.ts';
import { alertsOf, defaultRuleSettings } from '../../src/alerts/rules.ts';
import { startSession } from '../cli/session.ts';

const over = 'EvictrankWorkloadOverRequest';
const below = 'EvictrankWorkloadFarBelowRequest';
const MiB = 2 ** 20;
const folder = mkdtempSync(join(tmpdir(), 'evictrank-settings-'));
const session = startSession();
afterAll(() => {
  session.end();
  rmSync(folder, { recursive: true });
});

type Series = Record<string, number>;
const workload = (namespace: string) => ({ namespace, workload_kind: 'Deployment', workload: 'api' });
const ofShop = (name: string) =>
  `evictrank_workload_${name}{namespace="shop",workload_kind="Deployment",workload="api"}`;

function podOver(namespace: string, ratio: number, node = 'n1'): Series {
  const pod = `namespace="${namespace}",pod="api-${node}",node="${node}"`;
  return {
    [`evictrank_pod_info{${pod},workload_kind="Deployment",workload="api"}`]: 1,
    [`evictrank_pod_memory_peak_bytes{${pod}}`]: 100 * ratio * MiB,
    [`evictrank_pod_memory_request_bytes{${pod}}`]: 100 * MiB,
    [`evictrank_pod_memory_usage_request_ratio{${pod},basis="peak"}`]: ratio,
    [`evictrank_pod_time_over_request_ratio{${pod}}`]: 0.5,
  };
}

/** Fails unless promtool finds exactly these alerts after five minutes. Descriptions are compared if one is given. */
async function expectAlerts(
  alertname: string,
  flags: string[],
  series: Series,
  alerts: object[],
  description?: string,
) {
  const { stdout, stderr } = await session.run('alerts', `--set=${alertname}.for=5m`, ...flags);
  expect(stderr).toBe('');
  const rules = parse(stdout);
  for (const group of rules.groups) {
    for (const rule of group.rules)
      rule.annotations = description && { description: rule.annotations.description };
  }
  const firing = alerts.map((labels) => ({ exp_labels: labels, exp_annotations: { description } }));
  const group = {
    interval: '1m',
    input_series: Object.entries(series).map(([name, value]) => ({ series: name, values: `${value}x5` })),
    alert_rule_test: [{ eval_time: '5m', alertname, exp_alerts: firing }],
  };
  writeFileSync(join(folder, 'rules.json'), JSON.stringify(rules));
  writeFileSync(join(folder, 'test.json'), JSON.stringify({ rule_files: ['rules.json'], tests: [group] }));
  execFileSync('promtool', ['test', 'rules', join(folder, 'test.json')], { stdio: 'pipe', encoding: 'utf8' });
}

test("a team's settings replace the general ones in its namespaces, and nothing fires twice", () =>
  expectAlerts(
    over,
    [
      '--team=data=etl,ml',
      `--set=data.${over}.ratio=2`,
      `--set=data.${over}.severity=page`,
      `--set=${over}.ratio=1.3`,
      '--team=lab=lab',
      `--set=lab.${over}.enabled=false`,
      '--exclude-namespace=own',
    ],
    Object.assign(
      {},
      ...Object.entries({ shop: 1.5, web: 1.2, etl: 3, ml: 1.5, lab: 3, own: 3 }).map((one) =>
        podOver(...one),
      ),
    ),
    [
      { ...workload('shop'), severity: 'warning' },
      { ...workload('etl'), severity: 'page', team: 'data' },
    ],
  ));

const evicts =
  'runs out of memory, the kubelet evicts these pods before all pods within their requests, whatever their priority.';
const kills =
  'It has pods on nodes without a memory threshold, where the OOM killer acts instead of an eviction.';
const review = '`evictrank review --namespace shop` shows what to change.';
const off = { 'evictrank_node_memory_exception{node="n1",reason="threshold_off"}': 1 };
const sized = {
  [ofShop('memory_request_bytes')]: 100 * MiB,
  [ofShop('memory_recommended_request_bytes')]: 200 * MiB,
};

test.each<[string, Series, string]>([
  ['the new request', sized, `If a node ${evicts} Raise the memory request to 200Mi per pod.`],
  [
    'a limit below it',
    { ...sized, [ofShop('memory_limit_to_raise_bytes')]: 160 * MiB },
    `If a node ${evicts} Raise the memory request to 200Mi per pod. That is above its limit of 160Mi, so raise the limit too.`,
  ],
  [
    'a leak',
    { ...sized, [ofShop('memory_leak_bytes')]: 5.215 * 1024 * MiB },
    `It leaks 5.2 GiB an hour: find the leak. If a node ${evicts} Until it is fixed, raise the memory request to 200Mi per pod.`,
  ],
  ['the OOM killer if no node evicts', off, kills],
  [
    'both if some nodes evict',
    { ...off, ...podOver('shop', 1.5, 'n2') },
    `If a node with a memory threshold ${evicts} ${kills}`,
  ],
])('the alert about an exceeded request names %s', (_, series, text) =>
  expectAlerts(
    over,
    [],
    { ...podOver('shop', 1.5), ...series },
    [{ ...workload('shop'), severity: 'warning' }],
    `Deployment shop/api uses up to 50 MiB more memory per pod than it requests. ${text} ${review}`,
  ),
);

test('the alert about an unused request follows its thresholds and names the new request', () =>
  expectAlerts(
    below,
    ['ratio=0.8', 'unused=0.1Gi', 'unusedPerPod=32Mi', 'coverage=0.5'].map((one) => `--set=${below}.${one}`),
    {
      ...sized,
      [ofShop('memory_request_bytes')]: 250 * MiB,
      [ofShop('memory_peak_bytes')]: 150 * MiB,
      [ofShop('replicas')]: 3,
      [ofShop('window_coverage_ratio')]: 0.5,
    },
    [{ ...workload('shop'), severity: 'info' }],
    `Deployment shop/api stayed far below its memory request in every measured hour. Its pods together request 150 MiB more than recommended. The scheduler keeps that memory from other pods. Lower the memory request to 200Mi per pod. ${review}`,
  ));

test.each([
  ['--set=ratio=2', 'must be written [TEAM.]ALERT.SETTING=VALUE'],
  ['--set=WorkloadOverRequest.ratio=2', `did you mean ${over}?`],
  [`--set=${over}.constructor=2`, 'it has enabled, severity, for, keepFiringFor, ratio'],
  [`--set=${over}.ratio=0.5`, 'at least 1'],
  [`--set=${below}.ratio=50`, 'from 0 to 1'],
  [`--set=${below}.unused=512m`, 'in Mi or Gi'],
  [`--set=${over}.for=`, 'a duration'],
  [`--set=${over}.for=5m1h`, 'a duration'],
  [`--set=${over}.severity={{x}}`, 'one word'],
  [`--set=a.${over}.for=1h`, 'add --team=a=NAMESPACE'],
  ['--team=a=x --set=a.EvictrankStale.for=1h', 'not about workloads'],
  ['--team=a', 'must be written NAME=NAMESPACE'],
  ['--team=a=x --team=a=y', 'given twice'],
  ['--team=a=x --team=b=x', 'already has a team'],
  ['--team=a=x --namespace=y', 'add --namespace=x'],
  ['--exclude-namespace=.*', 'must be the name of a namespace'],
])('refuses %s', async (flags, message) => {
  expect(await session.run('alerts', ...flags.split(' '))).toMatchObject({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining(message),
  });
});

test('the template of the chart is current (npm run build:alerts)', () => {
  expect(readFileSync('alerts/chart-template.json', 'utf8')).toBe(chartTemplate());
});

test('the docs have every threshold with its default', () => {
  const docs = readFileSync('docs/reference/alerts.md', 'utf8');
  for (const { thresholds = {} } of alertsOf(defaultRuleSettings)) {
    for (const [name, one] of Object.entries(thresholds))
      expect(docs).toContain(`| \`${name}\` | \`${one.default}\` |`);
  }
});
