import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { RunningWorkload } from '../../src/repository/workload.ts';
import {
  deployment,
  filesIn,
  folderWith,
  missing,
  repositoryWith,
  request,
  running,
  write,
} from './sample-repository.ts';

interface Layout {
  /** `«old→new»` marks every expected change. */
  files: Record<string, string>;
  /** New files, each with a part of its text. */
  created?: Record<string, string>;
  folder?: string;
  workloads?: RunningWorkload[];
  statuses?: (string | RegExp)[];
  charts?: Record<string, string>;
}

const changed = '«256Mi→600Mi»';
const api = (resources = request('256Mi')) => deployment('api', { app: resources });
const base = { 'base/kustomization.yaml': 'resources: [api.yaml]\n', 'base/api.yaml': api() };
const overlay = 'namespace: shop\nresources:\n- ../base\n';
const newPatch =
  '«→patches:\n  - path: memory-api.yaml\n    target:\n      kind: Deployment\n      name: api\n»';
const template = (name = '{{ .Release.Name }}', values = 'resources') =>
  deployment(name, { app: `{{ toJson .Values.${values} }}` });
const chart = (values = `resources: ${request('128Mi')}\n`, folder = 'chart') => ({
  [`${folder}/Chart.yaml`]: 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
  [`${folder}/values.yaml`]: values,
  [`${folder}/templates/api.yaml`]: template(),
});
const application = (source: string, namespace = 'shop') => `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: api}
spec:
  destination: {namespace: ${namespace}}
  source:
    ${source}
`;
const helmRelease = (values: string, name = 'api') => `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: ${name}}
spec:
  chart: {spec: {chart: store, version: 1.0.0, sourceRef: {kind: HelmRepository, name: charts}}}
  ${values}
`;
const unproven = 'unproven: the chart store 1.0.0 is not available (see --charts)';

