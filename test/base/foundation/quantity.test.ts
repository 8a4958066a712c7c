import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatMebibytes, readableBytes } from '../../../src/base/foundation/byte-text.ts';
import { EvictrankError } from '../../../src/base/foundation/errors.ts';
import {
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  quantityOfBytes,
  quantityToNumber,
  wholeValue,
} from '../../../src/base/foundation/quantity.ts';
import { assertProperty } from '../../support/property.ts';

describe('notations', () => {
  const CASES: readonly [text: string, value: number][] = [
    ['1Gi', 1_073_741_824],
    ['500M', 500_000_000],
    ['1e3', 1000],
    ['1E+3', 1000],
    ['128974848', 128_974_848],
    ['0.5', 0.5],
    ['100m', 0.1],
    ['1.5Gi', 1_610_612_736],
    ['-1.5', -1.5],
    ['+2k', 2000],
    ['1n', 1e-9],
    ['1u', 1e-6],
    ['2Ti', 2_199_023_255_552],
    ['1P', 1e15],
  ];
  for (const [text, value] of CASES) {
    test(`${text} is ${value}`, () => {
      expect(quantityToNumber(parseQuantity(text))).toBe(value);
    });
  }

  test('equal values compare equal in every notation', () => {
    for (const text of ['1000Mi', '1048576000', '1024000Ki', '1048576k', '1048576e3', '1.048576G']) {
      expect(compareQuantities(parseQuantity(text), parseQuantity('1048576000'))).toBe(0);
    }
    expect(compareQuantities(parseQuantity('1G'), parseQuantity('1Gi'))).toBeLessThan(0);
    expect(compareQuantities(parseQuantity('1n'), parseQuantity('0'))).toBeGreaterThan(0);
  });
});

describe('invalid quantities', () => {
  for (const text of ['', 'abc', '1GB', '1 Gi', '１Gi', '1.2.3', '1,5Gi', '0x10', '1e99999999999999999999']) {
    test(`${JSON.stringify(text)} is rejected with an error that includes it`, () => {
      expect(() => parseQuantity(text)).toThrow(EvictrankError);
      expect(() => parseQuantity(text)).toThrow(expect.objectContaining({ input: text }));
    });
  }

  test('a huge exponent is rejected without computing it', () => {
    expect(() => parseQuantity('1e999999999')).toThrow("unable to parse quantity's suffix");
  });
});

describe('canonical text', () => {
  const CASES: readonly [quantity: Quantity, text: string][] = [
    [quantityOfBytes(0), '0'],
    [quantityOfBytes(1000), '1k'],
    [quantityOfBytes(1025), '1025'],
    [quantityOfBytes(1_476_395_008), '1408Mi'],
    [quantityOfBytes(-(2 ** 30)), '-1Gi'],
    [quantityOfBytes(2 ** 60), '1Ei'],
    [quantityOfBytes(1024.5), '1024500m'],
    [parseQuantity('1000000000000000000000'), '1000E'],
    [parseQuantity('1000e3'), '1e6'],
    [parseQuantity('+4Mi'), '4Mi'],
  ];
  for (const [quantity, text] of CASES) {
    test(`${quantity.nanos} billionths in ${quantity.format} are formatted as ${text}`, () => {
      expect(formatQuantity(quantity)).toBe(text);
    });
  }

  const arbitraryQuantity = fc
    .tuple(
      fc.bigInt({ min: -(10n ** 15n), max: 10n ** 15n }),
      fc.option(fc.nat({ max: 999 }), { nil: undefined }),
      fc.constantFrom(
        '',
        'n',
        'u',
        'm',
        'k',
        'M',
        'G',
        'T',
        'P',
        'E',
        'Ki',
        'Mi',
        'Gi',
        'Ti',
        'e3',
        'E-2',
        'e5',
      ),
    )
    .map(([whole, fraction, suffix]) =>
      parseQuantity(`${whole}${fraction === undefined ? '' : `.${fraction}`}${suffix}`),
    );

  test('a formatted quantity parses to the same value', async () => {
    await assertProperty(
      fc.property(arbitraryQuantity, (quantity) => {
        expect(parseQuantity(formatQuantity(quantity)).nanos).toBe(quantity.nanos);
      }),
      1000,
    );
  });

  test('whole values are rounded away from zero', async () => {
    await assertProperty(
      fc.property(arbitraryQuantity, ({ nanos, format }) => {
        const rest = wholeValue({ nanos, format }) * 10n ** 9n - nanos;
        expect(nanos < 0n ? -rest : rest).toBeGreaterThanOrEqual(0n);
        expect(nanos < 0n ? -rest : rest).toBeLessThan(10n ** 9n);
      }),
      1000,
    );
  });
});

test.each([
  [0, '0 B'],
  [500, '500 B'],
  [15_000, '14.6 KiB'],
  [90 * 2 ** 20, '90 MiB'],
  [1_476_395_008, '1.4 GiB'],
  [105_635_000_000, '98.4 GiB'],
  [-(84 * 2 ** 20), '-84 MiB'],
  [2 ** 60 * 20, '20 EiB'],
])('%d bytes are %s for people', (bytes, text) => {
  expect(readableBytes(bytes)).toBe(text);
});

describe('formatMebibytes', () => {
  const mib = 2 ** 20;
  test.each([
    [0, '0'],
    [2048 * mib, '2048Mi'],
    [98.4 * 2 ** 30, '100762Mi'],
    [1408.4 * mib, '1408Mi'],
    [36.31 * mib, '36.3Mi'],
    [5.54 * mib, '5.5Mi'],
    [mib / 4, '0.25Mi'],
    [4096, '0.0039Mi'],
    [-448 * mib, '-448Mi'],
  ])('%d is %s', (bytes, text) => {
    expect(formatMebibytes(bytes)).toBe(text);
  });
});
