import { expect, it } from 'vitest';
import { isSamePod } from '../../../src/rank/cluster/pods/pod-identity.ts';

const db = { namespace: 'shop', name: 'db-0' };

it.each([
  [{ uid: 'a', createdAtMs: 1 }, { uid: 'a', createdAtMs: 2 }, true],
  [{ uid: 'a', createdAtMs: 1 }, { uid: 'b', createdAtMs: 1 }, false],
  [{ uid: 'a', createdAtMs: 1 }, { createdAtMs: 1 }, true],
  [{ uid: '', createdAtMs: 1 }, { uid: '', createdAtMs: 2 }, false],
  [{ uid: 'a' }, { createdAtMs: 1 }, undefined],
  [{ createdAtMs: 1 }, { createdAtMs: 1, name: 'db-1' }, false],
  [{ uid: 'a', cluster: 'eu' }, { uid: 'a', cluster: 'us' }, false],
])('%o and %o are the same pod: %s', (a, b, expected) => {
  expect(isSamePod({ ...db, ...a }, { ...db, ...b })).toBe(expected);
});
