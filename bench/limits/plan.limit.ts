import { expect, it } from 'vitest';
import { gi } from '../../demo/cluster/units.ts';
import { planOf } from '../../src/plan/review/plan.ts';
import { noBounds } from '../../src/rank/cluster/pods/namespace-bounds.ts';
import { sample } from '../../test/plan/rehearsal/sample-pools.ts';

/** Returns a function that measures one plan. Each workload has a second pod for some hours a day. Half of them get a raise, and the others a cut. */
function plannerOf(workloads: number): () => number {
  const all = Array.from({ length: workloads }, (_, i) => ({
    name: `app${i}`,
    request: 0.5,
    peak: i % 2 ? 0.75 : 0.125,
  }));
  const nodes = Array.from({ length: workloads / 10 }, (_, i) => ({ pods: all.slice(10 * i, 10 * i + 10) }));
  const pods = Object.fromEntries(
    all.map(({ name }, i) => [name, (hoursAgo: number) => ((hoursAgo + i) % 24 > 20 ? 2 : 1)]),
  );
  const { review } = sample(nodes, undefined, { pods, waitingPods: undefined });
  const quota = { name: 'all', resource: 'memory', hardBytes: gi(workloads), usedBytes: gi(workloads / 2) };
  const boundsOf = () => ({ ...noBounds, quotas: [quota] });
  return () => {
    const before = process.cpuUsage();
    const plan = planOf({ ...review, workloads: [...review.workloads], boundsOf });
    const { user } = process.cpuUsage(before);
    expect([...plan.values()].filter(({ entry }) => entry?.status === 'ready')).toHaveLength(workloads);
    return user;
  };
}

it('plans ten times the workloads in at most twelve times the CPU time', () => {
  const [large, small] = [plannerOf(3000), plannerOf(300)];
  // One small plan can end before a garbage collection, so ten of them are averaged.
  const smallMean = (): number => Array.from({ length: 10 }, small).reduce((sum, one) => sum + one) / 10;
  const ratios = Array.from({ length: 5 }, () => large() / smallMean()).sort((a, b) => a - b);
  expect(ratios[2]).toBeLessThan(12);
}, 300_000);
