/** The part of the audit that is about the store as a whole: its labels, names and clusters. */
import { usualClusterLabels } from '../../../base/config/cluster-selector.ts';
import { compareText } from '../../../base/foundation/text.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { labeledMetrics, renamedLabels, type SettableLabel } from '../../inputs/queries/renamed-labels.ts';
import type { Exporter } from '../../inputs/queries/scope.ts';
import type { MixedClusters } from '../../inputs/refresh/audit-answers.ts';
import type { CollectedInputs } from '../../inputs/refresh/collect.ts';
import { firstFew, type InputProblem, problem } from './problem.ts';

export function storeProblems(inputs: CollectedInputs): InputProblem[] {
  const [failure] = inputs.evidence?.failures ?? [];
  return [
    // Renamed labels of kube-scheduler are not reported, because the requests of kube-state-metrics replace its series.
    ...renamingProblems(inputs, 'ksm'),
    ...renamingProblems(inputs, 'cadvisor'),
    ...openTelemetryProblems(inputs),
    ...mixedClusterProblems(inputs),
    ...(failure === undefined
      ? []
      : [
          problem('input_failed', {
            subject: 'audit',
            message: `${failure.message}. Missing or contradictory series may go unnoticed.`,
            remedy: failure.remedy ?? 'see the error of the backend',
          }),
        ]),
  ];
}

/** Labels that a scrape renamed, unless the settings name them. */
function misreadLabels({ rows, evidence }: CollectedInputs, exporter: Exporter): SettableLabel[] {
  return renamedLabels(rows.renamed_labels.samples, exporter).filter(
    (label) => evidence?.givenLabels[exporter][label] === label,
  );
}

/**
 * Whether a scrape renamed the label `namespace` or `pod`. Pods then can't be joined with their usage, although every scrape
 * works.
 */
export function hasMisreadPodNames(inputs: CollectedInputs): boolean {
  const labels = [...misreadLabels(inputs, 'ksm'), ...misreadLabels(inputs, 'cadvisor')];
  return labels.includes('namespace') || labels.includes('pod');
}

export function renamingProblems(inputs: CollectedInputs, exporter: Exporter): InputProblem[] {
  const renamed = misreadLabels(inputs, exporter);
  const [first] = renamed;
  if (first === undefined) return [];
  const flags = renamed.map((label) => `--labels.${exporter}.${label}=exported_${label}`);
  const effect =
    exporter === 'ksm' && first === 'node'
      ? '. Ranks use that label, but past evictions and the CPU of nodes do not'
      : '';
  return [
    problem('labels_renamed', {
      subject: exporter,
      message: `${labeledMetrics[exporter].metrics[0]} is scraped without honor_labels: its label ${first} names the exporter, and the original value is in exported_${first}${effect}`,
      remedy: `set honor_labels: true in the scrape job, or ${flags.join(' ')}`,
    }),
  ];
}

export function openTelemetryProblems({ evidence }: CollectedInputs): InputProblem[] {
  return unsupportedNames(evidence?.openTelemetry ?? []);
}

/** @param found the answer to `openTelemetryQuery`. */
export function unsupportedNames(found: readonly Sample[]): InputProblem[] {
  const metrics = found.flatMap(({ labels }) => labels.metric ?? []);
  if (metrics.length === 0) return [];
  return [
    problem('names_unsupported', {
      subject: 'OpenTelemetry',
      message: `the store has OpenTelemetry's metric names (${firstFew(metrics)}), which evictrank does not read`,
      remedy:
        "let the collector's prometheus receiver scrape kube-state-metrics and the kubelet's /metrics/cadvisor",
    }),
  ];
}

/** Several clusters in one store, without a setting that tells them apart. */
export function mixedClusterProblems({ evidence }: CollectedInputs): InputProblem[] {
  if (evidence === undefined) return [];
  const usual = usualClusterLabels.map((label) => {
    const named = new Set(evidence.clusterLabels.flatMap(({ labels }) => labels[label] || []));
    return { label, values: [...named, ...(evidence.hasUnlabeledCluster ? [''] : [])] };
  });
  const mixed = usual.find(({ values }) => values.length > 1);
  return (mixed === undefined ? evidence.unusualClusters : [mixed]).map(mixedClusterProblem);
}

function mixedClusterProblem({ cluster, label, values }: MixedClusters): InputProblem {
  const names = values.filter(Boolean).sort(compareText);
  const found =
    names.length === 1
      ? `the label ${label} (${names[0]}) only for some nodes`
      : `${names.length} values of the label ${label} (${firstFew(names)})`;
  const selector = `--prometheus.selector='${label}="${names[0]}"'`;
  const where = cluster === undefined ? '' : ` of cluster ${cluster || '(unnamed)'}`;
  return problem('clusters_mixed', {
    subject: 'cluster',
    cluster,
    message: `kube_pod_info${where} has ${found}: nodes, pods and workloads with the same name are mixed up`,
    remedy:
      cluster === undefined
        ? `set --labels.cluster=${label}, or ${selector} for one of them`
        : `give each of these clusters a new name, or set ${selector} for one of them`,
  });
}
