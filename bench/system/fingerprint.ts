import { createHash } from 'node:crypto';
import { compareText } from '../../src/base/foundation/text.ts';
import type { Outline } from './store/samples.ts';

/** A hash of the labels and samples of series, in any order. */
export function fingerprintOf(series: Iterable<Outline>): string {
  const hashes = Array.from(series, ({ labels, gridMs, changesMs, values, untilMs, noiseSeed }) =>
    createHash('sha256')
      .update(JSON.stringify([Object.entries(labels).sort(), gridMs.length, untilMs, noiseSeed]))
      .update(new Float64Array(changesMs))
      .update(new Float64Array(values))
      .digest('hex'),
  );
  return createHash('sha256').update(hashes.sort(compareText).join()).digest('hex');
}
