import { compareText } from '../foundation/text.ts';
import { formatDuration } from '../foundation/time.ts';
import type { Sample } from '../prometheus/client.ts';
import { isTooLarge } from '../prometheus/failures.ts';
import { groupBy, maxBy, oneOf, overRange, sumBy } from '../prometheus/promql.ts';
import { askByName, askInParts, askSamples, type Question } from './ask-in-parts.ts';
import { askOperatorContainers, withWorkloadLabels } from './role-inputs.ts';
import { type LabelKeys, narrow, type QueryScope, series } from './scope.ts';
import { creationTime } from './substitutes.ts';

interface OwnerInput {
  readonly samples: readonly Sample[];
  readonly keys: LabelKeys;
  /** Only in `pods`: see `askOperatorContainers`. */
  readonly containers?: readonly Sample[];
}

/** Inputs that show which workload a pod belongs to. */
export interface OwnerInputs {
  readonly rows: Readonly<Record<'pods' | 'replicaset_owner' | 'job_owner', OwnerInput>>;
}

const ownerMetrics = {
  replicaset: 'kube_replicaset_owner',
  replicationcontroller: 'kube_replicationcontroller_owner',
  job_name: 'kube_job_owner',
} as const;

/**
 * The owners of ReplicaSets, ReplicationControllers or Jobs.
 * @param range includes all that existed in the range before the evaluation time.
 */
export function ownerQuery(scope: QueryScope, owned: keyof typeof ownerMetrics, range?: string): string {
  const { cluster, namespace } = scope.labels.ksm;
  return groupBy(
    [cluster, namespace, owned, 'owner_kind', 'owner_name'],
    overRange(series(scope, ownerMetrics[owned], 'owner_is_controller="true"'), range),
  );
}

/** ReplicationControllers are to OpenShift's DeploymentConfigs what ReplicaSets are to Deployments. */
export function revisionOwnerQuery(scope: QueryScope): string {
  return `${ownerQuery(scope, 'replicaset')} or ${ownerQuery(scope, 'replicationcontroller')}`;
}

function podCreatorQuery(scope: QueryScope, range: string): string {
  const { cluster, namespace, pod, node } = scope.labels.ksm;
  const pods = groupBy(
    [cluster, namespace, pod, 'created_by_kind', 'created_by_name'],
    overRange(series(scope, 'kube_pod_info', `${node}!=""`), range),
  );
  return withWorkloadLabels(scope, pods, range);
}

/**
 * Owners of pods, ReplicaSets and Jobs over a past range, including deleted ones.
 * @param past `range`: duration in PromQL that ends at `timeMs`. `podNames`: limits the query to these pods. Their
 * ReplicaSets and Jobs are also queried by name, because over a whole window, a large cluster has more of them than pods.
 * @throws PrometheusError
 */
export async function collectOwners(
  past: Question & { readonly range: string; readonly podNames?: readonly string[] },
): Promise<OwnerInputs> {
  const { scope, range, podNames } = past;
  const keys = scope.labels.ksm;
  const ask = (
    label: string,
    names: readonly string[] | undefined,
    query: (part: QueryScope) => string,
  ): Promise<readonly Sample[]> => {
    const askPart = (matchers: readonly string[]) =>
      askSamples('owner_history', query(narrow(scope, matchers)), past);
    return names === undefined
      ? askInParts(label, askPart)
      : askByName(names, (some) => askPart([oneOf(label, some)]));
  };
  const pods = await ask(keys.pod, podNames, (part) => podCreatorQuery(part, range));
  const askOwners = (kind: string, label: keyof typeof ownerMetrics) => {
    const created = pods.filter(({ labels }) => labels.created_by_kind === kind);
    const names = podNames && valuesOf(created, 'created_by_name');
    return ask(label, names, (part) => ownerQuery(part, label, range));
  };
  const [replicaSets, controllers, jobs, containers] = await Promise.all([
    askOwners('ReplicaSet', 'replicaset'),
    pods.some(({ labels }) => labels.created_by_kind === 'ReplicationController')
      ? askOwners('ReplicationController', 'replicationcontroller')
      : [],
    askOwners('Job', 'job_name'),
    askOperatorContainers(past, pods, range),
  ]);
  return {
    rows: {
      pods: { samples: pods, keys, containers },
      replicaset_owner: { samples: replicaSets.concat(controllers), keys },
      job_owner: { samples: jobs, keys },
    },
  };
}

/**
 * CronJobs between runs and workloads scaled to zero have no pods. Only the requests of their earlier pods are known.
 */
export type RestingInputs = Awaited<ReturnType<typeof collectResting>>;

/**
 * Queries only the last Job of each CronJob, which may have had thousands of pods in the window.
 * @param question `isRunning`: whether the owner of a Job or ReplicaSet has pods now.
 * @throws PrometheusError
 */
