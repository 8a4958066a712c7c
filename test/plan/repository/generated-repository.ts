/** Repositories with two environments, and a model of what each deploys that uses neither kustomize nor helm. */
import { posix } from 'node:path';
import * as fc from 'fast-check';
import { parse, stringify } from 'yaml';
import type { StatedRelease } from '../../../src/base/config/release-settings.ts';
import { deployment, request } from './sample-repository.ts';

export const names = ['api', 'web'] as const;
export const environments = ['prod', 'staging'] as const;
type Name = (typeof names)[number];
type Environment = (typeof environments)[number];
type Files = Record<string, string>;
type Layer = Partial<Record<Name, string>>;

export const styles = [
  'kustomize',
  'flux',
  'application',
  'applicationSet',
  'helmRelease',
  'helmReleaseByVersion',
  'helmfile',
  'settings',
  'script',
] as const;

/** Few amounts, so that layers often agree by chance. */
const amount = fc.constantFrom('128Mi', '256Mi');
const layer: fc.Arbitrary<Layer> = fc.record(
  { api: amount, web: amount },
  { requiredKeys: [], noNullPrototype: true },
);
const own = fc.record({ file: layer, inline: layer, last: layer });

/** From the lowest precedence to the highest: base, common, and an environment's file, inline values and last word. */
export const plans = fc.record({
  base: fc.record({ api: amount, web: amount }),
  common: layer,
  prod: own,
  staging: own,
  commonName: fc.constantFrom('values', 'common'),
  namesFolder: fc.boolean(),
});
type Plan = typeof plans extends fc.Arbitrary<infer Value> ? Value : never;

export interface Generated {
  readonly files: Files;
  readonly releases: readonly StatedRelease[];
  /** What an environment runs after these files are merged. */
  deployed(files: Files, environment: Environment): Layer;
}

const patchOf = (name: string, memory: string) => deployment(name, { app: request(memory) });
const patchesOf = (amounts: Layer) =>
  Object.entries(amounts).map(([name, memory]) => ({ target: { name }, patch: patchOf(name, memory) }));
const valuesOf = (amounts: Layer) => ({
  tier: 'any',
  ...Object.fromEntries(
    Object.entries(amounts).map(([name, memory]) => [name, { resources: { requests: { memory } } }]),
  ),
});
const read = (files: Files, file: string) => parse(files[file] ?? '{}');
const perEnvironment = (make: (environment: Environment) => Files): Files =>
  Object.assign({}, ...environments.map(make));

function inManifest(text: string): Layer {
  const { metadata, spec } = parse(text);
  return { [metadata.name]: spec.template.spec.containers[0].resources.requests.memory };
}

function inPatches(files: Files, folder: string, patches: { path?: string; patch?: string }[] = []): Layer {
  const texts = patches.map(({ path = '', patch }) => patch ?? files[posix.join(folder, path)] ?? '');
  return Object.assign({}, ...texts.map(inManifest));
}

function inValues(
  ...all: (Record<string, { resources: { requests: { memory: string } } }> | undefined)[]
): Layer {
  return Object.fromEntries(
    all.flatMap((values) =>
      names.flatMap((name) => (values?.[name] ? [[name, values[name].resources.requests.memory]] : [])),
    ),
  );
}

export function generate(style: (typeof styles)[number], plan: Plan): Generated {
  return style === 'kustomize' || style === 'flux'
    ? kustomizations(style === 'flux', plan)
    : releases(style, plan);
}

function kustomizations(isFlux: boolean, plan: Plan): Generated {
  const overlay = (environment: Environment): Files => ({
    [`${environment}/kustomization.yaml`]: stringify({
      namespace: environment,
      resources: ['../common'],
      patches: patchesOf(plan[environment].file),
    }),
  });
  const flux = (environment: Environment): Files => ({
    [`${environment}/flux.yaml`]: stringify({
      apiVersion: 'kustomize.toolkit.fluxcd.io/v1',
      kind: 'Kustomization',
      metadata: { name: 'apps' },
      spec: {
        sourceRef: { kind: 'GitRepository', name: 'own' },
        path: './common',
        targetNamespace: environment,
        patches: patchesOf(plan[environment].last),
        postBuild: { substitute: { tier: 'any', ...plan[environment].inline } },
      },
    }),
  });
  const manifests = names.map((name) => [
    `base/${name}.yaml`,
    patchOf(name, isFlux ? `"\${${name}:=${plan.base[name]}}"` : plan.base[name]),
  ]);
  return {
    releases: [],
    files: {
      ...Object.fromEntries(manifests),
      'base/kustomization.yaml': 'resources: [api.yaml, web.yaml]\n',
      'common/kustomization.yaml': stringify({ resources: ['../base'], patches: patchesOf(plan.common) }),
      ...perEnvironment(isFlux ? flux : overlay),
    },
    deployed(files, environment) {
      const { spec } = read(files, `${environment}/flux.yaml`);
      const amounts: Layer = Object.assign(
        {},
        ...names.map((name) => inManifest(files[`base/${name}.yaml`] ?? '')),
        ...['base', 'common', environment].map((folder) =>
          inPatches(files, folder, read(files, `${folder}/kustomization.yaml`).patches),
        ),
        inPatches(files, '.', spec?.patches),
      );
      const filled = (text: string) =>
        text.replace(
          /\$\{(\w+):=(\w+)\}/,
          (_, name, fallback) => spec.postBuild.substitute[name] ?? fallback,
        );
      return Object.fromEntries(Object.entries(amounts).map(([name, text]) => [name, filled(text)]));
    },
  };
}

