/** A job gets the same answer at any hour, in each view that `same-answer.slow.test.ts` asks about requests and kills. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { workloadTableTitle } from '../../dashboards/source/workload-tables.ts';
import { dayMs, mi } from '../../demo/cluster/units.ts';
import { sendJson, startWireServer } from '../base/prometheus/wire-server.ts';
import { type SessionResult, startSession } from '../show/cli/session.ts';
import { startHoldingProxy } from '../support/holding-proxy.ts';
import { fixedMoment } from '../support/moment.ts';
import type { ReviewJson } from '../support/review.ts';
import { throughKubectl, unwrapped } from './answers/reading.ts';
import { stepInView } from './answers/request-readers.ts';
import { openViews, type SmallStore, startSmallStore, type Views } from './answers/views.ts';
import { killsIn } from './answers/week-readers.ts';
import { startApiServer } from './small/kubelets.ts';
import { buildTwinsCluster, followedJob, twinJobs } from './small/twins.ts';

const nowMs = fixedMoment() + 2_000;
let store: SmallStore;
let views: Views;

beforeAll(async () => {
  store = await startSmallStore(buildTwinsCluster(fixedMoment()));
  views = await openViews(store, nowMs);
});
afterAll(() => store?.stop());

const rowOf = (name: string, review = views.review): ReviewJson['workloads'][number] | undefined =>
  review.workloads.find(({ workload }) => workload === name);

describe('both twins get the same answer', () => {
  const { preview: _onlyOfServices, ...ofRequests } = stepInView;
  const readers = {
    ...ofRequests,
    screenThroughKubectl: throughKubectl(stepInView.screen),
    listOfKills: killsIn.list,
    killsOnScreen: killsIn.screen,
    killsInApi: killsIn.api,
  };

  test.each(Object.entries(readers))('in %s', async (view, read) => {
    const answers = await read(views);
    // This table shows what `--limits` would do, and that flag lowers a limit only during a run.
    const jobs = Object.keys(twinJobs).filter((job) => view !== 'reviewTable' || job !== 'guaranteed');
    const of = (twin: string): unknown[] => jobs.map((job) => answers[`jobs/${job}-${twin}`]);
    expect(of('resting')).toEqual(of('busy'));
    expect(of('resting').filter((answer) => answer !== undefined)).not.toEqual([]);
  });

  test.each([
    ['small', { status: 'ready', plannedRequestBytes: mi(2432), plannedChangeBytes: mi(1632) }],
    ['oversized', { status: 'ready', plannedRequestBytes: mi(1088), plannedChangeBytes: -mi(5056) }],
    ['killed', { status: 'needs_decision', plannedRequestBytes: mi(1024) }],
    ['guaranteed', { status: 'needs_decision', plannedRequestBytes: null }],
    ['young', { status: null }],
  ])('in the plan of the %s job', (job, planned) => {
    expect([rowOf(`${job}-busy`), rowOf(`${job}-resting`)]).toMatchObject([planned, planned]);
  });

  test("in Grafana's status", async () => {
    const rows = await views.table({ file: 'workloads.json', title: workloadTableTitle });
    const of = (twin: string): unknown[] =>
      Object.keys(twinJobs).map((job) => rows.find((row) => row.Workload === `${job}-${twin}`)?.Status);
    expect(of('resting')).toEqual(of('busy'));
    expect(of('resting').slice(0, 2)).toEqual(['Raise', 'Lower']);
  });
});

test('a job that may be Guaranteed is not made Burstable', async () => {
  expect(await views.screen('review --patch --keep-limits')).not.toContain('name: guaranteed');
});

test('a limit is lowered only during a run, which can show its high-water mark', async () => {
  const patches = await views.screen('review --patch --limits');
  expect(patches).toContain('name: guaranteed-busy');
  expect(patches).not.toContain('name: guaranteed-resting');
  expect(patches).toContain('guaranteed-resting stays: no running pod started in the window');
});

test('totals count every patch, and the memory of jobs has no price', async () => {
  const { plan, workloads } = views.review;
  const changes = workloads.map(({ plannedChangeBytes }) => Number(plannedChangeBytes));
  expect(plan).toMatchObject({
    patched: 6,
    freedBytes: 2 * mi(5056),
    addedBytes: changes.reduce((sum, bytes) => sum + Math.max(0, bytes), 0),
  });
  const screen = await views.screen('review -n jobs --price-per-gib=4EUR');
  expect(screen).toMatch(/^Lower\n +jobs\/oversized-busy .*\n +jobs\/oversized-resting /m);
  expect(screen).not.toContain('EUR');
});

test('an oversized job with too few runs is named with that reason', async () => {
  const screen = await views.screen('review');
  for (const twin of ['busy', 'resting'])
    expect(unwrapped(screen)).toMatch(
      new RegExp(
        `young-${twin} peaked at 750Mi of its 6Gi, but it ran on only 3 days, and a lower request needs 4`,
      ),
    );
  expect(await views.screen('jobs/young-resting')).toMatch(/a lower request needs .* runs on 4\s+days/);
});

test('neither twin gets advice if the backend warns about its answers', async () => {
  const proxy = await startWireServer((response, { path = '', form }) => {
    const isOfPresentPods = /^(?!.*_over_time).*kube_pod_info/s.test(form.get('query') ?? '');
    const warnings = isOfPresentPods ? ['zone b is left out'] : [];
    fetch(store.url + path, { method: 'POST', body: form })
      .then(async (answer) => sendJson(response, { ...((await answer.json()) as object), warnings }))
      .catch(() => response.destroy());
  });
  const session = startSession({ nowMs, columns: 240 });
  onTestFinished(session.end);
  const run = async (...args: readonly string[]): Promise<string> =>
    (await session.run(...args, `--prometheus.url=${proxy.url}`)).stdout;
  const review: ReviewJson = JSON.parse(await run('review', '-o', 'json'));
  for (const name of ['oversized-busy', 'oversized-resting'])
    expect(rowOf(name, review)).toMatchObject({ recommendedRequestBytes: null, plannedRequestBytes: null });
  expect(unwrapped(await run('jobs/oversized-resting'))).toContain('its series are incomplete');
});

test("a resting job's last kill is searched in its namespace, whatever its runs are named", async () => {
  const proxy = await startHoldingProxy(store.url);
  onTestFinished(() => proxy.stop());
  const session = startSession({ nowMs, columns: 240 });
  onTestFinished(session.end);
  const { stdout } = await session.run('jobs/killed-resting', `--prometheus.url=${proxy.url}`);
  expect(stdout).toMatch(/It has no pod now.*OOM-KILLED: jobs\/killed-resting, container app, 2 times/s);
  const ofAnyName = proxy.queries
    .map(({ query }) => query)
    .filter((query) => /_reason\{.*\[\d{5,}s/.test(query) && !query.includes('killed-resting'));
  // One query is for evictions, and one for kills.
  expect(ofAnyName).toEqual(Array(2).fill(expect.stringContaining('namespace="jobs"')));
});

function cronJob(name: string, request: string) {
  const resources = { requests: { memory: request }, limits: { memory: '4096Mi' } };
  const template = { spec: { containers: [{ name: 'app', image: 'app:1', resources }] } };
  const spec = { schedule: '0 2 * * *', jobTemplate: { spec: { template } } };
  return { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { namespace: 'jobs', name }, spec };
}

describe('the advice for a resting job is followed', () => {
  /** Reviews the job before its last run, and returns the outcome of `--write` with the request in the manifest afterwards. */
  async function write(request: string): Promise<{ status: string; request: string | undefined }> {
    const session = startSession({ nowMs: nowMs - dayMs, environment: { PATH: process.env.PATH ?? '' } });
    onTestFinished(session.end);
    const file = session.file('job.yaml', stringify(cronJob('followed', request)));
    const folder = dirname(file);
    const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
    for (const args of [['init'], ['add', '.'], [...identity, 'commit', '-m', 'Add a job']])
      execFileSync('git', args, { cwd: folder, stdio: 'pipe' });
    const flags = ['--write', folder, '-o', 'json', `--prometheus.url=${store.url}`];
    const { stdout } = await session.run('review', 'jobs/followed', ...flags);
    const [{ status }] = JSON.parse(stdout).workloads;
    return { status, request: /requests:\s+memory: (\S+)/.exec(readFileSync(file, 'utf8'))?.[1] };
  }

  test('--write edits its manifest, and after the next run nothing is left to do', async () => {
    expect(await write('800Mi')).toEqual({ status: 'proven', request: `${followedJob.lastRequest}Mi` });
    expect(rowOf('followed')).toMatchObject({
      replicas: 0,
      requestBytes: mi(followedJob.lastRequest),
      status: null,
    });
  });

  test('--write leaves a manifest alone that already has another request', async () => {
    expect(await write('4Gi')).toEqual({ status: 'left', request: '4Gi' });
  });
});

