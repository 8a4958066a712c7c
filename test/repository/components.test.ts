import { api, changed, chart, describeLayouts, helmRelease, unproven } from './layout-cases.ts';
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
const stays = (name: string, container = 'app') => running(`shop/${name}`, { [container]: [256] });

describeLayouts('a release without its chart', {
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

describeLayouts('a pointer', {
  'is not given for a service with a similar name': {
    files: {
      'shop-web/values.yaml.gotmpl': `resources: ${request('256Mi')}\n`,
      'api-docs/values.yaml.gotmpl': `resources: ${request('256Mi')}\n`,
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
