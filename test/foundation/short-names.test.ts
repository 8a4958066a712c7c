// cspell:disable
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nameShortener } from '../../src/foundation/short-names.ts';
import { buildOrdinaryCluster } from '../ordinary/cluster.ts';
import { nameStyles } from '../ordinary/node-names.ts';
import { assertProperty } from '../property.ts';

const shorten = (names: readonly string[], width: number): string[] => names.map(nameShortener(names, width));

function expectApart(names: readonly string[], minWidth: number): void {
  for (let width = minWidth; width < 70; width += 3) {
    const short = shorten(names, width);
    expect(short.filter(({ length }) => length > width)).toEqual([]);
    expect(new Set(short).size, `${width}: ${short}`).toBe(new Set(names).size);
  }
}

test.each([
  [['gke-prod-pool-0b5f6fe3-pdlj', 'gke-prod-pool-158c0bad-hf4t'], 16, ['…0b5f6fe3-pdlj', '…158c0bad-hf4t']],
  [['ip-10-0-1-8.ec2.internal', 'ip-10-0-2-8.ec2.internal'], 16, ['ip-10-0-1-8…', 'ip-10-0-2-8…']],
  [['prod-worker-01-frankfurt-a', 'prod-worker-02-frankfurt-a'], 13, ['…worker-01…', '…worker-02…']],
  [['shop/checkout-cq5n4m2w6k-dgswd', 'shop/api'], 25, ['shop/checkout…dgswd', 'shop/api']],
])('%j keeps what differs in %i characters', (names, width, expected) => {
  expect(shorten(names, width)).toEqual(expected);
});

test.each(nameStyles)('the nodes of %s stay apart, also with their cluster', (style) => {
  const names = buildOrdinaryCluster({ nowMs: 0, style }).nodes.map(({ name }) => name);
  expectApart(names, 13);
  expectApart(
    names.flatMap((name) => [`production-east/${name}`, `production-west/${name}`]),
    40,
  );
});

test('pods and workloads stay apart', () => {
  const { pods } = buildOrdinaryCluster({ nowMs: 0 });
  expectApart(
    pods.map(({ namespace, name }) => `${namespace}/${name}`),
    23,
  );
  expectApart(
    pods.map(({ namespace, workload }) => `${namespace}/${workload.name}`),
    23,
  );
});

test('names that differ in one character stay apart, wherever it is', () => {
  for (const name of [
    'storefront-production/product-catalog-service-cq5n4m2w6k-dgswd',
    'k8s-production-worker-011.frankfurt.example.org',
  ])
    for (let i = 0; i < name.length; i += 1)
      expectApart(
        ['x', 'z'].map((char) => name.slice(0, i) + char + name.slice(i + 1)),
        13,
      );
});

test('any name fits, and one that fitted before is unchanged', () => {
  const name = fc.string({ unit: fc.constantFrom(...'ab2-./'), maxLength: 60, size: 'max' });
  assertProperty(
    fc.property(fc.array(name), fc.integer({ min: 5, max: 50 }), (names, width) => {
      for (const [i, short] of shorten(names, width).entries()) {
        expect(short.length).toBeLessThanOrEqual(width);
        if ((names[i] ?? '').length <= width) expect(short).toBe(names[i]);
      }
    }),
  );
});
