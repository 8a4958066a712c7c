/** Services with the labels and ports that common charts and operators give them. */

const app = (name: string, component?: string) => ({
  'app.kubernetes.io/name': name,
  ...(component !== undefined && { 'app.kubernetes.io/component': component }),
});

export function service(name: string, labels: object, ports: Record<string, number>, selector = labels) {
  return {
    metadata: { namespace: 'monitoring', name, labels },
    spec: { selector, ports: Object.entries(ports).map(([name, port]) => ({ name, port })) },
  };
}

const stack = (part: string) => ({ app: `kube-prometheus-stack-${part}` });
const victoria = (part: string) => ({ ...app('victoria-metrics-cluster'), app: part });

export const stores = {
  stack: service(
    'stack-prometheus',
    stack('prometheus'),
    { 'http-web': 9090, 'reloader-web': 8080 },
    app('prometheus'),
  ),
  operated: service(
    'prometheus-operated',
    { 'operated-prometheus': 'true' },
    { web: 9090 },
    app('prometheus'),
  ),
  kubePrometheus: service('prometheus-k8s', app('prometheus', 'prometheus'), {
    web: 9090,
    'reloader-web': 8080,
  }),
  community: service('prometheus-server', app('prometheus', 'server'), { http: 80 }),
  kubeThanos: service('thanos-query', app('thanos-query', 'query-layer'), { grpc: 10901, http: 9090 }),
  bitnami: service('my-query', app('thanos', 'query'), { http: 9090 }),
  single: service('vm-server', { ...app('victoria-metrics-single'), app: 'server' }, { http: 8428 }),
  vmsingle: service('vmsingle-stack', app('vmsingle', 'monitoring'), { http: 8429 }),
  vmselect: service('vm-vmselect', victoria('vmselect'), { http: 8481 }),
  mimir: service('mimir-query-frontend', app('mimir', 'query-frontend'), {
    'http-metrics': 8080,
    grpc: 9095,
  }),
  gateway: service('mimir-gateway', app('mimir', 'gateway'), { 'http-metrics': 80 }),
};

export const lookalikes = [
  service('agent-prometheus', stack('prometheus'), { 'http-web': 9090 }, app('prometheus-agent')),
  service(
    'stack-thanos-discovery',
    stack('thanos-discovery'),
    { grpc: 10901, http: 10902 },
    app('prometheus'),
  ),
  service('stack-operator', stack('operator'), { https: 443 }),
  service('stack-alertmanager', stack('alertmanager'), { 'http-web': 9093 }, app('alertmanager')),
  service('prometheus-alertmanager', { app: 'prometheus', component: 'alertmanager' }, { http: 80 }),
  service('prometheus-node-exporter', app('prometheus-node-exporter', 'metrics'), { metrics: 9100 }),
  service('prometheus-pushgateway', app('prometheus-pushgateway'), { http: 9091 }),
  service('prometheus-adapter', app('prometheus-adapter'), { https: 443 }),
  service(
    'k8s-thanos-sidecar',
    app('prometheus', 'thanos-sidecar'),
    { http: 10902 },
    app('prometheus', 'prometheus'),
  ),
  service('my-query-grpc', app('thanos', 'query'), { grpc: 10901 }),
  service('thanos-store', app('thanos', 'storegateway'), { http: 9090 }),
  service('vmagent', app('vmagent'), { http: 8429 }),
  service('vm-vmstorage', victoria('vmstorage'), { http: 8482, vmselect: 8401 }),
  service('mimir-store-gateway', app('mimir', 'store-gateway'), { 'http-metrics': 8080 }),
  service('loki-query-frontend', app('loki', 'query-frontend'), { 'http-metrics': 3100 }),
];
