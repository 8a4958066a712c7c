// cspell:ignore plnv
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { alertsOf, defaultRuleSettings } from '../../../src/show/alerts/rules.ts';
import type { KillList } from '../../../src/show/answers/incidents/kills.ts';
import { serveAt, storeServed } from '../../show/alerts/served.ts';
import { startSession } from '../../show/cli/session.ts';
import type { TestPrometheus } from '../../support/prometheus.ts';
import { startRecordedPrometheus } from './recorded-prometheus.ts';

const recorded = (file: string) => new URL(`recorded-kills/${file}`, import.meta.url);
const session = startSession({ nowMs: Date.parse('2026-12-25T21:57:31Z'), columns: 400 });
const later = startSession({ nowMs: Date.parse('2026-12-27T03:00:07Z') });

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await startRecordedPrometheus(recorded('series.openmetrics.gz'));
});
afterAll(async () => {
  session.end();
  later.end();
  await prometheus?.stop();
});

const source = () => `--prometheus.url=${prometheus.url}`;
const run = (...words: string[]) => session.run(...words, source());
const podsOf = (node: string) =>
  session.file('pods.json', gunzipSync(readFileSync(recorded(`${node}-pods.json.gz`))).toString());
const short = ({ kills }: KillList) =>
  kills.map(({ node, pod, cause }) => `${node} ${pod.split('-')[0]} ${cause}`).sort();

it.each([
  ['at once', session],
  ['a day later', later],
])('lists each kill once %s, Jobs included, and states no cause without evidence', async (_, when) => {
  const { stdout, stderr } = await when.run('evictions', '--kills', '-o', 'json', source());
  expect(short(JSON.parse(stdout))).toEqual([
    // Its node shows no sign, and the recording has no limits of cgroups.
    ...Array(2).fill('k3s api unknown'),
    ...Array(2).fill('limit import unknown'),
    ...Array(2).fill('limit once unknown'),
    ...Array(2).fill('spike api node'),
  ]);
  expect(stderr).toContain('dmesg');
});

it('dates a kill by the first scrape that shows it', async () => {
  const { stdout } = await run('evictions', '--kills', 'limit/import-4plnv', '-o', 'json');
  expect(JSON.parse(stdout).kills).toMatchObject([
    {
      container: 'main',
      workload: { kind: 'Job' },
      time: '2026-12-25T21:51:30.000Z',
      limitBytes: 100 * 2 ** 20,
    },
  ]);
});

it('does not advise a higher limit for a container without one', async () => {
  const { stdout, status } = await run('evictions', 'spike/api');
  expect(stdout).toMatch(/^OOM-KILLED: spike\/api-\S+, container main, 2 times, last at 2026-12-25 21:5/);
  expect(stdout).toContain(
    'The node ran out of memory: the container has no limit that it could have reached.',
  );
  expect(stdout).toMatch(/^do +Request 512Mi per pod/m);
  expect(stdout).not.toMatch(/raise the limit/i);
  expect(status).toBe(1);
});

it.each(['evictions', 'pod'])('%s names both causes for the pod of a Job', async (command) => {
  const { stdout, status } = await run(command, 'limit/import-4plnv');
  expect(stdout).toContain('It reached its memory limit of 100Mi, or the node ran out of memory.');
  expect(status).toBe(0);
});

it('pod says the same about a container that runs again', async () => {
  const { stdout } = await run('pod', 'spike/deploy/api', '--window.duration=1h');
  expect(stdout.replaceAll('\n', ' ')).toMatch(
    /OOM-killed \d min ago\. The node ran out of memory:\s+the\s+container\s+has\s+no\s+limit/,
  );
});

it('alerts for each workload, the Job included', async () => {
  await storeServed(prometheus.url, await serveAt(prometheus.url, [Date.parse('2026-12-25T21:57:31Z')]));
  const query = alertsOf(defaultRuleSettings).find(({ alert }) => alert.endsWith('OomKilled'))?.expr ?? '';
  const body = new URLSearchParams({ query, time: '2026-12-25T21:57:31Z' });
  const response = await fetch(`${prometheus.url}/api/v1/query`, { method: 'POST', body });
  const { data } = (await response.json()) as { data: { result: { metric: Record<string, string> }[] } };
  expect(
    data.result
      .map(({ metric }) => `${metric.namespace}/${metric.workload}`)
      .sort((a, b) => a.localeCompare(b)),
  ).toEqual(['k3s/api', 'limit/import', 'limit/once', 'spike/api']);
});

it('points from the evictions to the kills', async () => {
  expect((await run('evictions', '-n', 'limit')).stdout).toContain('Add --kills for 4 OOM kills.');
  const { stdout, stderr } = await run('evictions', '-n', 'limit', '--verbose');
  expect(stdout).toBe('No evictions found in this period.\n');
  expect(stderr).toMatch(/4 OOM kills, of limit\/import and limit\/once\. To list them, add\s+--kills/);
});

it.each([
  ['k3s', ['k3s api node']],
  ['limit', ['limit import unknown', 'limit import unknown', 'limit once unknown']],
])('finds the same causes in the pods of %s', async (node, expected) => {
  const { stdout, stderr } = await session.run('evictions', '--kills', '--pods', podsOf(node), '-o', 'json');
  expect(short(JSON.parse(stdout))).toEqual(expected);
  expect(stderr).toContain('only the last OOM kill of each container');
});

it('takes a SystemOOM event as evidence only for the kill at its time', async () => {
  const event = {
    kind: 'Event',
    involvedObject: { kind: 'Node', name: 'limit' },
    reason: 'SystemOOM',
    lastTimestamp: '2026-12-25T21:51:04Z',
  };
  const files = [
    '--pods',
    podsOf('limit'),
    '--events',
    session.file('events.json', { kind: 'List', items: [event] }),
  ];
  const { kills }: KillList = JSON.parse(
    (await session.run('evictions', '--kills', ...files, '-o', 'json')).stdout,
  );
  expect(kills.filter(({ cause }) => cause === 'node').map(({ pod }) => pod)).toEqual(['import-4plnv']);
});
