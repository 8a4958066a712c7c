// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Flux's variables are written this way
import { parse, stringify } from 'yaml';
import {
  api,
  application,
  base,
  changed,
  chart,
  describeLayouts,
  guessed,
  helmRelease,
  unproven,
} from './layout-cases.ts';
import { deployment, request, running } from './sample-repository.ts';

const values = (amount: string) => `resources: ${request(amount)}\n`;
const added = '«→resources:\n  requests:\n    memory: 600Mi\n»';
const flux = (namespace: string, more = '') => `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: api}
spec:
  sourceRef: {kind: GitRepository, name: own}
  path: ./base
  targetNamespace: ${namespace}
${more}`;
const localRelease = (chartFields: string, more: string) =>
  helmRelease(more).replace(
    /chart: store.*/,
    `chart: ./chart, sourceRef: {kind: GitRepository, name: own}${chartFields}}}`,
  );
const applicationSet = (
  generator: string,
  source: string,
  namespace: string,
) => `apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata: {name: api}
spec:
  generators: [${generator}]
  template:
    metadata: {name: api}
    spec:
      destination: {namespace: '${namespace}'}
      source: ${source}
`;
const setMemory = (amount: string) =>
  `[{"op": "add", "path": "/spec/template/spec/containers/0/resources/requests/memory", "value": "${amount}"}]`;
const postRenderers = (amount: string) =>
  `postRenderers: [{kustomize: {patches: [{target: {name: api}, patch: '${setMemory(amount)}'}]}}]`;
const parameter = (amount: string) => `{parameters: [{name: resources.requests.memory, value: ${amount}}]}`;
const store = [running('shop/store', { app: [256, 600] })];
const layered = {
  ...chart(),
  'store/values.yaml': values('256Mi'),
  'store/values-prod.yaml': 'tier: prod\n',
  'store/values-test.yaml': 'tier: test\n',
};
const stated = (environment: string, namespace: string) => ({
  name: 'store',
  namespace,
  chart: './chart',
  values: ['store/values.yaml', `store/values-${environment}.yaml`],
});

