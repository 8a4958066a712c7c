import { expect, test } from 'vitest';
import { commandCompleter } from '../../../src/show/cli/options/command-target.ts';

const url = '--prometheus.url=http://prometheus:9090';
const given = {
  'prometheus.url': 'http://me:secret@prometheus:9090',
  context: 'prod',
  token: 'secret',
};
const complete = commandCompleter(given);

test.each([
  ['Run evictrank check.', `Run evictrank check ${url} --context=prod.`],
  ['(see evictrank evictions --kills)', `(see evictrank evictions ${url} --context=prod --kills)`],
  [
    'check the room with kubectl evictrank review -n a b',
    `check the room with kubectl evictrank review ${url} --context=prod -n a b`,
  ],
  [
    `try kubectl get nodes, or pass --prometheus.url`,
    'try kubectl get nodes --context=prod, or pass --prometheus.url',
  ],
])('%s gets the options of the run once, without secrets', (text, expected) => {
  expect(complete(text)).toBe(expected);
  expect(complete(expected)).toBe(expected);
});

test.each([
  'evictrank review covers all replicas.',
  'On the running cluster, use kubectl evictrank node --signal pid.available.',
])('%s stays as it is', (text) => {
  expect(complete(text)).toBe(text);
});
