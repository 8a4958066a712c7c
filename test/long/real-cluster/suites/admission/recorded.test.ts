import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { observed, predict, type Recording, recordingFile } from './prediction.ts';

test('creates the same pods as the real API server did, with the same requests and limits', () => {
  const recording: Recording = JSON.parse(gunzipSync(readFileSync(recordingFile)).toString());
  expect(recording.trials).toHaveLength(100);
  expect(predict(recording)).toEqual(observed(recording));
});
