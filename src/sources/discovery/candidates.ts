import type { Config } from '../../base/config/options.ts';
import type { NamedService } from '../../base/config/service-choice.ts';
import { UsageError } from '../../base/foundation/errors.ts';
import { isDenied, type KubernetesApi, KubernetesApiError } from '../../base/kubernetes/api.ts';
import {
  listServices,
  readService,
  type Service,
  type ServiceAddress,
  type ServicePort,
} from '../../base/kubernetes/services.ts';

/** A Service that may have a query API. */
export interface Candidate extends ServiceAddress {
  readonly product: string;
  readonly dialect: Config['prometheusDialect'];
}

interface Product extends Pick<Candidate, 'product' | 'dialect' | 'prefix'> {
  /** Matches the application, alone or followed by its component. */
  readonly role: RegExp;
  readonly ports: readonly number[];
}

const mimir = { product: 'Mimir', dialect: 'mimir', prefix: '/prometheus', ports: [8080, 80] } as const;
const victoria = { product: 'VictoriaMetrics', dialect: 'victoriametrics' } as const;

/**
 * If two products have equally long histories, the one listed first is used. docs/reference/backends.md names their Helm charts.
 */
const products: readonly Product[] = [
  {
    product: 'Prometheus',
    dialect: 'prometheus',
    prefix: '',
    ports: [9090],
    role: /(?:^|-)prometheus(?:-server)?$/,
  },
  {
    product: 'Thanos',
    dialect: 'thanos',
    prefix: '',
    ports: [9090, 10902],
    role: /(?:^|-)thanos-(?:query|querier|query-frontend)$/,
  },
  { ...victoria, prefix: '', ports: [8428, 8429], role: /(?:^|-)(?:vmsingle|victoria-metrics-single)$/ },
  { ...victoria, prefix: '/select/0/prometheus', ports: [8481], role: /(?:^|-)vmselect$/ },
  { ...mimir, role: /(?:^|-)mimir-query-frontend$/ },
  { ...mimir, role: /(?:^|-)mimir-(?:gateway|nginx)$/ },
];

/** Some charts give all their Services the application `prometheus`. */
const otherComponent =
  /exporter|alertmanager|pushgateway|operator|agent|adapter|state-metrics|sidecar|kubelet/;
const otherPort = /grpc|reloader/;
const webPort = /^(?:https?|web)(?:-|$)/;
const monitoringNamespace = /monitor|observability|prometheus|thanos|mimir|victoria/;

function componentOf(labels: Service['labels']): string | undefined {
  return labels['app.kubernetes.io/component'] ?? labels.component;
}

function productOf({ name, labels, selector }: Service): Product | undefined {
  // The selector takes precedence, because in agent mode kube-prometheus-stack changes only the selector of its Service.
  const all = { ...labels, ...selector };
  const component = componentOf(labels) ?? componentOf(selector) ?? '';
  const applications = [all['app.kubernetes.io/name'], all.app].filter((one) => one !== undefined);
  if (
    otherComponent.test(component) ||
    applications.some((one) => /-(?:agent|thanos-\w*discovery)$/.test(one))
  )
    return undefined;
  const roles =
    applications.length === 0 ? [name] : applications.flatMap((one) => [one, `${one}-${component}`]);
  return products.find(({ role }) => roles.some((one) => role.test(one)));
}

function queryPort({ ports }: Service, product: Product | undefined): ServicePort | undefined {
  const possible = ports.filter(({ name }) => !otherPort.test(name));
  return (
    possible.find(({ port }) => product?.ports.includes(port)) ??
    possible.find(({ name }) => webPort.test(name)) ??
    (possible.length === 1 ? possible[0] : undefined)
  );
}

function usesTls({ name, port, appProtocol }: ServicePort): boolean {
  return name.startsWith('https') || appProtocol === 'https' || port === 443;
}

/** Returns the Services that may have a query API, the most likely first. @throws KubernetesApiError */
export async function findCandidates(api: KubernetesApi): Promise<readonly Candidate[]> {
  const found: { readonly candidate: Candidate; readonly order: number }[] = [];
  for await (const service of listServices(api)) {
    const kind = productOf(service);
    const port = queryPort(service, kind);
    // The API server proxies only to pods.
    if (kind === undefined || port === undefined || service.type === 'ExternalName') continue;
    const { namespace, name } = service;
    const { product, dialect, prefix } = kind;
    // These Services duplicate another one. The operator's `-operated` Service also spreads queries over every Prometheus in its
    // namespace.
    const isSecondary = /-(?:operated|headless)$/.test(name);
    const tier = 2 * Number(!monitoringNamespace.test(namespace)) + Number(isSecondary);
    found.push({
      candidate: { namespace, name, port: String(port.port), isTls: usesTls(port), product, dialect, prefix },
      order: tier * products.length + products.indexOf(kind),
    });
  }
  return found.sort((a, b) => a.order - b.order).map(({ candidate }) => candidate);
}

/** If the user names a port, this works without permission to read the Service. @throws KubernetesApiError, UsageError */
export async function namedCandidate(
  api: KubernetesApi,
  named: NamedService,
  configured: Candidate['dialect'],
): Promise<Candidate> {
  const { namespace, name } = named;
  const service = await readService(api, namespace, name).catch((error: unknown): Service => {
    if (isDenied(error) && named.port !== undefined)
      return { namespace, name, labels: {}, selector: {}, ports: [] };
    if (!(error instanceof KubernetesApiError) || error.status !== 404) throw error;
    throw new KubernetesApiError(`the Service ${namespace}/${name} does not exist`, {
      remedy: 'see kubectl get services -A, or use --prometheus.service=auto',
    });
  });
  const recognized = productOf(service);
  const listed =
    named.port === undefined
      ? queryPort(service, recognized)
      : service.ports.find(({ name, port }) => named.port === name || named.port === String(port));
  const port = named.port ?? listed?.port;
  if (port === undefined) {
    throw new UsageError(`the query port of the Service ${namespace}/${name} is unknown`, {
      remedy: `write --prometheus.service=${namespace}/${name}:PORT`,
    });
  }
  const isOpen = configured === 'auto' || configured === 'prometheus';
  const dialect = isOpen ? (recognized?.dialect ?? configured) : configured;
  const kind = [recognized, ...products].find((one) => one?.dialect === dialect);
  return {
    namespace,
    name,
    dialect,
    port: String(port),
    product: kind?.product ?? 'Prometheus',
    prefix: named.prefix ?? kind?.prefix ?? '',
    isTls: named.isTls || (listed !== undefined && usesTls(listed)),
  };
}
