import { z } from 'zod';
import { sizingOfKill } from '../../../explain/incidents/kill-sizing.ts';
import type { Kill } from '../../../explain/incidents/kills.ts';
import { findKills, withMissedKills } from '../../../sources/incidents/kill-list.ts';
import { killLeadOf } from '../../answers/incidents/kill-lead.ts';
import { killList, killListOf } from '../../answers/incidents/kills.ts';
import { sinceOf } from '../../answers/incidents/past.ts';
import { name, since } from '../../answers/schema.ts';
import { operation } from './operation.ts';

export const listKills = operation({
  id: 'listKills',
  method: 'get',
  path: '/api/v1/kills',
  summary: 'OOM kills and their causes',
  query: z.strictObject({
    since,
    cluster: name.optional(),
    namespace: name.optional(),
    node: name.optional(),
    name: name.optional().describe('Of a pod or a workload.'),
  }),
  answer: killList,
  async answerTo({ since, cluster, namespace, node, name }, deps) {
    const { past, clock, knownKills } = deps;
    const nowMs = clock();
    const search = { sinceMs: sinceOf(since, nowMs), nowMs, namespace, name };
    const isWanted = (kill: Kill): boolean =>
      (cluster ?? kill.cluster) === kill.cluster && (node ?? kill.node) === kill.node;
    const question = JSON.stringify([since, cluster, namespace, node, name, Math.floor(nowMs / 60_000)]);
    const found = await past.ask(`kills ${question}`, async (backend) => {
      const known = knownKills?.(search);
      const kills = await findKills(backend, search, { isWanted, known });
      return withMissedKills(kills, backend, { ...search, cluster }, known);
    });
    const { dataSeconds } = found;
    const list = {
      ...killListOf(found.kills, found.caveats, found.unchecked),
      ...(dataSeconds && { dataSeconds }),
    };
    const [last] = found.kills;
    if (name === undefined || last === undefined) return list;
    const { snapshot } = deps.state();
    return { ...list, lead: killLeadOf(last, found, snapshot ? sizingOfKill(last, snapshot) : {}) };
  },
});
