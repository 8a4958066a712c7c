import { z } from 'zod';
import { mayReadSeveralClusters, oneClusterThresholds, usualClusterLabels } from './cluster-selector.ts';
import { diskOptions } from './disk-settings.ts';
import { environmentOptions } from './environment-settings.ts';
import { exceptionOptions } from './exception-settings.ts';
import {
  type Combination,
  loadSettings,
  type OptionTable,
  option,
  type SettingSources,
  type Settings,
} from './load.ts';
import { flagOption, textOption } from './option-kinds.ts';
import { prometheusCombinations, prometheusOptions } from './prometheus-settings.ts';
import { releaseOptions } from './release-settings.ts';
import * as schema from './schemas.ts';
import { shardOptions } from './shard-settings.ts';
import { workloadLabelOptions } from './workload-labels.ts';

const exporters = {
  ksm: 'kube-state-metrics',
  cadvisor: 'cAdvisor and the kubelet',
  scheduler: 'kube-scheduler',
} as const;

function labelOption(exporter: keyof typeof exporters, label: string) {
  return option({
    flag: `labels.${exporter}.${label}`,
    value: 'NAME',
    default: label,
    schema: schema.labelName,
    help: `Label with the ${label} in series of ${exporters[exporter]}.`,
  });
}

/**
 * Label names by exporter. They can differ, because each scrape job has its own `honor_labels`: kube-state-metrics may have
 * `exported_pod` while cAdvisor has `pod`.
 */
const labelOptions = {
  clusterLabel: option({
    flag: 'labels.cluster',
    value: 'NAME',
    default: '',
    schema: schema.optionalLabelName,
    help: `Label with the cluster name. By default, one of ${usualClusterLabels.join(', ')} is used if it has several values.`,
  }),
  ksmNamespaceLabel: labelOption('ksm', 'namespace'),
  ksmPodLabel: labelOption('ksm', 'pod'),
  ksmContainerLabel: labelOption('ksm', 'container'),
  ksmNodeLabel: labelOption('ksm', 'node'),
  ksmUidLabel: labelOption('ksm', 'uid'),
  cadvisorNamespaceLabel: labelOption('cadvisor', 'namespace'),
  cadvisorPodLabel: labelOption('cadvisor', 'pod'),
  cadvisorContainerLabel: labelOption('cadvisor', 'container'),
  cadvisorNodeLabel: labelOption('cadvisor', 'node'),
  schedulerNamespaceLabel: labelOption('scheduler', 'namespace'),
  schedulerPodLabel: labelOption('scheduler', 'pod'),
} as const;

