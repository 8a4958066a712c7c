import { expect, it } from 'vitest';
import { controllerNameOf } from '../../../src/rank/cluster/generated-name.ts';

it.each([
  ['api-7d9c6b5f4-x2k9z', 'api-7d9c6b5f4'],
  ['db-0', 'db'],
  ['db-12', 'db'],
  ['batch-small', undefined],
  ['batch-large', undefined],
  ['api-x2k9', undefined],
  ['api-x1k9z', undefined],
  ['db', undefined],
])('finds the controller of %s', (name, controller) => {
  expect(controllerNameOf(name)).toBe(controller);
});
