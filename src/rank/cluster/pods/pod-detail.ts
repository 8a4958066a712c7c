import { NotFoundError } from '../../../base/foundation/errors.ts';
import { type Quantity, type QuantityFormat, quantityOfBytes } from '../../../base/foundation/quantity.ts';
import { compareText } from '../../../base/foundation/text.ts';
import type { ContainerSpec, PodSpec, ResourceList } from '../../../base/kubelet/pod-spec.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { allInputs, type ContainerInputId } from '../../inputs/catalogue/catalogue.ts';
import type { CollectedPodDetail } from '../../inputs/refresh/collect.ts';
import type { NamespaceBounds } from './namespace-bounds.ts';
import { inStartOrder } from './series-request.ts';

/** Pod data that is not in the snapshot. */
export type PodDetail = ReturnType<typeof buildPodDetail> & { readonly bounds?: NamespaceBounds | undefined };

const notVisible =
  'kube-state-metrics does not export pod-level resources (spec.resources) or the order of init containers; both are assumed to be absent.';

/**
 * Builds the containers of a pod from series of kube-state-metrics.
 * @throws NotFoundError if the containers or their requests and limits are unknown.
 */
export function buildPodDetail({ rows, missingMetrics }: CollectedPodDetail) {
  if (missingMetrics.length > 0) {
    throw new NotFoundError(`Prometheus has no series of ${missingMetrics.join(' and ')}`, {
      remedy: 'allow them in kube-state-metrics and in the relabeling rules of its scrape job',
    });
  }
  const failures = Object.values(rows)
    .filter(({ outcome }) => outcome === 'failed')
    .map(({ id }) => `The query for ${id.replaceAll('_', ' ')} failed. ${allInputs[id].cost}`);
  const { container } = rows.containers.keys;
  const spec = podSpecOf((id) => rows[id].samples, container);
  if (spec === undefined) {
    throw new NotFoundError('kube-state-metrics has no containers of this pod yet', {
      remedy: 'if they have started, check that kube_pod_container_info is allowed',
    });
  }
  return {
    spec,
    /** False: the QoS class is not reported, but computed. */
    isQosClassReported: true,
    /** Last termination reason of containers: `OOMKilled`, `Error`, `Completed`, … */
    lastTerminations: rows.last_terminated.samples
      .filter(({ value }) => value === 1)
      .map(({ labels }) => ({ container: labels[container] ?? '', reason: labels.reason ?? '' })),
    restartPolicy: rows.restart_policy.samples.find(({ value }) => value === 1)?.labels.type,
    /** Data that the source doesn't have, one sentence each. */
    gaps: [notVisible, ...failures],
  };
}

/**
 * The resources of a pod's spec; undefined if its containers are unknown.
 * @param samplesOf returns the pod's samples of an input.
 */
export function podSpecOf(
  samplesOf: (id: ContainerInputId) => readonly Sample[],
  containerLabel: string,
): PodSpec | undefined {
  const resourcesOf = (id: ContainerInputId, name: string): ResourceList =>
    Object.fromEntries(
      samplesOf(id)
        .filter(({ labels }) => labels[containerLabel] === name)
        .map(({ labels: { resource = '' }, value }) => [
          resource.replaceAll('_', '-'),
          quantityOf(resource, value),
        ]),
    );
  // Containers without requests and limits only have an info series.
  const containersOf = (
    info: ContainerInputId,
    requests: ContainerInputId,
    limits: ContainerInputId,
  ): ContainerSpec[] =>
    [...new Set(samplesOf(info).map(({ labels }) => labels[containerLabel] ?? ''))]
      .toSorted(compareText)
      .map((name) => ({ name, requests: resourcesOf(requests, name), limits: resourcesOf(limits, name) }));

  const containers = containersOf('containers', 'requests', 'limits');
  if (containers.length === 0) return undefined;
  const sidecars = samplesOf('init_containers')
    .filter(({ labels }) => labels.restart_policy === 'Always')
    .map(({ labels }) => labels[containerLabel]);
  const [overhead] = samplesOf('pod_overhead');
  return {
    containers,
    initContainers: inStartOrder(
      containersOf('init_containers', 'init_requests', 'init_limits').map((container) => ({
        ...container,
        isSidecar: sidecars.includes(container.name),
      })),
    ),
    ...(overhead === undefined ? {} : { overhead: { memory: quantityOf('memory', overhead.value) } }),
  };
}

const formats: Readonly<Record<string, QuantityFormat>> = { cpu: 'DecimalSI', memory: 'BinarySI' };

function quantityOf(resource: string, value: number): Quantity {
  return { ...quantityOfBytes(value), format: formats[resource] ?? 'DecimalSI' };
}
