/** Two replicas of the service, a Prometheus with the rules, and an Alertmanager that is set up as the guide says. */

import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { findFreePort } from '../../../demo/loopback.ts';
import { compareText } from '../../../src/base/foundation/text.ts';
import type { TeamPreview } from '../../../src/show/alerts/preview.ts';
import { belowRequestAlert, overRequestAlert } from '../../../src/show/alerts/workload-alerts.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import type { TestService } from '../../support/service.ts';
import { startTestService } from '../../support/service.ts';
import { startSession } from '../cli/session.ts';
import { startDocumentedRoute } from './documented-route.ts';
import { hostileTeam, teamFlags, teamsCluster } from './teams-cluster.ts';

const [over, below] = [overRequestAlert, belowRequestAlert];
const guide = [...readFileSync('docs/ratio-alerts.md', 'utf8').matchAll(/```yaml\n([^`]+)```/g)].map(
  ([, text = '']) => parse(text),
);
const session = startSession({ nowMs: Date.now() });
const flags = Object.entries(teamFlags).map(([name, value]) => `--${name}=${value}`);

const alertmanager = await startDocumentedRoute();
/** A team's message lists all its alerts, so it names the earlier ones again. */
const delivered = (): string[] => [
  ...new Set(
    alertmanager.messages.flatMap(({ receiver, alerts }) =>
      alerts.map(({ status, labels }) => [`/${receiver}`, status, labels.workload, labels.team].join()),
    ),
  ),
];
const ports = [await findFreePort(), await findFreePort()];
// Prometheus 3 refuses samples that are more than ten minutes ahead, and the last ones are repeated for 4.5 minutes.
const prometheus = await startPrometheusWith(teamsCluster(Date.now() + 5 * 60_000), {
  ruleFiles: [session.file('rules.json', { groups: [] })],
  alertmanagers: [alertmanager.address],
  scrapeTargets: Object.fromEntries(ports.map((port) => [`evictrank-${port}`, `127.0.0.1:${port}`])),
  intervalSeconds: 1,
  flags: ['--rules.alert.resend-delay=5s'],
});
const ask = (query: string) => prometheus.query(query, Date.now());
const patience = { timeout: 90_000, interval: 500 };

let replicas: TestService[] = [];
const stopReplicas = () => Promise.all(replicas.map((one) => one.stop()));
async function startReplicas(): Promise<void> {
  replicas = await Promise.all(
    ports.map((port, i) =>
      startTestService(prometheus.url, {
        port,
        flags: [...flags, '--refresh.interval=5s', `--metrics.compact=${i > 0}`],
      }),
    ),
  );
  const ready =
    'evictrank_workload_advised_request_bytes{workload="idle"} and on (instance) evictrank_workload_excess_time_ratio';
  await expect.poll(() => ask(ready), patience).toHaveLength(2);
}

afterAll(async () => {
  await Promise.all([stopReplicas(), prometheus.stop(), alertmanager.stop()]);
  session.end();
});

/** Loads the rules about workloads for each list of flags, with a shorter wait. */
async function loadRules(cases: readonly (readonly string[])[], wait: string): Promise<void> {
  const groups = [];
  for (const [i, own] of cases.entries()) {
    const { stdout, stderr } = await session.run(
      'alerts',
      ...own,
      `--label=case=${wait}-${i}`,
      ...[over, below].map((alert) => `--set=${alert}.for=${wait}`),
    );
    expect(stderr).toBe('');
    for (const { name, rules } of parse(stdout).groups)
      if (name.includes('workloads')) groups.push({ name: `${name}-${wait}-${i}`, rules });
  }
  session.file('rules.json', { groups });
  process.kill(prometheus.pid, 'SIGHUP');
}

it('delivers each alert once to its team, with two replicas and across a restart', async () => {
  await startReplicas();
  const values = session.file(
    'values.json',
    guide.find((one) => one.teamLabel),
  );
  await loadRules([[`--values=${values}`]], '10s');
  const expected = [
    '/data,firing,etl,data',
    '/platform,firing,engine-c93a7d1e,',
    '/platform,firing,urgent,',
    '/shop,firing,api-gateway,shop',
    '/web,firing,front,web',
    '/web,firing,idle,web',
  ];
  await expect.poll(() => delivered().toSorted(compareText), patience).toEqual(expected);
  const sent = alertmanager.messages.length;
  await stopReplicas();
  await expect.poll(() => ask('evictrank_workload_team_info'), patience).toEqual([]);
  await startReplicas();
  await sleep(13_000);
  expect(alertmanager.messages).toHaveLength(sent);
}, 300_000);

const settingsOf = (prefix: string) =>
  fc.subarray(
    [
      ...[
        'ratio=1.3',
        'share=0.01',
        'timeOver=0.1',
        'priority=2000',
        'exposedOnly=true',
        'severity=page',
        'ratio=2',
        'share=0.7',
        'enabled=false',
      ].map((one) => `${over}.${one}`),
      ...['ratio=0.1', 'unused=3.5Gi', 'unusedPerPod=512Mi'].map((one) => `${below}.${one}`),
    ].map((one) => `--set=${prefix}${one}`),
    { maxLength: 4 },
  );

it('fires what the preview lists, for generated settings', async () => {
  const teams = fc.constantFrom(
    ['--team-label=team'],
    ['--team-label=team', '--team=data=mi.*'],
    ['--team=data=shop,lab'],
    ['--team=data=s.*', '--team=all=.*'],
  );
  const generated = fc.tuple(
    teams,
    settingsOf(''),
    settingsOf('data.'),
    fc.subarray(['--exclude-namespace=web-eu', '--label=team=sre']),
  );
  const cases = [
    ['--team-label=team'],
    [`--set=${over}.timeOver=0.25`],
    [`--set=${over}.exposedOnly=true`],
    ...(await fc.sample(generated, { seed: 6, numRuns: 20 })).map((parts) => parts.flat()),
  ];
  const previewed: string[] = [];
  const reasons = new Set<string>();
  for (const [i, own] of cases.entries()) {
    const { stdout } = await session.run(
      'alerts',
      '--preview',
      '-o',
      'json',
      `--prometheus.url=${prometheus.url}`,
      ...flags.slice(0, 2),
      ...own,
    );
    for (const { team, alerts } of JSON.parse(stdout).teams as TeamPreview[]) {
      // The rules were only just loaded, so they hold nothing from the past.
      previewed.push(
        ...alerts
          .filter(({ dependsOn }) => dependsOn !== 'hold')
          .map((one) => [`0s-${i}`, one.alert, one.workload, one.severity, team].join()),
      );
      for (const { reason } of alerts) reasons.add(reason);
    }
  }
  expect(reasons).toEqual(new Set(['time', 'hours', 'priority', 'no_request', 'unused']));
  await loadRules(cases, '0s');
  const fired = async () =>
    (await ask('ALERTS{case=~"0s.+"}'))
      .map(({ labels: one }) => [one.case, one.alertname, one.workload, one.severity, one.team].join())
      .sort(compareText);
  await expect.poll(fired, patience).toEqual(previewed.sort(compareText));
  await expect.poll(delivered, patience).toContain(`/platform,firing,front,${hostileTeam}`);
}, 300_000);

it('lists and patches the workloads of one team', async () => {
  const [service] = replicas;
  expect(await service?.json('/api/v1/workloads?team=data')).toMatchObject({
    workloads: [{ workload: 'etl', team: 'data' }],
  });
  const patch = await service?.get('/api/v1/workloads?team=data&format=patch');
  expect(patch?.body).toContain('etl');
  expect(patch?.body).not.toContain('api-gateway');
});

it('check prints the allow list, and notes a label that is missing', async () => {
  const { stdout } = await session.run('check', '--team-label=owner', `--prometheus.url=${prometheus.url}`);
  expect(stdout).toContain('no pod or namespace with the label owner');
  expect(stdout).toMatch(
    /nodes=\[karpenter.+pods=\[owner,evictrank\/ratio-alerts.+namespaces=\[owner,evictrank\/ratio-alerts,team/s,
  );
});
