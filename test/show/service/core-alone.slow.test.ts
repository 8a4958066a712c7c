import { gunzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import { mi } from '../../../demo/cluster/units.ts';
import { withAlertState } from '../../../src/explain/dangers/alert-state.ts';
import { gzipWithTail } from '../../../src/show/service/metrics/packed-text.ts';
import { packSnapshot } from '../../../src/show/service/metrics/render.ts';
import { packRefresh } from '../../../src/show/service/pack-refresh.ts';
import { plan } from '../../../src/sources/extras/plan.ts';
import { parseGauges } from '../../long/simulation/views.ts';
import { deployed, world } from '../../rank/ledger/world.ts';
import { loopAt, named } from './loop-at.ts';

vi.mock('../../../src/explain/dangers/alert-state.ts', { spy: true });

test('a bug in putting the extras together or rendering them leaves ratios and ranks, and is reported', async () => {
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
  const parts = { plan: vi.spyOn(plan, 'apply'), extras: vi.mocked(withAlertState) };
  for (const [i, [subject, part]] of Object.entries(parts).entries()) {
    part.mockImplementationOnce(() => {
      throw new TypeError('a bug');
    });
    const failed = await at(5 - i);
    expect(coreOf(failed)).toEqual(healthy);
    expect(failed.snapshot.problems).toContainEqual(expect.objectContaining({ subject }));
    expect(failed.snapshot.plan).toBeUndefined();
    expect(named(failed.gauges, 'workload_advised_request_bytes').length > 0).toBe(subject === 'plan');
  }
  const recovered = (await at(0)).snapshot;
  expect(recovered.plan?.size).toBeGreaterThan(0);

  const broken = { ...recovered, capacity: [null as never] };
  const { snapshot, packed } = await packRefresh(broken, (one) => packSnapshot(one, 0, []));
  const gauges = parseGauges(gunzipSync(Buffer.concat(gzipWithTail(packed, ''))).toString());
  expect(coreOf({ snapshot, gauges })).toEqual(healthy);
  expect(snapshot.problems).toContainEqual(expect.objectContaining({ subject: 'extras' }));
});
