import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { caseNodes } from '../../demo/cluster/demo-nodes.ts';
import { missingBuild } from '../support/build.ts';
import { queryInstant } from '../support/prometheus.ts';
import { type NativeProject, startProject } from './native-project.ts';

/** Starts the services as in the compose file, with the files that the Dockerfile copies into the images. */
const needsBuild = missingBuild();

const small = ['--nodes=16', '--pods=1', '--days=1'];

describe.skipIf(needsBuild !== '')(
  `the services of docker-compose.yml, without containers${needsBuild}`,
  () => {
    let demo: NativeProject | undefined;
    let real: NativeProject | undefined;

    const project = (name: 'demo' | 'real'): NativeProject => {
      const found = name === 'demo' ? demo : real;
      if (found === undefined) throw new Error(`${name} did not start`);
      return found;
    };
    const valuesOf = async (url: string, query: string): Promise<number[]> =>
      (await queryInstant(url, query, Date.now())).map(({ value }) => value);

    beforeAll(async () => {
      demo = await startProject({ profile: 'demo', more: { seeder: small, 'live-writer': small } });
      real = await startProject({
        profile: 'real',
        environment: { PROMETHEUS_URL: demo.url('prometheus') },
      });
    });

    afterAll(async () => {
      await real?.stop();
      await demo?.stop();
    });

    it.each([
      ['demo', 'prometheus'],
      ['demo', 'evictrank'],
      ['demo', 'alertmanager'],
      ['real', 'prometheus-real'],
      ['real', 'evictrank-real'],
      ['real', 'alertmanager'],
    ] as const)('%s: the health check of %s passes', async (profile, service) => {
      await project(profile).check(service);
    });

    it('demo: the seeder fills Prometheus, and the live writer does not fill it again', () => {
      expect(project('demo').output('seeder')).toMatch(/Wrote .* samples in \d+ series/);
      expect(project('demo').output('live-writer')).toMatch(/was filled at \d{4}-/);
    });

    it('demo: Grafana would start with current data, and with a past behind its graphs', async () => {
      expect(project('demo').output('first-data')).toContain('The dashboards have data');
      for (const metric of ['evictrank_node_pods', 'evictrank_pool_nodes{pool="general"}']) {
        const [hours] = await valuesOf(
          project('demo').url('prometheus'),
          `count_over_time(count(${metric})[1d:1h])`,
        );
        expect(hours, metric).toBeGreaterThan(20);
      }
    });

    it('demo: the live writer writes current samples', async () => {
      await expect
        .poll(() => valuesOf(project('demo').url('prometheus'), 'time() - min(timestamp(kube_node_info))'), {
          interval: 2_000,
        })
        .toEqual([expect.closeTo(0, -1.8)]);
    });

    it.each([
      ['demo', 'evictrank', 'log-shipper'],
      // The values of PriorityClasses are unknown, so the pod without a class has the earliest rank that it can have.
      ['real', 'evictrank-real', 'log-shipper'],
    ] as const)('%s: %s ranks the seed node, %s first', async (profile, service, pod) => {
      const response = await fetch(`${project(profile).url(service)}/api/v1/nodes/${caseNodes.seed}`);
      expect(await response.json()).toMatchObject({
        complete: true,
        pods: expect.arrayContaining([expect.objectContaining({ rank: 1, pod })]),
      });
    });

    it.each([
      ['demo', 'prometheus'],
      ['real', 'prometheus-real'],
    ] as const)(
      '%s: Prometheus has the series of evictrank, with their original labels, and those of the cluster',
      async (profile, service) => {
        const url = project(profile).url(service);
        await expect
          .poll(() => valuesOf(url, 'count(evictrank_pod_info{exported_namespace="",namespace!=""})'), {
            interval: 1_000,
          })
          .toEqual([expect.toSatisfy((count: number) => count > 100)]);
        expect(await valuesOf(url, 'count(kube_node_info)')).toEqual([16]);
      },
    );

    const dataOf = async (url: string) => ((await (await fetch(url)).json()) as { data: unknown }).data;

    it.each([
      ['demo', 'prometheus'],
      ['real', 'prometheus-real'],
    ] as const)('%s: Prometheus sends alerts to the Alertmanager', async (profile, service) => {
      const alertmanager = `${project(profile).url('alertmanager')}/api/v2/alerts`;
      await expect
        .poll(() => dataOf(`${project(profile).url(service)}/api/v1/alertmanagers`))
        .toMatchObject({ activeAlertmanagers: [{ url: alertmanager }] });
    });

    it.each([
      ['demo', 'prometheus'],
      ['real', 'prometheus-real'],
    ] as const)('%s: Prometheus can evaluate every rule', async (profile, service) => {
      const url = project(profile).url(service);
      const { groups } = (await dataOf(`${url}/api/v1/rules`)) as {
        groups: { name: string; rules: { query: string }[] }[];
      };
      expect(groups.map(({ name }) => name)).toEqual(
        expect.arrayContaining(['evictrank-nodes', 'evictrank-hourly']),
      );
      for (const { query } of groups.flatMap(({ rules }) => rules)) {
        const response = await fetch(`${url}/api/v1/query`, {
          method: 'POST',
          body: new URLSearchParams({ query }),
        });
        expect(await response.json(), query).toMatchObject({ status: 'success' });
      }
    });
  },
);
