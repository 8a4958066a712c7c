import { expect, test } from 'vitest';
import { createSentenceFormatter, type LogEvent } from '../../../src/base/foundation/log-sentences.ts';
import { chosenLogFormat } from '../../../src/base/foundation/logger.ts';

function linesOf(...events: LogEvent[]): string[] {
  const format = createSentenceFormatter();
  return events.flatMap(
    (event) => format({ time: '2026-01-01T00:00:00Z', ...event })?.replace(/^[\d:]{8} /, '') ?? [],
  );
}

test('says each outcome of a refresh once, until it changes', () => {
  const ranked = { msg: 'refreshed', durationSeconds: 2.8, pods: 1200, nodes: 1 };
  const failed = { level: 'error', msg: 'refresh failed', durationSeconds: 0, error: 'connection refused' };
  expect(linesOf(ranked, { ...ranked, durationSeconds: 3 }, failed, failed, ranked)).toEqual([
    'Ranked 1,200 pods on 1 node.',
    'Error: Connection refused. evictrank keeps trying.',
    'Ranked 1,200 pods on 1 node.',
  ]);
});

test('gives a problem with its cluster and remedy, and keeps the fields of other events', () => {
  const problem = { level: 'warn', msg: 'kube_pod_info is missing', cluster: 'eu', remedy: 'scrape it' };
  expect(linesOf(problem, { msg: 'window loaded', hours: 3 })).toEqual([
    'Warning: kube_pod_info is missing (cluster eu). Scrape it.',
    'Window loaded (hours 3).',
  ]);
});

test("does not pass a backend's control characters to the terminal", () => {
  expect(linesOf({ msg: 'failed', error: 'a\n\u001b[2Jb' })[0]).not.toMatch(/\p{Cc}/u);
});

test.each([
  ['auto', {}, 'text'],
  ['auto', { stderr: {} }, 'json'],
  ['auto', { pid: 1 }, 'json'],
  ['auto', { env: { NODE_ENV: 'production' } }, 'json'],
  ['auto', { env: { KUBERNETES_SERVICE_HOST: 'api' } }, 'json'],
  ['json', {}, 'json'],
  ['logfmt', {}, 'logfmt'],
] as const)('the format %s with %j is %s', (given, changes, expected) => {
  expect(chosenLogFormat(given, { stderr: { isTTY: true }, env: {}, pid: 70, ...changes })).toBe(expected);
});