export async function collectResting(
  question: Question & { readonly windowMs: number; readonly isRunning: (creator: Sample) => boolean },
) {
  const { scope, windowMs, isRunning } = question;
  const keys = scope.labels.ksm;
  const range = formatDuration(windowMs);
  const ask = (query: string) => askSamples('resting_workloads', query, question);
  const [jobs, replicaSets, statefulSets] = await Promise.all([
    ask(ownerQuery(narrow(scope, ['owner_kind="CronJob"']), 'job_name', range)),
    // Kubernetes keeps some ReplicaSets until the Deployment is deleted.
    ask(revisionOwnerQuery(narrow(scope, ['owner_kind=~"Deployment|DeploymentConfig|Rollout"']))),
    askStatefulSets(scope, range, ask),
  ]);
  const resting = (creators: readonly Sample[]) => creators.filter((one) => !isRunning(one));
  /** What creates pods: last Jobs, ReplicaSets and StatefulSets. `owner_name` is the workload. */
  const creators = [...lastOfEach(resting(jobs), keys), ...resting(replicaSets), ...resting(statefulSets)];
  const podLabels = [keys.cluster, keys.namespace, keys.pod];
  /** Their pods. `created_by_name` is the creator. */
  const pods = await askByName([...new Set(creators.map(creatorName))], (names) => {
    const kinds = 'created_by_kind=~"Job|ReplicaSet|ReplicationController|StatefulSet"';
    const info = series(scope, 'kube_pod_info', kinds, oneOf('created_by_name', names));
    return ask(groupBy([...podLabels, keys.uid, 'created_by_name'], overRange(info, range)));
  });
  /** Memory requests of these pods. Pods without a request have no sample. */
  const requests = await askByName(valuesOf(pods, keys.pod), (names) => {
    const metric = 'kube_pod_container_resource_requests';
    const memory = overRange(series(scope, metric, 'resource="memory"', oneOf(keys.pod, names)), range);
    return ask(sumBy([...podLabels, keys.uid], maxBy([...podLabels, keys.uid, keys.container], memory)));
  });
  const created = await askCreationTimes(question, valuesOf(pods, keys.pod), range);
  return { keys, creators, pods, requests, created };
}

/** When the pods of these names in a range were created, in seconds, by uid. @throws PrometheusError */
export function askCreationTimes(
  question: Question,
  names: readonly string[],
  range: string,
): Promise<readonly Sample[]> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  return askByName(names, (some) => {
    const of = (metric: string): string =>
      maxBy(
        [keys.cluster, keys.namespace, keys.pod, keys.uid],
        overRange(series(scope, metric, oneOf(keys.pod, some)), range),
      );
    return askSamples('creation_times', creationTime(of), question);
  });
}

/**
 * StatefulSets, as their own owners. If the store doesn't list them, those that had pods in the range are used, as long as
 * the backend allows that query.
 */
async function askStatefulSets(
  scope: QueryScope,
  range: string,
  ask: (query: string) => Promise<readonly Sample[]>,
): Promise<Sample[]> {
  const { cluster, namespace } = scope.labels.ksm;
  const existing = series(scope, 'kube_statefulset_replicas');
  const listed = await ask(groupBy([cluster, namespace, 'statefulset'], existing));
  const pods = overRange(series(scope, 'kube_pod_info', 'created_by_kind="StatefulSet"'), range);
  const askSeen = (): Promise<readonly Sample[]> =>
    ask(groupBy([cluster, namespace, 'created_by_name'], pods)).catch((error: unknown) => {
      if (isTooLarge(error)) return [];
      throw error;
    });
  return (listed.length > 0 ? listed : await askSeen()).map((one) => ({
    ...one,
    labels: {
      ...one.labels,
      owner_kind: 'StatefulSet',
      owner_name: one.labels.statefulset ?? one.labels.created_by_name ?? '',
    },
  }));
}

/** The name of what creates pods. */
export function creatorName({ labels }: Sample): string {
  return labels.job_name ?? labels.replicaset ?? labels.replicationcontroller ?? labels.owner_name ?? '';
}

/** Job names end with the scheduled minute, so the last Job has the highest name. */
function lastOfEach(jobs: readonly Sample[], keys: LabelKeys): Sample[] {
  const last = new Map<string, Sample>();
  const nameOf = ({ labels }: Sample): string => labels.job_name ?? '';
  const oldestFirst = jobs.toSorted(
    (a, b) => nameOf(a).length - nameOf(b).length || compareText(nameOf(a), nameOf(b)),
  );
  for (const job of oldestFirst) {
    const { labels } = job;
    last.set([labels[keys.cluster ?? ''], labels[keys.namespace], labels.owner_name].join('\0'), job);
  }
  return [...last.values()];
}

/** The distinct values of a label, sorted. */
export function valuesOf(samples: readonly Pick<Sample, 'labels'>[], label: string): string[] {
  return [...new Set(samples.map(({ labels }) => labels[label] ?? ''))].sort(compareText);
}
