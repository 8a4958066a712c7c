import { z } from 'zod';
import { NotFoundError, UsageError } from '../../../base/foundation/errors.ts';
import { finishInTurns } from '../../../base/foundation/steps.ts';
import { chosenPods } from '../../../explain/advice/names/named-workload.ts';
import { planInSteps } from '../../../explain/advice/planner/protection.ts';
import { protection } from '../../answers/protection.ts';
import { bytesInput, name } from '../../answers/schema.ts';
import { operation, snapshotOf } from './operation.ts';

/** A plan for more pods would slow down the refreshes for a minute. */
const maxPods = 20_000;

export const getProtection = operation({
  id: 'getProtection',
  method: 'get',
  path: '/api/v1/protection',
  summary: 'Smallest changes that keep the chosen pods if a node loses memory',
  query: z.strictObject({
    cluster: name.optional(),
    namespace: name.optional(),
    workload: name.optional().describe('Such as api or Deployment/api.'),
    min_priority: z.coerce.number().int().optional(),
    loss: bytesInput({ min: 0 })
      .optional()
      .describe('Memory that any one node loses; default: its headroom and 20% of its allocatable memory.'),
  }),
  answer: protection,
  problems: [404],
  isOfSnapshotAlone: true,
  answerTo({ cluster, namespace, workload, min_priority: minPriority, loss }, deps) {
    if (namespace === undefined && workload === undefined && minPriority === undefined) {
      throw new UsageError('choose the pods to protect with namespace, workload or min_priority');
    }
    const all = snapshotOf(deps);
    const snapshot = {
      ...all,
      nodes: all.nodes.filter(({ node }) => node.cluster === (cluster ?? node.cluster)),
    };
    if (cluster !== undefined && snapshot.nodes.length === 0)
      throw new NotFoundError(`cluster ${cluster} not found`);
    const isChosen = chosenPods(snapshot, { namespace, workload, minPriority });
    const concerned = snapshot.nodes.filter(({ pods }) => pods.some(({ pod }) => isChosen(pod)));
    if (concerned.reduce((sum, { pods }) => sum + pods.length, 0) > maxPods) {
      const remedy = 'choose fewer pods, or run evictrank protect';
      throw new UsageError(`the nodes of these pods have more than ${maxPods} pods`, { remedy });
    }
    return finishInTurns(planInSteps(snapshot, isChosen, loss));
  },
});
