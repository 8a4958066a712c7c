/** What the row, the screen, the alert and the patch of a workload say about its peak. Amounts are in MiB. */

import { describe, expect, test } from 'vitest';
import { findFewPods } from '../../../src/explain/sizing/pod-peaks.ts';
import { chooseWorkloads } from '../../../src/plan/review/choice.ts';
import { excessNote } from '../../../src/plan/review/excess-note.ts';
import { planEntries, planOf } from '../../../src/plan/review/plan.ts';
import { reviewCapacity } from '../../../src/plan/review/review.ts';
import type { ReviewFacts } from '../../../src/plan/review/workload-sizing.ts';
import { requestAdviceOf } from '../../../src/show/answers/workloads/request-advice.ts';
import { choiceOf } from '../../../src/show/cli/review/choice.ts';
import { changeGroups, reasonText } from '../../../src/show/report/change-list.ts';
import { reviewPatches } from '../../../src/show/report/patch.ts';
import { app, mi } from '../review/sample-review.ts';
import type { WeekKind } from './kind.ts';
import { allKinds } from './kinds.ts';
import type { Week } from './week.ts';
import { sizedCluster } from './week-advice.ts';

type Texts = Readonly<Record<'row' | 'screen' | 'alert' | 'patch', string>>;

function weekOf(kindName: string, replicas: number, limit?: number): Week {
  const kind = allKinds.find(({ name }) => name === kindName) as WeekKind;
  const size = { name: 'large', amount: 8000, request: 1536, limit: limit ?? 0 };
  return { kind, size, hasLimit: limit !== undefined, replicas };
}

function textsOf(week: Week, moreFacts: Partial<ReviewFacts> = {}): Texts {
  const { snapshot, facts } = sizedCluster([week], { name: 'now', hour: 30.5 }, week.replicas + 2);
  const review = reviewCapacity(
    snapshot,
    { ...facts, ...moreFacts },
    { margin: 'auto', changesLimits: false },
  );
  const report = chooseWorkloads(review, choiceOf({}));
  const plan = planEntries(planOf(report));
  const [summary] = snapshot.workloads;
  const [change] = changeGroups(report).flatMap(({ shown }) => shown);
  if (summary === undefined || change === undefined) throw new Error('the week has no change');
  const { why, note } = requestAdviceOf(summary, { ...snapshot, plan }) ?? {};
  return {
    row: reasonText(change, report),
    screen: [why, note].join(' '),
    alert: excessNote(summary, change.entry) ?? '',
    patch: reviewPatches(report).replaceAll('\n# ', ' '),
  };
}

describe('if few pods have the peak', () => {
  const fact = '1 of 10 pods peaked at 6000Mi, and the others at 1280Mi';

  test('the question says what the others use, and not that most days are as high', () => {
    const { row, screen, alert } = textsOf(weekOf('one stuck pod', 10));
    expect(row).toBe(
      `${fact}. Does it need 6000Mi per pod? If so, request 6656Mi, which adds 50 GiB. If not, keep 1536Mi, and set a limit against a leak or a runaway.`,
    );
    expect(screen).toContain(`${fact}. Does it`);
    expect(alert).toMatch(new RegExp(`^${fact}\\. Does it`));
  });

  test('a workload with a limit keeps its patch, and each view of that patch says so too', () => {
    const { row, screen, patch } = textsOf(weekOf('one stuck pod', 10, 8192));
    expect(patch).toContain('memory: 6656Mi');
    for (const text of [row, screen, patch]) expect(text).toContain(fact);
  });

  test.each(['flat', 'leak', 'daily wave'])('the pods of a %s week are not told apart', (kind) => {
    for (const replicas of [2, 3, 10]) expect(textsOf(weekOf(kind, replicas)).row).toMatch(/^It peaked at/);
  });

  test.each([
    { name: 'ran at the time of the peak', hours: 100, usage: 1300, want: true },
    { name: 'started after the peak', hours: 40, usage: 1300, want: false },
    { name: 'use more than half as much', hours: 100, usage: 3100, want: false },
  ])('other pods that $name are compared: $want', ({ hours, usage, want }) => {
    const week = Array.from({ length: 168 }, (_, hour) => mi(hour === 100 ? 6000 : usage));
    const others = { bytes: mi(usage), observedHours: hours };
    const found = findFewPods([{ bytes: mi(6000), observedHours: 168 }, others, others], week);
    expect(found !== undefined).toBe(want);
  });
});

describe('a question says where to set its amount', () => {
  const setterOf = () => ({ kind: 'operator', place: 'Prometheus/main' }) as const;

  test('if an operator sets it', () => {
    const { row, screen, alert } = textsOf(weekOf('flat', 1), { setterOf });
    for (const text of [row, screen, alert]) expect(text).toContain('set this in Prometheus/main');
    expect(screen).not.toContain('prints the change');
  });

  test('also after a rare peak', () => {
    const { row, screen } = textsOf(weekOf('one runaway', 1), { setterOf });
    for (const text of [row, screen]) expect(text).toContain('set this in Prometheus/main');
  });

  test.each([
    { name: 'if an injected sidecar has the peak', own: 900, proxy: 5100, want: true },
    { name: 'but not if the application has it', own: 5100, proxy: 900, want: false },
  ])('$name', ({ own, proxy, want }) => {
    const spec = app(768);
    const containers = spec.containers.flatMap((one) => [one, { ...one, name: 'istio-proxy' }]);
    const hoursOf = (usage: number): number[] => Array<number>(168).fill(mi(usage));
    const { row, screen } = textsOf(weekOf('flat', 1), {
      specOf: () => ({ ...spec, containers }),
      historyOf: () => ({
        facts: {},
        containerHours: () =>
          new Map([
            ['app', hoursOf(own)],
            ['istio-proxy', hoursOf(proxy)],
          ]),
      }),
    });
    for (const text of [row, screen])
      expect(text.toLowerCase().includes('istio-proxy is injected: set this in')).toBe(want);
  });
});

test.each([
  { limit: 8400, want: 'request 8832Mi, which adds 7.1 GiB, with a limit that allows it.' },
  { limit: 12_288, want: 'request 8832Mi, which adds 7.1 GiB. If not' },
])('a rare peak needs a higher limit only if that of $limit is too low', ({ limit, want }) => {
  expect(textsOf(weekOf('one runaway', 1, limit)).screen).toContain(want);
});
