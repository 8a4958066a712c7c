/** The review and the ratio alerts of a cluster such as k3s: few requests, no static pods and no memory threshold. */
import { expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { finishAtOnce } from '../../../src/base/foundation/steps.ts';
import { capacityInSteps } from '../../../src/plan/placement/capacity.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import { noFacts } from '../../../src/plan/review/workload-sizing.ts';
import { joinKey } from '../../../src/rank/cluster/names/keys.ts';
import { poolAdvice } from '../../../src/show/answers/pools/pool-advice.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { windowSection } from '../../../src/show/report/window-events.ts';
import { conditionLookup } from '../../../src/show/service/metrics/met-conditions.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { mi, settings } from './sample-review.ts';

function clusterWith(pods: Parameters<typeof podOf>[0][], threshold = '0') {
  const memory = { capacityBytes: mi(16_000), allocatableBytes: mi(16_000), workingSetBytes: mi(4000) };
  return snapshotOf([nodeOf({ ...memory, pods: pods.map(podOf) })], {
    peaks: Object.fromEntries(pods.map(({ name, usageBytes = 0 }) => [name, usageBytes])),
    settings: { threshold: { quantity: parseQuantity(threshold) } },
  });
}

test('a priority raises a ratio alert only above a peak of 64Mi', () => {
  const helpers = [4, 15, 64, 65, 416].map((used) => ({
    name: `storage-${used}`,
    priority: 1_000_000_000,
    requestBytes: 0,
    usageBytes: mi(used),
  }));
  const snapshot = clusterWith(helpers);
  const alerted = snapshot.workloads.filter(conditionLookup(snapshot));
  expect(alerted.map(({ workload }) => workload.name).sort()).toEqual(['storage-416', 'storage-65']);
});

test.each([
  ['100Mi', true],
  ['0', false],
])('with the threshold %s, the review speaks of it and of its order: %s', (threshold, isSaid) => {
  const amounts = { requestBytes: mi(512), usageBytes: mi(400) };
  const pods = [
    { name: 'database', qosClass: 'Guaranteed', ...amounts },
    { name: 'web', priority: 100, ...amounts },
  ] as const;
  const review = reviewCapacity(clusterWith([...pods], threshold), { ...noFacts, unchecked: [] }, settings);
  const { lines } = windowSection(chooseWorkloads(review, choiceOf({})));
  expect(lines.join(' ').includes('at their memory threshold')).toBe(isSaid);
  expect(JSON.stringify(review.workloads.map(({ findings }) => findings)).includes('is evicted before')).toBe(
    isSaid,
  );
});

test.each([true, false])(
  'blames static pods for the gap of a control plane only if it has some: %s',
  (isStatic) => {
    const snapshot = clusterWith([{ name: 'database', isStatic, requestBytes: 0, usageBytes: mi(3900) }]);
    const poolTraits = new Map([
      [joinKey(undefined, 'n1'), { name: 'n1', roles: ['control-plane'], taints: [] }],
    ]);
    const [cluster] = finishAtOnce(capacityInSteps({ ...snapshot, poolTraits }));
    const [pool] = cluster?.pools ?? [];
    if (!cluster || !pool) throw new Error('the node has no pool');
    const mostOverRequests = {
      nodes: 1,
      atMs: 0,
      allocatableBytes: mi(16_000),
      requestedBytes: 0,
      usageBytes: mi(3900),
    };
    const advice = poolAdvice(
      { ...pool, verdict: 'under_requested', plannedBytes: 0, mostOverRequests },
      86_400,
      cluster,
    );
    expect(advice).toContain(
      `The changes to running pods don't close that gap${isStatic ? ', because static pods get no patch' : ''}.`,
    );
  },
);
