/** No view advises a request above the limit without that limit, also if no patch reaches the workload. */
import { expect, test } from 'vitest';
import { excessNote } from '../../../src/plan/review/excess-note.ts';
import type { SizingSettings } from '../../../src/plan/review/workload-sizing.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { killed, type SampleWorkload, samplePlan } from './sample-plan.ts';
import { mi } from './sample-review.ts';

function viewsOf(workload: SampleWorkload, flags: Partial<SizingSettings> = {}) {
  const { report, snapshot } = samplePlan({ orders: workload }, flags);
  const [summary] = snapshot.workloads;
  if (summary === undefined) throw new Error('the plan has no workload');
  const [entry] = snapshot.plan?.values() ?? [];
  const [advice, alert] = [requestAdviceOf(summary, snapshot), excessNote(summary, entry)];
  return { summary, snapshot, entry, advice, alert, patch: reviewPatches(report) };
}

const database: SampleWorkload = { ...killed, kind: 'Cluster' };
const raisesLimits = { changesLimits: true, onlyRaisesLimits: true };

test.each([{}, raisesLimits])(
  "an operator's killed pod is told its container and limit, with %o",
  (flags) => {
    const { entry, advice, alert } = viewsOf(database, flags);
    expect(entry).toMatchObject({
      status: 'set_elsewhere',
      requestBytes: undefined,
      limitsByHand: [{ name: 'app', fromBytes: mi(512), toBytes: mi(666) }],
    });
    expect(entry?.note).toMatch(/^needs a limit of 666Mi for app, and a request of 666Mi per pod, but /);
    expect(advice?.step).toBe("Raise the limit of app from 512Mi to 666Mi, and the pod's request to 666Mi");
    expect(alert).toContain('It needs a limit of 666Mi for app');
  },
);

test('its comment in the patches has the limit too', () => {
  expect(viewsOf(database, raisesLimits).patch).toContain('limit 512Mi → 666Mi');
});

test('without a plan, a request above the limit comes with that limit', () => {
  const { summary, snapshot } = viewsOf({ request: 256, peak: 500, limit: 512 });
  expect(requestAdviceOf(summary, { ...snapshot, plan: undefined })?.step).toBe(
    'Raise the request from 256Mi to 575Mi, and the limit with it',
  );
  expect(excessNote(summary, undefined)).toContain('Raise the limit too.');
});

test('a request that the limit allows does not mention it', () => {
  const { advice, alert } = viewsOf({ request: 256, peak: 400, limit: 512 });
  expect(`${advice?.step} ${alert}`).not.toContain('limit');
});
