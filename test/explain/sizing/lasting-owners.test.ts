import { expect, test } from 'vitest';
import { readLedger } from '../../../src/explain/sizing/workload-history.ts';
import { createLedger, noteTemplate } from '../../../src/rank/ledger/ledger.ts';

test('a workload without pods lasts only while it exists', () => {
  const window = { first: 1000, last: 1024 };
  const ledger = createLedger(86_400_000);
  for (const name of ['kept', 'deleted']) {
    const spec = {
      cluster: undefined,
      namespace: 'shop',
      creator: { kind: 'CronJob', name },
      containers: [],
    };
    noteTemplate(ledger, spec, window);
  }
  const history = readLedger(ledger, {
    window,
    areKillsKnown: true,
    hasUsageOfNow: true,
    leaks: new Map(),
    isLate: () => false,
    hasMemoryAutoscaler: () => false,
    stillExists: ({ name }) => name === 'kept',
  });
  expect(history.owners()).toHaveLength(2);
  expect(history.lastingOwners?.().map(({ name }) => name)).toEqual(['kept']);
});
