import { expect, it } from 'vitest';
import { fingerprintOf } from '../../../bench/system/fingerprint.ts';
import type { Outline } from '../../../bench/system/store/samples.ts';

const up: Outline = {
  labels: { __name__: 'up', job: 'a' },
  gridMs: Float64Array.of(0, 1),
  changesMs: [0],
  values: [1],
  untilMs: 2,
};

it('keeps the cached store if only the order of series or labels changes', () => {
  const other = { ...up, labels: { __name__: 'other' } };
  expect(fingerprintOf([other, { ...up, labels: { job: 'a', __name__: 'up' } }])).toBe(
    fingerprintOf([up, other]),
  );
});

it.each<Partial<Outline>>([{ labels: {} }, { values: [0] }, { changesMs: [1] }, { untilMs: 1 }])(
  'replaces it after the change %j',
  (change) => {
    expect(fingerprintOf([{ ...up, ...change }])).not.toBe(fingerprintOf([up]));
  },
);
