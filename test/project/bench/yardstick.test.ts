import { expect, test } from 'vitest';
import { startYardstick } from '../../../bench/system/yardstick.ts';

test('a long task is compared with the runs around it, and a short one with the last run', async () => {
  const seconds = [90, 30, 28, 16];
  const yardstick = await startYardstick(async () => seconds.shift() ?? expect.unreachable());
  expect(await yardstick.nextTo(250)).toBe(29);
  expect(await yardstick.nextTo(10)).toBe(28);
  expect(await yardstick.nextTo(170)).toBe(22);
  expect(yardstick.median()).toBe(28);
});
