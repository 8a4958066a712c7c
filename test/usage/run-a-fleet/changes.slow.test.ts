import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import packageFile from '../../../package.json' with { type: 'json' };
import { fleetRepository, type Layout } from '../../plan/repository/fleet-repository.ts';
import { environmentWithPrograms, filesIn, missing } from '../../plan/repository/sample-repository.ts';
import { startSession } from '../../show/cli/session.ts';
import { nowMs, seriesOfPod } from '../../sources/revised-cluster.ts';
import { missingBuild } from '../../support/build.ts';
import { startHoldingProxy } from '../../support/holding-proxy.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { startServiceAt } from '../../support/service.ts';
import { startWireBackend } from '../../support/wire-backend.ts';
import { fleetOf, request } from './one-workload.ts';
import { weeklyJob, workflow } from './weekly-job.ts';

/** prod-eu still runs, but has had no pod of the workload for 40 hours. */
function pausedIn(fleet: string, usage: number) {
  const usages = { 'prod-eu': usage, 'prod-us': 200 };
  const isOfPod = ({ labels }: WrittenSeries) => labels.__name__ !== 'kube_node_info';
  return [
    ...fleetOf(fleet, usages, { 'prod-eu': 40 }).filter(isOfPod),
    ...fleetOf(fleet, usages)
      .filter((one) => !isOfPod(one))
      .map((one) => ({ ...one, labels: { ...one.labels, system_uuid: `${one.labels.cluster}` } })),
    ...seriesOfPod({ name: 'other', containers: { app: { request: 100, use: 90 } } }).map((one) => ({
      ...one,
      labels: { ...one.labels, fleet, cluster: 'prod-eu' },
    })),
  ];
}

const store = await remembering(
  await startPrometheusWith([
    ...fleetOf('uneven', { prod: 1400, staging: 200 }),
    ...fleetOf('single', { prod: 200 }),
    ...fleetOf('regions', { 'prod-eu': 500, 'prod-us': 200 }),
    ...fleetOf('busy', { 'prod-eu': 850, 'prod-us': 200 }),
    ...fleetOf('ownerless', { 'prod-eu': 200, 'prod-us': 500 }).filter(
      ({ labels }) => labels.cluster !== 'prod-us' || !('replicaset' in labels),
    ),
    ...fleetOf('hub', { '': 850, edge: 200 }),
    ...fleetOf('night', { dev: 1400, prod: 850 }, { dev: 5 }).map((one) => ({
      ...one,
      labels: { ...one.labels, system_uuid: `${one.labels.cluster}` },
    })),
    ...fleetOf('renamed', { old: 500, new: 200 }, { old: 5 }).map((one) =>
      one.labels.cluster === 'new'
        ? { ...one, timesMs: one.timesMs.slice(-61), values: one.values.slice(-61) }
        : one,
    ),
    ...fleetOf('silent', { 'prod-eu': 850, 'prod-us': 200 }, { 'prod-eu': 5 }),
    ...fleetOf('renamed-early', { old: 600, new: 200 }, { old: 30 }).map((one) =>
      one.labels.cluster === 'new'
        ? { ...one, timesMs: one.timesMs.slice(-361), values: one.values.slice(-361) }
        : one,
    ),
    ...pausedIn('paused', 850),
    ...pausedIn('paused-small', 150),
  ]),
);
const prometheus = await startHoldingProxy(store.url);
afterAll(() => prometheus.stop().then(() => store.stop()));

async function review(selector: string, ...flags: string[]) {
  const session = startSession({ nowMs, environment: await environmentWithPrograms() });
  onTestFinished(() => session.end());
  const source = [`--prometheus.url=${prometheus.url}`, `--prometheus.selector=${selector}`];
  const result = await session.run('review', ...source, '--window.duration=48h', ...flags);
  expect(result.status, result.stderr).toBe(0);
  return result;
}

const repositoryOf = (environments: Layout['environments'], destinations?: Layout['destinations']) =>
  fleetRepository({ tool: 'kustomize', environments, destinations, request, limit: 2 * request });
const own = { prod: 'prod', staging: 'staging' };
const shared = { 'prod-eu': 'prod', 'prod-us': 'prod' };
const memoryIn = (text: string) => Number(/memory: (\d+)Mi/.exec(text)?.[1]);

