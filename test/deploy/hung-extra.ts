// A program: starts an extra that never answers, and prints whether its context is still in memory.
import { setTimeout as delay } from 'node:timers/promises';
import { silentLogger } from '../../src/base/foundation/logger.ts';
import { createExtraRunner } from '../../src/rank/inputs/refresh/extra-runner.ts';
import { plainScope as scope } from '../support/plain-scope.ts';

const answer = new Promise<never>(() => undefined);
const client = { instant: () => answer, range: () => answer };
const runner = createExtraRunner({
  isCoreOnly: () => false,
  refreshIntervalMs: 60_000,
  logger: silentLogger,
  deadline: () => delay(1),
  createClient: () => client,
});

async function refresh() {
  const context = {};
  const extra = {
    name: 'plan',
    what: '',
    cost: '',
    keptMinutes: 1,
    isHeavy: true as const,
    run: client.instant,
  };
  runner.begin(0, 0);
  await runner.run(extra, { client, scope, timeMs: 0 }, context);
  return new WeakRef(context);
}

const context = await refresh();
await delay(1);
gc?.();
process.stdout.write(
  JSON.stringify({ running: runner.firstRuns().length, isKept: Boolean(context.deref()) }),
);
