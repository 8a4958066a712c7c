// cspell:ignore preprod
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FleetPlan } from '../../../src/plan/review/fleet-plan.ts';
import { fleetRepository, type Layout, pathOf } from './fleet-repository.ts';
import { deployment, filesIn, missing } from './sample-repository.ts';

const request = 4096;
const clustersOf = (peaks: Record<string, number>) =>
  Object.fromEntries(Object.entries(peaks).map(([name, peak]) => [name, { request, peak }]));
const clusters = clustersOf({ 'prod-eu': 1500, 'prod-us': 600, staging: 200 });
const own = { 'prod-eu': 'prod-eu', 'prod-us': 'prod-us', staging: 'staging' };
const shared = { 'prod-eu': 'prod', 'prod-us': 'prod', staging: 'staging' };
const repositoryOf = (environments: Layout['environments'], rest: Partial<Layout> = {}) =>
  fleetRepository({ tool: 'kustomize', destinations: undefined, request, environments, ...rest });
const notesOf = ({ held }: FleetPlan) => held.map(({ note }) => note);
const statedFor = (environments: Layout['environments']) =>
  Object.entries(environments).map(([cluster, name]) => ({ name, clusters: [cluster] }));

describe.skipIf(missing)(`a fleet${missing}`, () => {
  describe.each([
    ['kustomize', 'names'],
    ['kustomize', 'addresses'],
    ['kustomize', undefined],
    ['helm', 'names'],
    ['helm', undefined],
  ] as const)('with %s, and destinations by %s', (tool, destinations) => {
    it.each([
      ['its own amount to each cluster', own, 690],
      ['the highest need to a shared file', shared, 1725],
    ])('gives %s in one run, and changes nothing in a second', async (_, environments, inUs) => {
      const { write, requests } = repositoryOf(environments, { tool, destinations });
      await write(clusters);
      expect(await requests()).toEqual({ 'prod-eu': 1725, 'prod-us': inUs, staging: 230 });
      expect((await write(clusters)).edited).toEqual([]);
    });
  });

  it('keeps the need of other clusters in the overlay that is passed for one, until the setting places them', async () => {
    const environments = { 'prod-eu': 'red', 'prod-us': 'green', staging: 'blue' };
    const run = { selected: 'staging', folder: 'overlays/blue' };
    const unknown = repositoryOf(environments);
    const { plan, proposals } = await unknown.write(clusters, run);
    expect(await unknown.requests()).toEqual({ 'prod-eu': request, 'prod-us': request, staging: 1725 });
    expect(proposals.map(({ status, change }) => [status, plan.bystanderNote(change)])).toEqual([
      ['proven', 'prod-eu may deploy the same file, and needs 1725Mi, with a peak of 1500Mi'],
    ]);
    const known = repositoryOf(environments);
    await known.write(clusters, { ...run, stated: statedFor(environments) });
    expect(await known.requests()).toEqual({ 'prod-eu': request, 'prod-us': request, staging: 230 });
  });

  it.each(['kustomize', 'helm'] as const)(
    'proposes the setting in one run, writes all with it, and then nothing, with %s',
    async (tool) => {
      const environments = {
        'prod-eu-west-1': 'production',
        'prod-us-east-1': 'production',
        'stg-eu-west-1': 'staging',
      };
      const running = clustersOf({ 'prod-eu-west-1': 1500, 'prod-us-east-1': 600, 'stg-eu-west-1': 200 });
      const { write, requests } = repositoryOf(environments, { tool, unused: ['dev'] });
      const { edited, proposals, advice } = await write(running);
      expect(edited).toEqual([]);
      expect(proposals).toMatchObject(Array(3).fill({ status: 'left', isUnplaced: true, pointers: [] }));
      expect(advice.proposed).toEqual([
        { name: 'production', clusters: ['prod-eu-west-1', 'prod-us-east-1'] },
        { name: 'staging', clusters: ['stg-eu-west-1'] },
      ]);
      await write(running, { stated: advice.proposed });
      expect(Object.values(await requests())).toEqual([1725, 1725, 230]);
      expect(await write(running, { stated: advice.proposed })).toMatchObject({
        edited: [],
        advice: { unplaced: [] },
      });
    },
  );

  it('proposes different names for clusters that resemble none, and reports a name that no file has', async () => {
    const { write } = repositoryOf({ one: 'red', two: 'blue' });
    const { advice } = await write(clustersOf({ one: 600, two: 200 }), {
      stated: [{ name: 'green', clusters: ['six'] }],
    });
    expect(advice.unknownNames).toEqual(['green']);
    expect(advice.proposed.map(({ name }) => name).sort()).toEqual(['blue', 'green', 'red']);
  });

  it.each([
    ['a word in the middle', { production: 'prod', 'pre-prod': 'preprod' }, []],
    [
      'first words, if another path fits too',
      { 'prod-eu': 'production', production: 'production' },
      ['prod'],
    ],
    ['first words that two paths have', { 'prod-eu': 'prod/a', 'prod-us': 'prod/b' }, []],
  ])('places no cluster by %s', async (_, environments, unused) => {
    const [busy = '', quiet = ''] = Object.keys(environments);
    const { write } = repositoryOf(environments, { unused });
    expect((await write(clustersOf({ [busy]: 3600, [quiet]: 400 }))).edited).toEqual([]);
  });

  it('edits every file of a stated environment, with the highest need', async () => {
    const { write, requests } = repositoryOf({
      'prod-eu': 'live/a',
      'prod-us': 'live/b',
      staging: 'staging',
    });
    await write(clusters, { stated: [{ name: 'live', clusters: ['prod-eu', 'prod-us'] }] });
    expect(await requests()).toEqual({ 'prod-eu': 1725, 'prod-us': 1725, staging: 230 });
  });

  it('gives the highest need to the only source of a workload, whatever its name', async () => {
    const { write, requests } = repositoryOf({ 'prod-eu': 'red', 'prod-us': 'red', staging: 'red' });
    await write(clusters);
    expect(Object.values(await requests())).toEqual([1725, 1725, 1725]);
  });

  const patchOf = (spec: string) =>
    `apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: api\n  namespace: shop\nspec:\n${spec}`;
  const patched = (environment: string, spec: string) => ({
    [`overlays/${environment}/kustomization.yaml`]: 'resources: [../../base]\npatches: [{path: api.yaml}]\n',
    [`overlays/${environment}/api.yaml`]: patchOf(spec),
  });

  it('edits the patch that an overlay has, and leaves the base although the other overlay overrides it', async () => {
    const override =
      '  template: {spec: {containers: [{name: app, resources: {requests: {memory: 2Gi}}}]}}\n';
    const files = { ...patched('prod', override), ...patched('staging', '  replicas: 2\n') };
    const { write, requests } = repositoryOf({ prod: 'prod', staging: 'staging' }, { files });
    const { edited } = await write({ prod: { request: 2048, peak: 1750 }, staging: { request, peak: 200 } });
    expect(edited).toEqual(['overlays/staging/api.yaml']);
    expect(await requests()).toEqual({ prod: 2048, staging: 230 });
  });

  const flux = (name: string, spec: string) =>
    `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: ${name}}\nspec: {sourceRef: {kind: GitRepository, name: flux-system}, ${spec}}\n`;

  it('writes one amount for clusters of Flux whose variables only size other workloads', async () => {
    const files = Object.fromEntries(
      Object.entries(shared).map(([cluster, name]) => [
        `clusters/${cluster}/apps.yaml`,
        flux('apps', `path: ./overlays/${name}, postBuild: {substitute: {other_memory: 1Gi}}`),
      ]),
    );
    const { write, requests } = repositoryOf(shared, { files });
    expect((await write(clusters)).edited.filter((file) => !file.startsWith('overlays/'))).toEqual([]);
    expect(await requests()).toEqual({ 'prod-eu': 1725, 'prod-us': 1725, staging: 230 });
  });

  it('gives each cluster of Flux its own amount in its own variable', async () => {
    const files = {
      'base/api.yaml': deployment('api', { app: '{requests: {memory: "$' + '{memory}"}}' }),
      ...Object.fromEntries(
        ['prod-eu', 'prod-us'].map((cluster) => [
          `clusters/${cluster}/apps.yaml`,
          flux('apps', 'path: ./overlays/prod, postBuild: {substitute: {memory: 4096Mi}}'),
        ]),
      ),
    };
    const { write, root } = repositoryOf({ 'prod-eu': 'prod' }, { files });
    await write(clustersOf({ 'prod-eu': 1500, 'prod-us': 600 }));
    expect(filesIn(root)).toMatchObject({
      'clusters/prod-eu/apps.yaml': expect.stringContaining('1725Mi'),
      'clusters/prod-us/apps.yaml': expect.stringContaining('690Mi'),
    });
  });

  it.each(['secretRef', 'configMapRef'])("reads a remote cluster from Flux's %s", async (key) => {
    const files = {
      'clusters/hub/own.yaml': flux('own', 'path: ./overlays/red'),
      'clusters/hub/remote.yaml': flux(
        'remote',
        `path: ./overlays/blue, kubeConfig: {${key}: {name: edge-kubeconfig}}`,
      ),
    };
    const { write, requests } = repositoryOf({ hub: 'red', edge: 'blue' }, { files });
    await write(clustersOf({ hub: 200, edge: 1500 }));
    expect(await requests()).toEqual({ hub: 230, edge: 1725 });
  });

  const applicationSpec = (server: string, path: string) =>
    `{destination: {server: "${server}", namespace: shop}, source: {path: "${path}"}}`;
  const argo = (kind: string, name: string, spec: string) =>
    `apiVersion: argoproj.io/v1alpha1\nkind: ${kind}\nmetadata: {name: ${name}}\nspec: ${spec}\n`;

  it.each([
    ['https://0A1B.gr7.eu-west-1.eks.amazonaws.com', 'staging'],
    ['arn:aws:eks:eu-west-1:123456789012:cluster/staging', 'blue'],
    ['https://api.staging.eu-west-1.example.org:6443', 'blue'],
  ])('takes no region in %s for a cluster', async (server, folder) => {
    const files = {
      'argocd/api.yaml': argo('Application', 'api', applicationSpec(server, `overlays/${folder}`)),
    };
    const { write, requests } = repositoryOf({ 'eu-west-1': 'eu-west-1', staging: folder }, { files });
    await write(clustersOf({ 'eu-west-1': 1500, staging: 200 }));
    expect(await requests()).toEqual({ 'eu-west-1': 1725, staging: 230 });
  });

  it('keeps an overlay that a label of Argo CD may choose for a busier cluster', async () => {
    const spec = applicationSpec('{{server}}', 'overlays/{{metadata.labels.env}}');
    const set = `{generators: [{clusters: {}}], template: {metadata: {name: "api-{{name}}"}, spec: ${spec}}}`;
    const files = { 'argocd/api.yaml': argo('ApplicationSet', 'api', set) };
    const { write, requests } = repositoryOf(
      { staging: 'staging', load: 'staging' },
      { files, unused: ['prod'] },
    );
    await write(clustersOf({ staging: 400, load: 2600 }));
    expect(await requests()).toEqual({ staging: 2990, load: 2990 });
  });

  describe("if a label of Argo CD chooses an environment's values, and one cluster has a file of its own", () => {
    const helm = `{releaseName: api, ignoreMissingValueFiles: true, valueFiles: ["../values/{{metadata.labels.env}}.yaml", "../sites/{{name}}.yaml"]}`;
    const spec = `{destination: {name: "{{name}}", namespace: shop}, source: {path: chart, helm: ${helm}}}`;
    const set = `{generators: [{clusters: {}}], template: {metadata: {name: "api-{{name}}"}, spec: ${spec}}}`;
    const files = {
      'argocd/api.yaml': argo('ApplicationSet', 'api', set),
      'sites/prod-eu.yaml': 'level: debug\n',
    };

    it('every environment keeps the need of that cluster', async () => {
      const { write, requests } = repositoryOf(shared, { tool: 'helm', files });
      await write(clusters);
      expect(await requests()).toEqual({ 'prod-eu': 1725, 'prod-us': 1725, staging: 1725 });
    });

    it('only the environment that the setting gives it does', async () => {
      const { write, requests } = repositoryOf(shared, { tool: 'helm', files });
      await write(clusters, { stated: statedFor(shared) });
      expect(await requests()).toEqual({ 'prod-eu': 1725, 'prod-us': 1725, staging: 230 });
    });
  });

  it("lowers each cluster's values file inside the chart's folder, which the others don't read", async () => {
    const spec = `{destination: {server: "{{server}}", namespace: shop}, source: {path: chart, helm: {releaseName: api, valueFiles: ["values-{{name}}.yaml"]}}}`;
    const set = `{generators: [{clusters: {}}], template: {metadata: {name: "api-{{name}}"}, spec: ${spec}}}`;
    const files = {
      'argocd/api.yaml': argo('ApplicationSet', 'api', set),
      ...Object.fromEntries(Object.keys(own).map((name) => [`chart/values-${name}.yaml`, 'level: warn\n'])),
    };
    const { write, root } = repositoryOf({}, { tool: 'helm', files });
    await write(clusters);
    expect(filesIn(root)).toMatchObject({
      'chart/values.yaml': expect.stringContaining('4096Mi'),
      'chart/values-prod-eu.yaml': expect.stringContaining('1725Mi'),
      'chart/values-prod-us.yaml': expect.stringContaining('690Mi'),
      'chart/values-staging.yaml': expect.stringContaining('230Mi'),
    });
  });

  it('points at the values of the environment if a template of helmfile reads them', async () => {
    const files = {
      'helmfile.yaml.gotmpl': `environments:
  prod: {values: [environments/prod.yaml]}
  test: {values: [environments/test.yaml]}
---
releases:
  - {name: api, namespace: shop, chart: ./chart, values: [api.yaml.gotmpl]}
`,
      'api.yaml.gotmpl': 'resources: {requests: {memory: {{ .Values.memory.api }} }}\n',
      'chart/values.yaml': 'resources: {}\n',
      'environments/prod.yaml': 'memory:\n  api: 4096Mi\n',
      'environments/test.yaml': 'memory:\n  api: 4096Mi\n',
    };
    const { proposals } = await repositoryOf({}, { tool: 'helm', files }).write(clustersOf({ prod: 1500 }));
    expect(proposals).toMatchObject([
      { status: 'left', pointers: [{ file: 'environments/prod.yaml', line: 2 }] },
    ]);
  });

  it.each(['names', undefined] as const)(
    "refuses another cluster's overlay, with destinations by %s",
    async (destinations) => {
      const { write } = repositoryOf(own, { destinations });
      const { edited, proposals } = await write(clusters, {
        selected: 'staging',
        folder: 'overlays/prod-eu',
      });
      expect(edited).toEqual([]);
      expect(proposals).toMatchObject([
        {
          status: 'left',
          reason: expect.stringMatching(/for another cluster, and staging deploys overlays\/staging/),
          pointers: [],
        },
      ]);
    },
  );

  it('leaves the base alone if a cluster without an overlay may deploy it', async () => {
    const { write, requests } = repositoryOf({ staging: 'staging' });
    const { edited } = await write(clusters, { selected: 'staging' });
    expect(await requests()).toEqual({ staging: 1725 });
    expect(edited.filter((file) => !file.startsWith('overlays/staging/'))).toEqual([]);
  });

  it.each([
    ['needs as much', { request, peak: 3600 }, 'standby may deploy the same file, and needs 4140Mi'],
    [
      "can't be sized",
      { request, peak: 200, facts: { hourly: undefined } },
      'standby may deploy the same file, and keeps 4096Mi',
    ],
  ])('makes no cut if a cluster without an overlay %s', async (_, standby, note) => {
    const { edited, plan } = await repositoryOf({ prod: 'prod' }).write({
      prod: { request, peak: 600 },
      standby,
    });
    expect(edited).toEqual([]);
    expect(notesOf(plan)).toEqual([expect.stringContaining(note)]);
  });

  it('raises no file for a cluster that only may deploy it, and ignores one with another request', async () => {
    const { write, requests } = repositoryOf({ prod: 'prod' });
    await write({ prod: { request, peak: 600 }, standby: { request, peak: 6000 } });
    expect(await requests()).toEqual({ prod: request });
    await write({ prod: { request, peak: 600 }, standby: { request: 8192, peak: 6000 } });
    expect(await requests()).toEqual({ prod: 690 });
  });

  it('shares the overlay prod between the clusters prod and prod-us', async () => {
    const { write, requests } = repositoryOf({ prod: 'prod', 'prod-us': 'prod' });
    await write(clustersOf({ prod: 600, 'prod-us': 1500 }), { selected: 'prod' });
    expect(await requests()).toEqual({ prod: 1725, 'prod-us': 1725 });
  });

  it('leaves an overlay that is also declared for a cluster without series', async () => {
    const { write, requests } = repositoryOf({ ...shared, 'prod-ap': 'prod' }, { destinations: 'names' });
    await write(clusters);
    expect(await requests()).toMatchObject({ 'prod-ap': request, staging: 230 });
  });

  it('keeps a shared file while its clusters run different amounts', async () => {
    const { write, requests } = repositoryOf(shared, { destinations: 'names' });
    const { plan } = await write({ ...clusters, 'prod-eu': { request: 2048, peak: 1700 } });
    expect(await requests()).toMatchObject({ 'prod-eu': request });
    expect(notesOf(plan)).toEqual([expect.stringContaining('run different amounts')]);
  });

  it('makes no raise in a shared file that one of its clusters has no room for', async () => {
    const { write, requests } = repositoryOf(shared, { destinations: 'names' });
    const { plan } = await write({
      ...clusters,
      'prod-eu': { request, peak: 6000 },
      'prod-us': { request, peak: 600, allocatable: 5000 },
    });
    expect(await requests()).toEqual({ 'prod-eu': request, 'prod-us': request, staging: 230 });
    expect(notesOf(plan)).toEqual([expect.stringContaining('but in prod-us, it needs')]);
  });

  const clusterNames = [
    'prod',
    'prod-eu',
    'prod-us',
    'pre-prod',
    'production',
    'stg-eu',
    'staging',
    'dr',
    'eu',
  ];
  const folderNames = ['prod', 'production', 'preprod', 'prod-eu', 'staging', 'eu', 'blue'];
  /** Users are expected to state it if a cluster doesn't deploy the folder that has its name, or the only one with its first word. */
  const isLie = (cluster: string, folder: string, all: readonly string[]): boolean => {
    if (all.includes(cluster)) return folder !== cluster;
    const isRelated = cluster.split('-').some((word) => folder.startsWith(word));
    return !isRelated && all.some((one) => cluster.startsWith(`${one}-`));
  };
  const fleets = fc.record({
    tool: fc.constantFrom('kustomize', 'kustomize', 'helm'),
    destinations: fc.constantFrom('names', 'addresses', undefined, undefined),
    members: fc.uniqueArray(
      fc.record({
        name: fc.constantFrom(...clusterNames),
        // A cluster without a folder is deployed from elsewhere.
        folder: fc.option(fc.constantFrom(...folderNames), { nil: undefined, freq: 6 }),
        peak: fc.constantFrom(200, 600, 1500, 3400, 3900, 5000),
        isStated: fc.boolean(),
      }),
      { minLength: 2, maxLength: 4, selector: ({ name }) => name },
    ),
    unused: fc.subarray(folderNames, { maxLength: 2 }),
    selected: fc.option(fc.nat(3), { nil: undefined, freq: 2 }),
    namesFolder: fc.boolean(),
  });
  const runs = process.env.EVICTRANK_FUZZ_RUNS;
  const parameters = (numRuns: number) => (runs ? { numRuns: Number(runs) } : { numRuns, seed: 17 });
  const needOf = (peak: number) => Math.floor(1.15 * peak);

  it('never lowers a request below the need of any cluster that deploys it', {
    timeout: 600_000,
  }, async () => {
    let edits = 0;
    const property = fc.property(fleets, async ({ members, unused, tool, destinations, ...rest }) => {
      const placed = members.flatMap(({ folder, ...one }) =>
        folder === undefined ? [] : { ...one, folder },
      );
      const folders = [...placed.map(({ folder }) => folder), ...unused];
      const stated = placed
        .filter(({ name, folder, isStated }) => isStated || isLie(name, folder, folders))
        .map(({ name, folder }) => ({ name: folder, clusters: [name] }));
      const environments = Object.fromEntries(placed.map(({ name, folder }) => [name, folder]));
      const { write, requests } = repositoryOf(environments, { tool, destinations, unused });
      const selected = rest.selected === undefined ? undefined : placed[rest.selected % placed.length];
      const folder = rest.namesFolder && selected ? pathOf({ tool }, selected.folder) : '.';
      const run = { selected: selected?.name, folder, stated };
      const running = clustersOf(Object.fromEntries(members.map(({ name, peak }) => [name, peak])));
      edits += (await write(running, run)).edited.length;
      const expectNeedsCovered = async () => {
        const after = await requests();
        for (const { name, peak } of placed)
          expect(after[name], name).toBeGreaterThanOrEqual(Math.min(request, needOf(peak)));
        return after;
      };
      const after = await expectNeedsCovered();
      expect((await write(running, run)).edited).toEqual([]);
      const deployed = members.map(({ name, peak }) => [name, { request: after[name] ?? request, peak }]);
      await write(Object.fromEntries(deployed), run);
      await expectNeedsCovered();
    });
    await fc.assert(property, parameters(20));
    expect(edits).toBeGreaterThan(10);
  });

  it('writes every change with a complete setting', { timeout: 600_000 }, async () => {
    const property = fc.property(fleets, async ({ members, unused, tool, destinations }) => {
      // These peaks are far enough from the request to be worth a restart.
      const fleet = members.map(({ name, folder = 'blue', peak }) => ({
        name,
        folder,
        peak: peak > 3000 && peak < 4000 ? 1000 : peak,
      }));
      const environments = Object.fromEntries(fleet.map(({ name, folder }) => [name, folder]));
      const { write, requests } = repositoryOf(environments, { tool, destinations, unused });
      await write(clustersOf(Object.fromEntries(fleet.map(({ name, peak }) => [name, peak]))), {
        stated: statedFor(environments),
      });
      const after = await requests();
      for (const { name, folder } of fleet) {
        const highest = Math.max(...fleet.filter((one) => one.folder === folder).map(({ peak }) => peak));
        expect(Math.abs((after[name] ?? 0) - needOf(highest)), name).toBeLessThanOrEqual(1);
      }
    });
    await fc.assert(property, parameters(12));
  });
});
