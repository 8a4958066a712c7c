import { describe, expect, it } from 'vitest';
import type { PredictedPod } from './prediction.ts';
import { type EndedTrial, judgedEviction, withLaterEvictions } from './trial.ts';
import { findFaults } from './verdict.ts';

/** Each pod is predicted 100 MiB after the previous one. The test saw only the eviction of the first. */
function trialOf(scenario: string, atMs: number, order: readonly string[]): EndedTrial {
  const live = order.map((pod, index): PredictedPod => {
    const mib = 100 * (index + 1);
    return { pod, rank: index + 1, distance: { atLeast: mib, atMost: mib }, usageMib: 100 };
  });
  const before = { atMs, live, served: live, objects: { pods: {}, nodes: {}, summary: {} } };
  const evictions = [judgedEviction(order[0] ?? '', 100, before, [])];
  return { before, result: { scenario, predictedAtMs: atMs, endedAtMs: atMs + 5, evictions, missing: [] } };
}

function judged(trials: readonly EndedTrial[], timesMs: Record<string, number>) {
  const logged = Object.entries(timesMs).map(([pod, timeMs]) => ({ pod, timeMs }));
  return withLaterEvictions(trials, logged).map(({ result }) => result);
}

describe('an eviction that a trial did not wait for', () => {
  const trials = [trialOf('controllers', 10, ['a', 'b', 'c']), trialOf('controllers', 20, ['d', 'c'])];

  it('belongs to the last prediction before it', () => {
    const results = judged(trials, { a: 11, b: 18, d: 21, c: 99 });
    expect(results.map(({ evictions }) => evictions.map(({ pod }) => pod).join())).toEqual(['a,b', 'd,c']);
    expect(results.flatMap(findFaults)).toEqual([]);
  });

  it.each(['c', 'unranked'])('is a fault if the pod was not next: %s', (pod) => {
    expect(judged(trials, { a: 11, [pod]: 12, d: 21 }).flatMap(findFaults)).toContain(
      `${pod} was evicted but not ranked first`,
    );
  });
});

describe('an early eviction', () => {
  const early = (scenario: string, first: string) =>
    judged([trialOf(scenario, 10, [first, 'b'])], { [first]: 11, b: 12 });

  it('is a fault', () => {
    expect(early('mixed', 'a').flatMap(findFaults)).toEqual([
      'b was evicted -100 MiB from its predicted distance',
    ]);
  });

  it('is expected while another pod is being killed', () => {
    const results = early('mixed', 'a').map((trial) => ({
      ...trial,
      evictions: trial.evictions.map((one) =>
        one.pod === 'b' ? { ...one, isDuringKill: true as const } : one,
      ),
    }));
    expect(results.flatMap(findFaults)).toEqual([]);
  });

  it('has no distance to compare after the growing pod is gone', () => {
    expect(early('one-grows', 'grower').flatMap(findFaults)).toEqual([]);
  });
});