/** Every setting of the service. The README's table, `--help` and the settings file are based on it. */
export const options = {
  ...prometheusOptions,
  ...labelOptions,
  ...workloadLabelOptions,
  kubeletMemoryThreshold: option({
    flag: 'kubelet.memory-threshold',
    value: '[NODE=]THRESHOLD',
    schema: schema.memoryThreshold,
    help: "Hard eviction threshold of memory.available (evictionHard in the kubelet configuration), such as 500Mi, 5% or off. If it is not set, the kubelet's default of 100Mi is assumed, or off if all memory of a node is allocatable. If node pools differ, repeat it with a regular expression for node names: big-.*=500Mi.",
    isList: true,
  }),
  ...diskOptions,
  priorityClasses: option({
    flag: 'priority-classes',
    value: 'NAME=VALUE,…',
    schema: schema.priorityClasses,
    help: 'Values of PriorityClasses, from kubectl get priorityclasses. Prometheus has only their names. Can be repeated. The system-… classes are built in.',
    isList: true,
  }),
  kubernetesPriorityClasses: flagOption({
    flag: 'kubernetes.priority-classes',
    help: 'Read the PriorityClasses from the Kubernetes API at every refresh. They take precedence over --priority-classes. In a pod, its service account must be allowed to list them. Elsewhere, kubectl reads them from the context that is current at the start.',
  }),
  kubernetesKubeletThresholds: flagOption({
    flag: 'kubernetes.kubelet-thresholds',
    help: 'Read the eviction threshold of each node from its kubelet every hour. It takes precedence over --kubelet.memory-threshold. Needs an in-cluster service account that has get on nodes/proxy, which also allows running commands in every pod.',
  }),
  kubernetesDirectKubelets: flagOption({
    flag: 'kubernetes.direct-kubelets',
    help: "With --kubernetes.kubelet-thresholds, connect to each kubelet instead of the API server's proxy. From Kubernetes 1.33 on, that needs only get on nodes and nodes/configz. The cluster's CA must have signed the kubelets' certificates.",
  }),
  kubernetesPodSpecs: flagOption({
    flag: 'kubernetes.pod-specs',
    help: 'Read the requests and priorities of pods from the Kubernetes API, so that ranks are exact with pod-level resources, pending resizes and sidecars. A review then also reads their placement rules and volumes, and facts that the series lack, such as autoscalers and LimitRanges. The service needs a service account that may list and watch pods. Commands use kubectl. Not used for a past time.',
  }),
  refreshIntervalMs: option({
    flag: 'refresh.interval',
    value: 'DURATION',
    default: '60s',
    schema: schema.duration({ min: '5s', max: '1h' }),
    help: 'Time between refreshes. Intervals below the scrape interval of cAdvisor bring no newer data.',
  }),
  refreshHeapLimit: option({
    flag: 'refresh.heap-limit',
    value: 'AMOUNT',
    default: 'auto',
    schema: schema.heapLimit,
    help: "Largest heap of the thread that refreshes, such as 2Gi. If it is full, the service continues without its extras for six hours. With auto, it is half of the container's memory limit, up to 1Gi.",
  }),
  windowMs: option({
    flag: 'window.duration',
    value: 'DURATION',
    default: '7d',
    schema: schema.duration({ min: '1h', max: '30d' }),
    help: 'How far back to look for peaks.',
  }),
  windowFile: textOption({
    flag: 'window.file',
    value: 'FILE',
    help: 'File that keeps the peaks across restarts. Without it, they are read from Prometheus at every start.',
  }),
  windowCache: textOption({
    flag: 'window.cache',
    value: 'FILE',
    help: 'File that keeps the history between commands, so that a second review or preview reads only what is new, or none. By default, each Prometheus has a file in ~/.cache/evictrank/history. The service ignores it.',
  }),
  reviewMargin: option({
    flag: 'review.margin',
    value: 'SHARE',
    default: 'auto',
    schema: schema.margin,
    help: 'Margin that recommended requests add to the peak, such as 15%. With auto, steady workloads get less than those whose usage swings. A request that already works stays, unless a review has --include-small.',
  }),
  reviewLookBackMs: option({
    flag: 'review.look-back',
    value: 'DURATION',
    default: '35d',
    schema: schema.duration({ min: '1d', max: '400d' }),
    help: 'How far back a lower request or limit, and an offer of nodes, must cover the usage that Prometheus has. Ratios, ranks and raises use only the window.',
  }),
  reviewKeepLimits: flagOption({
    flag: 'review.keep-limits',
    help: 'Lower a request below its equal limit, unless the pod is Guaranteed. Unlike the flag --keep-limits, it also applies to alerts, dashboards and the web UI.',
  }),
  reviewRaiseLimits: flagOption({
    flag: 'review.raise-limits',
    help: 'Raise a limit if a new request needs it. Unlike the flag --raise-limits, it also applies to alerts, dashboards and the web UI.',
  }),
  ...exceptionOptions,
  ...environmentOptions,
  ...releaseOptions,
  offNodeDrivers: option({
    flag: 'review.off-node-drivers',
    value: 'DRIVER,…',
    schema: schema.nameList,
    help: "Storage drivers that keep no data on the cluster's nodes, such as rbd.csi.ceph.com for an external Ceph. Common cloud disks and file shares are known without it. While a volume of any other driver may be on any node, no node is offered for removal.",
    isList: true,
  }),
  listen: option({
    flag: 'web.listen-address',
    value: 'HOST:PORT',
    default: '127.0.0.1:9896',
    schema: schema.listenAddress,
    help: 'Address to listen on. Use :9896 in a container.',
  }),
  webExternalUrls: option({
    flag: 'web.external-url',
    value: 'URL',
    schema: schema.externalUrls,
    help: 'Address under which clients reach the service, such as that of a reverse proxy. Without a login or TLS, connections that arrive on loopback are refused for other host names, except localhost and IP addresses. Can be repeated.',
    isList: true,
  }),
  webCheckHosts: flagOption({
    flag: 'web.check-hosts',
    help: 'Refuse unknown host names on every address, not only on loopback. Use it in a container whose port is published on loopback.',
  }),
  webConfigFile: textOption({
    flag: 'web.config.file',
    value: 'FILE',
    help: 'YAML file that turns on TLS, client certificates, basic auth and bearer tokens. Changes apply without a restart. See docs/reference/security.md.',
  }),
  webMaxConnections: option({
    flag: 'web.max-connections',
    value: 'N',
    default: '512',
    schema: schema.wholeNumber({ min: 1, max: 65_535 }),
    help: 'Maximum open connections. Further ones are closed.',
  }),
  webResponseTimeoutMs: option({
    flag: 'web.response-timeout',
    value: 'DURATION',
    default: '2m',
    schema: schema.duration({ min: '1s', max: '1h' }),
    help: 'Maximum time from a request to the last byte of its response. Raise it for scrapers on slow connections.',
  }),
  ...shardOptions,
  extrasDisable: flagOption({
    flag: 'extras.disable',
    help: "Serve only each pod's ratio, QoS class, group and rank, and each node's headroom. Kills, evictions, growth, disks and workloads are not queried, and the alerts that need them don't fire.",
  }),
  metricsCompact: flagOption({
    flag: 'metrics.compact',
    help: 'Export rank, group and peak / request for every pod, and other pod metrics only for pods at risk: under 40% of the series. The same default alerts fire.',
  }),
  metricsDisable: option({
    flag: 'metrics.disable',
    value: 'NAME,…',
    schema: schema.nameList,
    help: 'Full names of metrics not to export, for very large clusters. Can be repeated.',
    isList: true,
  }),
  metricsMaxRank: option({
    flag: 'metrics.max-rank',
    value: 'N',
    default: '0',
    schema: schema.wholeNumber({ min: 0, max: 1_000_000 }),
    help: 'Export pod metrics only for the first N ranks of each node; 0 = all.',
  }),
  logLevel: option({
    flag: 'log.level',
    value: 'LEVEL',
    default: 'info',
    schema: z.enum(
      ['debug', 'info', 'warn', 'error', 'silent'],
      'must be debug, info, warn, error or silent',
    ),
    help: 'Lowest level to log.',
  }),
  logFormat: option({
    flag: 'log.format',
    value: 'FORMAT',
    default: 'auto',
    schema: z.enum(['auto', 'json', 'logfmt', 'text'], 'must be auto, json, logfmt or text'),
    help: 'Format of log lines: json, logfmt (key=value), or text (sentences). auto is text on a terminal, and json in a pipe, in the image and in Kubernetes.',
  }),
} as const satisfies OptionTable;

export type Config = Settings<typeof options> & { readonly settingsFile?: string };

const combinations: readonly Combination<typeof options>[] = [
  ...prometheusCombinations,
  {
    isBroken: (c) => c.kubernetesKubeletThresholds === true && mayReadSeveralClusters(c),
    problem: oneClusterThresholds,
  },
];

/** Loads the settings of the service. @throws ConfigError with every problem. */
export function loadConfig(sources: SettingSources): Config {
  const settings = loadSettings(options, sources, combinations);
  return sources.fileName ? { ...settings, settingsFile: sources.fileName } : settings;
}