function releases(style: (typeof styles)[number], plan: Plan): Generated {
  const valuesFiles = (environment: string) => [`shop/${plan.commonName}.yaml`, `${environment}/values.yaml`];
  const source = (environment: string, more = {}) => ({
    path: 'charts/shop',
    helm: { valueFiles: valuesFiles(environment).map((file) => `/${file}`), ...more },
  });
  const parameters = (amounts: Layer) =>
    Object.entries(amounts).map(([name, value]) => ({ name: `${name}.resources.requests.memory`, value }));
  const application = (environment: Environment): Files => ({
    [`${environment}/app.yaml`]: stringify({
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'Application',
      metadata: { name: environment },
      spec: {
        destination: { namespace: environment },
        source: source(environment, { valuesObject: valuesOf(plan[environment].inline) }),
      },
    }),
    [`charts/shop/.argocd-source-${environment}.yaml`]: stringify({
      helm: { parameters: parameters(plan[environment].last) },
    }),
  });
  const helmRelease = (environment: Environment): Files => ({
    [`${environment}/app.yaml`]: stringify({
      apiVersion: 'helm.toolkit.fluxcd.io/v2',
      kind: 'HelmRelease',
      metadata: { name: 'shop', namespace: environment },
      spec: {
        chart: {
          spec: {
            chart: 'charts/shop',
            sourceRef: { kind: 'GitRepository', name: 'own' },
            valuesFiles: ['charts/shop/values.yaml', ...valuesFiles(environment)],
            reconcileStrategy: style === 'helmRelease' ? 'Revision' : 'ChartVersion',
          },
        },
        values: valuesOf(plan[environment].inline),
        postRenderers: [{ kustomize: { patches: patchesOf(plan[environment].last) } }],
      },
    }),
  });
  const declarations: Record<string, Files> = {
    application: perEnvironment(application),
    helmRelease: perEnvironment(helmRelease),
    helmReleaseByVersion: perEnvironment(helmRelease),
    applicationSet: {
      'set.yaml': stringify({
        apiVersion: 'argoproj.io/v1alpha1',
        kind: 'ApplicationSet',
        metadata: { name: 'shop' },
        spec: {
          generators: [
            {
              list: {
                elements: environments.map((name) => ({ name, size: plan[name].last.api ?? '128Mi' })),
              },
            },
          ],
          template: {
            metadata: { name: '{{name}}' },
            spec: {
              destination: { namespace: '{{name}}' },
              source: source('{{name}}', { parameters: parameters({ api: '{{size}}' }) }),
            },
          },
        },
      }),
    },
    helmfile: {
      'helmfile.yaml': stringify({
        releases: environments.map((name) => ({
          name: 'shop',
          namespace: name,
          chart: 'charts/shop',
          values: [...valuesFiles(name), valuesOf(plan[name].inline)],
          strategicMergePatches: patchesOf(plan[name].last).map(({ patch }) => parse(patch)),
        })),
      }),
    },
  };
  const first: Files = {
    'charts/shop/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
    'charts/shop/values.yaml': stringify(valuesOf(plan.base)),
    'charts/shop/templates/all.yaml': names
      .map((name) => deployment(name, { app: `{{ toJson .Values.${name}.resources }}` }))
      .join('---\n'),
    [`shop/${plan.commonName}.yaml`]: stringify(valuesOf(plan.common)),
    ...perEnvironment((name) => ({ [`${name}/values.yaml`]: stringify(valuesOf(plan[name].file)) })),
    ...declarations[style],
  };
  const stated = environments.map((name) => ({
    name: 'shop',
    namespace: name,
    chart: './charts/shop',
    values: valuesFiles(name),
  }));
  return {
    files: first,
    releases: style === 'settings' ? stated : [],
    deployed(files, environment) {
      const packaged = style === 'helmReleaseByVersion' ? first : files;
      const index = environments.indexOf(environment);
      const { spec } = read(files, `${environment}/app.yaml`);
      const release = read(files, 'helmfile.yaml').releases?.[index];
      const element = read(files, 'set.yaml').spec?.generators[0].list.elements[index];
      const set: { name: string; value: string }[] =
        read(files, `charts/shop/.argocd-source-${environment}.yaml`).helm?.parameters ?? [];
      return {
        ...inValues(
          ...['charts/shop/values.yaml', ...valuesFiles(environment)].map((file) => read(packaged, file)),
        ),
        ...inValues(spec?.values, spec?.source?.helm.valuesObject, release?.values[2]),
        ...Object.fromEntries(set.map(({ name, value }) => [name.split('.')[0], value])),
        ...(element && { api: element.size }),
        ...inPatches(files, '.', spec?.postRenderers?.[0].kustomize.patches),
        ...inPatches(
          files,
          '.',
          release?.strategicMergePatches.map((one: object) => ({ patch: stringify(one) })),
        ),
      };
    },
  };
}
