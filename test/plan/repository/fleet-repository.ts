/** A repository that deploys `shop/api` to several clusters, and what each of them gets from it. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { StatedEnvironment } from '../../../src/base/config/environment-settings.ts';
import { Programs } from '../../../src/plan/repository/files/programs.ts';
import { saveEdits } from '../../../src/plan/repository/save.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { propose } from '../../../src/show/cli/review/proposals.ts';
import { obtainProgram } from '../../support/test-programs.ts';
import { type SampleClusters, sampleFleet } from '../review/sample-fleet.ts';
import { deployment, environmentWithPrograms, repositoryWith } from './sample-repository.ts';

export interface Layout {
  readonly tool: 'kustomize' | 'helm';
  /** The name of each cluster's overlay or values file. */
  readonly environments: Readonly<Record<string, string>>;
  /** How Argo CD names the clusters, if it deploys them. */
  readonly destinations: 'names' | 'addresses' | undefined;
  /** In MiB, in the base or the common values. */
  readonly request: number;
  readonly limit?: number;
  /** Environments that no cluster deploys. */
  readonly unused?: readonly string[];
  /** Further files, which may replace those of the layout. */
  readonly files?: Readonly<Record<string, string>>;
}

export function pathOf({ tool }: Pick<Layout, 'tool'>, environment: string): string {
  return tool === 'helm' ? `values/${environment}.yaml` : `overlays/${environment}`;
}

function fleetFiles(layout: Layout): Record<string, string> {
  const { tool, environments, destinations } = layout;
  const limits = layout.limit === undefined ? '' : `, limits: {memory: ${layout.limit}Mi}`;
  const resources = `{requests: {memory: ${layout.request}Mi}${limits}}`;
  const files: Record<string, string> =
    tool === 'helm'
      ? {
          'chart/Chart.yaml': 'apiVersion: v2\nname: api\nversion: 1.0.0\n',
          'chart/values.yaml': `level: info\nresources: ${resources}\n`,
          'chart/templates/api.yaml': deployment('api', { app: '{{ toJson .Values.resources }}' }),
        }
      : {
          'base/api.yaml': deployment('api', { app: resources }),
          'base/kustomization.yaml': 'namespace: shop\nresources: [api.yaml]\n',
        };
  for (const environment of [...Object.values(environments), ...(layout.unused ?? [])]) {
    const path = pathOf(layout, environment);
    if (tool === 'helm') files[path] = `level: ${environment}\n`;
    else files[`${path}/kustomization.yaml`] = `resources:\n  - ${path.replaceAll(/[^/]+/g, '..')}/base\n`;
  }
  for (const [index, [cluster, environment]] of Object.entries(environments).entries()) {
    const path = pathOf(layout, environment);
    if (destinations === undefined) continue;
    files[`argocd/${index}.yaml`] = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: api-${index}
spec:
  destination:
    ${destinations === 'names' ? `name: ${cluster}` : `server: https://10.0.0.${index}`}
    namespace: shop
  source:
    ${tool === 'helm' ? `path: chart\n    helm: {releaseName: api, valueFiles: [../${path}]}` : `path: ${path}`}
`;
  }
  return { ...files, ...layout.files };
}

/** The request that each cluster deploys, in MiB. */
async function deployedRequests(root: string, layout: Layout): Promise<Record<string, number>> {
  const program = await obtainProgram(layout.tool);
  const options = { cwd: root, env: await environmentWithPrograms(), encoding: 'utf8' } as const;
  return Object.fromEntries(
    Object.entries(layout.environments).map(([cluster, environment]) => {
      const path = pathOf(layout, environment);
      const text =
        layout.tool === 'helm'
          ? execFileSync(program, ['template', 'api', 'chart', '-f', path], options)
          : execFileSync(program, ['build', path], options);
      const [, amount, unit] = /requests[^m]*memory"?: ?"?([\d.]+)([MG])i/.exec(text) ?? [];
      return [cluster, Number(amount) * (unit === 'G' ? 1024 : 1)];
    }),
  );
}

export interface Run {
  readonly selected?: string | undefined;
  readonly folder?: string;
  readonly stated?: readonly StatedEnvironment[];
}

export function fleetRepository(layout: Layout) {
  const root = repositoryWith(fleetFiles(layout));
  async function write(clusters: SampleClusters, { selected, folder = '.', stated = [] }: Run = {}) {
    const settings = { stated: { releases: [], environments: stated }, unknownClusters: [] };
    const fleet = sampleFleet(clusters, selected);
    const proposed = await propose(
      { folder: join(root, folder), chartsFolder: undefined, ...settings, fleet, facts: noFacts },
      new Programs(await environmentWithPrograms()),
    );
    await saveEdits(proposed.tree);
    return { ...proposed, edited: [...proposed.tree.edits.keys()] };
  }
  return { root, write, requests: () => deployedRequests(root, layout) };
}
