import { unsupportedNames } from '../../rank/cluster/problems/store-problems.ts';
import { openTelemetryQuery } from '../../rank/inputs/audit/audit-queries.ts';
import { inputCatalogue } from '../../rank/inputs/catalogue/catalogue.ts';
import type { SearchRange } from '../../rank/inputs/incidents/last-samples.ts';
import { askSamples, type Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { series } from '../../rank/inputs/queries/scope.ts';
import { UnusableInputsError } from '../unusable-inputs.ts';

/**
 * Call it before answering that nothing happened: a store without pods would give that answer for any cluster.
 * @throws UnusableInputsError, PrometheusError
 */
export async function requireStoredPods(backend: Backend, { sinceMs, nowMs }: SearchRange): Promise<void> {
  const { scope } = backend;
  const question = { ...backend, timeMs: nowMs };
  const pods = series(scope, 'kube_pod_info');
  // The whole period is costly, and only needed if the pods are gone now.
  for (const selector of [pods, `last_over_time(${pods}[${Math.ceil((nowMs - sinceMs) / 1000)}s])`]) {
    if ((await askSamples('evictions', `group(${selector})`, question)).length > 0) return;
  }
  const problems = unsupportedNames(await askSamples('audit_names', openTelemetryQuery(scope), question));
  const { message, remedy } = problems[0] ?? {
    message: `no series of ${pods}, so it is unknown how pods ended`,
    remedy: inputCatalogue.pods.remedy,
  };
  throw new UnusableInputsError(message, { remedy, problems });
}
