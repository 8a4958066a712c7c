import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareText } from '../../../src/base/foundation/text.ts';
import { PrometheusError } from '../../../src/base/prometheus/failures.ts';
import { askByName, askHistoryInParts, askInParts } from '../../../src/rank/inputs/queries/ask-in-parts.ts';

const failure = (kind: 'too_large' | 'timeout'): PrometheusError =>
  new PrometheusError({ kind, message: 'no' }, { id: 'x', url: 'http://x' });

/** Answers a limited number of names at once. */
const limited = (names: readonly string[], most: number): Promise<readonly string[]> =>
  names.length > most ? Promise.reject(failure('too_large')) : Promise.resolve(names);

/** Selects names by matchers, anchored as in Prometheus. */
function selected(names: readonly string[], matchers: readonly string[]): readonly string[] {
  return matchers.reduce((left, matcher) => {
    const [, operator, quoted = ''] = /^pod(=~|!~)(".*")$/.exec(matcher) ?? [];
    const expression = new RegExp(`^(?:${JSON.parse(quoted)})$`);
    return left.filter((name) => expression.test(name) === (operator === '=~'));
  }, names);
}

const podName = fc.stringMatching(/^[a-z]([a-z0-9-]{0,60}[a-z0-9])?$/);

describe('askByName', () => {
  it('queries each name once, within the limits of all backends', async () => {
    await fc.assert(
      fc.property(
        fc.uniqueArray(podName, { maxLength: 400 }),
        fc.integer({ min: 1, max: 50 }),
        async (names, most) => {
          const answers = await askByName(names, (some) => {
            expect(Buffer.byteLength(some.join('|'))).toBeLessThanOrEqual(4_000);
            return limited(some, most);
          });
          expect([...answers].sort(compareText)).toEqual([...names].sort(compareText));
        },
      ),
    );
  });
});

describe('askInParts', () => {
  it.each([
    ['of a Deployment', (i: number) => `web-5d8f7c9b4-${((i * 7919 + 104729) % 60_466_176).toString(36)}`],
    ['of a StatefulSet', (i: number) => `db-${i}`],
  ])('finds each of 10,000 pods %s once if the backend allows 1,000 at a time', async (_of, nameOf) => {
    const names = Array.from({ length: 10_000 }, (_, i) => nameOf(i));
    let asked = 0;
    const answers = await askInParts('pod', (matchers) => {
      asked++;
      return limited(selected(names, matchers), 1_000);
    });
    expect([...answers].sort(compareText)).toEqual(names.sort(compareText));
    expect(asked).toBeLessThan(64);
  });

  it.each([
    ['a timeout: smaller queries would add to the load', 'timeout', 1],
    ['the smallest part is too large', 'too_large', 7],
  ] as const)('gives up after %s', async (_what, kind, queries) => {
    let asked = 0;
    const answer = askInParts('pod', () => {
      asked++;
      return Promise.reject(failure(kind));
    });
    await expect(answer).rejects.toMatchObject({ kind });
    expect(asked).toBe(queries);
  });
});

describe('askHistoryInParts', () => {
  const names = Array.from({ length: 1_000 }, (_, i) => `db-${i}`);

  it.each([
    [200, 1_000, 3],
    [0, 'timeout', 4],
  ])('if %i pods can be read in time, gets %s after %i timeouts', async (most, expected, allowed) => {
    let timeouts = 0;
    const answer = askHistoryInParts('pod', (matchers) => {
      const some = selected(names, matchers);
      if (some.length <= most) return Promise.resolve(some);
      timeouts++;
      return Promise.reject(failure('timeout'));
    });
    expect(
      await answer.then(
        ({ length }) => length,
        ({ kind }) => kind,
      ),
    ).toBe(expected);
    expect(timeouts).toBe(allowed);
  });
});
