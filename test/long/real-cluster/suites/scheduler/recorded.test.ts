import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { predict, type Recording, recordingFile } from './prediction.ts';

test('leaves as many pods pending as the real scheduler did, for each recorded workload', () => {
  const recording: Recording = JSON.parse(gunzipSync(readFileSync(recordingFile)).toString());
  expect(recording.trials).toHaveLength(200);
  expect(predict(recording).map(({ workload, pending }) => [workload.name, pending])).toEqual(
    recording.trials.map(({ workload, pending }) => [workload.metadata.name, pending]),
  );
});