const layouts: Record<string, Layout> = {
  'follows a namespace and a prefix back, and leaves a look-alike': {
    files: {
      'base/kustomization.yaml': 'resources: [all.yaml]\n',
      'base/all.yaml': `${api(`${request(changed)}  # 256Mi`)}---\n${deployment('eu-api', { app: request('256Mi') })}`,
      'eu/kustomization.yaml': `${overlay}namePrefix: eu-\n`,
    },
    folder: 'eu',
    workloads: [running('shop/eu-api', { app: [256, 600] })],
  },
  'patches the overlay if staging shares the base, and keeps the order of containers': {
    files: {
      ...base,
      'base/api.yaml': deployment('api', { proxy: request('256Mi'), app: request('256Mi'), logs: '' }),
      'prod/kustomization.yaml': `${overlay}${newPatch}`,
      'staging/kustomization.yaml': overlay,
    },
    created: { 'prod/memory-api.yaml': 'memory: 600Mi' },
    folder: 'prod',
    workloads: [running('shop/api', { proxy: [256], app: [256, 600], logs: [undefined, 32] })],
  },
  'lowers the patch that decides, in any unit': {
    files: {
      ...base,
      'prod/kustomization.yaml': `${overlay}patches: [{path: size.yaml}]\n`,
      'prod/size.yaml': api(request('"«1.5Gi→600Mi»"')),
    },
    workloads: [running('shop/api', { app: [1536, 600] })],
  },
  'changes one of two equal values of an inline JSON patch': {
    files: {
      ...base,
      'base/api.yaml': deployment('api', { proxy: request('1Mi'), app: request('1Mi') }),
      'prod/kustomization.yaml': `${overlay}patches:
- target: {name: api}
  patch: |
    - {op: replace, path: /spec/template/spec/containers/0/resources/requests/memory, value: 256Mi}
    - {op: replace, path: /spec/template/spec/containers/1/resources/requests/memory, value: ${changed}}
`,
    },
  },
  'adds requests that are missing, with the line ends of the file': {
    files: {
      'a.yaml':
        `\uFEFF# 🙂\n${api('')}«→        resources:\n          requests:\n            memory: 600Mi\n»\n      # last\n`.replaceAll(
          '\n',
          '\r\n',
        ),
      'b.yaml': deployment('b', { app: '{requests: {cpu: 1«→, memory: 64Mi»}}' }),
      'c.yaml': `${deployment('c', { app: '' })}        resources:« {}→»  # later«→\n          requests:\n            memory: 64Mi»`,
    },
    workloads: [
      running('shop/api', { app: [undefined, 600] }),
      ...['b', 'c', 'elsewhere'].map((name) => running(`shop/${name}`, { app: [undefined, 64] })),
    ],
    statuses: ['proven', 'proven', 'proven', 'absent'],
  },
  'replaces a request of zero': {
    files: { 'a.yaml': api(request('«0→600Mi»')) },
    workloads: [running('shop/api', { app: [0, 600] })],
  },
  'gives an alias its own request': {
    files: {
      'a.yaml': deployment('api', {
        logs: `&small ${request('256Mi')}`,
        app: `«*small→${request('600Mi')}» # why`,
      }),
    },
  },
  'keeps the amount of an alias whose anchor changes': {
    files: {
      'a.yaml': deployment('api', {
        app: `&small ${request(changed)}`,
        logs: `«*small→${request('256Mi')}»`,
      }),
    },
  },
  'changes a limit that also is the request': {
    files: { 'a.yaml': api(`{limits: {memory: ${changed}}}`) },
    workloads: [running('shop/api', { app: [256, 600, 256, 600] })],
  },
  'leaves a workload that two clusters deploy': {
    files: { 'north/api.yaml': api(), 'south/api.yaml': api() },
    statuses: [/^left: north\/api.yaml and south\/api.yaml all deploy it/],
  },
  'leaves a manifest that has another amount than the cluster': {
    files: { 'a.yaml': api(request('300Mi')) },
    statuses: ['left: a.yaml has 300Mi as the request of app, but the cluster has 256Mi'],
  },
  'leaves a manifest that runs in two namespaces': {
    files: { 'a.yaml': api() },
    workloads: [running('shop/api', { app: [256, 600] }), running('test/api', { app: [256] })],
    statuses: ['left: a.yaml may also deploy test/api'],
  },
  'leaves an overlay that another environment builds on': {
    files: {
      ...base,
      'prod/kustomization.yaml': overlay,
      'test/kustomization.yaml': 'namespace: test\nresources: [../prod]\n',
    },
    folder: 'prod',
    statuses: ['left: an edit of base/api.yaml would also change test'],
  },
  'edits a folder that the kustomization of its cluster includes': {
    files: { ...base, 'base/api.yaml': api(request(changed)), 'cluster/kustomization.yaml': overlay },
    folder: 'base',
  },
  'leaves a generated file': {
    files: { 'a.yaml': `# Code generated by a tool. DO NOT EDIT.\n${api()}` },
    statuses: ['left: a.yaml is generated: change its source'],
  },
  'patches a base that Git attributes mark as generated': {
    files: {
      ...base,
      '.gitattributes': 'base/* linguist-generated\n',
      'prod/kustomization.yaml': `${overlay}${newPatch}`,
    },
    created: { 'prod/memory-api.yaml': 'memory: 600Mi' },
  },
  'tells equal values of a chart apart, and edits a literal in a template': {
    files: {
      ...chart(
        `unused: ${request('256Mi')}\nresources: ${request(changed)}\nworker: {memoryMi: «256→700»}\n`,
      ),
      'chart/templates/api.yaml': template('{{ .Release.Name }}-api'),
      'chart/templates/worker.yaml': deployment('{{ .Release.Name }}-worker', {
        app: request('{{ .Values.worker.memoryMi }}Mi'),
      }),
      'chart/templates/cron.yaml': deployment('{{ .Release.Name }}-cron', { app: request('«256Mi→800Mi»') }),
      'chart/templates/secret.yaml':
        'kind: Secret\nmetadata: {name: key}\nstringData: {key: a{{ randAlphaNum 20 }}}\n'.replace(
          '}}}',
          '}} }',
        ),
    },
    workloads: ['api', 'worker', 'cron'].map((name, i) =>
      running(`shop/eu-${name}`, { app: [256, 600 + 100 * i] }),
    ),
    statuses: ['proven', 'proven', 'proven'],
  },
  'edits only the values file that an Application names': {
    files: {
      ...chart(),
      'app.yaml': application('path: chart\n    helm: {valueFiles: [prod.yaml]}'),
      'chart/prod.yaml': `resources: ${request(`'${changed}'`)}\n`,
      'chart/values-laptop.yaml': `resources: ${request('256Mi')}\n`,
    },
  },
  'overrides a default of the chart in the values of the environment': {
    files: {
      ...chart(`resources: ${request('256Mi')}\n`),
      'prod.yaml': application(
        'path: chart\n    helm:\n      values: |\n        replicas: 2«→\n        resources:\n          requests:\n            memory: 600Mi»',
      ),
      'test.yaml': application('path: chart', 'test'),
    },
  },
  'adds a first request to the values of a chart': {
    files: chart('resources:« {}→\n  requests:\n    memory: 600Mi»\n'),
    workloads: [running('shop/store', { app: [undefined, 600] })],
  },
  'edits the only matching value of a release without its chart': {
    files: {
      'a.yaml': helmRelease(
        `values: {java: {memoryRequests: ${changed}, memoryLimits: 256Mi}, persistence: {size: 256Mi}}`,
      ),
      'b.yaml': helmRelease(`values: {resources: ${request('256Mi')}}`, 'other'),
    },
    statuses: [unproven],
  },
  'leaves two matching values': {
    files: { 'a.yaml': helmRelease(`values: {a: ${request('256Mi')}, b: ${request('256Mi')}}`) },
    statuses: [/^left: HelmRelease api \(a.yaml\) has 256Mi in a.requests.memory and b.requests.memory/],
  },
  'leaves a value that another container of the release may use': {
    files: { 'a.yaml': helmRelease(`values: {resources: ${request('256Mi')}}`) },
    workloads: [running('shop/api', { app: [256, 600] }), running('shop/api-redis', { redis: [256] })],
    statuses: [/may belong to another container/],
  },
  'patches a HelmRelease that another environment shares': {
    files: {
      ...base,
      'base/api.yaml': helmRelease(`values: {resources: ${request('256Mi')}}`),
      'prod/kustomization.yaml': `${overlay}${newPatch.replace('Deployment', 'HelmRelease')}`,
      'staging/kustomization.yaml': overlay,
    },
    created: { 'prod/memory-api.yaml': 'memory: 600Mi' },
    folder: 'prod',
    statuses: [unproven],
  },
  'proves an edit with a downloaded chart, and finds the key in it': {
    files: {
      'a.yaml': helmRelease(
        'values:\n    replicas: 2«→\n    resources:\n      requests:\n        memory: 600Mi»',
      ),
    },
    charts: chart(`resources: ${request('256Mi')}\n`, 'store'),
  },
  'follows a Flux Kustomization to values in a generated ConfigMap': {
    files: {
      'cluster/apps.yaml':
        'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: apps}\nspec: {path: ./apps, targetNamespace: shop, sourceRef: {kind: GitRepository, name: own}}\n',
      'apps/kustomization.yaml':
        'resources: [api.yaml]\nconfigMapGenerator: [{name: values, files: [values.yaml]}]\ngeneratorOptions: {disableNameSuffixHash: true}\n',
      'apps/api.yaml': helmRelease('valuesFrom: [{kind: ConfigMap, name: values}]'),
      'apps/values.yaml': `resources: ${request(changed)}\n`,
    },
    folder: 'cluster',
    charts: chart(undefined, 'store'),
  },
  'reads the releases of a helmfile': {
    files: {
      'helmfile.yaml':
        'releases: [{name: api, namespace: shop, chart: charts/store, version: 1.0.0, values: [api.yaml]}]\n',
      'api.yaml': `resources: ${request(changed)}\n`,
    },
    statuses: [unproven],
  },
  "renders kustomize's helmCharts without downloading them": {
    files: {
      'kustomization.yaml': `helmCharts: [{name: store, version: 1.0.0, releaseName: api, valuesInline: {resources: ${request(changed)}}}]\n`,
    },
    statuses: [unproven],
  },
};

function side(files: Record<string, string>, which: '$1' | '$2') {
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [name, text.replaceAll(/«(.*?)→(.*?)»/gs, which)]),
  );
}

describe.skipIf(missing)(`editing a repository${missing}`, { timeout: 120_000 }, () => {
  it.each(Object.entries(layouts))('%s, and changes nothing in a second run', async (_, layout) => {
    const { files, created = {}, folder = '.', statuses = ['proven'], charts } = layout;
    const { workloads = [running('shop/api', { app: [256, 600] })] } = layout;
    const root = repositoryWith(side(files, '$1'));
    const run = () => write(join(root, folder), workloads, charts && folderWith(charts));
    expect(await run()).toEqual(
      statuses.map((one) => (one instanceof RegExp ? expect.stringMatching(one) : one)),
    );
    const written = filesIn(root);
    const parts = Object.entries(created).map(([name, part]) => [name, expect.stringContaining(part)]);
    expect(written).toEqual({ ...side(files, '$2'), ...Object.fromEntries(parts) });
    expect((await run()).map((status) => status === 'present')).toEqual(
      statuses.map((one) => /^(un)?proven/.test(String(one))),
    );
    expect(filesIn(root)).toEqual(written);
  });
});
