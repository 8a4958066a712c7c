import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  lstatSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { containersPatch, workloadPatch } from '../../../src/explain/sizing/workload-patch.ts';
import { editRepository } from '../../../src/plan/repository/edit.ts';
import { Programs } from '../../../src/plan/repository/files/programs.ts';
import { openWorkingTree } from '../../../src/plan/repository/files/working-tree.ts';
import { closureOf } from '../../../src/plan/repository/rendering/kustomization.ts';
import { diffOf, saveEdits } from '../../../src/plan/repository/save.ts';
import { planTotalsOf } from '../../../src/plan/review/plan-totals.ts';
import { patchFolder } from '../../../src/show/report/patch-folder.ts';
import { obtainProgram } from '../../support/test-programs.ts';
import {
  deployment,
  edit,
  filesIn,
  folderWith,
  missing,
  repositoryWith,
  request,
  running,
  write,
} from './sample-repository.ts';

const api = deployment('api', { app: request('256Mi') });
const wanted = [running('shop/api', { app: [256, 600] })];

describe('before kustomize runs', () => {
  it.each([
    ['resources: ["https://example.invalid/a.yaml"]', 'remote'],
    ['Resources: ["git@example.invalid:a/b"]', 'remote'],
    ['bases: ["example.invalid/a/b?ref=v1"]', 'remote'],
    ['patches: [{path: "https://example.invalid/a"}]', 'remote'],
    ['patchesStrategicMerge: ["https://example.invalid/a"]', 'remote'],
    ['configMapGenerator: [{name: a, files: ["a=https://example.invalid/a"]}]', 'remote'],
    [
      'transformers: ["apiVersion: builtin\\nkind: PatchTransformer\\npath: https://example.invalid/a"]',
      'remote',
    ],
    ['generators: [plugin.yaml]', 'uses a plugin'],
    ['resources: [../../outside.yaml]', 'not in the repository'],
    ['resources: [/outside.yaml]', 'not in the repository'],
  ])('finds %s in the base of a base', async (text, obstacle) => {
    const root = repositoryWith({
      'prod/kustomization.yaml': 'resources: [../base]',
      'base/kustomization.yaml': text,
      'base/plugin.yaml': 'apiVersion: example.invalid/v1\nkind: Secrets\n',
    });
    const { tree } = await openWorkingTree(root, new Programs(process.env));
    expect(closureOf(tree, 'prod').obstacle).toContain(obstacle);
  });

  it('starts no program for a remote base, and does not edit another environment instead', async () => {
    const bin = folderWith({ kustomize: '#!/bin/sh\ntouch "$0.ran"\n' });
    chmodSync(join(bin, 'kustomize'), 0o755);
    const root = repositoryWith({
      'prod/kustomization.yaml': 'resources: [api.yaml, "https://example.invalid/a.yaml"]',
      'prod/api.yaml': api,
      'staging/api.yaml': api,
    });
    const programs = new Programs({ PATH: `${bin}:${process.env.PATH}` });
    const { outcomes } = await editRepository(await openWorkingTree(root, programs), wanted, {
      programs,
      charts: [],
      environments: [],
      releases: [],
    });
    expect(outcomes).toMatchObject([
      { status: 'left', reason: expect.stringContaining('has a remote base') },
    ]);
    expect(existsSync(join(bin, 'kustomize.ran'))).toBe(false);
  });
});

it('needs a Git working tree, and ends at its time limit', async () => {
  await expect(openWorkingTree(folderWith({}), new Programs(process.env))).rejects.toThrow(
    'not in a Git working tree',
  );
  await expect(openWorkingTree(repositoryWith({}), new Programs(process.env, 0))).rejects.toThrow(
    'no file was changed',
  );
});

