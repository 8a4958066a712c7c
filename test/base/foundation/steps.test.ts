import { expect, it } from 'vitest';
import { finishInTurns } from '../../../src/base/foundation/steps.ts';

it('lets other work run between the steps', async () => {
  const order: string[] = [];
  function* work() {
    order.push('first piece');
    setImmediate(() => order.push('somebody else'));
    yield;
    order.push('second piece');
    return 'done';
  }
  expect(await finishInTurns(work())).toBe('done');
  expect(order).toEqual(['first piece', 'somebody else', 'second piece']);
});
