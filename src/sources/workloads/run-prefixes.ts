/** Finds the workloads that the running pods don't show: jobs between their runs, families of runs, and those scaled to zero. */

import { formatDuration } from '../../base/foundation/time.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { labelMatcher } from '../../base/prometheus/promql.ts';
import { clusterOf } from '../../rank/cluster/keys.ts';
import { controllerOf, ownerIn } from '../../rank/cluster/owner.ts';
import type { Pod } from '../../rank/cluster/pod.ts';
import { prefixOf } from '../../rank/cluster/pod-prefixes.ts';
import { lastingKinds } from '../../rank/cluster/role.ts';
import { namePrefixOf, possibleFamilyOf } from '../../rank/cluster/run-family.ts';
import { ownerText, workloadText } from '../../rank/cluster/workload.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { narrow } from '../../rank/inputs/queries/scope.ts';
import { askPodCreators, collectLastingOwners } from '../../rank/inputs/workloads/owner-inputs.ts';
import type { NamePrefix } from '../ledger/selection.ts';

interface RunQuestion extends Question {
  readonly windowMs: number;
  /** Undefined = all namespaces. */
  readonly namespace: string | undefined;
  readonly running: readonly Pod[];
}

export interface RunPrefixes {
  /** One for each pod of the window whose owner has a generated name, such as the Job of a CronJob. */
  readonly ofRuns: readonly NamePrefix[];
  /** One for each owner that exists, and has no pod now. */
  readonly ofIdleOwners: readonly NamePrefix[];
}

/** @throws PrometheusError */
export async function readRunPrefixes({ namespace, running, ...given }: RunQuestion): Promise<RunPrefixes> {
  const keys = given.scope.labels.ksm;
  const scope = narrow(given.scope, namespace ? [labelMatcher(keys.namespace, '=', namespace)] : []);
  const question = { ...given, client: forHistory(given.client), scope };
  const [creators, { owners }] = await Promise.all([
    askPodCreators(question, formatDuration(given.windowMs), [...lastingKinds]),
    collectLastingOwners(question),
  ]);
  const withPods = new Set(running.map(ownerText));
  return {
    ofRuns: creators.flatMap((sample) => {
      const { [keys.namespace]: namespace = '', [keys.pod]: name = '' } = sample.labels;
      const workload = controllerOf(sample) ?? { kind: 'Pod', name };
      return possibleFamilyOf(workload) ? { namespace, prefix: namePrefixOf({ name, workload }) } : [];
    }),
    ofIdleOwners: owners.flatMap((sample) => {
      const [owner, namespace = ''] = [ownerIn(sample), sample.labels[keys.namespace]];
      const workload = owner && { cluster: clusterOf(sample, keys), namespace, ...owner };
      return workload && !withPods.has(workloadText(workload))
        ? { namespace, prefix: prefixOf(workload) }
        : [];
    }),
  };
}
