import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { proofFile, withSection } from '../../proof-sections.ts';
import { answersFromObjects, answersFromSeries } from './answers.ts';
import { proofOf, type ScoreBySource } from './proof.ts';
import { readKillRecording } from './recording.ts';
import { faultsOf, scoreOf } from './score.ts';

const recording = readKillRecording();
const { trials } = recording;

let scores: ScoreBySource;
beforeAll(async () => {
  const series = recording.series.filter(({ labels }) => labels.__name__ !== 'container_memory_mapped_file');
  scores = {
    live: scoreOf(
      trials,
      trials.map(({ live }) => live),
    ),
    objects: scoreOf(trials, await answersFromObjects(recording)),
    series: scoreOf(trials, await answersFromSeries(recording)),
    seriesWithoutMapped: scoreOf(trials, await answersFromSeries({ ...recording, series })),
  };
});

describe('recorded OOM kills', () => {
  it.each(['live', 'objects', 'series'] as const)(
    'names the victims, and states no wrong cause: %s',
    (source) => {
      const { causes } = scores[source];
      expect(faultsOf(scores[source])).toEqual([]);
      expect(causes.filter(({ outcome }) => outcome === 'right').length).toBeGreaterThan(10);
    },
  );

  it('has the figures of test/long/real-cluster/README.md', async () => {
    const page = withSection(readFileSync(proofFile, 'utf8'), 'kills', proofOf(recording, scores));
    await expect(page).toMatchFileSnapshot(proofFile);
  });

  it('fails answers that always blame the limit, and name the BestEffort pod', () => {
    const answers = trials.map(({ node, kills }) => ({
      first: kills.map(({ pod }) => pod.replace(/^[a-z]+/, 'besteffort')),
      kills: kills.map(({ pod, container, timeMs }) => ({
        ...{ namespace: node, pod, container },
        ...{ time: new Date(timeMs).toISOString(), cause: 'limit' as const },
      })),
    }));
    const faults = faultsOf(scoreOf(trials, answers)).join('\n');
    expect(faults).toMatch(/only \d+ of \d+ victims were named first/);
    expect(faults).toMatch(/wrong cause for .*: it was the node/);
  });
});