describe.skipIf(missing)(`review --write${missing}`, () => {
  it('raises one cluster and lowers another, with one text', async () => {
    const { root, requests } = repositoryOf(own, 'names');
    const { stdout } = await review('fleet="uneven"', '--write', root);
    const { prod = 0, staging = 0 } = await requests();
    expect([prod > 1400, staging > 200 && staging < 300]).toEqual([true, true]);
    expect(stdout).toMatch(/^\| overlays\/staging\/\S+ +\| staging +\|$/m);
    expect(stdout).toContain(`| shop/Deployment/api | prod | 1024Mi → ${prod}Mi |`);
    expect(stdout).toContain(`| shop/Deployment/api | staging | 1024Mi → ${staging}Mi |`);
    expect(stdout).toContain('measured in prod and staging.');
  });

  it('gives a shared overlay the highest need, and has a row for each cluster in JSON', async () => {
    const { root, requests } = repositoryOf(shared, 'names');
    const { stdout } = await review('fleet="regions"', '--write', root, '-o', 'json');
    const { 'prod-eu': amount = 0 } = await requests();
    expect(amount > 500 && amount < 700).toBe(true);
    expect(JSON.parse(stdout).workloads).toMatchObject([
      { cluster: 'prod-eu', status: 'proven' },
      { cluster: 'prod-us', status: 'proven' },
    ]);
  });

  it('prints a setting to check, and lowers the overlay of the selected cluster only with that', async () => {
    const { root, requests } = repositoryOf({ 'prod-eu': 'production-eu', 'prod-us': 'production-us' });
    const selected = ['--cluster=prod-us', '--write', join(root, 'overlays/production-us')];
    const held = await review('fleet="busy"', ...selected);
    expect(held.stdout).toMatch(/^# 1 memory change could not be written\n/);
    for (const text of [held.stdout, held.stderr])
      expect(text).toContain('review.environment:\n  - name: production-eu\n    clusters: [prod-eu]\n');
    expect(held.stdout).toMatch(/but prod-eu may deploy the same file, .* peak of 850Mi/);
    await review(
      'fleet="busy"',
      ...selected,
      '--review.environment={name: production-eu, clusters: [prod-eu]}',
    );
    const after = await requests();
    expect(after['prod-eu']).toBe(request);
    expect(after['prod-us']).toBeLessThan(300);
  });

  it('leaves no change to a person while it waits for the setting', async () => {
    const { root } = repositoryOf({ 'prod-eu': 'production', 'prod-us': 'production', dev: 'dev' });
    const { stderr } = await review('fleet="regions"', '--write', root);
    expect(stderr).toContain('No file changes. Waiting for review.environment: 2.');
    expect(stderr).not.toContain('by hand');
  });

  it('names what is wrong in the setting, and lowers nothing for a listed cluster without series', async () => {
    const { root, requests } = repositoryOf(shared);
    const entries = [
      '{name: prod, clusters: [prod-eu, prod-us, prod-ap]}',
      '{name: qa, clusters: [prod-eu]}',
    ];
    const flags = entries.map((entry) => `--review.environment=${entry}`);
    const { stderr } = await review('fleet="regions"', '--write', root, ...flags);
    expect(stderr).toContain('lists the cluster prod-ap, which has no workloads in this store');
    expect(stderr).toContain('has the name qa, but no overlay');
    expect(await requests()).toMatchObject({ 'prod-eu': request });
  });

  it('lowers nothing for a listed cluster without series if one cluster is selected', async () => {
    const { root, requests } = repositoryOf(shared);
    const flag = '--review.environment={name: prod, clusters: [prod-eu, prod-us, prod-ap]}';
    const { stderr } = await review('fleet="regions"', '--write', root, '--cluster=prod-eu', flag);
    expect(stderr).toContain('lists the cluster prod-ap, which has no workloads in this store');
    expect(stderr).not.toContain('lists the cluster prod-us');
    expect(await requests()).toMatchObject({ 'prod-eu': request });
  });

  it('keeps the request of a cluster that lacks the owners of ReplicaSets', async () => {
    const { root, requests } = repositoryOf(shared);
    const { stderr } = await review('fleet="ownerless"', '--write', root);
    expect(await requests()).toMatchObject({ 'prod-us': request });
    expect(stderr).toContain('but prod-us may deploy the same file, and keeps 1024Mi');
    expect((await review('fleet="ownerless"', '--patch')).stdout).not.toContain('kind: Deployment');
  });

  it.each(['cluster="prod-us"', 'cluster=~".*-us"'])(
    'looks beyond %s before it lowers a shared overlay',
    async (matcher) => {
      const { root } = repositoryOf(shared);
      const before = filesIn(root);
      const { stderr } = await review(`fleet="busy",${matcher}`, '--write', join(root, 'overlays/prod'));
      expect(filesIn(root)).toEqual(before);
      expect(stderr).toMatch(/Kept for another cluster:\n.* in prod-us, but prod-eu .* peak of 850Mi/);
    },
  );

  it("writes nothing into another cluster's overlay", async () => {
    const { root } = repositoryOf(own, 'names');
    const before = filesIn(root);
    const { stderr } = await review(
      'fleet="uneven"',
      '--cluster=staging',
      '--write',
      join(root, 'overlays/prod'),
    );
    expect(filesIn(root)).toEqual(before);
    expect(stderr).toContain('is for another cluster');
  });

  it('--patch-dir takes a folder with the name of the cluster as its own', async () => {
    const { root } = repositoryOf({});
    const patchesIn = async (folder: string) => {
      await review('fleet="busy"', '--cluster=prod-us', '--patch-dir', join(root, folder));
      return memoryIn(Object.values(filesIn(join(root, folder))).join());
    };
    expect(await patchesIn('prod-us/memory')).toBeLessThan(300);
    expect(await patchesIn('prod/memory')).toBeNaN();
    const cwd = vi.spyOn(process, 'cwd').mockReturnValue(join(root, 'prod-us'));
    onTestFinished(() => cwd.mockRestore());
    expect(await patchesIn('prod-us/shared')).toBeNaN();
  });
});

describe.skipIf(missing || missingBuild())(`the weekly job of the guide${missing || missingBuild()}`, () => {
  const jobOf = async (root: string, fleet: string) =>
    await weeklyJob(root, {
      EVICTRANK_PROMETHEUS_URL: prometheus.url,
      FLAGS: `--prometheus.selector=fleet="${fleet}" --window.duration=48h --at=${new Date(nowMs).toISOString()}`,
    });

  it('updates one pull request, and opens no other after the merge', async () => {
    const job = await jobOf(repositoryOf(shared).root, 'regions');
    expect(await job.run()).toEqual(['pr create']);
    expect(await job.run()).toEqual(['pr edit']);
    expect(job.text('pr')).toMatch(/\| base\/api.yaml +\| prod-eu and prod-us +\|/);
    job.merge();
    expect(await job.run()).toEqual(['pr close']);
    expect(await job.run()).toEqual([]);
  });

  it('fails and keeps its pull request if the earlier weeks cannot be read', async () => {
    const job = await jobOf(repositoryOf(shared).root, 'regions');
    expect(await job.run()).toEqual(['pr create']);
    prometheus.refuse(422, ({ startMs }) => startMs < nowMs - 10 * 86_400_000);
    onTestFinished(() => prometheus.release());
    await expect(job.run()).rejects.toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/no file was edited.* earlier weeks/s),
    });
    expect(job.text('calls')).toBe('');
  });

  it('can be started by hand, and installs the Node.js that the build needs', () => {
    const { steps } = workflow.jobs.review;
    const beforeBuild = steps.slice(
      0,
      steps.findIndex(({ run }) => run?.includes('npm ci')),
    );
    const setup = beforeBuild.find(({ uses }) => uses?.startsWith('actions/setup-node@'));
    expect(`>=${setup?.with?.['node-version']}.0.0`).toBe(packageFile.engines.node);
    expect(workflow.on).toHaveProperty('workflow_dispatch');
  });

  it('keeps one issue open until the proposed setting is committed', async () => {
    const job = await jobOf(
      repositoryOf({ 'prod-eu': 'production', 'prod-us': 'production', dev: 'dev' }).root,
      'regions',
    );
    expect(await job.run()).toEqual(['issue create']);
    expect(await job.run()).toEqual(['issue edit']);
    job.commit('evictrank.yaml', /```yaml\n(.*?)```/s.exec(job.text('issue'))?.[1] ?? '');
    expect(await job.run()).toEqual(['pr create', 'issue close']);
  });
});

