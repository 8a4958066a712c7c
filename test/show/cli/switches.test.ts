import { expect, it } from 'vitest';
import { withSwitchValues } from '../../../src/show/cli/options/switches.ts';

it.each([
  ['serve --metrics.compact', 'serve --metrics.compact=true'],
  ['serve --metrics.compact --log.level debug', 'serve --metrics.compact=true --log.level debug'],
  ['--kubernetes.pod-specs node node-7', '--kubernetes.pod-specs=true node node-7'],
])('turns on a switch without a value: %s', async (given, meant) => {
  expect((await withSwitchValues(given.split(' '))).join(' ')).toBe(meant);
});

it.each([
  'serve --metrics.compact false',
  'serve --metrics.compact=false',
  'nodes --prometheus.insecure-skip-verify No',
  'nodes --prometheus.url',
  '__complete serve --metrics.compact',
])('leaves %s as it is', async (given) => {
  expect((await withSwitchValues(given.split(' '))).join(' ')).toBe(given);
});
