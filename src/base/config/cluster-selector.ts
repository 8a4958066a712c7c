interface ClusterSettings {
  readonly clusterLabel?: string | undefined;
  readonly prometheusSelector?: string | undefined;
}

/** The labels in which collectors usually put the name of the cluster. */
export const usualClusterLabels: readonly string[] = [
  'cluster',
  'cluster_name',
  'cluster_id',
  'k8s_cluster',
  'k8s_cluster_name',
];

/** Matches labels that describe a scrape target or a replica. Their values differ within one cluster, so they cannot name it. */
export const targetLabel =
  /^(?:__name__|job|instance|endpoint|service|namespace|pod|container|node|uid)$|replica|shard|\W/;

interface Matcher {
  readonly label: string;
  readonly operator: string;
  /** With its quotes. */
  readonly literal: string;
}

function matchersOf(selector = ''): readonly Matcher[] {
  return Array.from(
    selector.matchAll(/(\w+)\s*([=!~]+)\s*("(?:[^"\\]|\\.)*")/g),
    ([, label = '', operator = '', literal = '']) => ({ label, operator, literal }),
  );
}

/** Whether queries may return several clusters: a cluster label is set, and the selector doesn't restrict it to one value. */
export function mayReadSeveralClusters({ clusterLabel, prometheusSelector }: ClusterSettings): boolean {
  if (clusterLabel === undefined) return false;
  return !matchersOf(prometheusSelector).some(
    ({ label, operator }) => label === clusterLabel && operator === '=',
  );
}

export const oneClusterThresholds =
  "--kubernetes.kubelet-thresholds supports one cluster only. Choose one with --prometheus.selector, or set --kubelet.memory-threshold='CLUSTER/NODE=THRESHOLD' instead";

export interface SelectedCluster {
  readonly label: string;
  readonly name: string;
  /** The selector without the cluster's matcher; undefined if nothing is left. */
  readonly otherMatchers: string | undefined;
}

/** Returns the one cluster that the selector chooses, by the configured label or else by a usual one. */
export function selectedCluster({
  clusterLabel,
  prometheusSelector,
}: ClusterSettings): SelectedCluster | undefined {
  const labels = clusterLabel === undefined ? usualClusterLabels : [clusterLabel];
  const matchers = matchersOf(prometheusSelector);
  const chosen = matchers.find(({ label, operator }) => labels.includes(label) && operator === '=');
  if (chosen === undefined) return undefined;
  const others = matchers
    .filter(({ label, operator }) => label !== chosen.label || operator !== '=')
    .map(({ label, operator, literal }) => `${label}${operator}${literal}`);
  const name = chosen.literal.slice(1, -1).replaceAll(/\\(.)/g, '$1');
  return { label: chosen.label, name, otherMatchers: others.join(',') || undefined };
}

/** A selector that no longer chooses among clusters. */
export interface OpenSelector {
  readonly label: string;
  readonly matchers: string | undefined;
  /** True if a matcher was dropped. */
  readonly isNarrowed: boolean;
}

/**
 * Drops the matchers that choose clusters. Returns undefined if nothing says which label names them.
 * @param operators by default, a matcher that excludes a cluster stays, because that is how users say that it doesn't count.
 */
export function openSelector(
  { clusterLabel, prometheusSelector }: ClusterSettings,
  operators: readonly string[] = ['=', '=~'],
): OpenSelector | undefined {
  const all = matchersOf(prometheusSelector);
  const label = clusterLabel ?? all.find((one) => usualClusterLabels.includes(one.label))?.label;
  if (label === undefined) return undefined;
  const kept = all.filter((one) => one.label !== label || !operators.includes(one.operator));
  const matchers = kept.map((one) => `${one.label}${one.operator}${one.literal}`).join(',') || undefined;
  return { label, matchers, isNarrowed: kept.length < all.length };
}

/** Whether the selector's matchers on `label` let this name pass. A pattern that only RE2 can read lets every name pass. */
export function selectsName(selector: string | undefined, label: string, name: string): boolean {
  return matchersOf(selector).every((one) => {
    if (one.label !== label) return true;
    const value = one.literal.slice(1, -1).replaceAll(/\\(.)/g, '$1');
    try {
      const isMatch = one.operator.endsWith('~') ? new RegExp(`^(?:${value})$`).test(name) : value === name;
      return isMatch !== one.operator.startsWith('!');
    } catch {
      return true;
    }
  });
}

/** Returns undefined if no matcher is left. */
export function withoutMatchersOn(
  selector: string | undefined,
  labels: readonly string[],
): string | undefined {
  const kept = matchersOf(selector).filter(({ label }) => !labels.includes(label));
  return kept.map((one) => `${one.label}${one.operator}${one.literal}`).join(',') || undefined;
}

/** Warns if the selector chooses a cluster but `--labels.cluster` is not set, because exported metrics then lack its name. */
export function unnamedClusterWarnings({
  clusterLabel,
  prometheusSelector,
}: ClusterSettings): readonly string[] {
  const chosen = matchersOf(prometheusSelector).find(({ label }) => usualClusterLabels.includes(label));
  if (clusterLabel !== undefined || chosen === undefined) return [];
  return [
    `--prometheus.selector chooses by ${chosen.label}, but metrics do not name the cluster. Unless the scrape adds the label, alerts mix up equal names of several clusters: set --labels.cluster=${chosen.label}`,
  ];
}
