import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { distanceOf, type PredictedPod } from './prediction.ts';
import { readRecordedSeries, stepMs } from './recording.ts';
import { scenarios } from './scenarios.ts';
import { type Trial, wasRankedFirst } from './trial.ts';
import type { Run } from './verdict.ts';

/** The recorded series of each node up to a moment of its trial, shifted so that they end at `nowMs`. */
export function worldAt(
  { trials }: Run,
  momentOf: (trial: Trial) => number,
  nowMs: number,
): readonly WrittenSeries[] {
  const lastMs = new Map(
    trials.map((trial) => [trial.scenario, Math.floor(momentOf(trial) / stepMs) * stepMs]),
  );
  return readRecordedSeries().flatMap(({ labels, timesMs, values }): WrittenSeries[] => {
    // The node and the namespace are named after the scenario.
    const endMs = lastMs.get(labels.node ?? '') ?? lastMs.get(labels.namespace ?? '') ?? 0;
    const kept = timesMs.filter((time) => time <= endMs).map((time) => time + nowMs - endMs);
    const last = kept.at(-1);
    if (last === undefined) return [];
    const isGone = last < nowMs;
    return [
      {
        labels,
        timesMs: kept,
        values: values.slice(0, kept.length),
        staleAtMs: isGone ? last + stepMs : undefined,
      },
    ];
  });
}

/** The trial with another prediction. Omits the growing pod, because its own growth changes its rank. */
export function comparedWith(predicted: readonly PredictedPod[], trial: Trial): Trial {
  const growing = scenarios.find(({ name }) => name === trial.scenario)?.growing;
  const evictions = trial.evictions.filter(({ pod }) => pod !== growing);
  return {
    ...trial,
    evictions: evictions.map(({ pod, actualMib }, index) => {
      const gone = evictions.slice(0, index).map((eviction) => eviction.pod);
      const left = predicted.filter((one) => !gone.includes(one.pod));
      const wasFirst = wasRankedFirst(pod, left);
      return { pod, actualMib, wasFirst, distance: distanceOf(pod, predicted) };
    }),
  };
}
