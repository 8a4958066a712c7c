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

/** These may differ within one cluster. */
export const targetLabel =
  /^(?:__name__|job|instance|endpoint|service|namespace|pod|container|node|uid)$|replica|shard|\W/;

interface Matcher {
  readonly label: string;
  readonly operator: string;
}

function matchersOf(selector = ''): readonly Matcher[] {
  return Array.from(
    selector.matchAll(/(\w+)\s*([=!~]+)\s*"(?:[^"\\]|\\.)*"/g),
    ([, label = '', operator = '']) => ({ label, operator }),
  );
}

/** False without a cluster label, or if the selector allows one value of it. */
export function mayReadSeveralClusters({ clusterLabel, prometheusSelector }: ClusterSettings): boolean {
  if (clusterLabel === undefined) return false;
  return !matchersOf(prometheusSelector).some(
    ({ label, operator }) => label === clusterLabel && operator === '=',
  );
}

/** A selector alone chooses a cluster, but does not name it. */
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
