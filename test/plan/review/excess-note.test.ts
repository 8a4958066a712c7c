import { expect, it } from 'vitest';
import type { PlanEntry } from '../../../src/explain/sizing/plan-entry.ts';
import { excessNote } from '../../../src/plan/review/excess-note.ts';
import { rolloutNotes } from '../../../src/plan/review/plan-room.ts';
import type { WorkloadSummary } from '../../../src/rank/ranking/workload-size.ts';

const summary = { requestBytes: 100, hourly: { peakBytes: 200 } } as WorkloadSummary;
const noteFor = (status: PlanEntry['status'], note: string, rolloutNotes: string[] = []) =>
  excessNote(summary, { status, note, rolloutNotes, requestBytes: undefined, changeBytes: 0 });

it('says why a raise is held back', () => {
  expect(noteFor('unsafe', 'needs 3584Mi, but pool main may have no room for its pods: add a node')).toBe(
    'It needs 3584Mi, but pool main may have no room for its pods: add a node.',
  );
});

it("keeps what the rollout of a ready raise needs, and leaves the plan's other notes to the workload's view", () => {
  const notes = rolloutNotes({ needsCutsFirst: true, cutNames: ['shop/idle'], lacksSurge: true });
  for (const note of notes)
    expect(noteFor('ready', `check the sidecar; ${note}`, [note])?.slice(1)).toBe(`${note.slice(1)}.`);
  expect(notes).toHaveLength(2);
});
