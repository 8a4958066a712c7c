import { expect, it } from 'vitest';
import { readAmount, readSize } from '../../../src/base/foundation/amount.ts';
import { parseQuantity, wholeValue } from '../../../src/base/foundation/quantity.ts';
import { scenarioOf } from '../../../src/explain/advice/simulation/scenario.ts';

it.each([
  ['1.5Gi', 1.5 * 2 ** 30],
  ['500M', 5e8],
  ['1e3', 1000],
  ['-1Ki', -1024],
  ['0', 0],
  ['1.1Ki', 1127],
])('reads %s', (text, bytes) => {
  expect(readAmount(text)).toBe(bytes);
});

it.each([
  ['1,5Gi', 'has a comma. Did you mean 1.5Gi?'],
  ['0,125Gi', 'has a comma. Did you mean 0.125Gi?'],
  ['1,024Mi', 'has a comma. Did you mean 1024Mi?'],
  ['1024m', 'means thousandths of a byte. Did you mean 1024Mi?'],
  ['1408MiB', 'is not a quantity. Did you mean 1408Mi?'],
  ['2 gb', 'is not a quantity. Did you mean 2Gi?'],
  ['5u', 'means fractions of a byte. Write it like 500Mi or 2Gi.'],
  ['Gi', 'is not a quantity. Write it like 500Mi or 2Gi.'],
  ['9Pi', 'is more than 8Pi.'],
])('refuses %s', (text, fault) => {
  expect(() => readAmount(text)).toThrow(`"${text}" ${fault}`);
});

it('refuses a negative size', () => {
  expect(() => readSize('-1Gi')).toThrow('must not be negative');
});

it('reads the quantities of Kubernetes objects as Kubernetes does', () => {
  expect(wholeValue(parseQuantity('1024m'))).toBe(2n);
});

it('reports a decimal comma between the commas of --pod', () => {
  expect(() => scenarioOf({ pod: ['shop/api,request=1,5Gi,usage=2Gi'] })).toThrow('Did you mean 1.5Gi?');
});
