import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import type { DangerList } from '../../../../../src/show/answers/incidents/dangers.ts';
import type { KillList } from '../../../../../src/show/answers/incidents/kills.ts';
import { startSession } from '../../../../show/cli/session.ts';
import { proofFile, withSection } from '../../proof-sections.ts';
import { startPrometheusWithParts, withStaleness } from '../../scrapes.ts';
import { faultsOf, type GuestAnswers, type GuestScore, proofOf, scoreOf } from './judge-kills.ts';
import { type GuestRecording, readGuestRecording } from './kill-recording.ts';

const stepMs = 30_000;

async function replay({ series, startMs, endMs }: GuestRecording): Promise<GuestAnswers> {
  const prometheus = await startPrometheusWithParts(withStaleness(series));
  async function ask<Answer>(nowMs: number, ...words: string[]): Promise<Answer> {
    const session = startSession({ nowMs });
    const flags = [`--prometheus.url=${prometheus.url}`, '--output=json'];
    const { stdout, stderr } = await session.run(...words, ...flags).finally(session.end);
    if (stdout === '') throw new Error(stderr);
    return JSON.parse(stdout);
  }
  try {
    const dangers: GuestAnswers['dangers'][number][] = [];
    // Before that, no pod has samples.
    for (let atMs = startMs + 4 * stepMs; atMs < endMs; atMs += stepMs) {
      for (const { kind, workload, when } of (await ask<DangerList>(atMs)).dangers)
        if (kind === 'memory_limit') dangers.push({ pod: workload?.name ?? '', atMs, when });
    }
    return { dangers, kills: (await ask<KillList>(endMs, 'evictions', '--kills', '--since=1h')).kills };
  } finally {
    await prometheus.stop();
  }
}

const recording = readGuestRecording();

describe.skipIf(recording === undefined)(
  'OOM kills on cgroup v2, once `test:cluster -- cgroup-v2 kills` has recorded them',
  () => {
    const recorded = recording as GuestRecording;
    let score: GuestScore;
    beforeAll(async () => {
      score = scoreOf(recorded.kills, await replay(recorded));
    }, 300_000);

    it('states no wrong cause, has one for 80% of the kills, and takes page cache for no danger', () => {
      expect(faultsOf(score)).toEqual([]);
    });

    it('has the figures of test/long/real-cluster/README.md', async () => {
      const page = withSection(readFileSync(proofFile, 'utf8'), 'cgroup-v2-kills', proofOf(recorded, score));
      await expect(page).toMatchFileSnapshot(proofFile);
    });
  },
);
