/** Gives a command's queries the objects of the Kubernetes API, provided that the series are of that cluster alone. */

import { EvictrankError } from '../base/foundation/errors.ts';
import { isDenied, type KubernetesApi } from '../base/kubernetes/api.ts';
import {
  type Listing,
  type ObjectLister,
  objectReaders,
  type Resource,
} from '../base/kubernetes/listed-objects.ts';
import { isCanceled } from '../base/prometheus/failures.ts';
import { groupBy } from '../base/prometheus/promql.ts';
import { clusterOf } from '../rank/cluster/names/keys.ts';
import { askSamples, type Question } from '../rank/inputs/queries/ask-in-parts.ts';
import { series } from '../rank/inputs/queries/scope.ts';

export interface ApiAccess {
  open(): Promise<KubernetesApi>;
  /** True if Prometheus was found through this API. A URL may belong to any cluster. */
  readonly isOwn: boolean;
}

export function createObjectLister(question: Question, { open, isOwn }: ApiAccess): ObjectLister {
  const { scope } = question;
  const keys = scope.labels.ksm;
  const lists = new Map<Resource, Promise<unknown>>();
  const read = <Name extends Resource>(resource: Name) =>
    lists.getOrInsertComputed(resource, () => open().then<unknown>(objectReaders[resource])) as Promise<
      NonNullable<Listing<Name>['objects']>
    >;
  let place: Promise<Pick<Listing<Resource>, 'cluster' | 'failure' | 'isOtherCluster'>> | undefined;

  async function findCluster(): NonNullable<typeof place> {
    if (isOwn && keys.cluster === undefined) return {};
    const query = groupBy([keys.cluster, keys.node, 'system_uuid'], series(scope, 'kube_node_info'));
    const samples = await askSamples('listed_cluster', query, question);
    const [cluster, ...others] = new Set(samples.map((sample) => clusterOf(sample, keys)));
    if (others.length > 0) return { failure: 'the Kubernetes API has only one of the clusters' };
    if (isOwn) return { cluster };
    // Names such as `worker-1` repeat across clusters, so the machines must not differ either.
    const machines = new Map((await read('nodes')).map(({ name, systemUuid }) => [name, systemUuid]));
    const known = samples.filter(({ labels: { [keys.node]: name = '', system_uuid: uuid } }) => {
      const listed = machines.get(name);
      return uuid && listed ? uuid === listed : machines.has(name);
    });
    return 2 * known.length > samples.length
      ? { cluster }
      : { failure: 'the Kubernetes API has other nodes than Prometheus', isOtherCluster: true };
  }

  return async (resource) => {
    try {
      place ??= findCluster();
      const found = await place;
      return found.failure === undefined ? { ...found, objects: await read(resource) } : found;
    } catch (error) {
      if (!(error instanceof EvictrankError) || isCanceled(error)) throw error;
      return { failure: error.message, isDenied: isDenied(error) };
    }
  };
}
