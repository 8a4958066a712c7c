import { expect, test } from 'vitest';
import { parseQuantity } from '../../../src/base/foundation/quantity.ts';
import { incidentPeriod } from '../../../src/explain/incidents/incident.ts';
import { planPastRemedies } from '../../../src/explain/incidents/past-remedies.ts';
import { mi } from '../../plan/review/sample-review.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';

/** A neighbor grows from 4200Mi to 5520Mi, and a gateway without a request is evicted. */
const remediesIfNeighborRequests = (request: number) =>
  remediesOf('gateway', 'reports', [
    podOf({ name: 'gateway', qosClass: 'BestEffort', requestBytes: 0, usageBytes: mi(420) }),
    podOf({ name: 'reports', requestBytes: mi(request), usageBytes: mi(5520), priority: 10 }),
  ]);

function remediesOf(evictedName: string, growerName: string, pods: ReturnType<typeof podOf>[], used = 6950) {
  const memory = { capacityBytes: mi(7000), allocatableBytes: mi(6800), workingSetBytes: mi(used) };
  const snapshot = snapshotOf([nodeOf({ ...memory, pods })], {
    settings: { threshold: { quantity: parseQuantity('100Mi') } },
  });
  const node = snapshot.nodes[0];
  const [ranked, grower] = [evictedName, growerName].map((name) =>
    node?.pods.find(({ pod }) => pod.name === name),
  );
  if (!node || !ranked || !grower) throw new Error('the pods were not ranked');
  const eviction = {
    ...ranked.pod,
    afterMs: 0,
    beforeMs: 60_000,
    signal: 'memory.available',
    cause: 'evicted',
    evidence: 'status',
    isScraped: true,
  } as const;
  const incident = { ...incidentPeriod(eviction, [eviction], 120_000), hours: [] };
  const culprit = { ranked: grower, fromBytes: mi(4200) };
  return planPastRemedies({ ranked, node }, { snapshot, eviction, incident, wasGrowing: false, culprit })
    .remedies;
}

test('a neighbor that stayed within its request is not capped', () => {
  expect(remediesIfNeighborRequests(5632).join()).not.toContain('reports at');
});

test.each([
  [4096, '4.1 GiB'],
  [5120, '5 GiB'],
])('a neighbor that outgrew a request of %iMi is kept at %s, which is not below it', (request, kept) => {
  expect(remediesIfNeighborRequests(request)[0]).toBe(
    `Keeping default/reports at ${kept}, as with a memory limit. It grew to 5.4 GiB.`,
  );
});

const remediesIfAgentUses = (usage: number) =>
  remediesOf('build', 'build', [
    podOf({ name: 'build', requestBytes: mi(6144), usageBytes: mi(5520) }),
    podOf({ name: 'agent', requestBytes: mi(100), usageBytes: mi(usage), priority: 2_000_001_000 }),
  ]);

test('a pod that grew within its request is not blamed if a neighbor was over its own', () => {
  const remedies = remediesIfAgentUses(690);
  expect(remedies[0]).toMatch(
    /^It was within its request, but default\/agent used 690 MiB with a request of 100Mi. Without that excess, it would not have been evicted./,
  );
  expect(remedies.join()).not.toContain('why it grew');
  expect(remediesIfAgentUses(90).join()).not.toContain('agent');
});

test.each([
  { headroom: 20, isNamed: true },
  { headroom: 50, isNamed: false },
])(
  'a request is named only if it covers growth past the threshold, with $headroom MiB left at the last scrape',
  ({ headroom, isNamed }) => {
    const pods = [
      podOf({ name: 'orders', requestBytes: mi(32), usageBytes: mi(400) }),
      podOf({ name: 'feed', requestBytes: mi(5000), usageBytes: mi(5100) }),
    ];
    const remedies = remediesOf('orders', 'feed', pods, 6900 - headroom);
    expect(remedies.join().includes('A memory request of')).toBe(isNamed);
  },
);
