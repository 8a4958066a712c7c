import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, lstatSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { patchFolder } from '../../src/report/patch-folder.ts';
import { editRepository } from '../../src/repository/edit.ts';
import { closureOf } from '../../src/repository/kustomization.ts';
import { Programs } from '../../src/repository/programs.ts';
import { diffOf, saveEdits } from '../../src/repository/save.ts';
import { openWorkingTree } from '../../src/repository/working-tree.ts';
import { containersPatch, workloadPatch } from '../../src/sizing/workload-patch.ts';
import { obtainProgram } from '../support/test-programs.ts';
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
        [...patchFolder({ head: [], sections }, inCluster).files].map(([name, text]) => [
          `memory/${name}`,
          text,
        ]),
      ),
      'api.yaml': manifest,
      'kustomization.yaml': `${field}resources: [api.yaml]\ncomponents: [memory]\n`,
    });
    expect(String(execFileSync(await obtainProgram('kustomize'), ['build', root]))).toContain(
      `memory: ${mib}Mi`,
    );
  });
});
