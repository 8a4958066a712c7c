import { expect, test, vi } from 'vitest';
import { mi } from '../../demo/cluster/units.ts';
import { withAlertState } from '../../src/dangers/alert-state.ts';
import { withPlan } from '../../src/sources/refresher/plan-cache.ts';
import { deployed, world } from '../ledger/world.ts';
import { loopAt, named } from './loop-at.ts';

vi.mock('../../src/dangers/alert-state.ts', { spy: true });
vi.mock('../../src/sources/refresher/plan-cache.ts', { spy: true });

test('a bug in putting the extras together leaves ratios and ranks, and is reported', async () => {
  const { url } = await world([deployed('api-a1-x', [99], { request: mi(100), usage: mi(200) })]);
  const { at } = loopAt(url, { 'window.duration': '36h' });
  const coreOf = ({ gauges }: Awaited<ReturnType<typeof at>>) =>
    gauges.filter(({ name, labels }) => labels.pod === 'api-a1-x' && /_(rank|request_ratio)$/.test(name));
  const healthy = coreOf(await at(9));
  expect(healthy).toContainEqual(
    expect.objectContaining({
      value: expect.closeTo(2, 2),
      labels: expect.objectContaining({ basis: 'peak' }),
    }),
  );
  for (const [i, part] of [withPlan, withAlertState].entries()) {
    vi.mocked(part).mockImplementationOnce(() => {
      throw new TypeError('a bug');
    });
    const failed = await at(5 - i);
    expect(coreOf(failed)).toEqual(healthy);
    expect(failed.snapshot.problems).toContainEqual(expect.objectContaining({ subject: 'extras' }));
    expect(named(failed.gauges, 'workload_advised_request_bytes')).toEqual([]);
  }
  expect((await at(0)).snapshot.plan?.size).toBeGreaterThan(0);
});