describeLayouts('Flux', {
  'patches the Kustomization if another one has the same path': {
    files: {
      ...base,
      'prod/api.yaml': flux(
        'shop',
        `«→  patches:
    - target:
        kind: Deployment
        name: api
      patch: |
        apiVersion: apps/v1
        kind: Deployment
        metadata:
          name: api
        spec:
          template:
            spec:
              containers:
                - name: app
                  resources:
                    limits:
                      memory: 900Mi
                    requests:
                      memory: 600Mi
»`,
      ),
      'test/api.yaml': flux('test'),
    },
    workloads: [running('shop/api', { app: [256, 600, undefined, 900] })],
  },
  'adds a patch to a list in brackets': {
    files: {
      ...base,
      'prod/api.yaml': flux(
        'shop',
        `  patches: [{target: {name: none}, patch: '${setMemory('1Mi')}'}«→, {target: {kind: Deployment, name: api}, patch: ${JSON.stringify(
          stringify(parse(api(request('600Mi')).replace(/ +image.*\n/, ''))),
        )}}»]\n`,
      ),
      'test/api.yaml': flux('test'),
    },
  },
  'sets a variable that has its default': {
    files: {
      ...base,
      'base/api.yaml': api(request('"${size:=256Mi}"')),
      'prod/api.yaml': flux('shop', '  postBuild: {substitute: {tier: prod«→, size: 600Mi»}}\n'),
      'test/api.yaml': flux('test', '  postBuild: {substitute: {tier: test}}\n'),
    },
  },
  'edits the ConfigMap that sets a variable': {
    files: {
      ...base,
      'base/api.yaml': api(request('"${size:=256Mi}"')),
      'prod.yaml': `${flux('shop', '  postBuild: {substituteFrom: [{kind: ConfigMap, name: sizes}]}\n')}---\nkind: ConfigMap\nmetadata: {name: sizes}\ndata: {size: ${changed}}\n`,
    },
  },
  'proves nothing if the cluster may set the variable': {
    files: {
      ...base,
      'base/api.yaml': api(request(`"\${size:=${changed}}"`)),
      'prod.yaml': flux('shop'),
    },
    statuses: ['unproven: the cluster may set the variable size'],
  },
  'leaves a folder that two clusters with a remote base deploy': {
    files: {
      ...base,
      ...Object.fromEntries(
        ['shop', 'test'].flatMap((name) => [
          [`${name}/kustomization.yaml`, 'resources: [apps.yaml, "https://example.invalid/a.yaml"]\n'],
          [`${name}/apps.yaml`, flux(name)],
        ]),
      ),
    },
    statuses: [/^left: an edit of base\/api.yaml would also change base \(test\)/],
  },
  'follows a path in an artifact that is packed from a folder, to a ConfigMap with a hash': {
    files: {
      'all/prod.yaml': flux('shop').replace('GitRepository', 'OCIRepository').replace('./base', './apps/api'),
      'all/apps/api/kustomization.yaml':
        'resources: [api.yaml]\nconfigMapGenerator: [{name: own, namespace: shop, files: [values.yaml]}]\nconfigurations: [names.yaml]\n',
      'all/apps/api/names.yaml':
        'nameReference: [{kind: ConfigMap, fieldSpecs: [{kind: HelmRelease, path: spec/valuesFrom/name}]}]\n',
      'all/apps/api/api.yaml': helmRelease('valuesFrom: [{kind: ConfigMap, name: own}]'),
      'all/apps/api/values.yaml': values(changed),
    },
    charts: chart(undefined, 'store'),
    statuses: ['unproven: Flux deploys an artifact that is assumed to have all/apps/api'],
  },
  'proves nothing for a tag': {
    files: {
      ...base,
      'base/api.yaml': api(request(changed)),
      'prod.yaml': `${flux('shop')}---\nkind: GitRepository\nmetadata: {name: own}\nspec: {ref: {tag: v1}}\n`,
    },
    statuses: ['unproven: the cluster deploys the revision v1'],
  },
  'edits the release if its chart needs a new version': {
    files: {
      ...chart(values('256Mi')),
      'a.yaml': localRelease('', `values: {a: 1«→, resources: ${request('600Mi')}»}`),
    },
  },
  'edits the chart if every revision is deployed': {
    files: { ...chart(values(changed)), 'a.yaml': localRelease(', reconcileStrategy: Revision', '') },
  },
  'renders valuesFiles without the defaults of the chart': {
    files: {
      ...chart('resources: {limits: {memory: 1Gi}}\n'),
      'chart/prod.yaml': values(changed),
      'a.yaml': localRelease(', reconcileStrategy: Revision, valuesFiles: [chart/prod.yaml]', ''),
    },
  },
  'edits the post-renderer that overrides the values': {
    files: { 'a.yaml': helmRelease(`values: {resources: ${request('256Mi')}}\n  ${postRenderers(changed)}`) },
    charts: chart(undefined, 'store'),
  },
  'leaves values that a post-renderer may override': {
    files: { 'a.yaml': helmRelease(`values: {resources: ${request('256Mi')}}\n  ${postRenderers('256Mi')}`) },
    statuses: [/^left: patches may override the values of HelmRelease api/],
  },
});

