import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { compareText } from '../../../src/base/foundation/text.ts';
import { everything } from '../../deploy/chart-values.ts';
import { Helm, type KubernetesObject, only, requiredValues } from '../../deploy/helm.ts';
import { openPage, startBrowser } from '../../show/web/browser.ts';
import { fixedMoment } from '../../support/moment.ts';
import { startServiceAt, type TestService } from '../../support/service.ts';
import { missingProgram } from '../../support/test-programs.ts';
import { ofClusters } from './cluster-samples.ts';
import { full, startFleetStore } from './store.ts';

const nowMs = fixedMoment();
const clusters = ['eu-1', 'eu-2', 'eu-3', 'us-1', 'us-2', 'us-3'];
const shards = ['eu', 'us'].map((name) => ({ name, selector: `cluster=~"${name}-.*"` }));
const values = {
  ...requiredValues,
  config: { 'prometheus.dialect': 'victoriametrics', 'labels.cluster': 'cluster', 'window.duration': '2h' },
  priorityClasses: { read: false },
  ingress: { enabled: true, host: 'evictrank.example.org' },
};

describe.skipIf(missingProgram('helm'))(`two shards for six clusters${missingProgram('helm')}`, () => {
  let helm: Helm;
  let store: Awaited<ReturnType<typeof startFleetStore>>;
  const folder = mkdtempSync(join(tmpdir(), 'evictrank-shards-'));
  const services = new Map<string, TestService>();

  async function start(objects: readonly KubernetesObject[]) {
    for (const { metadata, data } of objects.filter((one) => one.data?.['evictrank.yaml'])) {
      const file = join(folder, metadata.name);
      writeFileSync(file, data['evictrank.yaml']);
      const service = await startServiceAt(nowMs, store.url, [`--config.file=${file}`]);
      services.set(metadata.name, service);
      await service.statusWhen(({ data }) => data?.windowCoverageRatio === 1);
    }
  }

  beforeAll(async () => {
    helm = await Helm.obtain();
    store = await startFleetStore(nowMs, Object.fromEntries(clusters.map((name, i) => [name, 3400 + i])));
    await start(helm.objects({ ...values, shards }));
    await start(helm.objects(values));
  }, 180_000);
  afterAll(async () => {
    for (const service of services.values()) await service.stop();
    await store.stop();
    rmSync(folder, { recursive: true });
  });

  const seriesOf = async (name: string) =>
    ofClusters((await (services.get(name) as TestService).get('/metrics')).body.split('\n'));

  it('adds objects for each shard, and shares rules, dashboards, scrape and account', () => {
    const given = { ...everything, config: { ...values.config, 'prometheus.selector': 'env="prod"' } };
    const namesOf = (all: readonly KubernetesObject[]) =>
      all.map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    const objects = helm.objects({ ...given, shards });
    const added = namesOf(objects).filter((name) => !namesOf(helm.objects(given)).includes(name));
    const kinds = ['ConfigMap', 'Deployment', 'PersistentVolumeClaim', 'PodDisruptionBudget', 'Service'];
    expect(added.map((name) => name.split(' ')[0]).sort()).toEqual(kinds.flatMap((kind) => [kind, kind]));
    const deployments = objects.filter(({ kind }) => kind === 'Deployment').map(({ spec }) => spec);
    expect(deployments.map(({ template }) => template.spec.serviceAccountName)).toEqual([
      'evictrank',
      'evictrank',
    ]);
    expect(deployments[0].selector).not.toEqual(deployments[1].selector);
    const { port } = only(objects, 'ServiceMonitor').spec.endpoints[0];
    expect(namesOf(objects.filter(({ spec }) => spec?.ports?.[0].name === port))).toEqual([
      'Service evictrank',
    ]);
    expect(helm.template({ ...given, shards })).toContain('prometheus.selector: env="prod",cluster=~"us-.*"');
  });

  it('refuses shards with one name, or without a cluster label', () => {
    expect(() => helm.template({ ...values, shards: [shards[0], shards[0]] })).toThrow(
      'two shards are named eu',
    );
    expect(() => helm.template({ ...requiredValues, shards })).toThrow('labels.cluster');
    for (const labels of ['commonLabels', 'podLabels'])
      expect(() =>
        helm.template({ ...values, shards, [labels]: { 'app.kubernetes.io/component': 'a' } }),
      ).toThrow(`remove it from ${labels}`);
  });

  it('exports the series of one process', async () => {
    const split = [...(await seriesOf('evictrank-shard-eu')), ...(await seriesOf('evictrank-shard-us'))];
    expect(split.filter((line) => line.startsWith('evictrank_cluster_up'))).toHaveLength(6);
    expect(split.sort(compareText)).toEqual((await seriesOf('evictrank')).sort(compareText));
  });

  it('leads a link to the shard of its cluster, also after the other one has stopped', async () => {
    let anyShard = 'evictrank-shard-eu';
    const { paths } = only(helm.objects({ ...values, shards }), 'Ingress').spec.rules[0].http;
    const ingress = createServer(({ url = '', headers }, response) => {
      const { name } = paths.find(({ path }: { path: string }) => url.startsWith(path)).backend.service;
      forward(`${services.get(name === 'evictrank' ? anyShard : name)?.url}${url}`, { headers }, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      )
        .on('error', () => response.writeHead(503).end())
        .end();
    });
    await new Promise<void>((done) => ingress.listen(0, '127.0.0.1', done));
    const browser = await startBrowser();
    onTestFinished(async () => {
      await browser.close();
      ingress.close();
    });
    const url = `http://127.0.0.1:${(ingress.address() as AddressInfo).port}`;
    async function follow(cluster: string, text: string) {
      const { page } = await openPage(browser, `${url}/#/nodes/${full}?cluster=${cluster}`);
      await page.locator('main').getByText(text).first().waitFor();
      const { pathname } = new URL(page.url());
      // An open page keeps asking its shard, also after that has stopped.
      await page.close();
      return pathname;
    }
    expect([await follow('eu-2', 'api'), await follow('us-3', 'api')]).toEqual([
      '/shards/eu/',
      '/shards/us/',
    ]);
    expect(await follow('asia', 'No shard has cluster asia')).toBe('/');
    await services.get(anyShard)?.stop();
    anyShard = 'evictrank-shard-us';
    expect(await follow('us-1', 'api')).toBe('/shards/us/');
    expect((await seriesOf(anyShard)).filter((line) => /^evictrank_cluster_up.* 1$/.test(line))).toHaveLength(
      3,
    );
  });
});
