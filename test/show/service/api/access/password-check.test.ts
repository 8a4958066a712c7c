import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { createPasswordCheck } from '../../../../../src/show/service/access/passwords.ts';

/** A check that counts its comparisons. After `hold`, they wait for `release`. A hash is `#` and the password. */
function counted() {
  const asked: string[] = [];
  const held: (() => void)[] = [];
  let isHolding = false;
  const check = createPasswordCheck(async (password, hash) => {
    asked.push(password);
    if (isHolding) await new Promise<void>((resolve) => held.push(resolve));
    return hash === `#${password}`;
  });
  const hold = (): void => {
    isHolding = true;
  };
  const release = (): void => {
    isHolding = false;
    for (const resolve of held) resolve();
  };
  return { check, asked, hold, release };
}

const users = new Map([
  ['alice', '#a'],
  ['bob', '#b'],
]);

test.each([
  ['the right password', 'alice', 'a', 'right'],
  ['the password of another user', 'alice', 'b', 'wrong'],
  ['an unknown user, which costs a comparison too', 'carol', 'x', 'wrong'],
  ['an unknown user with the password whose hash was compared', 'carol', 'a', 'wrong'],
])('%s', async (_name, user, password, outcome) => {
  const { check, asked } = counted();
  expect(await check(user, password, users)).toBe(outcome);
  expect(asked).toHaveLength(1);
});

test('compares a correct password once until it changes, and a wrong one each time', async () => {
  const { check, asked } = counted();
  for (let i = 0; i < 5; i += 1) await check('alice', 'a', users);
  expect(asked).toHaveLength(1);
  for (let i = 0; i < 5; i += 1) await check('alice', 'no', users);
  expect(asked).toHaveLength(6);
  expect(await check('alice', 'a', new Map([['alice', '#new']]))).toBe('wrong');
});

test('distinguishes users and passwords that are equal when joined', async () => {
  const { check } = counted();
  const alike = new Map([
    ['a', '#b,c'],
    ['a,b', '#c'],
  ]);
  expect(await check('a,b', 'c', alike)).toBe('right');
  expect(await check('a', 'c', alike)).toBe('wrong');
});

test('answers simultaneous equal requests with one comparison', async () => {
  const { check, asked } = counted();
  const answers = await Promise.all(Array.from({ length: 10 }, () => check('alice', 'a', users)));
  expect(new Set(answers)).toEqual(new Set(['right']));
  expect(asked).toHaveLength(1);
});

test('makes clients that guess passwords wait, without blocking known users', async () => {
  const { check, asked, hold, release } = counted();
  await check('bob', 'b', users);
  hold();
  const tries = Array.from({ length: 100 }, (_, i) => check('alice', `guess ${i}`, users));
  await nextTurn();
  expect(await check('bob', 'b', users)).toBe('right');
  expect(asked.length).toBeLessThanOrEqual(2);
  release();
  const outcomes = await Promise.all(tries);
  expect(outcomes.filter((outcome) => outcome === 'wrong')).toHaveLength(20);
  expect(outcomes.filter((outcome) => outcome === 'busy')).toHaveLength(80);
});
