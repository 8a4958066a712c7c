import { describe, expect, it } from 'vitest';
import { parseQuantity } from '../../src/base/foundation/quantity.ts';
import { explainPastedText } from '../../src/explain/messages/findings.ts';
import { errorOf } from '../../test/long/fuzz/error-of.ts';

/** Some regular expressions take seconds on long texts because of backtracking, and block all other requests. */
describe('a long text is parsed quickly', () => {
  const length = 99_000;
  const starts = [
    '',
    'The node was low on resource: ',
    'The node was low on resource: memory. Threshold quantity: 1',
    'The node was low on resource: memory. Container c was using 1',
    'Usage of EmptyDir volume "',
    'pods ranked for eviction" pods=[',
  ];
  const fills = [...' \t\n("/9.%e', 'a ', ', '];
  const ends = ['', 'x', 'x, available: 84Mi. ', 'x, request is 0, has larger consumption of memory. '];

  it.each(starts)('if it begins with %j', (start) => {
    for (const fill of fills) {
      for (const end of ends) {
        const text = start + fill.repeat(length / fill.length) + end;
        const startedAt = performance.now();
        errorOf(() => explainPastedText(text));
        expect(performance.now() - startedAt, JSON.stringify([start, fill, end])).toBeLessThan(20_000);
      }
    }
  });

  it.each([
    ['digits before another character', `${'1'.repeat(length)}x`],
    ['a fraction before another character', `0.${'1'.repeat(length)}x`],
    ['suffix letters', 'e'.repeat(length)],
    ['a huge exponent', '1e'.concat('9'.repeat(length))],
    ['digits', '9'.repeat(length)],
  ])('as a quantity of %s', (_name, text) => {
    const startedAt = performance.now();
    errorOf(() => parseQuantity(text));
    expect(performance.now() - startedAt).toBeLessThan(20_000);
  });
});
