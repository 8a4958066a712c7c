import {
  api,
  application,
  changed,
  chart,
  describeLayouts,
  helmRelease,
  template,
  unproven,
} from './layout-cases.ts';
import { deployment, request, running } from './sample-repository.ts';

const suite = (values: string) => ({
  'app.yaml': `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: suite
spec:
  destination: {namespace: shop}
  source: {chart: store, targetRevision: 1.0.0, helm: {valueFiles: [/values.yaml]}}
`,
  'values.yaml': values,
});
const component = (key: string, amount: string) => `${key}:\n  resources: ${request(amount)}\n`;
const grows = (name: string, container = 'app') => running(`shop/${name}`, { [container]: [256, 600] });
const withPeak = (workload: ReturnType<typeof running>, mib: number) => ({
  ...workload,
  peakBytes: mib * 2 ** 20,
});
const stays = (name: string, container = 'app') => running(`shop/${name}`, { [container]: [256] });

describeLayouts('a release without its chart', {
  'is edited although a sidecar has no value': {
    files: suite(component('store', changed)),
    workloads: [running('shop/suite-store', { app: [256, 600], reloader: [undefined, 32] })],
    statuses: [unproven],
  },
  'is lowered although a sidecar has no value, if the new amount covers the pod': {
    files: suite(component('store', '«4096Mi→600Mi»')),
    workloads: [withPeak(running('shop/suite-store', { app: [4096, 600], reloader: [undefined, 32] }), 540)],
    statuses: [unproven],
  },
  'is not lowered if a sidecar has no value, and lives on the amount that is cut': {
    files: suite(component('store', '350Mi')),
    workloads: [withPeak(running('shop/suite-store', { app: [350, 314], reloader: [undefined, 96] }), 340)],
    statuses: [/^left: .* has no value for the request of reloader/],
  },
  'is edited in a pool called default': {
    files: suite(
      `runnerPools:\n- name: default\n  resources: ${request(changed)}\n- name: heavy\n  resources: ${request('256Mi')}\n`,
    ),
    workloads: [grows('suite-runners-default'), stays('suite-runners-heavy')],
    statuses: [unproven],
  },
  'does not point to the switch of a subchart': {
    files: suite('diskProbe:\n  enabled: true\ndisk-probe:\n  mounts: [/boot]\n'),
    workloads: [running('shop/suite-disk-probe', { app: [undefined, 600] })],
    statuses: [/values.yaml:3/],
  },
  'has a database with the name of the release': {
    files: {
      'app.yaml': application('path: chart'),
      'chart/Chart.yaml':
        'apiVersion: v2\nname: api\nversion: 1.0.0\ndependencies: [{name: api, version: 2.0.0}]\n',
      'chart/values.yaml': component('api', '640Mi'),
      'chart/templates/db.yaml': `apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: api}\n${component('spec', changed)}`,
    },
    statuses: ['unproven: an operator makes it from Cluster/api'],
  },
  'is found by its namespace and a key': {
    files: suite(component('login', '256Mi') + component('catalog', changed)),
    workloads: [grows('catalog-deployment'), running('other/login', { app: [256, 600] })],
    statuses: [unproven, 'absent'],
  },
  'is found if an operator puts a word in front': {
    files: suite(
      `queue:\n  queueSpec:\n    resources: ${request(changed)}\n`.replace('\n', '\n  enabled: true\n'),
    ),
    workloads: [grows('queue-suite-queue')],
    statuses: [unproven],
  },
  'is found by the name that a component gives itself': {
    files: suite(`${component('db', changed)}  fullnameOverride: ledger\n`),
    workloads: [grows('ledger')],
    statuses: [unproven],
  },
  'is not found by the address of a service': {
    files: suite('postgres:\n  host: postgres\n'),
    workloads: [grows('postgres')],
    statuses: ['absent'],
  },
  'tells equal amounts apart by their keys': {
    files: suite(
      component('server', '256Mi') +
        component('repoServer', changed) +
        component('controller', '«256Mi→700Mi»') +
        component('notifications', '256Mi'),
    ),
    workloads: [
      stays('suite-server'),
      grows('suite-repo-server'),
      running('shop/suite-application-controller', { app: [256, 700] }),
      stays('suite-notifications-controller'),
    ],
    statuses: [unproven, unproven],
  },
  'gives the top level to the workload that has the name of the release': {
    files: suite(`resources: ${request(changed)}\n${component('webhook', '256Mi')}`),
    workloads: [grows('suite'), stays('suite-webhook')],
    statuses: [unproven],
  },
  'keeps a value that a workload without one of its own may read': {
    files: suite(component('maintenance', '256Mi')),
    workloads: [grows('suite-maintenance'), stays('suite-audit')],
    statuses: [/may belong to another container/],
  },
  'edits a request that equals the limit, and so the request, of another container': {
    files: suite(`${component('app', changed)}editor:\n  resources: {limits: {memory: 256Mi}}\n`),
    workloads: [running('shop/suite', { app: [256, 600], editor: [256, undefined, 256] })],
    statuses: [unproven],
  },
  'prefers the release with a key and the amount to one with a similar name': {
    files: {
      'a.yaml': helmRelease('values: {}', 'disks'),
      'b.yaml': helmRelease(`values: {resources: {monitor: ${request(changed)}}}`, 'disks-cluster').replace(
        '{name:',
        '{namespace: shop, name:',
      ),
    },
    workloads: [grows('disks-monitor-a'), grows('disks-gateway')],
    statuses: [unproven, /has no value[^@]*$/],
  },
  'does not point to a feature of the program': {
    files: suite('config:\n  metrics:\n    enabled: true\n'),
    workloads: [grows('suite-metrics')],
    statuses: [/has no value[^@]*$/],
  },
  'does not point to two components': {
    files: suite(component('frontend', '256Mi') + component('worker', '256Mi')),
    workloads: [grows('suite')],
    statuses: [/has 256Mi in frontend[^@]*$/],
  },
  'keeps the value of another container': {
    files: suite(`containers:\n  logs:\n    resources: ${request('256Mi')}\n`),
    workloads: [grows('suite')],
    statuses: [/has no value for the request of app.* @ app.yaml:4$/],
  },
  'points to the key of a component that has its default, and not to an equal amount': {
    files: suite(`${component('login', '256Mi')}finder:\n  enabled: true\n`),
    folder: 'values.yaml',
    workloads: [grows('suite-finder')],
    statuses: [/has no value for the request of app.*\) @ values.yaml:3$/],
  },
  'points to its declaration, and not to a service account or another environment': {
    files: {
      ...suite('serviceAccount:\n  name: suite\n'),
      'suite/test.yaml': `resources: ${request('256Mi')}\n`,
    },
    workloads: [grows('suite')],
    statuses: [/\) @ app.yaml:4$/],
  },
  'says that encrypted values may have the amount': {
    files: {
      'a.yaml': `${helmRelease('valuesFrom: [{kind: Secret, name: own}]')}---\nkind: Secret\nmetadata: {name: own}\nstringData: {values.yaml: 'ENC[AES256_GCM,data:a]'}\n`,
    },
    statuses: [/has no value for the request of app, and some of its values are encrypted/],
  },
  'reads a Secret that kustomize makes from a file': {
    files: {
      'kustomization.yaml':
        'resources: [a.yaml]\nsecretGenerator: [{name: own, files: [values.yaml]}]\ngeneratorOptions: {disableNameSuffixHash: true}\n',
      'a.yaml': helmRelease('valuesFrom: [{kind: Secret, name: own}]'),
      'values.yaml': component('controller', changed),
    },
    statuses: [unproven],
  },
});

