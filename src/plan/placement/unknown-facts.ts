/** Names what a placement could not consider. */

import { enumerate, sentences } from '../../base/foundation/words.ts';
import type { NodeScheduling, PodScheduling, SchedulingFacts } from '../../rank/cluster/nodes/scheduling.ts';
import type { RankedNode } from '../../rank/ranking/ranked-node.ts';
import { selectsNodes } from './node-filters.ts';
import { canHost } from './place-pods.ts';
import { hasUnknownPods } from './unknown-pods.ts';
import { isReachUnknown } from './volumes.ts';

export interface PlacementLimits {
  /** Facts that matter for these pods, and that the source lacks. */
  readonly unknownFacts: readonly string[];
  /** A text for users that names the unknown facts and the rules that a placement always ignores. */
  readonly leftOut: string;
}

export function placementLimits(
  nodes: readonly RankedNode[],
  pods: readonly PodScheduling[],
  facts: SchedulingFacts,
): PlacementLimits {
  const hosts = nodes.filter(canHost).map(({ node }) => facts.ofNode(node));
  const lacks = (fact: keyof NodeScheduling): boolean => hosts.some((host) => host[fact] === undefined);
  const requested = new Set(['pods', ...pods.flatMap(({ requests }) => [...(requests?.keys() ?? ['cpu'])])]);
  requested.delete('memory');
  const needsPorts = pods.some(({ rules }) => rules?.hostPorts?.length);
  const lacksRules = ({ rules }: PodScheduling): boolean =>
    rules === undefined || (needsPorts && rules.hostPorts === undefined);
  const unknownFacts = sentences(
    ...[...requested]
      .filter((resource) => hosts.some((host) => !host.listsAllResources && !host.allocatable?.has(resource)))
      .map((resource) => `allocatable ${resource}`),
    nodes.some(hasUnknownPods) && 'the pods that Prometheus lacks',
    lacks('isCordoned') && 'cordons',
    lacks('taints') && 'taints',
    lacks('labels') &&
      pods.some((pod) => selectsNodes(pod) || pod.rules?.antiAffinity.length) &&
      'node labels',
    nodes.some((node) => node.pods.some(({ pod }) => lacksRules(facts.ofPod(pod)))) &&
      'the scheduling rules of running pods',
    pods.some(({ volumes }) => volumes?.some(isReachUnknown)) && 'where some volumes can be mounted',
  );
  const leftOut = sentences(
    `This is an estimate: pod affinity, topology spread${facts.knowsClaims ? '' : ', volumes'} and preemption are ignored.`,
    unknownFacts.length > 0 && `Unknown in this source, and not checked: ${enumerate(unknownFacts, 10)}.`,
    lacks('taints') && 'Nodes that run only DaemonSets and static pods get no other pods.',
  );
  return { unknownFacts, leftOut: leftOut.join(' ') };
}
