/** Wherever the cut of `prod-us` can be copied, it names `prod-eu`, which has the same amounts and uses more. */
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { fleetRepository } from '../../plan/repository/fleet-repository.ts';
import { environmentWithPrograms, missing } from '../../plan/repository/sample-repository.ts';
import { startSession } from '../../show/cli/session.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { nowMs } from '../../sources/revised-cluster.ts';
import { startPrometheusWith } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';
import { fleetOf, request } from './one-workload.ts';

const store = await remembering(
  await startPrometheusWith([
    ...fleetOf('busy', { 'prod-eu': 850, 'prod-us': 200 }),
    ...fleetOf('regions', { 'prod-eu': 500, 'prod-us': 200 }),
    ...fleetOf('three', { 'prod-ap': 850, 'prod-eu': 500, 'prod-us': 200 }),
    ...fleetOf('apart', { 'prod-us': 200 }),
    ...fleetOf('apart', { 'prod-eu': 850 }).map((one) =>
      /_resource_/.test(one.labels.__name__ ?? '')
        ? { ...one, values: one.values.map((bytes) => 1.125 * bytes) }
        : one,
    ),
  ]),
);
const session = startSession({ nowMs, columns: 300, environment: await environmentWithPrograms() });
afterAll(async () => {
  session.end();
  await store.stop();
});

const shared = 'not for a manifest shared with prod-eu, which';
const reviewed = `${shared} needs 960Mi, with a peak of 850Mi`;
const outside = `${shared} uses up to 850Mi`;
const flagsFor = (selector: string) => [`--prometheus.selector=${selector}`, '--window.duration=48h'];

async function run(fleet: string, ...words: string[]) {
  const result = await session.run(
    ...words,
    `--prometheus.url=${store.url}`,
    ...flagsFor(`fleet="${fleet}"`),
  );
  expect(result.status, result.stderr).toBe(0);
  return { stdout: result.stdout, text: `${result.stdout} ${result.stderr}`.replaceAll(/\s+/g, ' ') };
}

describe('commands', () => {
  it.each(['table', 'markdown', 'html', 'csv', 'json'])('review names it in %s', async (format) => {
    expect((await run('busy', 'review', '-o', format)).text).toContain(reviewed);
    expect((await run('busy', 'review', '--cluster=prod-us', '-o', format)).text).toContain(outside);
  });

  it('a cut that the patches leave out saves no money in the table of namespaces', async () => {
    const { stdout } = await run('busy', 'review', '-n', 'shop', '--price-per-gib=100EUR', '-o', 'markdown');
    expect(stdout).toMatch(/^\| prod-us\/shop \| 1 \| 1 GiB \| 0 \|.* 0 EUR \|$/m);
  });

  it("the workload's screen names it", async () => {
    expect((await run('busy', 'prod-us/shop/api')).text).toContain(outside);
  });

  it('the clusters side by side have the amount for a shared manifest', async () => {
    const { text } = await run('regions', 'shop/api');
    const [, highest] = /prod-eu .*? Lower to (\d+Mi)/.exec(text) ?? [];
    expect(text).toContain(`must get the highest of their requests, ${highest}.`);
  });

  it('they have no such amount if the selector leaves out a busier cluster', async () => {
    const flags = flagsFor('fleet="three",cluster=~"prod-eu|prod-us"');
    const { stdout } = await session.run('shop/api', `--prometheus.url=${store.url}`, ...flags);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain('must get the highest of their requests.');
  });

  it('only the cut of the quieter cluster names the other', async () => {
    const { workloads } = JSON.parse((await run('regions', 'review', '-o', 'json')).stdout);
    const busier = (cluster: string) => workloads.find((one: { cluster: string }) => one.cluster === cluster);
    expect(busier('prod-eu')).toMatchObject({ status: 'ready' });
    expect(busier('prod-eu')).not.toHaveProperty('busierCluster');
    expect(busier('prod-us').busierClusterNote).toMatch(/prod-eu, which needs \d+Mi, with a peak of 500Mi/);
  });

  it.each([[[]], [['--cluster=prod-us']]])(
    'no cluster with other amounts is named, with %j',
    async (flags) => {
      const { text } = await run('apart', 'review', ...flags);
      expect(text).toMatch(/1024Mi → 2\d\dMi/);
      expect(text).not.toContain(shared);
    },
  );

  it.skipIf(missing)(`a note for an edit by hand names it${missing}`, async () => {
    const { root } = fleetRepository({
      tool: 'helm',
      environments: { 'prod-eu': 'prod-eu', 'prod-us': 'prod-us' },
      destinations: undefined,
      request,
      files: {
        'helmfile.yaml.gotmpl': `environments:
  prod-eu: {values: [prod-eu.yaml]}
  prod-us: {values: [prod-us.yaml]}
---
releases:
  - {name: api, namespace: shop, chart: ./chart, values: [api.yaml.gotmpl, "values/{{ .Environment.Name }}.yaml"]}
`,
        'chart/values.yaml': 'resources: {}\n',
        'api.yaml.gotmpl': 'resources: {requests: {memory: {{ .Values.memory.api }} }}\n',
        'prod-eu.yaml': 'memory:\n  api: 1024Mi\n',
        'prod-us.yaml': 'memory:\n  api: 1024Mi\n',
      },
    });
    const { text } = await run('busy', 'review', '--write', root);
    expect(text).toMatch(/Change by hand: .*prod-us/);
    expect(text).toContain(reviewed);
  });
});

