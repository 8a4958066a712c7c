import { expect, test } from 'vitest';
import { hourMs, mi } from '../../../demo/cluster/units.ts';
import { raise } from '../../../src/rank/ledger/hour-rows.ts';
import { createLedger, type Template } from '../../../src/rank/ledger/ledger.ts';
import { compareContainers, hoursWithoutRemoved } from '../../../src/rank/ledger/todays-containers.ts';

test('leaves out an added container that was measured before its pod was listed', () => {
  const { rows } = createLedger(6 * hourMs);
  const window = { first: 1000, last: 1001 };
  function row(...amounts: number[]) {
    const own = rows.take();
    for (const [i, amount] of amounts.entries()) if (amount > 0) raise(own, window.first + i, mi(amount));
    return own;
  }
  const template = (...names: string[]) =>
    ({
      spec: { containers: names.map((name) => ({ name, kind: 'container', image: name })) },
      podPeaks: row(501, 601),
      containerPeaks: new Map([
        ['app', row(500, 500)],
        ['proxy', row(0, 100)],
      ]),
    }) as unknown as Template;
  const earlier = template('app');
  const changes = compareContainers(earlier, [template('app', 'proxy')]);
  expect(hoursWithoutRemoved({ template: earlier, changes }, window)).toEqual([mi(501), mi(500)]);
});
