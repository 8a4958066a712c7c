/** Scenarios that can't happen get a message, because their result would look real. */
import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { subtract, thresholdAmount } from '../../../base/kubelet/headroom.ts';
import { OLDEST_RULES } from '../../../base/kubelet/kubelet-version.ts';
import { readThreshold } from '../../../base/kubelet/threshold.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { Scenario } from './scenario.ts';

interface Impossibility {
  /** The path of the wrong value in the scenario, such as `pods.0.requestBytes`. */
  readonly field: string;
  readonly message: string;
}

/** Why the scenario can't happen on any of the nodes. Undefined if it can happen on one. */
export function whyImpossible(scenario: Scenario, nodes: readonly RankedNode[]): Impossibility | undefined {
  const reasons = nodes.map((node) => impossibleOn(node, scenario));
  return reasons.includes(undefined) ? undefined : reasons[0];
}

function impossibleOn({ node, pods }: RankedNode, scenario: Scenario): Impossibility | undefined {
  const { extraPodUsageBytes = 0, extraNodeUsageBytes = 0, threshold, pods: changes = [] } = scenario;
  const { name, capacityBytes = Infinity, allocatableBytes = capacityBytes } = node;
  const measuredBytes = node.podsWorkingSetBytes ?? node.workingSetBytes ?? capacityBytes;
  const podsBytes = changes.reduce((sum, { namespace, pod: podName, usageBytes }) => {
    const before = pods.find(({ pod }) => pod.name === podName && pod.namespace === namespace)?.pod
      .usageBytes;
    return usageBytes === undefined ? sum : Math.max(0, sum + usageBytes - (before ?? 0));
  }, measuredBytes);
  if (-extraPodUsageBytes > podsBytes) {
    const message = `The pods of ${name} can use at most ${readableBytes(podsBytes)} less.`;
    return { field: 'extraPodUsageBytes', message };
  }
  const outsideBytes = Math.max(
    0,
    subtract(node.workingSetBytes, node.podsWorkingSetBytes ?? 0) ?? capacityBytes,
  );
  if (-extraNodeUsageBytes > outsideBytes) {
    const message = `The system services of ${name} can use at most ${readableBytes(outsideBytes)} less.`;
    return { field: 'extraNodeUsageBytes', message };
  }
  const aboveNode = (subject: string): string =>
    `${subject} cannot exceed the ${readableBytes(capacityBytes)} that ${name} has.`;
  // Some kubelets accept a percentage above 100, and a node without usage is refused for that reason.
  const thresholdBytes = threshold ? thresholdAmount(readThreshold(threshold, OLDEST_RULES)) : undefined;
  if (node.workingSetBytes !== undefined && (thresholdBytes ?? 0) > capacityBytes)
    return { field: 'threshold', message: aboveNode('The threshold') };
  const overfull = changes.findIndex(({ usageBytes = 0 }) => usageBytes > capacityBytes);
  if (overfull >= 0) return { field: `pods.${overfull}.usageBytes`, message: aboveNode("A pod's usage") };
  const tooLarge = changes.findIndex(({ requestBytes = 0 }) => requestBytes > allocatableBytes);
  if (tooLarge < 0) return undefined;
  const message = `A pod with this request cannot run on ${name}, which has ${readableBytes(allocatableBytes)} for pods.`;
  return { field: `pods.${tooLarge}.requestBytes`, message };
}
