import { type OpenSelector, withoutMatchersOn } from '../../../base/config/cluster-selector.ts';
import type { DiskPaths } from '../../../base/config/disk-settings.ts';
import type { Config } from '../../../base/config/options.ts';
import { type WorkloadLabels, workloadLabelsOf } from '../../../base/config/workload-labels.ts';
import type { ObjectLister } from '../../../base/kubernetes/listed-objects.ts';
import { labelMatcher, select } from '../../../base/prometheus/promql.ts';

/** Exporters, each with its own label names. */
export type Exporter = 'ksm' | 'cadvisor' | 'scheduler';

/** Label names by meaning. `cluster` is undefined if the store has only one cluster. */
export interface LabelKeys {
  readonly cluster: string | undefined;
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly node: string;
  readonly uid: string;
}

/** Label names, and matchers for all queries. */
export interface QueryScope {
  readonly labels: Readonly<Record<Exporter, LabelKeys>>;
  /** Matchers added to every selector, as PromQL; undefined = none. */
  readonly matchers: string | undefined;
  /** Moves every selector so far into the past, as a PromQL duration. Only for queries without ranges. */
  readonly offset?: string;
  readonly poolLabel?: string | undefined;
  readonly offNodeDrivers?: readonly string[];
  readonly diskPaths?: DiskPaths;
  readonly workloadLabels?: WorkloadLabels | undefined;
  /** It is set if a command may take from the Kubernetes API what the series lack. */
  readonly list?: ObjectLister | undefined;
}

/** `metric{matchers…}` within the scope. Matchers are PromQL text, already escaped. */
export function series(scope: QueryScope, metric: string, ...matchers: readonly string[]): string {
  const selector = select(metric, ...matchers, scope.matchers ?? '');
  return scope.offset === undefined ? selector : `${selector} offset ${scope.offset}`;
}

/** The configured label names of an exporter. Labels without a setting keep their names. */
export function labelNames(keys: LabelKeys, labels: readonly string[]): (string | undefined)[] {
  return labels.map((label) => (label in keys ? keys[label as keyof LabelKeys] : label));
}

/** Adds matchers to a scope. */
export function narrow(scope: QueryScope, matchers: readonly string[]): QueryScope {
  if (matchers.length === 0) return scope;
  const all = scope.matchers === undefined ? matchers : [scope.matchers, ...matchers];
  return { ...scope, matchers: all.join(',') };
}

/** Narrows a scope to one cluster, because names of nodes and pods repeat across clusters. */
export function inCluster(scope: QueryScope, cluster: string | undefined): QueryScope {
  const { cluster: label } = scope.labels.ksm;
  if (cluster === undefined || label === undefined) return scope;
  return narrow(scope, [labelMatcher(label, '=', cluster)]);
}

/**
 * Stops grouping by the cluster label, so that results can be joined with objects that name no cluster, such as those of the
 * Kubernetes API. The scope's matchers must already select one cluster.
 */
export function withoutClusterLabel(scope: QueryScope): QueryScope {
  return withClusterLabel(scope, undefined);
}

/** Widens a scope to the store's other clusters, and groups by their label. */
export function acrossClusters(scope: QueryScope, { label, matchers }: OpenSelector): QueryScope {
  return withClusterLabel({ ...scope, matchers }, label);
}

function withClusterLabel(scope: QueryScope, cluster: string | undefined): QueryScope {
  const { ksm, cadvisor, scheduler } = scope.labels;
  const named = (keys: LabelKeys): LabelKeys => ({ ...keys, cluster });
  return { ...scope, labels: { ksm: named(ksm), cadvisor: named(cadvisor), scheduler: named(scheduler) } };
}

/** Stops selecting by these labels of kube-state-metrics, for the series of objects that lack them. */
export function widen(scope: QueryScope, ...labels: readonly ('namespace' | 'pod')[]): QueryScope {
  const names = labels.map((label) => scope.labels.ksm[label]);
  return { ...scope, matchers: withoutMatchersOn(scope.matchers, names) };
}

/** The scope of all queries, from the settings. */
export function queryScope(config: Config): QueryScope {
  const shared = { cluster: config.clusterLabel };
  const ksm: LabelKeys = {
    ...shared,
    namespace: config.ksmNamespaceLabel,
    pod: config.ksmPodLabel,
    container: config.ksmContainerLabel,
    node: config.ksmNodeLabel,
    uid: config.ksmUidLabel,
  };
  return {
    labels: {
      ksm,
      cadvisor: {
        ...ksm,
        namespace: config.cadvisorNamespaceLabel,
        pod: config.cadvisorPodLabel,
        container: config.cadvisorContainerLabel,
        node: config.cadvisorNodeLabel,
      },
      scheduler: { ...ksm, namespace: config.schedulerNamespaceLabel, pod: config.schedulerPodLabel },
    },
    matchers: config.prometheusSelector,
    workloadLabels: workloadLabelsOf(config),
    poolLabel: config.poolLabel,
    offNodeDrivers: config.offNodeDrivers,
    diskPaths: { nodefs: config.kubeletNodefsPath, imagefs: config.kubeletImagefsPath },
  };
}
