import { expect, it } from 'vitest';
import type { PoolCapacity } from '../../../src/rank/cluster/pools/pool-figures.ts';
import { fleetTotalText } from '../../../src/show/report/fleet-total.ts';
import { groupTable } from '../../../src/show/report/group-totals.ts';
import { reviewHead, reviewNotes } from '../../../src/show/report/head.ts';
import { notReadyGroups } from '../../../src/show/report/plan-section.ts';
import { parsePrice } from '../../../src/show/report/price.ts';
import type { Report } from '../../../src/show/report/report.ts';
import { sampleFleet } from './sample-fleet.ts';
import { killed } from './sample-plan.ts';
import { mi } from './sample-review.ts';

/** A pool of four nodes with 8 GiB each. */
function poolOf(now: number, later: number, isAutoscaled = false): PoolCapacity {
  const names = (length: number) => Array.from({ length }, (_, i) => `n${i}`);
  return {
    ...{ pool: 'apps', nodes: 4, allocatableBytes: mi(32_768), requestedBytes: 0, usageBytes: 0 },
    ...{ unknownRequests: 0, plannedBytes: undefined, busiest: undefined, peakRatio: undefined },
    ...{ peakAccuracy: undefined, spareNodes: now, plannedSpareNodes: later, evictions: 0 },
    ...{ isAutoscaled, fillsFirst: undefined, verdict: 'balanced' },
    removal: {
      ofNodes: 4,
      nodes: names(now),
      afterPlan: names(later),
      afterPlanBytes: mi(8192 * later),
      limit: { kind: 'held_raises' },
    },
  };
}

function reportOf(eu: PoolCapacity, us: PoolCapacity): Report {
  const capacity = Object.entries({ eu, us }).map(([cluster, pool]) => ({ ...pool, cluster, pools: [pool] }));
  return { ...sampleFleet({ eu: killed, us: killed }).chosen, capacity, price: parsePrice('$4') };
}

it("adds up the clusters' nodes, and has no second total by team", () => {
  const report = reportOf(poolOf(1, 1), poolOf(0, 2));
  expect(fleetTotalText(report)).toBe(
    'The 2 clusters have 8 nodes. You can remove 1 now, and up to 3 after the changes. That saves 24 GiB, or $96.00 a month.',
  );
  expect(groupTable(report)?.columns.at(-1)?.title).toBe('A month');
});

it("has the conditions of a cluster's offer in the total", () => {
  const { removal, ...pool } = poolOf(1, 1);
  const guessed = { ...pool, removal: removal && { ...removal, conditions: ['pools' as const] } };
  expect(fleetTotalText(reportOf(poolOf(1, 1), guessed))).toContain(
    'You can remove 2 now, if equal nodes are one pool.',
  );
});

it('says so if the later offer needs separate manifests', () => {
  const totalOf = (pool: PoolCapacity) =>
    fleetTotalText(reportOf(poolOf(1, 1), { ...pool, needsOwnManifests: true }));
  expect(totalOf(poolOf(0, 2))).toContain('1 now, and up to 3 after changes that need separate manifests');
  expect(totalOf(poolOf(1, 1))).toContain('You can remove 2 now.');
});

it('does not say that no node can be removed if an autoscaler decides that', () => {
  const totalOf = (pool: PoolCapacity) => fleetTotalText(reportOf(poolOf(0, 0), pool));
  expect(totalOf(poolOf(0, 0))).toBe('The 2 clusters have 8 nodes. None can be removed.');
  expect(totalOf(poolOf(0, 0, true))).toBe('The 2 clusters have 8 nodes.');
});

it('has the flags in its notes, and not in its headline', () => {
  const report = reportOf(poolOf(0, 0), poolOf(0, 0));
  expect(reviewHead(report).gain).not.toContain('--');
  expect(reviewNotes(report).join()).toContain('Add --raise-limits for 2 workloads');
});

it('has one line for a workload with the same note in several clusters', () => {
  const lines = notReadyGroups(reportOf(poolOf(0, 0), poolOf(0, 0))).flatMap((group) => group.lines);
  expect(lines).toEqual([expect.stringMatching(/^shop\/Deployment\/api in eu and us: /)]);
});
