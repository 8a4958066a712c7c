import { expect, test } from 'vitest';
import { Programs } from '../../../src/plan/repository/files/programs.ts';
import { openWorkingTree } from '../../../src/plan/repository/files/working-tree.ts';
import { findHeapsAboveHeldLimits } from '../../../src/plan/repository/held-limits.ts';
import type { WorkloadReview } from '../../../src/plan/review/review.ts';
import { deployment, repositoryWith, running } from './sample-repository.ts';

const Mi = 2 ** 20;
const resources = '{requests: {memory: 1536Mi}, limits: {memory: 1536Mi}}';

test.each([
  ['-Xmx1024m', ['a limit of 400Mi for app is too low for the heap that -Xmx1024m allows: lower that first']],
  ['-Xmx256m', []],
])('a limit that the review holds is compared with the heap %s in the repository', async (heap, expected) => {
  const root = repositoryWith({
    'api.yaml': `${deployment('api', { app: resources })}        args: [${heap}]\n`,
  });
  const api = { ...running('shop/api', { app: [1536, 1536, 1536] }), changes: [] };
  const containers = [{ name: 'app', limitBytes: 1536 * Mi, doubtedLimitBytes: 400 * Mi }];
  const chosen = [{ workload: api.workload, containers } as unknown as WorkloadReview];
  const programs = new Programs(process.env);
  const opened = await openWorkingTree(root, programs);
  const tools = { programs, charts: [], releases: [], environments: [] };
  const heaps = await findHeapsAboveHeldLimits(opened, { running: [api], chosen }, tools);
  expect([...heaps.values()]).toEqual(expected);
});
