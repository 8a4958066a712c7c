import { z } from 'zod';
import { UsageError } from '../../../base/foundation/errors.ts';
import { whyImpossible } from '../../../explain/advice/simulation/impossible.ts';
import { ScenarioError } from '../../../explain/advice/simulation/scenario.ts';
import { simulateWithinLimits } from '../../../explain/advice/simulation/scenario-limits.ts';
import { limitScenario } from '../../../sources/pods/limited-scenario.ts';
import { at, clusterField } from '../../answers/schema.ts';
import { simulation, simulationRequest } from '../../answers/simulation.ts';
import { badFields, HttpProblem } from '../shared/problem-details.ts';
import { findNode, operation, snapshotAt } from './operation.ts';

export const simulate = operation({
  id: 'simulate',
  method: 'post',
  path: '/api/v1/simulations',
  summary: 'Simulate evictions on a node with changes',
  query: z.strictObject({ at }),
  body: simulationRequest,
  answer: simulation,
  problems: [404, 409],
  async answerTo({ node, cluster, at, ...scenario }, deps) {
    const snapshot = await snapshotAt(deps, at, { node, cluster });
    const ranked = findNode(snapshot, node, cluster);
    const impossible = whyImpossible(scenario, [ranked]);
    if (impossible) throw badFields('body', [impossible]);
    const limited = await limitScenario(scenario, [ranked], (found) =>
      deps.readPodDetail?.(found.ranked.pod, snapshot.evaluatedAtMs),
    );
    try {
      return { ...clusterField(ranked.node.cluster), ...simulateWithinLimits(ranked, limited) };
    } catch (error) {
      if (error instanceof UsageError) throw new HttpProblem(400, 'Bad body', error.message);
      if (!(error instanceof ScenarioError)) throw error;
      throw error.kind === 'unknown_pod'
        ? new HttpProblem(404, 'Not found', error.message)
        : new HttpProblem(409, 'Node data is missing', error.message);
    }
  },
});
