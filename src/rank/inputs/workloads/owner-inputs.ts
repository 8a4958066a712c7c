import { compareText } from '../../../base/foundation/text.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import {
  groupBy,
  labelMatcher,
  maxBy,
  oneOf,
  overRange,
  withLabel,
} from '../../../base/prometheus/promql.ts';
import { askByName, askHistoryInParts, askList, askSamples, type Question } from '../queries/ask-in-parts.ts';
import { type LabelKeys, narrow, type QueryScope, series } from '../queries/scope.ts';
import { creationTime } from '../queries/substitutes.ts';
import { withListedOwners } from './listed-owners.ts';
import { askOperatorContainers, withWorkloadLabels } from './role-inputs.ts';

interface OwnerInput {
  readonly samples: readonly Sample[];
  readonly keys: LabelKeys;
  /** True if the samples are older than the list of pods. */
  readonly isOld?: true;
  /** The containers of operators' pods, from `askOperatorContainers`. Only the input `pods` has them. */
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

function creatorQuery(scope: QueryScope, range: string): string {
  const { cluster, namespace, pod, node } = scope.labels.ksm;
  return groupBy(
    [cluster, namespace, pod, 'created_by_kind', 'created_by_name'],
    overRange(series(scope, 'kube_pod_info', `${node}!=""`), range),
  );
}

function podCreatorQuery(scope: QueryScope, range: string): string {
  return withWorkloadLabels(scope, creatorQuery(scope, range), range);
}

/** The pods of a past range with their controllers, except for those of some kinds. @throws PrometheusError */
export function askPodCreators(
  question: Question,
  range: string,
  skippedKinds: readonly string[],
): Promise<readonly Sample[]> {
  const scope = narrow(question.scope, [labelMatcher('created_by_kind', '!~', skippedKinds.join('|'))]);
  return askHistoryInParts(scope.labels.ksm.pod, (matchers) =>
    askList('owner_history', creatorQuery(narrow(scope, matchers), range), question),
  );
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
      askList('owner_history', query(narrow(scope, matchers)), past);
    return names === undefined
      ? askHistoryInParts(label, askPart)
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
      job_owner: { samples: await withListedOwners(jobs, jobNamesOf(pods), scope), keys },
    },
  };
}

/** The owners that still exist, of the kinds that are reviewed even while they have no pods. */
export interface LastingOwners {
  readonly keys: LabelKeys;
  /**
   * The rows have the labels `owner_kind` and `owner_name`. A row without a name shows that its kind was listed in the last week.
   */
  readonly owners: readonly Sample[];
}

/** The kinds that are found by a series of their own, and the label with their name. */
export const selfListedKinds = {
  StatefulSet: { metric: 'kube_statefulset_replicas', label: 'statefulset' },
  CronJob: { metric: 'kube_cronjob_info', label: 'cronjob' },
} as const;

/**
 * Finds Deployments through their ReplicaSets, some of which Kubernetes keeps until the Deployment is deleted.
 * @throws PrometheusError
 */
export async function collectLastingOwners(question: Question): Promise<LastingOwners> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const by = [keys.cluster, keys.namespace, 'owner_kind', 'owner_name'];
  const revisions = revisionOwnerQuery(narrow(scope, ['owner_kind=~"Deployment|DeploymentConfig|Rollout"']));
  const kinds = Object.entries(selfListedKinds);
  const listed = kinds.map(([kind, { metric, label }]) =>
    withLabel(
      'owner_kind',
      kind,
      `label_replace(${series(scope, metric)}, "owner_name", "$1", "${label}", "(.*)")`,
    ),
  );
  const owners = await askSamples(
    'idle_workloads',
    groupBy(by, [revisions, ...listed].join(' or ')),
    question,
  );
  // A kind without series is either not exported, or its last workload was deleted. With several clusters, that can be true of
  // any one of them, so all kinds are checked.
  const earlier = kinds
    .filter(
      ([kind]) => keys.cluster !== undefined || !owners.some(({ labels }) => labels.owner_kind === kind),
    )
    .map(([kind, { metric }]) =>
      withLabel('owner_kind', kind, `last_over_time(${series(scope, metric)}[7d:3h])`),
    );
  if (earlier.length === 0) return { keys, owners };
  const query = groupBy([keys.cluster, 'owner_kind'], earlier.join(' or '));
  return { keys, owners: owners.concat(await askList('idle_workloads', query, question)) };
}

/**
 * The creation time in seconds of each pod that had one of these names in the range, with its uid.
 * @throws PrometheusError
 */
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
    return askList('creation_times', creationTime(of), question);
  });
}

export function jobNamesOf(pods: readonly Sample[]): string[] {
  return valuesOf(
    pods.filter(({ labels }) => labels.created_by_kind === 'Job'),
    'created_by_name',
  );
}

/** The distinct values of a label, sorted. */
export function valuesOf(samples: readonly Pick<Sample, 'labels'>[], label: string): string[] {
  return [...new Set(samples.map(({ labels }) => labels[label] ?? ''))].sort(compareText);
}
