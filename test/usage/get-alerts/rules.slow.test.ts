import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { requireTool } from '../../../demo/tools.ts';
import { startSession } from '../../show/cli/session.ts';
import { type AlertCase, alertCases } from './cases.ts';

interface Rule {
  readonly alert: string;
  readonly keep_firing_for: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

const folder = mkdtempSync(join(tmpdir(), 'evictrank-rules-'));
afterAll(() => {
  session.end();
  rmSync(folder, { recursive: true });
});

const session = startSession();
const run = (...args: readonly string[]) => session.run('alerts', ...args);

const rulesIn = (text: string): readonly Rule[] =>
  (parse(text) as { groups: { rules: Rule[] }[] }).groups.flatMap(({ rules }) => rules);
const everything = (await run()).stdout;
const rules = rulesIn(everything);

function promtool(...args: readonly string[]): void {
  execFileSync(requireTool('promtool'), args, { stdio: 'pipe', encoding: 'utf8' });
}

/** Runs test groups on the rules they are about, without their annotations, which promtool would compare too. */
function testRules(text: string, tests: readonly object[]): void {
  const document = parse(text) as { groups: { rules: { alert?: string; annotations?: unknown }[] }[] };
  const wanted = JSON.stringify(tests);
  for (const group of document.groups) {
    group.rules = group.rules.filter(({ alert = '' }) => wanted.includes(alert));
    for (const rule of group.rules) delete rule.annotations;
  }
  writeFileSync(join(folder, 'rules.yaml'), stringify(document));
  writeFileSync(
    join(folder, 'test.yaml'),
    stringify(
      { rule_files: ['rules.yaml'], evaluation_interval: '1m', tests },
      { aliasDuplicateObjects: false },
    ),
  );
  promtool('test', 'rules', join(folder, 'test.yaml'));
}

/** Every series twice, as two replicas report it, in a store without a cluster label and in another cluster. */
function inputSeries(text: string) {
  return text.split('\n').flatMap((line) => {
    const [, metric = '', labels = '', values = ''] = /^(\w+)(?:\{(.*)\})? (.+)$/.exec(line) ?? [];
    return ['replica="a"', 'replica="b"', 'replica="a",cluster="c2"'].map((origin) => ({
      series: `${metric}{${[labels, origin].filter((part) => part !== '').join()}}`,
      values: /^[\d.-]+$/.test(values) ? `${values}x120 stale` : values,
    }));
  });
}

function groupsOf({ alert, series, firesAt, labels, silentIf }: AlertCase) {
  const rule = rules.find((one) => one.alert === alert);
  const kept = rule?.keep_firing_for ?? '';
  // Without evictrank, the last values count for 20 minutes.
  const goneAt = 141 + Number.parseInt(kept, 10) * (kept.endsWith('h') ? 60 : 1);
  const firing = [{}, { cluster: 'c2' }].map((cluster) => ({
    exp_labels: { ...rule?.labels, ...labels, ...cluster },
  }));
  const check = (minute: number, alerts: readonly object[]) => ({
    eval_time: `${minute}m`,
    alertname: alert,
    exp_alerts: alerts,
  });
  return [
    {
      name: `${alert} fires, and ends with its series`,
      interval: '1m',
      input_series: inputSeries(series),
      alert_rule_test: [check(firesAt - 1, []), check(firesAt, firing), check(goneAt, [])],
    },
    ...Object.entries(silentIf).map(([reason, [from, to]]) => {
      expect(series, reason).toContain(from);
      return {
        name: `${alert} is silent if ${reason}`,
        interval: '1m',
        input_series: inputSeries(series.replaceAll(from, to)),
        alert_rule_test: [firesAt, firesAt + 5, 119].map((minute) => check(minute, [])),
      };
    }),
  ];
}

describe('the alerts', () => {
  test.each(alertCases.map((each, i) => [i, each.alert, each] as const))(
    'case %i: %s fires once per cluster, and only if it should',
    (_, _alert, each) => testRules(everything, groupsOf(each)),
  );

  test('fire if evictrank is gone, until it is back', () => {
    const check = (minute: number, alerts: readonly object[]) => ({
      eval_time: `${minute}m`,
      alertname: 'EvictrankAbsent',
      exp_alerts: alerts,
    });
    testRules(everything, [
      {
        interval: '1m',
        input_series: [{ series: 'evictrank_build_info{instance="a"}', values: '1x19 stale _x20 1x60' }],
        alert_rule_test: [check(29, []), check(30, [{ exp_labels: { severity: 'warning' } }]), check(60, [])],
      },
    ]);
  });

  test('name a cluster that no instance reports, unless all instances are gone', () => {
    const check = (minute: number, clusters: readonly string[]) => ({
      eval_time: `${minute}m`,
      alertname: 'EvictrankClusterAbsent',
      exp_alerts: clusters.map((cluster) => ({ exp_labels: { severity: 'warning', cluster } })),
    });
    testRules(everything, [
      {
        interval: '1m',
        input_series: [
          { series: 'evictrank_build_info{instance="a"}', values: '1x49 stale' },
          { series: 'evictrank_cluster_up{instance="a",cluster="north"}', values: '1x49 stale' },
          { series: 'evictrank_cluster_up{instance="replaced",cluster="north"}', values: '1x5 stale' },
          { series: 'evictrank_cluster_up{instance="b",cluster="south"}', values: '1x19 stale' },
        ],
        alert_rule_test: [check(29, []), check(30, ['south']), check(70, [])],
      },
    ]);
  });

  test('all have cases', () => {
    const known = new Set([
      ...alertCases.map(({ alert }) => alert),
      'EvictrankAbsent',
      'EvictrankClusterAbsent',
    ]);
    expect(known).toEqual(new Set(rules.map(({ alert }) => alert)));
  });

  test('of a team are about its workloads and the nodes they run on', async () => {
    const { stdout } = await run('--namespace', 'payments', '--namespace=web', '--label=team=a=b');
    const negative = 'evictrank_node_eviction_headroom_bytes';
    expect(rulesIn(stdout).map(({ alert }) => alert)).not.toContain('EvictrankAbsent');
    testRules(stdout, [
      {
        interval: '1m',
        input_series: [
          { series: `${negative}{node="n1",signal="memory.available"}`, values: '-1x60' },
          { series: `${negative}{node="n2",signal="memory.available"}`, values: '-1x60' },
          { series: 'evictrank_pod_info{namespace="payments",pod="a",node="n1"}', values: '1x60' },
          { series: 'evictrank_pod_info{namespace="shop",pod="a",node="n2"}', values: '1x60' },
        ],
        alert_rule_test: [
          {
            eval_time: '5m',
            alertname: 'EvictrankNodeUnderMemoryPressure',
            exp_alerts: [{ exp_labels: { severity: 'critical', team: 'a=b', node: 'n1' } }],
          },
        ],
      },
    ]);
  });

  test('the hourly peak comes from the best source of each pod', async () => {
    const { stdout } = await run('--output=recording');
    const usage = 'container_memory_working_set_bytes';
    const [rule] = parse(stdout).groups[0].rules as { record: string }[];
    testRules(stdout, [
      {
        interval: '1m',
        input_series: [
          { series: 'pod_memory_working_set_bytes{namespace="a",pod="1"}', values: '5x30 9 5x30' },
          { series: `${usage}{namespace="a",pod="1",container="",image="",id="x"}`, values: '7x61' },
          { series: `${usage}{namespace="a",pod="2",container="",image="",id="x"}`, values: '7x61' },
          // The containers of a pod peak at different times.
          { series: `${usage}{namespace="a",pod="3",container="x",image="i",id="x"}`, values: '1x29 4x31' },
          { series: `${usage}{namespace="a",pod="3",container="y",image="i",id="y"}`, values: '4x29 2x31' },
        ],
        promql_expr_test: [
          {
            expr: rule?.record,
            eval_time: '1h',
            exp_samples: [9, 7, 6].map((value, i) => ({
              labels: `${rule?.record}{namespace="a",pod="${i + 1}"}`,
              value,
            })),
          },
        ],
      },
    ]);
  });
});

describe('evictrank alerts', () => {
  const placeholder = ['--output=prometheusrule', '--namespace=TEAM', '--namespace=NAMESPACES'];
  test.each([
    ['evictrank.rules.yaml', []],
    ['recording.rules.yaml', ['--output=recording']],
    ['prometheusrule.yaml', ['--output=prometheusrule']],
    ['team-prometheusrule.yaml', placeholder],
  ])('writes alerts/%s (npm run build:alerts)', async (file, args) => {
    const { stdout } = await run(...args);
    expect(readFileSync(`alerts/${file}`, 'utf8')).toBe(stdout);
    if (file.endsWith('.rules.yaml'))
      promtool('check', 'rules', '--lint=all', '--lint-fatal', `alerts/${file}`);
  });

  test('links to the page and the runbook at the given address', async () => {
    const { stdout } = await run('--web.external-url=https://evictrank.example/x/');
    expect(stdout).not.toContain('127.0.0.1');
    for (const { alert, annotations } of rulesIn(stdout)) {
      expect(annotations.runbook_url).toBe(`https://evictrank.example/x/runbook/${alert}`);
      expect(annotations.dashboard_url).toMatch(/^https:\/\/evictrank\.example\/x\/#\//);
    }
  });

  test('tells a person that the links have no address yet', async () => {
    const watched = startSession({ progress: { show() {}, clear() {} } });
    const notes = async (...args: string[]) => (await watched.run('alerts', ...args)).stderr;
    expect(await notes()).toMatch(/lead to http:\/\/127\.0\.0\.1:9896.*--web\.external-url/s);
    expect(await notes('--web.external-url=https://evictrank.example')).toBe('');
    watched.end();
  });

  test.each([
    ['--namespace=a{b}', 'must be the name of a namespace'],
    ['--web.external-url=wiki', 'must be an http or https URL'],
    ['--label=severity=page', 'must be written NAME=VALUE'],
    ['--important-priority=high', 'high must be a 32-bit whole number'],
    ['--output=json', 'Allowed choices are alerts'],
  ])('refuses %s', async (option, message) => {
    expect(await run(option)).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
  });
});

test('the runbook has a section for each alert, and no others', () => {
  const sections = [...readFileSync('alerts/RUNBOOK.md', 'utf8').matchAll(/^## (.+)$/gm)].map(
    ([, name]) => name,
  );
  expect(new Set(sections)).toEqual(new Set(rules.map(({ alert }) => alert)));
});
