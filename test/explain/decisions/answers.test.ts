import { expect, test } from 'vitest';
import { exception } from '../../../src/explain/decisions/answers.ts';
import { mi } from '../../plan/review/sample-review.ts';

const workload = { cluster: 'staging', namespace: 'shop', kind: 'Deployment', name: 'orders' };
const known = { workload: 'shop/orders', isIgnored: false, floorBytes: mi(512), reason: 'failover' };

test("an answer for one cluster doesn't change the entry of all clusters", () => {
  expect(exception({ skip: [20_807, 20_808] }, { workload, exception: known }, {})).toMatchObject({
    text: '- {workload: shop/orders, cluster: "staging", floor: 512Mi, skip: [2026-12-20/2026-12-21], reason: ""}',
    place: expect.stringMatching(/^Add the entry first below the line "review.exception:"/),
  });
});

test('an answer that replaces a floor says to keep the old entry', () => {
  const facts = { workload, exception: { ...known, cluster: 'staging' } };
  expect(exception({ isIgnored: true }, facts, {}).place).toMatch(/^Replace .* to restore it later\.$/);
});