describeLayouts('Argo CD', {
  'edits the element of a list generator': {
    files: {
      ...chart(values('256Mi')),
      'set.yaml': applicationSet(
        `{list: {elements: [{space: test, size: 256Mi}, {space: shop, size: ${changed}}]}}`,
        `{path: chart, helm: ${parameter("'{{size}}'")}}`,
        '{{space}}',
      ),
    },
  },
  'edits the values of one element for a chart from elsewhere': {
    files: {
      'set.yaml': applicationSet(
        '{list: {elements: [{site: oslo}, {site: lima}]}}',
        "{chart: store, targetRevision: 1.0.0, helm: {valueFiles: ['/{{site}}/api.yaml']}}",
        'shop',
      ),
      'oslo/api.yaml': values(changed),
      'lima/api.yaml': values('256Mi'),
    },
    folder: 'oslo',
    statuses: [unproven],
  },
  'uses the default of a parameter that an element lacks': {
    files: {
      'set.yaml': applicationSet(
        '{list: {elements: [{name: shop}, {name: old, space: test}]}}',
        "{path: 'apps/{{ .name }}'}",
        '{{ default .name (dig "space" "" .) }}',
      ),
      'apps/shop/api.yaml': api(request(changed)),
      'apps/old/api.yaml': api(),
    },
  },
  'does not take an unknown namespace for that of its parent': {
    files: {
      'root.yaml': application('path: sets', 'argocd'),
      'sets/set.yaml': applicationSet(
        '{list: {elements: [{name: shop}]}}',
        '{path: apps}',
        '{{ trimAll "-" .name }}',
      ),
      'apps/api.yaml': api(request(changed)),
    },
  },
  'follows a Git generator of folders, in a matrix': {
    files: {
      'set.yaml': applicationSet(
        "{matrix: {generators: [{list: {elements: [{top: spaces}]}}, {git: {directories: [{path: '{{.top}}/*'}]}}]}}",
        "{path: '{{ .path.path }}'}",
        '{{ index .path.segments 1 }}',
      ),
      'spaces/shop/api.yaml': api(request(changed)),
      'spaces/test/api.yaml': api(),
    },
  },
  'edits the file of a Git generator': {
    files: {
      ...chart(values('256Mi')),
      'set.yaml': applicationSet(
        "{git: {files: [{path: 'spaces/**/config.json'}]}}",
        `{path: chart, helm: ${parameter("'{{app.size}}'")}}`,
        '{{path.basename}}',
      ),
      'spaces/shop/config.json': `{"app": {"size": "${changed}"}}`,
      'spaces/test/config.json': '{"app": {"size": "256Mi"}}',
    },
  },
  'gives one of unlisted clusters its own value': {
    files: {
      ...chart(),
      'set.yaml': applicationSet(
        '{clusters: {}}',
        "{path: chart, helm: {valueFiles: [/all.yaml, '/sites/{{name}}.yaml']}}",
        'shop',
      ),
      'all.yaml': values('256Mi'),
      'sites/oslo.yaml': `tier: prod\n${added}`,
    },
    folder: 'sites/oslo.yaml',
    statuses: [/^unproven: ApplicationSet api has parameters that are not in the repository/],
  },
  'leaves what all unlisted clusters share': {
    files: {
      ...chart(values('256Mi')),
      'set.yaml': applicationSet('{clusters: {}}', '{path: chart}', 'shop'),
    },
    statuses: ['left: ApplicationSet api may deploy it to several clusters @ chart/values.yaml:1'],
  },
  'edits the parameter in .argocd-source.yaml': {
    files: {
      ...chart(values('256Mi')),
      'a.yaml': application('path: chart'),
      'chart/.argocd-source-api.yaml': `helm: ${parameter(changed)}\n`,
    },
  },
  'expands a pattern in valueFiles': {
    files: {
      ...chart(),
      'a.yaml': application(
        "path: chart\n    helm: {valueFiles: ['prod/*.yaml'], ignoreMissingValueFiles: true}",
      ),
      'chart/prod/b.yaml': values(changed),
      'chart/prod/a.yaml': values('256Mi'),
    },
  },
  'proves nothing if an ApplicationSet that is not valid YAML may deploy the folder': {
    files: {
      'set.yaml': applicationSet('{list: {}}', '{path: {{ .path }}, a: b', 'shop'),
      'shop/api.yaml': api(request(changed)),
    },
    statuses: ["unproven: set.yaml can't be read, and may override it"],
  },
  'proves nothing for a plugin': {
    files: {
      'a.yaml': application('path: shop\n    plugin: {name: own}'),
      'shop/api.yaml': api(request(changed)),
    },
    statuses: ['unproven: a plugin of Argo CD renders it'],
  },
  'proves nothing for a manifest that no Application deploys': {
    files: {
      'a.yaml': application('path: shop'),
      'shop/none.yaml': '',
      'old/api.yaml': api(request(changed)),
    },
    statuses: ['unproven: no Application or Flux Kustomization deploys old/api.yaml'],
  },
});

