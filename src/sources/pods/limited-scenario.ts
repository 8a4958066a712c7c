import type { PodSpec } from '../../base/kubelet/pod-spec.ts';
import type { PodChange, Scenario } from '../../explain/advice/simulation/scenario.ts';
import {
  growingPods,
  type LimitedScenario,
  withinLimits,
} from '../../explain/advice/simulation/scenario-limits.ts';
import type { FoundPod, RankedNode } from '../../rank/ranking/ranked-node.ts';
import type { PodDetailOutcome } from './pod-detail.ts';

/** Reads the limits of the pods that grow in a scenario, one pod at a time, and applies them. */
export async function limitScenario(
  scenario: Scenario,
  nodes: readonly RankedNode[],
  detailOf: (found: FoundPod) => Promise<PodDetailOutcome> | undefined,
): Promise<LimitedScenario> {
  const specs = new Map<PodChange, PodSpec | undefined>();
  for (const [change, found] of growingPods(scenario, nodes)) {
    const detail = await detailOf(found);
    specs.set(change, detail && 'spec' in detail ? detail.spec : undefined);
  }
  return withinLimits(scenario, specs);
}
