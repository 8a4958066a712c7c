import { expect, it } from 'vitest';
import {
  controllerNameOf,
  isNamedAfter,
  looksGenerated,
  withoutUniqueEnd,
} from '../../../src/rank/cluster/names/generated-name.ts';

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

it.each([
  ['Pod', 'copy-rows-u7ykw0ai', 'copy-rows', true],
  ['Pod', 'copy-rows-worker01', 'copy-rows', false],
  ['Pod', 'copy-rows-customer', 'copy-rows', false],
  ['Job', 'copy-rows-u7ykw0ai', 'copy-rows-u7ykw0ai', true],
  ['Job', 'review-4401', 'review', true],
  ['Job', 'migrate-33', 'migrate', true],
  ['Pod', 'shard-12', 'shard-12', false],
  ['Pod', 'runner-project-7-concurrent-2-u7ykw0ai', 'runner-project-7-concurrent-2-u7ykw0ai', true],
])('the %s %s may be a run of %s, and looks generated: %s', (kind, name, wantFamily, wantGenerated) => {
  expect([withoutUniqueEnd(name, kind), looksGenerated(name, kind)]).toEqual([wantFamily, wantGenerated]);
});

it.each([
  ['loki-0', true],
  ['loki-x7k2p', true],
  ['loki-7d9c6b5f4-x7k2p', true],
  ['loki-29012345-x7k2p', true],
  ['loki-canary-x7k2p', false],
])('%s is named after loki: %s', (name, want) => {
  expect(isNamedAfter(name, 'loki')).toBe(want);
});
