import { execFileSync } from 'node:child_process';
import { afterAll, test } from 'vitest';
import { killAlert } from '../../src/alerts/kill-alert.ts';
import { defaultRuleSettings } from '../../src/alerts/rules.ts';
import { startSession } from '../cli/session.ts';

const session = startSession();
afterAll(session.end);

const { alert, expr, description } = killAlert(defaultRuleSettings, 'namespace="shop"');
const MiB = 2 ** 20;

/** Fails unless promtool finds exactly these alerts after 25 minutes. Values are by the minute. */
function expectAlerts(series: Record<string, string>, expected: readonly [object, string][]): void {
  const rules = { groups: [{ name: 'kills', rules: [{ alert, expr, annotations: { description } }] }] };
  const alerts = expected.map(([labels, text]) => ({
    exp_labels: labels,
    exp_annotations: { description: text },
  }));
  const group = {
    interval: '1m',
    input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
    alert_rule_test: [{ eval_time: '25m', alertname: alert, exp_alerts: alerts }],
  };
  const file = session.file('test.json', { rule_files: [session.file('rules.json', rules)], tests: [group] });
  execFileSync('promtool', ['test', 'rules', file], { stdio: 'pipe', encoding: 'utf8' });
}

const api = { namespace: 'shop', workload_kind: 'Deployment', workload: 'api' };
const ofApi = 'namespace="shop",workload_kind="Deployment",workload="api"';
const more = (pod: string) => `\`evictrank evictions shop/${pod}\` shows the evidence and what to do.`;
const noLimit =
  'It has no known memory limit. Without one, the node ran out of memory: request what each pod there uses.';

test.each(['', 'exported_'])('names the last kill and the amount, with the labels %snamespace', (prefix) => {
  const of = (pod: string) => `${prefix}namespace="shop",${prefix}pod="${pod}",${prefix}container="app"`;
  const killedAt = (pod: string, minute: number) => ({
    [`evictrank_pod_info{${ofApi},pod="${pod}"}`]: '1x25',
    [`kube_pod_container_status_restarts_total{${of(pod)}}`]: `0x${minute - 1} 1x9`,
    [`kube_pod_container_status_last_terminated_reason{${of(pod)},reason="OOMKilled"}`]: '1x25',
    [`kube_pod_container_resource_limits{${of(pod)},resource="memory"}`]: `${512 * MiB}x25`,
  });
  expectAlerts(
    {
      ...killedAt('api-1', 17),
      ...killedAt('api-2', 20),
      [`evictrank_workload_memory_recommended_request_bytes{${ofApi}}`]: `${900 * MiB}x25`,
      [`evictrank_workload_memory_limit_to_raise_bytes{${ofApi}}`]: `${512 * MiB}x25`,
    },
    [
      [
        api,
        `The kernel killed a process of Deployment shop/api: container app of pod api-2, at about 1970-01-01 00:20 UTC. It reached its memory limit of 512Mi, or the node ran out of memory. If it was the limit, raise request and limit to 900Mi per pod. ${more('api-2')}`,
      ],
    ],
  );
});

test('has the time of a kill from before evictrank started', () => {
  const of = 'namespace="shop",pod="api-1",container="app"';
  expectAlerts(
    {
      [`evictrank_pod_info{${ofApi},pod="api-1"}`]: '_x23 1x2',
      [`kube_pod_container_status_restarts_total{${of}}`]: '0x16 1x9',
      [`kube_pod_container_status_last_terminated_reason{${of},reason="OOMKilled"}`]: '1x25',
    },
    [
      [
        api,
        `The kernel killed a process of Deployment shop/api: container app of pod api-1, at about 1970-01-01 00:17 UTC. ${noLimit} ${more('api-1')}`,
      ],
    ],
  );
});

const pod = 'namespace="shop",pod="sum-7-x"';
/** A pod without a limit that is first scraped after its kill, and that evictrank never ranked. */
const shortJob = (startSeconds: number) => ({
  [`evictrank_pod_info{${ofApi},pod="api-1"}`]: '1x25',
  [`kube_pod_info{${pod},created_by_kind="Job",created_by_name="sum-7"}`]: '_x22 1x3',
  [`kube_pod_start_time{${pod}}`]: `_x22 ${startSeconds}x3`,
  [`kube_pod_container_status_restarts_total{${pod},container="app"}`]: '_x22 0x3',
  [`kube_pod_container_status_terminated_reason{${pod},container="app",reason="OOMKilled"}`]: '_x22 1x3',
});

test.each([
  ['Job', 'sum-7', {}],
  [
    'CronJob',
    'sum',
    { 'kube_job_owner{namespace="shop",job_name="sum-7",owner_kind="CronJob",owner_name="sum"}': '1x25' },
  ],
])('fires for the short pod of a %s, and advises no limit', (kind, name, owner) =>
  expectAlerts({ ...shortJob(21.5 * 60), ...owner }, [
    [
      { namespace: 'shop', workload_kind: kind, workload: name },
      `The kernel killed a process of ${kind} shop/${name}: container app of pod sum-7-x, at about 1970-01-01 00:22 UTC. ${noLimit} ${more('sum-7-x')}`,
    ],
  ]),
);

test('is silent for an old kill that is scraped for the first time', () => expectAlerts(shortJob(0), []));
