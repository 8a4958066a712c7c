/** An ordinary event changes no verdict. `combined.slow.test.ts` has the other clusters, and pairs of events. */

import { test } from 'vitest';
import { byDay } from './bases.ts';
import { events } from './events.ts';
import { expectSameVerdict } from './verdicts.ts';

test.each(events)('the verdict stays after $name', (event) => expectSameVerdict(byDay, [event]));