describeLayouts('other declarations', {
  'edits the values of one environment of a helmfile': {
    files: {
      ...layered,
      'store/values-prod.yaml': `tier: prod\n${added}`,
      'store/helmfile.yaml':
        "environments: {prod: {}, test: {}}\n---\nreleases: [{name: store, chart: ../chart, values: [values.yaml, 'values-{{ .Environment.Name }}.yaml']}]\n",
    },
    folder: 'store/values-prod.yaml',
    workloads: store,
  },
  "edits helmfile's patch that overrides the values": {
    files: {
      ...chart(values('256Mi')),
      'helmfile.yaml': `releases: [{name: api, chart: chart, jsonPatches: [{target: {name: api}, patch: ${setMemory(changed)}}]}]\n`,
    },
  },
  "lets the file win with kustomize's valuesMerge": {
    files: {
      'kustomization.yaml': `helmCharts: [{name: store, version: 1.0.0, releaseName: api, valuesFile: a.yaml, valuesMerge: merge, valuesInline: {resources: ${request('256Mi')}}}]\n`,
      'a.yaml': values(changed),
    },
    statuses: [unproven],
  },
  'proves an edit with the releases of the settings': {
    files: { ...layered, 'store/values-prod.yaml': `tier: prod\n${added}` },
    releases: [stated('prod', 'shop'), stated('test', 'test')],
    workloads: store,
  },
  'keeps the common values if the settings omit an environment': {
    files: { ...layered, 'store/values-prod.yaml': `tier: prod\n${added}` },
    releases: [stated('prod', 'shop')],
    workloads: store,
  },
  'edits the resource of an operator': {
    files: {
      'a.yaml': ['Prometheus', 'Alertmanager']
        .map(
          (kind, index) =>
            `apiVersion: monitoring.coreos.com/v1\nkind: ${kind}\nmetadata: {name: edge}\nspec:\n  ${values(index ? '256Mi' : changed)}`,
        )
        .join('---\n'),
    },
    workloads: [running('shop/prometheus-edge', { prometheus: [256, 600] })],
    statuses: ['unproven: an operator makes it from Prometheus/edge'],
  },
  'proves nothing if something else sets the request': {
    files: { 'a.yaml': api('{requests: {cpu: 1«→, memory: 600Mi»}}') },
    statuses: ['unproven: something else gives app its request of 256Mi'],
  },
  "proves an edit of a LimitRange's request": {
    files: { 'a.yaml': api('{requests: {cpu: 1«→, memory: 600Mi»}}') },
    workloads: [{ ...running('shop/api', { app: [256, 600] }), defaultRequestsBytes: [256 * 2 ** 20] }],
  },
  'gives a workload none of its changes if one fails, and edits the next': {
    files: {
      ...chart(`${values('256Mi')}web: ${request(changed)}\n`),
      'chart/templates/api.yaml': deployment('api', { app: '{{ toJson .Values.resources }}', logs: '' }),
      'chart/templates/web.yaml': deployment('web', { app: '{{ toJson .Values.web }}' }),
      'a.yaml': application('path: chart'),
    },
    workloads: [
      running('shop/api', { app: [256, 600], logs: [undefined, 96] }),
      running('shop/web', { app: [256, 600] }),
    ],
    statuses: [/^left: no editable value of Application api .* sets the request of logs/, 'proven'],
  },
});

