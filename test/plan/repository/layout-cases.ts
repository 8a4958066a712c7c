/** Repositories as text, with the changes that an edit must make. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunningWorkload } from '../../../src/plan/repository/finding/workload.ts';
import {
  deployment,
  filesIn,
  folderWith,
  type Given,
  missing,
  repositoryWith,
  request,
  running,
  write,
} from './sample-repository.ts';

export interface Layout {
  /** `«old→new»` marks every expected change. */
  files: Record<string, string>;
  /** New files, each with a part of its text. */
  created?: Record<string, string>;
  folder?: string;
  workloads?: RunningWorkload[];
  statuses?: (string | RegExp)[];
  charts?: Record<string, string>;
  releases?: Given['releases'];
}

export const changed = '«256Mi→600Mi»';
export const api = (resources = request('256Mi')) => deployment('api', { app: resources });
export const base = { 'base/kustomization.yaml': 'resources: [api.yaml]\n', 'base/api.yaml': api() };
export const overlay = 'namespace: shop\nresources:\n- ../base\n';
export const newPatch = '«→patches:\n  - path: memory-api.yaml\n»';
export const template = (name = '{{ .Release.Name }}', values = 'resources') =>
  deployment(name, { app: `{{ toJson .Values.${values} }}` });
export const chart = (values = `resources: ${request('128Mi')}\n`, folder = 'chart') => ({
  [`${folder}/Chart.yaml`]: 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
  [`${folder}/values.yaml`]: values,
  [`${folder}/templates/api.yaml`]: template(),
});
export const application = (source: string, namespace = 'shop') => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: api}
spec:
  destination: {namespace: ${namespace}}
  source:
    ${source}
`;
export const helmRelease = (values: string, name = 'api') => `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: ${name}}
spec:
  chart: {spec: {chart: store, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}}
  ${values}
`;
export const unproven = 'unproven: the chart store 1.0.0 is not available (see --charts)';

export const guessed = 'unproven: nothing says which values files this cluster uses (see review.release)';

function side(files: Record<string, string>, which: '$1' | '$2') {
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, text.replaceAll(/«(.*?)→(.*?)»/gs, which)]),
  );
}

export function describeLayouts(title: string, layouts: Record<string, Layout>): void {
  describe.skipIf(missing)(`${title}${missing}`, { timeout: 120_000 }, () => {
    it.each(Object.entries(layouts))('%s, and changes nothing in a second run', async (_, layout) => {
      const { files, created = {}, folder = '.', statuses = ['proven'], charts } = layout;
      const { workloads = [running('shop/api', { app: [256, 600] })] } = layout;
      const root = repositoryWith(side(files, '$1'));
      const run = () =>
        write(join(root, folder), workloads, {
          charts: charts && folderWith(charts),
          releases: layout.releases,
        });
      expect(await run()).toEqual(
        statuses.map((one) => (one instanceof RegExp ? expect.stringMatching(one) : one)),
      );
      const written = filesIn(root);
      const parts = Object.entries(created).map(([name, part]) => [name, expect.stringContaining(part)]);
      expect(written).toEqual({ ...side(files, '$2'), ...Object.fromEntries(parts) });
      expect((await run()).map((status) => status === 'present')).toEqual(
        statuses.map((one) => /^\W*(un)?proven/.test(String(one))),
      );
      expect(filesIn(root)).toEqual(written);
    });
  });
}
