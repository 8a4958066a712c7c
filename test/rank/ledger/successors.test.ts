import { expect, test } from 'vitest';
import { findSuccessors } from '../../../src/rank/ledger/successors.ts';

const sizes = (containers: object) => new Map(Object.entries(containers));

test.each([
  ['a renamed container', { web: 500, log: 50 }, { app: 600, log: 50 }, { web: 'app' }],
  ['two at once', { web: 500, log: 50 }, { ship: 60, app: 400 }, { web: 'app', log: 'ship' }],
  ['the only one, however small it is now', { web: 5000 }, { app: 100 }, { web: 'app' }],
  ['not the one that was removed with it', { cache: 3000, web: 500 }, { app: 500 }, { web: 'app' }],
  ['no much smaller replacement', { app: 500, log: 1500 }, { app: 500, ship: 60 }, {}],
  ['merged ones', { web: 500, api: 500 }, { app: 1000 }, { web: 'app', api: 'app' }],
  ['any of unknown size', { web: undefined, api: undefined }, { app: 100 }, { web: 'app', api: 'app' }],
])('finds %s', (_what, earlier, today, successors) => {
  expect(Object.fromEntries(findSuccessors(sizes(earlier), sizes(today)))).toEqual(successors);
});
