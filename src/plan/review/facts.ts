/** Builds the facts behind a plan, for the service and for a review. */

import { quantityOfBytes } from '../../base/foundation/quantity.ts';
import type { ContainerSpec, PodSpec, ResourceList } from '../../base/kubelet/pod-spec.ts';
import type { PodSpecs } from '../../base/kubernetes/pod-specs.ts';
import type { History, PodTemplate, WorkloadHistory } from '../../explain/sizing/history.ts';
import type { Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import { hasNoResources } from '../../rank/cluster/workloads/workload-facts.ts';
import type { TemplateContainer, TemplateSpec } from '../../rank/ledger/ledger.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { groupPods } from '../../rank/ranking/workload-pods.ts';
import { noFacts, type ReviewFacts } from './workload-sizing.ts';

interface FactSources extends Pick<History, 'ofWorkload'> {
  readonly snapshot: Snapshot;
  readonly podSpecs: PodSpecs | undefined;
  /**
   * The facts that were queried for this plan. Missing containers and pod ages come from the pod templates in the stored
   * history.
   */
  readonly queried: Partial<ReviewFacts> | undefined;
  /** These clusters have no series of limits, so a template without a limit may still have one. An unnamed cluster is ''. */
  readonly withoutLimits?: ReadonlySet<string>;
}

export function buildFacts(sources: FactSources): ReviewFacts {
  const { snapshot, ofWorkload, podSpecs, queried, withoutLimits } = sources;
  const running = groupPods(snapshot.nodes);
  // The review takes one workload after another, so only one week of containers is in memory at a time.
  let open:
    | { key: string; past: WorkloadHistory; templates: ReadonlyMap<string, PodTemplate> | undefined }
    | undefined;
  function opened(workload: WorkloadKey): NonNullable<typeof open> {
    const key = workloadKeyText(workload);
    if (open?.key === key) return open;
    const past = ofWorkload(workload, running.get(key)?.map(({ pod }) => pod) ?? []);
    open = { key, past, templates: past.podTemplates?.() };
    return open;
  }
  const templateOf = ({ cluster, namespace, workload, name }: Pod): PodTemplate | undefined =>
    opened({ cluster, namespace, ...workload }).templates?.get(name);
  const specs = new Map<TemplateSpec, PodSpec | undefined>();
  function templateSpecOf(pod: Pod): PodSpec | undefined {
    if (withoutLimits?.has(pod.cluster ?? '') && !hasNoResources(pod)) return undefined;
    const template = templateOf(pod)?.spec;
    return template && specs.getOrInsertComputed(template, () => podSpecOf(template));
  }
  const specOf = queried?.specOf ?? templateSpecOf;
  return {
    ...noFacts,
    // An hour number instead of milliseconds is enough, because the value is only used to order pods.
    createdAtMs: (pod) => templateOf(pod)?.firstHour,
    ...queried,
    specOf: (pod) => podSpecs?.byUid.get(pod.uid ?? '')?.podLevelSpec ?? specOf(pod),
    lastSpecOf(workload) {
      const { lastSpec, lastRequestBytes } = opened(workload).past;
      const mayLackLimits = withoutLimits?.has(workload.cluster ?? '') && lastRequestBytes !== 0;
      return lastSpec && lastRequestBytes !== undefined && !mayLackLimits ? podSpecOf(lastSpec) : undefined;
    },
    historyOf: (workload) => opened(workload).past,
  };
}

/** A pod spec with only the memory amounts. Undefined if containers without requests may be missing from the template. */
function podSpecOf({ containers, overheadBytes }: TemplateSpec): PodSpec | undefined {
  if (containers.every(({ image }) => image === undefined)) return undefined;
  const memory = (bytes: number | undefined): ResourceList =>
    bytes === undefined ? {} : { memory: quantityOfBytes(bytes) };
  const specOf = ({ name, requestBytes, limitBytes }: TemplateContainer): ContainerSpec => ({
    name,
    requests: memory(requestBytes),
    limits: memory(limitBytes),
  });
  return {
    containers: containers.filter(({ kind }) => kind === 'container').map(specOf),
    initContainers: containers
      .filter(({ kind }) => kind !== 'container')
      .map((one) => ({ ...specOf(one), isSidecar: one.kind === 'sidecar' })),
    overhead: memory(overheadBytes),
  };
}
