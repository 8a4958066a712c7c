import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { sharedLimit } from '../../../src/base/prometheus/shared-limit.ts';

test('a client whose queries hang leaves room for another, within the total', async () => {
  const sent: string[] = [];
  const hang = ({ id }: { id: string }) => new Promise<never>(() => sent.push(id));
  const limited = sharedLimit(2, 3);
  for (const id of ['a', 'b']) {
    const client = limited({ instant: hang, range: hang });
    for (let i = 0; i < 5; i++) void client.instant({ id, query: 'up', timeMs: 0 });
  }
  await nextTurn();
  expect(sent).toEqual(['a', 'a', 'b']);
});
