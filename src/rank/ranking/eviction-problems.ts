import { memoryThreshold } from '../../base/kubelet/headroom.ts';
import type { Node } from '../cluster/nodes/cluster.ts';
import { k3sFlavorOf, platforms } from '../cluster/nodes/platform.ts';
import { firstFew, type InputProblem, problem } from '../cluster/problems/problem.ts';
import { exceptionReasons } from './memory-eviction.ts';
import type { ThresholdOf } from './node-thresholds.ts';

const enableEvictions =
  "set memory.available in the kubelet's evictionHard: setting another signal there switches its default off";
const stateThreshold = "set --kubelet.memory-threshold to the kubelet's value, or to off";

/** Names the nodes whose kubelets don't evict for memory like a usual Linux kubelet. */
export function evictionProblems(nodes: readonly Node[], thresholdOf: ThresholdOf): InputProblem[] {
  const all = nodes.map((node) => ({ node, ...thresholdOf(node) }));
  const off = all.filter(({ node, threshold, soft }) => !soft && memoryThreshold(node, threshold) === 0);
  return [
    ...about(
      off.filter(({ thresholdSource }) => thresholdSource !== 'allocatable'),
      (names) => ({
        kind: 'threshold_off',
        message: `no hard eviction threshold for memory on ${names}: the kubelet evicts nothing there when memory runs out, and the OOM killer acts instead`,
        remedy: enableEvictions,
      }),
    ),
    ...about(
      off.filter(({ thresholdSource }) => thresholdSource === 'allocatable'),
      (names) => ({
        kind: 'threshold_off',
        message: `no hard eviction threshold for memory on ${names}, inferred because all memory is allocatable, as on k3s and kind by default. When memory runs out, the OOM killer acts instead of the kubelet`,
        remedy:
          "set memory.available in the kubelet's evictionHard, or --kubelet.memory-threshold if the kubelet has a threshold",
      }),
    ),
    ...(['k3s', 'RKE2'] as const).flatMap((flavor) =>
      about(
        all.filter(
          ({ node, thresholdSource }) =>
            thresholdSource === 'default' && k3sFlavorOf(node.kubeletVersion) === flavor,
        ),
        (names) => ({
          kind: 'threshold_doubtful',
          message: `a memory threshold is assumed on ${names}, but ${flavor} sets none by default. Without one, the kubelet evicts nothing for memory`,
          remedy: stateThreshold,
        }),
      ),
    ),
    ...about(
      all.filter(
        ({ node, threshold, thresholdSource }) =>
          thresholdSource === 'default' &&
          (node.withheldBytes ?? Number.POSITIVE_INFINITY) < (memoryThreshold(node, threshold) ?? 0),
      ),
      (names) => ({
        kind: 'threshold_doubtful',
        message: `the default memory threshold is assumed on ${names}, but capacity and allocatable memory differ by less. The real threshold is lower, or off`,
        remedy: stateThreshold,
      }),
    ),
    ...platforms.flatMap((platform) =>
      about(
        all.filter(({ node }) => node.platform === platform),
        (names) => ({
          kind: 'platform_unsupported',
          message: `no headroom is shown for ${names}: ${exceptionReasons[platform]}`,
          remedy: "use the platform's own monitoring for memory there",
        }),
      ),
    ),
  ];
}

function about(
  affected: readonly { readonly node: Node }[],
  describe: (names: string) => Pick<InputProblem, 'kind' | 'message' | 'remedy'>,
): InputProblem[] {
  if (affected.length === 0) return [];
  const nodes = affected.map(({ node }) => node.name);
  const { kind, ...texts } = describe(firstFew(nodes));
  return [problem(kind, { subject: 'memory.available', nodes, ...texts })];
}