describe('the service', () => {
  const api = '/api/v1/workloads?cluster=prod-us';

  async function serviceWithCut(selector: string): Promise<TestService> {
    const service = await startServiceAt(nowMs, store.url, [
      ...flagsFor(selector),
      '--labels.cluster=cluster',
    ]);
    onTestFinished(() => service.stop());
    const status = async () => (await service.json<WorkloadList>(api)).workloads[0]?.status;
    await expect.poll(status, { timeout: 90_000, interval: 500 }).toBe('ready');
    return service;
  }

  it.each([
    ['fleet="busy"', reviewed],
    ['fleet="busy",cluster="prod-us"', outside],
    ['fleet="busy",cluster!="prod-eu"', outside],
  ])('with %s names it in the advice, the YAML, the downloads and the alert', async (selector, note) => {
    const service = await serviceWithCut(selector);
    const { advice } = await service.json<WorkloadList>(`${api}&namespace=shop&workload=api`);
    expect(advice?.note).toContain(note);
    expect(advice?.yaml?.replaceAll('\n# ', ' ')).toContain(note);
    const [header, row] = (await service.get(`${api}&format=csv`)).body.split('\n');
    expect(header).toMatch(/,busierCluster,busierClusterNote,savingReason,/);
    expect(row).toContain(`,prod-eu,"The new amount is ${note}."`);
    expect((await service.get(`${api}&format=html`)).body).toContain(note);
    const cutInfo = async () =>
      /^evictrank_workload_cut_info.*/m.exec((await service.get('/metrics')).body)?.[0];
    await expect.poll(cutInfo).toContain(note);
  });

  it("says next to the page's totals what the download leaves out", async () => {
    const service = await serviceWithCut('fleet="busy"');
    const browser = await startBrowser();
    onTestFinished(() => browser.close());
    const { page } = await openPage(browser, `${service.url}/#/workloads`);
    await page.getByText(/With separate manifests for each cluster, the changes would free/).waitFor();
    await page
      .getByRole('table')
      .getByText('It has no patch that also fits prod-eu')
      .waitFor({ state: 'attached' });
    expect((await service.get('/api/v1/workloads?format=patch')).body).not.toContain('kind: Deployment');
    const { pods } = await service.json<{ pods: { pod: string }[] }>('/api/v1/pods?cluster=prod-us');
    await page.goto(`${service.url}/#/pods/shop/${pods[0]?.pod}?cluster=prod-us`);
    await page
      .getByText(/The review of its workload says/)
      .getByText(reviewed)
      .waitFor();
  });
});
