import type { ProblemKind } from '../cluster/problem.ts';

/** For alerts, which have only the kind of a problem. Other kinds are readable as they are. */
const problemNames: Readonly<Partial<Record<ProblemKind, string>>> = {
  input_empty: 'a metric is missing',
  input_failed: 'a query fails',
  backend_notice: 'the backend sends warnings',
  priority_class_unmapped: 'the value of a PriorityClass is unknown',
  pod_request_unknown: 'the request of a pod is unknown',
  label_missing: 'a label is missing',
  threshold_doubtful: 'an eviction threshold may be wrong',
  sources_disagree: 'pods are missing from kube-state-metrics or the kubelets, or have two values',
  clusters_mixed: 'the series of several clusters are mixed',
};

const cases = Object.entries(problemNames).map(
  ([kind, name]) => `if eq $one.Labels.kind "${kind}" }}${name}`,
);

/** The name of the problem in `$one`. */
export const problemName = `{{ ${cases.join('{{ else ')}{{ else }}{{ $one.Labels.kind | reReplaceAll "_" " " }}{{ end }}`;