describeLayouts('a guess', {
  'takes a manifest in an archive for retired': {
    files: { '.archive/api.yaml': api(), 'shop/api.yaml': api(request(changed)) },
  },
  'leaves common values that other files may lie on': {
    files: layered,
    workloads: store,
    statuses: [/^left: store\/values-prod.yaml may share store\/values.yaml: .* @ store\/values.yaml:1$/],
  },
  'leaves common values that the user names': {
    files: layered,
    folder: 'store/values.yaml',
    workloads: store,
    statuses: [/^left: store\/values-prod.yaml may share/],
  },
  'leaves the only values of a helmfile with templates': {
    files: {
      ...chart(),
      'store/values.yaml': values('256Mi'),
      'store/helmfile.yaml.gotmpl': 'releases:\n{{ range .Values.all }}\n',
    },
    workloads: store,
    statuses: [/^left: store\/helmfile.yaml.gotmpl may share/],
  },
  'edits a value that every other file sets too': {
    files: {
      ...chart(),
      'chart/values-prod.yaml': values(changed),
      'chart/values-test.yaml': values('64Mi'),
    },
    workloads: store,
    statuses: [guessed],
  },
  'pairs the named file with the chart next to it': {
    files: {
      ...chart(values('256Mi'), 'store/chart'),
      ...chart(values('256Mi'), 'store-admin/chart'),
      'store/values-prod.yaml': `tier: prod\n${added}`,
      'store/values-test.yaml': 'tier: test\n',
    },
    folder: 'store/values-prod.yaml',
    workloads: store,
    statuses: [guessed],
  },
  'edits the named file without any chart': {
    files: { 'prod/api.values.yaml': values(changed), 'test/api.values.yaml': values('256Mi') },
    folder: 'prod/api.values.yaml',
    statuses: ['unproven: its chart is unknown (see review.release)'],
  },
  'repeats what a preset gave': {
    files: {
      ...chart('resources: {}\n', 'vendor/store'),
      'vendor/store/templates/api.yaml': deployment('store', {
        app: '{{ if .Values.resources }}{{ toJson .Values.resources }}{{ else }}{requests: {cpu: 1, memory: 256Mi}, limits: {memory: 1Gi}}{{ end }}',
      }),
      'prod.yaml':
        'resources:« {}→\n  requests:\n    cpu: 1\n    memory: 600Mi\n  limits:\n    memory: 1Gi»\n',
    },
    folder: 'prod.yaml',
    workloads: [running('shop/store', { app: [256, 600, 1024] })],
    statuses: [guessed],
  },
});

const unrendered = 'left: no rendering has a workload of this name';

describeLayouts('a workload that is left', {
  'points to its request in Terraform, and not to a limit, a disk or another release': {
    files: {
      'main.tf': ['other', 'api']
        .map(
          (name) =>
            `resource "helm_release" "${name}" {\n  disk = "256Mi"\n  limits = { memory = "256Mi" }\n  requests = { memory = "256Mi" }\n}\n`,
        )
        .join('\n'),
    },
    statuses: [`${unrendered} @ main.tf:10`],
  },
  'points to Jsonnet and to a template of values': {
    files: {
      'api/main.libsonnet': "{\n  container+:: $.util.resourcesRequests('1', '256Mi'),\n}\n",
      'web.yaml.gotmpl': '{{ if .x }}\nresources:\n  requests:\n    memory: 0.25Gi\n{{ end }}\n',
    },
    workloads: ['api', 'web', 'elsewhere'].map((name) => running(`shop/${name}`, { app: [256, 600] })),
    statuses: [`${unrendered} @ api/main.libsonnet:2`, `${unrendered} @ web.yaml.gotmpl:4`, 'absent'],
  },
  'points to its release if that has no amount': {
    files: { 'main.tf': 'resource "helm_release" "x" {\n  name = "api"\n}\n' },
    statuses: [`${unrendered} @ main.tf:2`],
  },
  'names a generated manifest without a request': {
    files: { 'a.yaml': `# Source: api/templates/a.yaml\n${api('')}` },
    workloads: [running('shop/api', { app: [undefined, 600] })],
    statuses: [/^left: a.yaml is generated/],
  },
  'names a manifest with a tab': {
    files: { 'a.yaml': api().replace('  name', '\tname') },
    statuses: [/^left: .* a.yaml is not valid YAML @ a.yaml:11/],
  },
});
