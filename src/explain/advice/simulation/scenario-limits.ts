/** A pod can't use more than its memory limit: the kernel kills a container first. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import type { PodSpec } from '../../../base/kubelet/pod-spec.ts';
import { memoryLimit } from '../../../base/kubelet/request.ts';
import type { Pod } from '../../../rank/cluster/pods/pod.ts';
import type { FoundPod, RankedNode } from '../../../rank/ranking/ranked-node.ts';
import { isDanger, verdictsByCondition } from '../../../rank/ranking/worst-signal.ts';
import { causeName } from '../threats/threat-names.ts';
import { kernelOutcome, podNameText } from './kernel-outcome.ts';
import { describePodOutcome, type Outcome } from './pod-outcome.ts';
import type { PodChange, Scenario } from './scenario.ts';
import { simulateScenario } from './simulate.ts';

interface SimulatedKill {
  readonly namespace: string;
  readonly pod: string;
  readonly limitBytes: number;
}

export interface LimitedScenario {
  /** The scenario, with each pod's usage capped at its limit. */
  readonly scenario: Scenario;
  readonly atLimit: readonly SimulatedKill[];
  readonly notes: readonly string[];
}

/** The pods whose usage or request the scenario raises. Only their limits matter. */
export function growingPods({ pods = [] }: Scenario, nodes: readonly RankedNode[]): [PodChange, FoundPod][] {
  return pods.flatMap((change) => {
    const { namespace, pod: name, usageBytes = 0, requestBytes = 0 } = change;
    const isRaised = (pod: Pod): boolean =>
      usageBytes > (pod.usageBytes ?? 0) || requestBytes > (pod.requestBytes ?? 0);
    return nodes.flatMap((node) =>
      node.pods
        .filter(({ pod }) => pod.name === name && pod.namespace === namespace && isRaised(pod))
        .map((ranked): [PodChange, FoundPod] => [change, { node, ranked }]),
    );
  });
}

/**
 * Caps the usage of each growing pod at its memory limit.
 * @param specs the specs of the growing pods; undefined = unknown.
 */
export function withinLimits(
  scenario: Scenario,
  specs: ReadonlyMap<PodChange, PodSpec | undefined>,
): LimitedScenario {
  const atLimit: SimulatedKill[] = [];
  const notes: string[] = [];
  function limited(change: PodChange): PodChange {
    const { namespace, pod, usageBytes = 0, requestBytes = 0 } = change;
    if (!specs.has(change)) return change;
    const spec = specs.get(change);
    if (spec === undefined) {
      if (usageBytes > 0)
        notes.push(`The memory limit of ${namespace}/${pod} is unknown, so it is assumed to have none.`);
      return change;
    }
    const limitBytes = memoryLimit(spec);
    if (!limitBytes) return change;
    if (requestBytes > limitBytes) {
      notes.push(
        `Kubernetes refuses a request above the limit, which is ${readableBytes(limitBytes)} for ${namespace}/${pod}. It is simulated as if you raised that too.`,
      );
      return change;
    }
    if (usageBytes <= limitBytes) return change;
    atLimit.push({ namespace, pod, limitBytes });
    return { ...change, usageBytes: limitBytes };
  }
  const pods = scenario.pods?.map(limited);
  return { scenario: { ...scenario, pods }, atLimit, notes };
}

export interface LimitedSimulation extends Outcome {
  readonly oomKills: SimulatedKill[];
  /** For each changed pod, what happens to it. */
  readonly podOutcomes: string[];
}

/** @throws ScenarioError, UsageError */
export function simulateWithinLimits(
  node: RankedNode,
  { scenario, atLimit, notes }: LimitedScenario,
): LimitedSimulation {
  const outcome = outcomeOf(node, scenario, atLimit);
  const without = (change: PodChange): Outcome =>
    outcomeOf(
      node,
      { ...scenario, pods: scenario.pods?.filter((other) => other !== change) },
      atLimit.filter((kill) => podNameText(kill) !== podNameText(change)),
    );
  const changed = (scenario.pods ?? []).filter(
    ({ priority, requestBytes, usageBytes }) => (priority ?? requestBytes ?? usageBytes) !== undefined,
  );
  return {
    ...outcome,
    podOutcomes: changed.map((pod) => describePodOutcome(pod, outcome, without(pod))),
    notes: [...outcome.oomKills.map(describeKill), ...otherShortages(node), ...notes, ...outcome.notes],
  };
}

/** A pod that is evicted on the way to its limit is not killed. */
function outcomeOf(
  node: RankedNode,
  scenario: Scenario,
  atLimit: readonly SimulatedKill[],
): Omit<LimitedSimulation, 'podOutcomes'> {
  const simulation = simulateScenario(node, scenario);
  const { evictions, survivors, thresholdBytes, oomLikely } = simulation;
  const { firstKilled, ranks } = kernelOutcome(node, scenario);
  return {
    ...simulation,
    survivors: survivors.map((one) => ({ ...one, kernelRank: ranks.get(podNameText(one)) ?? null })),
    firstKilled: thresholdBytes === 0 && oomLikely ? firstKilled : [],
    oomKills: atLimit.filter((kill) => !evictions.some((one) => podNameText(one) === podNameText(kill))),
  };
}

function otherShortages(node: RankedNode): readonly string[] {
  return verdictsByCondition(node)
    .filter(({ signal, state }) => signal !== 'memory.available' && isDanger(state))
    .map(
      ({ signal }) =>
        `Only memory is simulated. The node is short of ${causeName(signal)}, and the kubelet evicts pods for that too.`,
    );
}

export function describeKill({ namespace, pod, limitBytes }: SimulatedKill): string {
  return `${namespace}/${pod} is OOM-killed at its memory limit of ${readableBytes(limitBytes)}, so it is simulated with that much.`;
}