const withDependency = (values: string, templates: Record<string, string>) => ({
  'app.yaml': application('path: chart'),
  'chart/Chart.yaml':
    'apiVersion: v2\nname: api\nversion: 1.0.0\ndependencies: [{name: store, version: 1.0.0, repository: "@elsewhere"}]\n',
  'chart/values.yaml': values,
  ...templates,
});

describeLayouts('a chart with a missing dependency', {
  'has its own templates rendered, and the values of the dependency matched': {
    files: withDependency(
      component('front', changed) + component('unused', '256Mi') + component('store', '«256Mi→700Mi»'),
      {
        'chart/templates/api.yaml': template('api', 'front.resources'),
      },
    ),
    workloads: [grows('api'), running('shop/api-store', { store: [256, 700] })],
    statuses: [unproven, unproven],
  },
  'keeps a value that two of its templates read': {
    files: withDependency(component('jobs', '256Mi'), {
      'chart/templates/all.yaml': ['api-jobs', 'api-audit']
        .map((name) => template(name, 'jobs.resources'))
        .join('---\n'),
    }),
    workloads: [grows('api-jobs')],
    statuses: [/^left: an edit of chart\/values.yaml would also change .* of Deployment\/api-audit/],
  },
  'has only its values matched if the templates need the dependency': {
    files: withDependency(`resources: ${request(changed)}\n`, {
      'chart/templates/api.yaml': '{{ include "store.all" . }}',
    }),
    statuses: [unproven],
  },
});

describeLayouts('a pointer', {
  'is not given for a service with a similar name': {
    files: {
      'shop-web/values.yaml.gotmpl': `resources: ${request('256Mi')}\n`,
      'api-docs/values.yaml.gotmpl': `resources: ${request('256Mi')}\n`,
      'tests/data/api.json': '{"requests": {"memory": "256Mi"}}',
      'all.yaml': `${deployment('web', { app: request('256Mi') })}---\nkind: Service\nmetadata:\n  name: api\n`,
    },
    workloads: [grows('shop-api'), grows('api'), stays('api-docs')],
    statuses: ['absent', 'absent'],
  },
  'is not given for an equal amount that the rendering does not read': {
    files: { 'a.yaml': helmRelease(`values: {login: ${request('256Mi')}}`, 'suite') },
    charts: { ...chart('{}', 'store'), 'store/templates/api.yaml': api() },
    statuses: [/^left: no editable value .* of app @ a.yaml:3$/],
  },
});