describe.skipIf(missing)(`review --patch${missing}`, () => {
  it.each([[], ['--cluster=prod-us']])(
    'withholds a cut that another cluster cannot take, with the flags %j',
    async (...flags) => {
      const { stdout } = await review('fleet="busy"', '--patch', ...flags);
      expect(memoryIn(stdout)).toBeNaN();
      expect(stdout).toMatch(/but prod-eu .* peak of 850Mi/);
    },
  );

  it.each([
    ['', 0],
    [',cluster="prod"', 1],
  ])(
    'in a store with one cluster, and with the matcher "%s", looks for others %i times',
    async (matcher, times) => {
      prometheus.forget();
      const { stdout } = await review(`fleet="single"${matcher}`, '--patch');
      expect(memoryIn(stdout)).toBeLessThan(300);
      const searches = prometheus.queries.filter(({ query }) =>
        /container_memory.*cluster(!~|=~)/.test(query),
      );
      // A search asks once for the slots that have ended, and once for the running one.
      expect(searches.map(({ query }) => query.includes('[6h]')).sort()).toEqual(times ? [false, true] : []);
    },
  );

  it('looks at a cluster whose series have no cluster label', async () => {
    const { stdout } = await review('fleet="hub"', '--cluster=edge', '--patch');
    expect(memoryIn(stdout)).toBeNaN();
    expect(stdout).toMatch(/but \(unnamed\) .* peak of 850Mi/);
  });

  it('does not give the peak of a cluster that is off to the only one that runs', async () => {
    const { stdout } = await review('fleet="night"', '-o', 'json');
    const { workloads } = JSON.parse(stdout);
    expect(workloads).toContainEqual(expect.objectContaining({ cluster: 'prod', peakBytes: 850 * 2 ** 20 }));
  });

  it('keeps the history of a cluster that was renamed', async () => {
    expect((await review('fleet="renamed"', '--patch')).stdout).toContain('peaked at 500Mi');
  });

  it('covers the peak before a rename even if the search for earlier names fails', async () => {
    const { url } = await startWireBackend(async (question, response) => {
      const body = new URLSearchParams(await readText(question));
      if (body.get('query')?.includes('* time())[')) return void response.writeHead(504).end();
      const answer = await fetch(store.url + question.url, { method: 'POST', body });
      response.writeHead(answer.status, { 'content-type': 'application/json' }).end(await answer.text());
    });
    const { stdout, stderr } = await review('fleet="renamed-early"', `--prometheus.url=${url}`, '-o', 'json');
    expect(stderr).toContain('lacks its earlier hours');
    const [api] = JSON.parse(stdout).workloads;
    expect(api.plannedRequestBytes, stdout).toBeGreaterThan(600 * 2 ** 20);
  });

  it.each([[[]], [['--cluster=prod-us']]])(
    'lowers nothing below what a running cluster used before the window, with %j',
    async (flags) => {
      const patchOf = async (selector: string) =>
        (await review(selector, ...flags, '--window.duration=30h', '--patch')).stdout;
      const held = await patchOf('fleet="paused"');
      expect(memoryIn(held)).toBeNaN();
      expect(held).toContain('it needed 850Mi in prod-eu, which may run it again');
      expect(memoryIn((await review('fleet="paused"', ...flags, '--patch')).stdout)).toBeNaN();
      expect(memoryIn(await patchOf('fleet="paused-small"'))).toBeLessThan(300);
      expect(memoryIn(await patchOf('fleet="paused",cluster!="prod-eu"'))).toBeLessThan(300);
    },
  );

  it('lowers nothing that ran in a cluster whose series stopped, until the selector excludes that', async () => {
    const { stdout } = await review('fleet="silent",cluster="prod-us"', '--patch');
    expect(memoryIn(stdout)).toBeNaN();
    expect(stdout).toContain('it also ran in prod-eu, where its need is unknown');
    const excluded = await review('fleet="silent",cluster="prod-us",cluster!="prod-eu"', '--patch');
    expect(memoryIn(excluded.stdout)).toBeLessThan(300);
  });
});

