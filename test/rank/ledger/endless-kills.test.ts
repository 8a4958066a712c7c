import { expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/foundation/logger.ts';
import { createLane } from '../../../src/sources/ledger/lane.ts';
import type { LedgerReading, ReadTarget } from '../../../src/sources/ledger/reading.ts';

test('the first read ends once only routine is left, although that is due at every step', async () => {
  const caughtUp: boolean[] = [];
  const step = async (): Promise<void> => void caughtUp.push(lane.state.caughtUpAtMs !== undefined);
  const killCauses = {
    what: 'causes',
    isRoutine: () => caughtUp.length >= 2,
    steps: () => (caughtUp.length < 4 ? [step] : []),
  };
  const lane = createLane({
    tasks: { killCauses },
    logger: silentLogger,
    prepare: async () => ({}) as LedgerReading,
  });
  await lane.workToward({ evaluatedAtMs: 1 } as ReadTarget);
  expect(caughtUp).toEqual([false, false, true, true]);
});
