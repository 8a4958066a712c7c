import { UsageError } from '../../../base/foundation/errors.ts';
import type { ReviewChoice, SortKey } from '../../../plan/review/choice.ts';
import { workloadFindings } from '../../../plan/review/workload-findings.ts';

/** Which workloads are shown, and in which order. */
export interface ChoiceOptions {
  readonly namespace?: readonly string[];
  readonly kind?: readonly string[];
  readonly workload?: readonly string[];
  readonly finding?: readonly string[];
  readonly sort?: SortKey;
  readonly top?: number;
}

/** @throws UsageError */
export function choiceOf(given: ChoiceOptions): ReviewChoice {
  const plain = (name: string): string => name.toLowerCase().replaceAll(/[ -]/g, '_');
  const findings: readonly string[] = (given.finding ?? []).map((name) => {
    const titles = Object.entries(workloadFindings).map(([id, { title }]) => [id, plain(title)] as const);
    const found = titles.find((names) => names.includes(plain(name)));
    if (found === undefined) throw new UsageError(`unknown finding ${name} (see --help)`);
    return found[0];
  });
  return {
    namespaces: [...new Set(given.namespace)],
    kinds: given.kind ?? [],
    workloads: given.workload ?? [],
    findings,
    sort: given.sort ?? 'danger',
    top: given.top,
  };
}