describe.skipIf(missing)(`writing${missing}`, () => {
  it('follows no link out of the repository, and skips ignored files', async () => {
    const outside = folderWith({ 'api.yaml': api });
    const root = repositoryWith({ '.gitignore': 'out/\n', 'out/api.yaml': api });
    symlinkSync(join(outside, 'api.yaml'), join(root, 'api.yaml'));
    symlinkSync(outside, join(root, 'folder'));
    symlinkSync('.', join(root, 'loop'));
    expect(await write(root, wanted)).toEqual(['absent']);
    expect(filesIn(outside)).toEqual({ 'api.yaml': api });
  });

  it('keeps a link inside the repository, and the mode of its file', async () => {
    const root = repositoryWith({ 'shared/api.yaml': api });
    chmodSync(join(root, 'shared/api.yaml'), 0o664);
    symlinkSync('shared/api.yaml', join(root, 'api.yaml'));
    expect(await write(root, wanted)).toEqual(['proven']);
    expect(lstatSync(join(root, 'api.yaml')).isSymbolicLink()).toBe(true);
    expect(statSync(join(root, 'shared/api.yaml')).mode & 0o777).toBe(0o664);
    expect(filesIn(root)['shared/api.yaml']).toContain('600Mi');
  });

  it('writes no file if one changed in the meantime', async () => {
    const root = repositoryWith({ 'a.yaml': api, 'b.yaml': api.replace('name: api', 'name: web') });
    const { tree } = await edit(root, [...wanted, running('shop/web', { app: [256, 600] })]);
    writeFileSync(join(root, 'b.yaml'), 'new');
    await expect(saveEdits(tree)).rejects.toThrow(
      'no file was changed, because b.yaml changed in the meantime',
    );
    expect(filesIn(root)).toEqual({ 'a.yaml': api, 'b.yaml': 'new' });
  });

  it.each([
    ['Latin-1', Buffer.from(`# Gr\xf6\xdfe\n${api}`, 'latin1'), 0o644, 'a.yaml is not UTF-8: convert it'],
    ['UTF-16', Buffer.from(`\uFEFF${api}`, 'utf16le'), 0o644, 'a.yaml is not UTF-8: convert it'],
    ['read-only', Buffer.from(api), 0o444, 'a.yaml is read-only'],
  ])('leaves a file that is %s, and says so', async (_, content, mode, reason) => {
    const root = repositoryWith({});
    writeFileSync(join(root, 'a.yaml'), content, { mode });
    expect(await write(root, wanted)).toEqual([expect.stringContaining(`left: ${reason} @ a.yaml:`)]);
    expect(readFileSync(join(root, 'a.yaml'))).toEqual(content);
  });

  it('names a file that is too large', async () => {
    const { failures } = await edit(repositoryWith({ 'a.yaml': '#'.repeat(17 * 2 ** 20) }), wanted);
    expect(failures).toEqual(['a.yaml, because a.yaml is larger than 16 MiB']);
  });

  it('removes what a killed run left', async () => {
    const root = repositoryWith({ 'a.yaml': api, [`.evictrank-${randomUUID()}`]: api });
    await write(root, wanted);
    expect(Object.keys(filesIn(root))).toEqual(['a.yaml']);
  });

  it('refuses a release of the settings whose file is missing', async () => {
    const releases = [{ name: 'api', chart: 'api', values: ['prod.yml'] }];
    await expect(edit(repositoryWith({ 'prod.yaml': '' }), wanted, { releases })).rejects.toThrow(
      'entry 1 of review.release names prod.yml, which is not in the repository',
    );
  });

  it.each([
    ['their manifests', {}],
    ['patches', { 'test/kustomization.yaml': 'namespace: test\nresources: [../base]\n' }],
  ])('renders no more often for 30 workloads than for 3, if it edits %s', async (_, others) => {
    const runsFor = async (length: number) => {
      const names = Array.from({ length }, (_, index) => `api-${index}`);
      const root = repositoryWith({
        ...others,
        ...Object.fromEntries(
          names.map((name) => [`base/${name}.yaml`, deployment(name, { app: request('256Mi') })]),
        ),
        'base/kustomization.yaml': `resources: [${names.map((name) => `${name}.yaml`)}]\n`,
        'prod/kustomization.yaml': 'namespace: shop\nresources: [../base]\n',
      });
      const run = vi.spyOn(Programs.prototype, 'run').mockClear();
      const statuses = await write(
        root,
        names.map((name) => running(`shop/${name}`, { app: [256, 600] })),
      );
      expect(statuses).toEqual(names.map(() => 'proven'));
      return run.mock.calls.length;
    };
    expect(await runsFor(30)).toBe(await runsFor(3));
  });

  it('does not look for generated passwords if a shared amount explains all differences', async () => {
    const names = ['api', 'web', 'feed'];
    const release = (name: string) => `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: ${name}}
spec:
  chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: flux-system}}}
  values:
    resources: ${request('256Mi')}
`;
    const root = repositoryWith({
      'chart/Chart.yaml': 'apiVersion: v2\nname: service\nversion: 1.0.0\n',
      'chart/values.yaml': 'resources: {}\n',
      'chart/templates/app.yaml': deployment('{{ .Release.Name }}', {
        app: '{{ toJson .Values.resources }}',
      }),
      ...Object.fromEntries(names.map((name) => [`base/${name}.yaml`, release(name)])),
      'base/kustomization.yaml': `resources: [${names.map((name) => `${name}.yaml`)}]\n`,
      'prod/kustomization.yaml': 'namespace: shop\nresources: [../base]\n',
      'test/kustomization.yaml': 'namespace: test\nresources: [../base]\n',
    });
    const run = vi.spyOn(Programs.prototype, 'run').mockClear();
    const statuses = await write(
      root,
      names.map((name) => running(`shop/${name}`, { app: [256, 600] })),
    );
    expect(statuses).toEqual(names.map(() => 'proven'));
    // Each release has the old and the new amount in two namespaces. Two renderings with markers find its literal and its key.
    expect(run.mock.calls.filter(([, [command]]) => command === 'template')).toHaveLength(6 * names.length);
  });

  it('prints a diff that git applies', async () => {
    const root = repositoryWith({
      'kustomization.yaml': 'resources: [a.yaml]\n',
      'a.yaml': `# Do not edit.\n${api}`,
    });
    const { tree, programs } = await edit(root, wanted);
    const input = await diffOf(tree, programs);
    expect(Object.keys(filesIn(root))).toHaveLength(2);
    execFileSync('git', ['apply'], { cwd: root, input, env: { PATH: process.env.PATH } });
    expect(tree.edits.size).toBe(2);
    expect(filesIn(root)).toMatchObject(Object.fromEntries(tree.edits));
  });

  it.each([
    ['the overlay', api, 'namespace: shop\n', 600],
    ['the base', api.replace('name: api', 'name: api\n  namespace: shop'), '', 600],
    ['the base of another workload', api.replace('name: api', 'name: api\n  namespace: test'), '', 256],
    [
      'a base of default, if the cluster has that workload',
      api.replace('name: api', 'name: api\n  namespace: default'),
      '',
      256,
    ],
  ])('--patch-dir works with the namespace in %s', async (_, manifest, field, mib) => {
    const spec = containersPatch([{ name: 'app', isSidecar: false, requestBytes: 600 * 2 ** 20 }]);
    const sections = ['api', 'elsewhere'].map((name) => ({
      notes: [],
      patch: workloadPatch({ cluster: undefined, namespace: 'shop', kind: 'Deployment', name }, spec),
    }));
    const namespace = /namespace: (\w+)/.exec(manifest)?.[1] ?? 'shop';
    const inCluster = [{ cluster: undefined, namespace, kind: 'Deployment', name: 'api' }];
    const root = folderWith({
      ...Object.fromEntries(
        [...patchFolder({ head: [], sections, totals: planTotalsOf([]) }, inCluster).files].map(
          ([name, text]) => [`memory/${name}`, text],
        ),
      ),
      'api.yaml': manifest,
      'kustomization.yaml': `${field}resources: [api.yaml]\ncomponents: [memory]\n`,
    });
    expect(String(execFileSync(await obtainProgram('kustomize'), ['build', root]))).toContain(
      `memory: ${mib}Mi`,
    );
  });
});
