/** Workloads whose releases, rollbacks and load are drawn independently. Amounts are in MiB, and times in hours before now. */
import * as fc from 'fast-check';
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi } from '../../../demo/cluster/units.ts';
import { nowMs, release } from './month.ts';

/** Half of all events are in the window. */
const moment = fc.oneof(fc.integer({ min: 2, max: 160 }), fc.integer({ min: 161, max: 830 }));

const drawnRelease = fc.record({
  at: moment,
  factor: fc.constantFrom(1, 1, 1, 2, 3),
  leaks: fc.constantFrom(false, false, false, true),
  rolledBackAfter: fc.constantFrom(undefined, undefined, 3, 30),
});
const drawnLoad = fc.record({
  at: moment,
  hours: fc.constantFrom(2, 6, 48, 100),
  factor: fc.constantFrom(1.5, 3),
  /** A heap stays high until its pod is replaced. */
  isKept: fc.boolean(),
});
const drawnMonth = fc.record({
  usual: fc.integer({ min: 200, max: 900 }),
  requestFactor: fc.constantFrom(1.4, 1.4, 6, 12),
  releases: fc.uniqueArray(drawnRelease, { minLength: 2, maxLength: 5, selector: ({ at }) => at }),
  loads: fc.array(drawnLoad, { maxLength: 2 }),
});

export type Month = typeof drawnMonth extends fc.Arbitrary<infer Value> ? Value : never;

export const drawMonths = (numRuns: number) => fc.sample(fc.noBias(drawnMonth), { numRuns });

export const requestOf = ({ usual, requestFactor }: Month) => Math.round(usual * requestFactor);

const hashOf = (revision: number) => `84c7d9b6f${'bcdf456789'[revision]}`;

export function podsOf(month: Month, id: string): PodSpec[] {
  const runs = [{ revision: 0, at: 900, factor: 1, leaks: false }];
  const releases = month.releases.toSorted((a, b) => b.at - a.at);
  for (const [i, { rolledBackAfter = Infinity, ...one }] of releases.entries()) {
    const before = runs.at(-1) as (typeof runs)[number];
    runs.push({ revision: i + 1, ...one });
    const at = one.at - rolledBackAfter;
    if (at > (releases[i + 1]?.at ?? 1)) runs.push({ ...before, at });
  }
  return runs.map(({ revision, at, factor, leaks }, i) => {
    function usage(timeMs: number) {
      const hour = (nowMs - timeMs) / hourMs;
      const loads = month.loads.filter(
        (load) => hour <= load.at && (load.isKept ? at : hour) > load.at - load.hours,
      );
      const grown = leaks ? 1 + ((at - hour) % 30) / 20 : 1;
      return Math.round(mi(month.usual) * Math.max(factor * grown, ...loads.map((load) => load.factor)));
    }
    const containers = [
      { request: mi(requestOf(month)), limit: mi(16_384), image: `app:${revision}`, usage },
    ];
    const to = runs[i + 1]?.at;
    const pod = release(id, 0, {
      hash: hashOf(revision),
      from: at / 24,
      containers,
      ...(to && { to: to / 24 }),
    });
    return { ...pod, name: pod.name.replace(/p$/, 'bcdfghjklmn'[i] ?? '') };
  });
}
