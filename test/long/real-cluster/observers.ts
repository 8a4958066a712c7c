import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { answers, start, until } from './processes.ts';
import { priorityClasses, thresholdMib } from './scenarios.ts';

export interface NodeAddress {
  readonly node: string;
  readonly ip: string;
}

export interface ObserverOptions {
  readonly kubeconfig: string;
  readonly nodes: readonly NodeAddress[];
  /** Fields for the `tls_config` of Prometheus that the kubelets require. */
  readonly kubeletTls?: object;
  /** More entries for the `scrape_configs` of Prometheus. */
  readonly moreJobs?: readonly object[];
  /** Default: `scrapeMs`. */
  readonly intervalMs?: number;
  readonly ruleFiles?: readonly string[];
  /** Its host and port. */
  readonly alertmanager?: string;
  /** The `metric_relabel_configs` of the job for cAdvisor. */
  readonly cadvisorRelabeling?: readonly object[];
}

export const scrapeMs = 5_000;
export const evictrankUrl = 'http://127.0.0.1:9896';
export const prometheusUrl = 'http://127.0.0.1:9090';
export const stateMetricsUrl = 'http://127.0.0.1:8080';

const evictrank = fileURLToPath(new URL('../../../dist/main.js', import.meta.url));

export const priorityFlag = `--priority-classes=${Object.entries(priorityClasses)
  .map(([name, value]) => `${name}=${value}`)
  .join(',')}`;

/** Flags that describe the test's cluster to evictrank. */
export const clusterFlags: readonly string[] = [`--kubelet.memory-threshold=${thresholdMib}Mi`, priorityFlag];

/** Starts kube-state-metrics, Prometheus and evictrank. */
export async function startObservers(folder: string, options: ObserverOptions): Promise<void> {
  await startMonitoring(folder, options);
  await startService(folder, clusterFlags);
}

/** Starts kube-state-metrics and Prometheus from PATH. */
export async function startMonitoring(folder: string, options: ObserverOptions): Promise<void> {
  startStateMetrics(folder, options.kubeconfig);
  await startPrometheus(folder, options);
}

export function startStateMetrics(folder: string, kubeconfig: string): void {
  const stateMetrics = [
    '--host=127.0.0.1',
    '--port=8080',
    '--telemetry-host=127.0.0.1',
    '--telemetry-port=8081',
  ];
  start(
    join(folder, 'kube-state-metrics.log'),
    'kube-state-metrics',
    [
      `--kubeconfig=${kubeconfig}`,
      '--resources=pods,nodes,namespaces,deployments,replicasets,statefulsets,daemonsets,jobs,poddisruptionbudgets,horizontalpodautoscalers',
      ...stateMetrics,
    ],
    // WatchList needs a newer etcd.
    { KUBE_FEATURE_WatchListClient: 'false' },
  );
}

export async function startPrometheus(folder: string, options: ObserverOptions): Promise<void> {
  const file = (name: string): string => join(folder, name);
  mkdirSync(file('prometheus'), { recursive: true });
  writeFileSync(file('prometheus.json'), JSON.stringify(prometheusConfig(options)));
  start(file('prometheus.log'), 'prometheus', [
    `--config.file=${file('prometheus.json')}`,
    `--storage.tsdb.path=${file('prometheus')}`,
    '--web.listen-address=127.0.0.1:9090',
    '--log.level=warn',
  ]);
  await until('Prometheus', 300, () => answers(`${prometheusUrl}/-/ready`));
}

export async function startService(
  folder: string,
  flags: readonly string[],
  environment: NodeJS.ProcessEnv = {},
): Promise<void> {
  start(
    join(folder, 'evictrank.log'),
    process.execPath,
    [...[evictrank, 'serve', `--prometheus.url=${prometheusUrl}`, '--refresh.interval=5s'], ...flags],
    environment,
  );
  await until('evictrank', 300, () => answers(`${evictrankUrl}/-/healthy`));
}

/** Uses the jobs and labels of kube-prometheus-stack. */
function prometheusConfig({
  nodes,
  kubeletTls,
  moreJobs = [],
  ruleFiles = [],
  alertmanager,
  cadvisorRelabeling = [],
  intervalMs = scrapeMs,
}: ObserverOptions): object {
  const kubelet = (path: string): object => ({
    job_name: `kubelet${path}`,
    honor_labels: true,
    scheme: 'https',
    tls_config: { insecure_skip_verify: true, ...kubeletTls },
    metrics_path: path,
    metric_relabel_configs: path === '/metrics/cadvisor' ? cadvisorRelabeling : [],
    static_configs: nodes.map(({ node, ip }) => ({
      targets: [`${ip}:10250`],
      labels: {
        ...{ job: 'kubelet', metrics_path: path, node },
        ...{ namespace: 'kube-system', service: 'kubelet', endpoint: 'https-metrics' },
      },
    })),
  });
  return {
    global: {
      scrape_interval: `${intervalMs}ms`,
      scrape_timeout: `${intervalMs}ms`,
      evaluation_interval: '15s',
    },
    rule_files: ruleFiles,
    alerting: { alertmanagers: alertmanager ? [{ static_configs: [{ targets: [alertmanager] }] }] : [] },
    scrape_configs: [
      ...moreJobs,
      ...['/metrics', '/metrics/cadvisor', '/metrics/resource'].map(kubelet),
      {
        job_name: 'kube-state-metrics',
        honor_labels: true,
        static_configs: [
          { targets: ['127.0.0.1:8080'], labels: { namespace: 'monitoring', endpoint: 'http' } },
        ],
      },
    ],
  };
}