/** Runs commands through kubectl, with this request in the job's template. */
function withTemplateOf(
  name: string,
): (request: string, ...args: readonly string[]) => Promise<SessionResult> {
  return async (request, ...args) => {
    const files = startSession();
    onTestFinished(files.end);
    const cluster = { ...store.cluster, cronJobs: [cronJob(name, request)] };
    const environment = await startApiServer(cluster, { nowMs, prometheusUrl: store.url, session: files });
    const session = startSession({ nowMs, environment, columns: 240 });
    onTestFinished(session.end);
    return session.run(...args);
  };
}

test.each(['small-busy', 'small-resting'])(
  'a changed template of %s keeps the nodes of its pool',
  async (name) => {
    const poolWith = async (request: string): Promise<unknown> =>
      JSON.parse((await withTemplateOf(name)(request, 'review', '-o', 'json')).stdout).capacity[0].pools[0];
    expect(await poolWith('800Mi')).toMatchObject({ removableNodes: [expect.anything()] });
    expect(await poolWith('4Gi')).toMatchObject({
      removableNodes: [],
      removalLimit: { kind: 'changed_template' },
    });
  },
);

test.each(['small-busy', 'small-resting'])('%s gets no patch if its template has changed', async (name) => {
  const run = withTemplateOf(name);
  expect((await run('800Mi', 'review', name, '--patch')).stdout).toContain('memory: 2432Mi');
  const { stdout: patch } = await run('4Gi', 'review', name, '--patch');
  expect(patch).toContain('already has other amounts');
  expect(patch).not.toContain('memory:');
  const { stdout: screen } = await run('4Gi', `jobs/${name}`);
  expect(unwrapped(screen)).toContain('its template already has other amounts');
  expect(screen).not.toContain('2432Mi');
});
