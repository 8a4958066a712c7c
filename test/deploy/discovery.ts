import { newestKubernetes } from './helm.ts';

const kindsByVersion = {
  v1: ['ConfigMap', 'Pod', 'Service', 'ServiceAccount'],
  'apps/v1': ['Deployment'],
  'rbac.authorization.k8s.io/v1': ['ClusterRole', 'ClusterRoleBinding'],
  'monitoring.coreos.com/v1': ['Prometheus', 'PrometheusRule', 'ServiceMonitor'],
};

/** What an API server says about itself, by path. With --dry-run=server, Helm 4 looks up every kind of the chart. */
export function discoveryAnswers(): Record<string, object> {
  const groups = Object.keys(kindsByVersion)
    .slice(1)
    .map((groupVersion) => ({
      name: groupVersion.split('/')[0],
      versions: [{ groupVersion, version: 'v1' }],
    }));
  const lists = Object.entries(kindsByVersion).map(([groupVersion, kinds]) => {
    const resources = kinds.map((kind) => ({
      kind,
      name: `${kind.toLowerCase().replace(/s$/, 'se')}s`,
      namespaced: !kind.startsWith('Cluster'),
      verbs: ['get', 'list'],
    }));
    return [
      `/${groupVersion === 'v1' ? 'api' : 'apis'}/${groupVersion}`,
      { kind: 'APIResourceList', groupVersion, resources },
    ];
  });
  return {
    '/version': { gitVersion: `v${newestKubernetes}` },
    '/api': { versions: ['v1'] },
    '/apis': { groups },
    ...Object.fromEntries(lists),
  };
}
