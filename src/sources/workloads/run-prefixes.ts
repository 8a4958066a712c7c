/** Finds the workloads that the running pods don't show: jobs between their runs, families of runs, and those scaled to zero. */

import { sortBy } from '../../base/foundation/sort.ts';
import { formatDuration } from '../../base/foundation/time.ts';
import { forHistory } from '../../base/prometheus/history-client.ts';
import { labelMatcher, oneOf } from '../../base/prometheus/promql.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import { lastingKinds } from '../../rank/cluster/names/role.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { controllerOf, ownerIn } from '../../rank/cluster/workloads/owner.ts';
import { prefixOf } from '../../rank/cluster/workloads/pod-prefixes.ts';
import { namePrefixOf, possibleFamilyOf } from '../../rank/cluster/workloads/run-family.ts';
import { ownerKeyText, workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { askByName, askList, type Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { narrow } from '../../rank/inputs/queries/scope.ts';
import {
  askPodCreators,
  collectLastingOwners,
  ownerQuery,
} from '../../rank/inputs/workloads/owner-inputs.ts';
import type { NamePrefix } from '../ledger/selection.ts';

interface RunQuestion extends Question {
  readonly windowMs: number;
  /** Undefined = all namespaces. */
  readonly namespace: string | undefined;
  readonly running: readonly Pod[];
}

export interface RunPrefixes {
  readonly prefixes: readonly NamePrefix[];
  /** True if the most frequent jobs were left out. */
  readonly hasTooManyRuns: boolean;
}

/** The history of 2,000 runs takes a command about a second. A job every five minutes has that many in a week. */
const maxRunsOfOne = 2_500;
const maxRuns = 20_000;

/** @throws PrometheusError */
export async function readRunPrefixes({ namespace, running, ...given }: RunQuestion): Promise<RunPrefixes> {
  const keys = given.scope.labels.ksm;
  const scope = narrow(given.scope, namespace ? [labelMatcher(keys.namespace, '=', namespace)] : []);
  const question = { ...given, client: forHistory(given.client), scope };
  const range = formatDuration(given.windowMs);
  const [creators, { owners }] = await Promise.all([
    askPodCreators(question, range, [...lastingKinds]),
    collectLastingOwners(question),
  ]);
  const withPods = new Set(running.map(ownerKeyText));
  const otherJobs = new Set<string>();
  const ofRuns = creators.flatMap((sample) => {
    const { [keys.namespace]: namespace = '', [keys.pod]: name = '' } = sample.labels;
    const workload = controllerOf(sample) ?? { kind: 'Pod', name };
    if (possibleFamilyOf(workload)) return { namespace, prefix: namePrefixOf({ name, workload }) };
    if (workload.kind === 'Job') otherJobs.add(workload.name);
    return [];
  });
  // An owner can also number its Jobs, or name them after a date.
  const jobOwners = await askByName([...otherJobs], (some) => {
    const query = ownerQuery(narrow(scope, [oneOf('job_name', some)]), 'job_name', range);
    return askList('owner_history', query, question);
  });
  const ofJobOwners = jobOwners.flatMap((sample) => {
    const { [keys.namespace]: namespace = '', job_name: name = '' } = sample.labels;
    const workload = ownerIn(sample);
    return workload ? { namespace, prefix: namePrefixOf({ name, workload }) } : [];
  });
  const ofIdleOwners = owners.flatMap((sample) => {
    const [owner, namespace = ''] = [ownerIn(sample), sample.labels[keys.namespace]];
    const workload = owner && { cluster: clusterOf(sample, keys), namespace, ...owner };
    return workload && !withPods.has(workloadKeyText(workload))
      ? { namespace, prefix: prefixOf(workload) }
      : [];
  });
  return rarestPrefixes([...ofRuns, ...ofJobOwners, ...ofIdleOwners]);
}

/** @param all has a prefix once for each of its runs. */
export function rarestPrefixes(all: readonly NamePrefix[]): RunPrefixes {
  const jobs = [...Map.groupBy(all, ({ namespace, prefix }) => joinKey(namespace, prefix)).values()];
  const prefixes: NamePrefix[] = [];
  let total = 0;
  for (const runs of sortBy(jobs, ({ length }) => length)) {
    total += runs.length;
    if (runs.length > maxRunsOfOne || total > maxRuns) break;
    prefixes.push(runs[0] as NamePrefix);
  }
  return { prefixes, hasTooManyRuns: prefixes.length < jobs.length };
}
