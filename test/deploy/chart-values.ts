import { requiredValues, type Values } from './helm.ts';

/** Values with every option enabled that can be combined. */
export const everything = {
  ...requiredValues,
  image: {
    ...requiredValues.image,
    digest: `sha256:${'0'.repeat(64)}`,
    pullSecrets: [{ name: 'registry' }],
  },
  config: {
    'kubelet.memory-threshold': '500Mi',
    'priority-classes': ['gold=1000', 'low=-10'],
    'metrics.max-rank': 20,
    'prometheus.max-body-bytes': 536870912,
  },
  envFromSecrets: ['prometheus-token'],
  window: { persistence: { enabled: true, storageClass: 'fast', size: '2Gi' } },
  podDisruptionBudget: { enabled: true, maxUnavailable: '50%' },
  probes: { scheme: 'HTTPS' },
  service: { annotations: { 'example.org/team': 'platform' } },
  serviceAccount: { annotations: { 'example.org/role': 'reader' } },
  externalUrl: 'https://evictrank.example.org',
  ingress: {
    enabled: true,
    host: 'page.example.org',
    className: 'traefik',
    tlsSecretName: 'evictrank-tls',
    annotations: { 'cert-manager.io/cluster-issuer': 'public' },
  },
  httpRoute: {
    enabled: true,
    host: 'page.example.org',
    parentRefs: [{ name: 'public', namespace: 'gateways' }],
    annotations: { 'example.org/team': 'platform' },
  },
  serviceMonitor: {
    enabled: true,
    labels: { release: 'kube-prometheus-stack' },
    interval: '30s',
    metricRelabelings: [{ action: 'labeldrop', regex: 'uid' }],
    endpoint: { scheme: 'https', basicAuth: { username: { name: 'scraper', key: 'user' } } },
  },
  prometheusRule: {
    enabled: true,
    labels: { release: 'kube-prometheus-stack' },
    namespaces: ['payments', 'web'],
  },
  dashboards: { annotations: { grafana_folder: 'evictrank' }, namespace: 'grafana' },
  networkPolicy: {
    enabled: true,
    ingressFrom: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'monitoring' } } }],
    egress: [{ ports: [{ port: 53, protocol: 'UDP' }] }],
  },
  commonLabels: { team: 'platform' },
  podLabels: { zone: 'a' },
  podAnnotations: { 'example.org/note': 'x' },
  priorityClassName: 'system-cluster-critical',
  nodeSelector: { pool: 'system' },
  podSecurityContext: { fsGroupChangePolicy: 'OnRootMismatch' },
  extraEnv: [{ name: 'TZ', value: 'UTC' }],
  tolerations: [{ key: 'dedicated', operator: 'Exists' }],
  affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } },
  topologySpreadConstraints: [
    { maxSkew: 1, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' },
  ],
  extraVolumes: [{ name: 'ca', configMap: { name: 'prometheus-ca' } }],
  extraVolumeMounts: [{ name: 'ca', mountPath: '/etc/prometheus-ca', readOnly: true }],
} as const satisfies Values;

/** Values with as few objects as possible. */
export const minimum: Values = {
  ...requiredValues,
  priorityClasses: { read: false },
  dashboards: { enabled: false },
  serviceAccount: { create: false, name: 'own' },
};

/** Another value for each setting that `everything` leaves at its default, and the values it requires. */
export const otherValues: Readonly<
  Record<string, { value: unknown; required?: Readonly<Record<string, unknown>> }>
> = {
  'prometheus.url': { value: 'https://other:9090' },
  'image.repository': { value: 'registry.example/other' },
  'image.tag': { value: 'v9', required: { 'image.digest': '' } },
  'image.pullPolicy': { value: 'Always' },
  teamLabel: { value: 'team' },
  'prometheusRule.alertLabels': { value: { env: 'prod' } },
  'prometheusRule.grafanaUrl': { value: 'https://grafana.example' },
  shards: {
    value: [{ name: 'eu', selector: 'region="eu"' }],
    required: { config: { 'labels.cluster': 'cluster' } },
  },
  'priorityClasses.read': { value: false },
  'podSpecs.read': { value: true },
  'kubeletThresholds.read': { value: true },
  'kubeletThresholds.direct': { value: true },
  replicas: { value: 2, required: { 'window.persistence.enabled': false } },
  'window.persistence.existingClaim': { value: 'own' },
  'prometheusRule.excludeNamespaces': { value: ['web'] },
  'prometheusRule.alerts': { value: { EvictrankPodsEvicted: { severity: 'info' } } },
  'prometheusRule.teams': { value: { pay: { namespaces: ['payments'] } } },
  'prometheusRule.runbookUrl': { value: 'https://wiki.example/runbook' },
  'prometheusRule.manifest': { value: 'spec: {groups: [{name: own, rules: []}]}' },
  resources: { value: { requests: { memory: '2Gi' }, limits: { memory: '2Gi' } } },
  'probes.tcpSocket': { value: true },
  'service.type': { value: 'NodePort' },
  'service.port': { value: 80 },
  'serviceAccount.create': { value: false, required: { 'serviceAccount.name': 'own' } },
  'serviceAccount.name': { value: 'own' },
  'serviceAccount.mountToken': { value: true, required: { 'priorityClasses.read': false } },
  'serviceMonitor.enabled': { value: false },
  'prometheusRule.enabled': { value: false },
  'dashboards.enabled': { value: false },
  'dashboards.labels': { value: { dashboards: 'yes' } },
  'serviceMonitor.restoreLabels': { value: true },
  'ingress.host': { value: 'other.example.org' },
  'httpRoute.host': { value: 'other.example.org' },
  'httpRoute.parentRefs': { value: [{ name: 'other' }] },
  'httpRoute.scheme': {
    value: 'http',
    required: { 'ingress.enabled': false, externalUrl: 'http://127.0.0.1:9896' },
  },
  'serviceMonitor.labels': { value: { release: 'other' } },
  'prometheusRule.labels': { value: { release: 'other' } },
  managedPrometheus: { value: 'google' },
  assignedUser: { value: true },
  extraContainers: { value: [{ name: 'proxy', image: 'proxy:1' }] },
  extraObjects: { value: [{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'own' } }] },
  nameOverride: { value: 'other' },
  fullnameOverride: { value: 'other' },
};

/** Replaces one value, given by its path. */
export function withValue(values: Values, path: string, value: unknown): Values {
  const [first = '', ...rest] = path.split('.');
  const inner = values[first];
  return {
    ...values,
    [first]: rest.length === 0 ? value : withValue((inner ?? {}) as Values, rest.join('.'), value),
  };
}

/** Returns undefined if the values don't set it. */
export function valueAt(values: Values, path: string): unknown {
  return path.split('.').reduce<unknown>((inner, key) => (inner as Values | undefined)?.[key], values);
}
