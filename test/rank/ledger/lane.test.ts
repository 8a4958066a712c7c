import { expect, test } from 'vitest';
import { minuteMs } from '../../../demo/cluster/units.ts';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { createLane } from '../../../src/sources/ledger/lane.ts';
import type { LedgerReading, ReadTarget } from '../../../src/sources/ledger/reading.ts';

test('a failure lasts through the pause before a retry, and ends once the task has nothing left to read', async () => {
  let hasWork = true;
  const fail = () => Promise.reject(new Error('down'));
  const lane = createLane({
    logger: silentLogger,
    prepare: async () => ({ isLongLived: true }) as LedgerReading,
    tasks: {
      podPeaks: {
        what: 'peaks',
        steps: (_reading, { evaluatedAtMs }, timer) =>
          timer.isDue(evaluatedAtMs, true) && hasWork ? [fail] : [],
      },
    },
  });
  async function failuresAt(minute: number) {
    await lane.workToward({ evaluatedAtMs: minute * minuteMs } as ReadTarget);
    return [...lane.state.failures.keys()];
  }
  for (let minute = 1; minute < 10; minute++) expect(await failuresAt(minute)).toEqual(['podPeaks']);
  hasWork = false;
  expect(await failuresAt(30)).toEqual([]);
});