it('advises the Kubernetes API for unchecked facts only in a review of one cluster', async () => {
  const lineOf = async (...flags: string[]) =>
    /^Not checked: .*/m.exec((await review('fleet="uneven"', ...flags)).stdout)?.[0];
  expect(await lineOf()).toContain('See evictrank check');
  expect(await lineOf('--cluster=prod')).toMatch(/Add --kubernetes\.pod-specs\.$/);
});

describe('the download of patches', () => {
  async function download(selector: string, query: string) {
    const flags = [`--prometheus.selector=${selector}`, '--labels.cluster=cluster', '--window.duration=48h'];
    const service = await startServiceAt(nowMs, prometheus.url, flags);
    onTestFinished(() => service.stop());
    const get = () => service.get(`/api/v1/workloads?format=patch${query}`);
    await expect.poll(async () => (await get()).status, { timeout: 60_000, interval: 500 }).toBe(200);
    return (await get()).body;
  }

  it('has the highest need for one chosen cluster', async () => {
    const text = await download('fleet="regions"', '&cluster=prod-us');
    expect(memoryIn(text)).toBeGreaterThan(500);
    expect(text).toContain('Measured in prod-eu and prod-us.');
  });

  it('lowers no workload that also runs outside the shard', async () => {
    const text = await download('fleet="regions",cluster!="prod-eu"', '');
    expect(memoryIn(text)).toBeNaN();
    expect(text).toContain('it also ran in prod-eu');
  });
});
