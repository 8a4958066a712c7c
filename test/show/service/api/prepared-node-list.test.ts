import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Snapshot } from '../../../../src/rank/ranking/snapshot.ts';
import { answerApi, prepareNodeList } from '../../../../src/show/service/api.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';

async function listNodes(snapshot: Snapshot) {
  const deps = { version: '1', state: () => ({ snapshot }) } as unknown as Parameters<typeof answerApi>[1];
  const answer = await answerApi(
    { method: 'GET', url: '/api/v1/nodes', ifNoneMatch: undefined, body: undefined },
    deps,
  );
  // As on its way to the serving thread.
  const moved = structuredClone(answer.body, { transfer: [answer.body.buffer] });
  return { ...answer, body: Buffer.from(moved).toString() };
}

it('the prepared list of nodes equals a fresh one while nodes and pods come and go', async () => {
  const refreshes = await fc.sample(fc.array(fc.array(fc.nat(500))), { seed: 1, numRuns: 20 });
  for (const [evaluatedAtMs, usages] of refreshes.entries()) {
    const nodes = usages.map((own, n) =>
      nodeOf({
        name: `n${n}`,
        pods: own.map((usageBytes, i) => podOf({ name: `p${n}-${i}`, node: `n${n}`, usageBytes })),
      }),
    );
    const snapshot = { ...snapshotOf(nodes), evaluatedAtMs };
    const fresh = await listNodes({ ...snapshot });
    await prepareNodeList(snapshot, '1');
    // Only the prepared answer still has them.
    snapshot.nodes = [];
    for (let i = 0; i < 2; i++) expect(await listNodes(snapshot)).toEqual({ ...fresh, status: 200 });
  }
});
