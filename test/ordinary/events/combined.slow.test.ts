import { describe, test } from 'vitest';
import { bases, byDay } from './bases.ts';
import { events } from './events.ts';
import { expectSameVerdict } from './verdicts.ts';

const pairs = events.flatMap((first, i) => events.slice(i + 1).map((second) => ({ first, second })));

describe.each(bases)('the verdict of $name', (base) => {
  if (base !== byDay) test.each(events)('stays after $name', (event) => expectSameVerdict(base, [event]));

  // Each review takes a second, so the clusters share the pairs.
  test.each(pairs.filter((_, i) => bases[i % bases.length] === base))(
    'stays after $first.name and $second.name',
    ({ first, second }) => expectSameVerdict(base, [first, second]),
  );
});
