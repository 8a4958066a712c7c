import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { extend } from '../../../src/base/foundation/objects.ts';

test('extend copies like a spread, even a field named __proto__', () => {
  const base = JSON.parse('{"a":1,"__proto__":{"b":2}}');
  const copy = extend(base, { a: 3, c: 4 });
  expect(JSON.stringify(copy)).toBe('{"a":3,"__proto__":{"b":2},"c":4}');
  expect(Object.getPrototypeOf(copy)).toBe(Object.prototype);
  expect(base.a).toBe(1);
});

test('extended objects with many fields share a hidden class, and are no hash tables', () => {
  const fields = Array.from({ length: 50 }, (_, i) => `field${i}: 0`);
  const script = `${extend}
    const [a, b] = Array.from({ length: 100 }, () => extend({ ${fields} }, { more: 1 })).slice(-2);
    [%HasFastProperties(a), %HaveSameMap(a, b)].join()`;
  const args = ['--allow-natives-syntax', '--print', script];
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('true,true\n');
});
