/** Which workloads the terminal and the overview list, and in which order. */
import { expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { countUnlisted } from '../../../src/rank/ranking/first-rows.ts';
import type { Snapshot } from '../../../src/rank/ranking/snapshot.ts';
import { peaksIn } from '../../../src/rank/ranking/workload-standings.ts';
import { workloadRatiosOf } from '../../../src/show/answers/workloads/workload-ratios.ts';
import { type WorkloadRows, workloadRows } from '../../../src/show/cli/views/workload-rows.ts';
import { nodeOf, podOf, snapshotOf, withIdleJobs } from './sample-snapshot.ts';

const names = (prefix: string, length: number): string[] => Array.from({ length }, (_, i) => `${prefix}${i}`);

/** In each kind, a lower number has a higher peak. Without a request, it uses less now. */
function clusterOf({ over = 0, free = 0, within = 0, critical = 0, threshold = '100' }): Snapshot {
  const all = [
    ...names('over', over).map((name, i) => ({ name, peak: 900 - i })),
    ...names('free', free).map((name, i) => ({ name, peak: 5000 - i, requestBytes: 0, usageBytes: 1 + i })),
    ...names('within', within).map((name, i) => ({ name, peak: 200 - i })),
    ...names('critical', critical).map((name, i) => ({ name, peak: 1000 - i, priority: 2e9 })),
  ];
  return snapshotOf([nodeOf({ pods: all.map(({ peak: _, ...facts }) => podOf(facts)) })], {
    peaks: Object.fromEntries(all.map(({ name, peak }) => [name, peak])),
    settings: { threshold: { quantity: parseQuantity(threshold) } },
  });
}

const inTerminal = ({ nodes, workloads }: Snapshot): WorkloadRows =>
  workloadRows(nodes[0]?.pods ?? [], { peaks: workloads });
const onOverview = (snapshot: Snapshot) => workloadRatiosOf(snapshot, { limit: 10, list: 'overview' });

test.each([
  {
    size: { over: 9, free: 30, within: 7 },
    terminal: [...names('over', 9), ...names('free', 5)],
    overview: [...names('over', 9), ...names('free', 5)],
  },
  {
    size: { over: 60, free: 30, within: 7 },
    terminal: [...names('over', 40), ...names('free', 3)],
    overview: [...names('over', 10), ...names('free', 5)],
  },
  {
    size: { over: 1, free: 30, within: 30 },
    terminal: ['over0', ...names('free', 5), ...names('within', 4)],
    overview: ['over0', ...names('free', 5), ...names('within', 4)],
  },
  {
    size: { over: 1, free: 8, within: 6 },
    terminal: ['over0', ...names('free', 5), ...names('within', 6)],
    overview: ['over0', ...names('free', 5), ...names('within', 4)],
  },
  { size: { over: 60, free: 0, within: 7 }, terminal: names('over', 40), overview: names('over', 10) },
])('lists $size by ratio and peak, and counts the rest', ({ size, terminal, overview }) => {
  const snapshot = clusterOf({ ...size, critical: 2 });
  const restOf = (listed: readonly string[]) => {
    const left = (kind: keyof typeof size): number =>
      size[kind] - listed.filter((name) => name.startsWith(kind)).length;
    return {
      others: left('over'),
      ...(left('over') > 0 && { over: left('over') }),
      smaller: left('free'),
      within: left('within'),
      withoutRequest: 0,
      neverEvicted: 2,
    };
  };
  const { shown, hidden, neverEvicted } = inTerminal(snapshot);
  expect(shown.map(({ workload }) => workload.name)).toEqual(terminal);
  expect({ ...countUnlisted(hidden, shown, true), neverEvicted }).toEqual(restOf(terminal));
  const { workloads, unlisted } = onOverview(snapshot);
  expect(workloads.map(({ workload }) => workload)).toEqual(overview);
  expect(unlisted).toEqual(restOf(overview));
});

test('calls no workload smaller while its peak is unknown', () => {
  const { unlisted } = onOverview({ ...clusterOf({ free: 8 }), workloads: [] });
  expect(unlisted).toMatchObject({ smaller: 0, withoutRequest: 3 });
});

test('lists critical workloads on the overview if no node evicts, and keeps the rows of other queries', () => {
  const snapshot = clusterOf({ over: 1, free: 1, within: 1, critical: 1, threshold: '0' });
  expect(onOverview(snapshot)).toMatchObject({
    workloads: ['critical0', 'over0', 'free0', 'within0'].map((workload) => ({ workload })),
    unlisted: { neverEvicted: 0 },
  });
  const { workloads } = workloadRatiosOf(snapshot, { limit: 10, exclude: 'protected' });
  expect(workloads.map(({ workload }) => workload)).toEqual(['over0', 'within0', 'free0']);
});

test.each([5, 30])('%i larger jobs without a pod leave a row to a rank 1 without a request', (jobs) => {
  const snapshot = withIdleJobs(0, jobs);
  const { workloads, unlisted } = onOverview(snapshot);
  expect(workloads.map(({ workload }) => workload)).toEqual([...names('job', 4), 'player']);
  expect(unlisted).toMatchObject({ smaller: 0, withoutRequest: jobs - 4 });
  const { shown } = workloadRows(snapshot.nodes[0]?.pods ?? [], peaksIn(snapshot));
  expect(shown.map(({ workload }) => workload.name)).toContain('player');
});

test('higher ratios of jobs without a pod come before a rank 1', () => {
  const { workloads, unlisted } = onOverview(withIdleJobs(50, 30));
  expect(workloads.map(({ workload }) => workload)).toEqual(names('job', 10));
  expect(unlisted).toMatchObject({ others: 21 });
});
