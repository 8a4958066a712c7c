/** The work that no refresh can avoid: parsing its answers, and compressing its `/metrics`. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { deflateLevel } from '../src/service/metrics/packed-text.ts';
import { spread } from './percentile.ts';

export interface FloorPart {
  readonly cpuSeconds: number;
  /** Uncompressed. */
  readonly bytes: number;
}

const repeats = 3;

/** @param answers compressed. Unpacking them doesn't count. */
export function measureParsing(answers: readonly Buffer[]): FloorPart {
  const texts = answers.map((answer) => gunzipSync(answer).toString());
  return {
    bytes: texts.reduce((sum, { length }) => sum + length, 0),
    cpuSeconds: medianCpuSeconds(() => {
      for (const text of texts) JSON.parse(text);
    }),
  };
}

export function measureGzip(page: Uint8Array): FloorPart {
  return { bytes: page.length, cpuSeconds: medianCpuSeconds(() => gzipSync(page, { level: deflateLevel })) };
}

/** Of all threads, like the CPU time of a refresh. */
function medianCpuSeconds(task: () => void): number {
  const seconds = Array.from({ length: repeats }, () => {
    const before = process.cpuUsage();
    task();
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6;
  });
  return spread(seconds).p50;
}
