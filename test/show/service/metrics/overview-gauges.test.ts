import { expect, test } from 'vitest';
import type { PodEnd } from '../../../../src/explain/incidents/pod-end.ts';
import { maxEnds } from '../../../../src/show/service/metrics/overview-gauges.ts';
import { renderSnapshot } from '../../../../src/show/service/metrics/render.ts';
import { nodeOf, podOf, snapshotOf } from '../../../rank/ranking/sample-snapshot.ts';

const snapshot = {
  ...snapshotOf([nodeOf({ name: 'a', pods: [podOf({ name: 'p' })] })]),
  evaluatedAtMs: 10_000_000,
};

function evicted(name: string, seconds: number, evidence: PodEnd['evidence'] = 'status'): PodEnd {
  const times = { afterMs: 1000 * seconds, beforeMs: 1000 * seconds, isScraped: true } as const;
  return {
    namespace: 'n',
    name,
    node: 'a',
    cause: 'evicted',
    signal: 'memory.available',
    evidence,
    ...times,
  };
}

function linesOf(name: string, recentEnds: readonly PodEnd[] | undefined): string[] {
  const lines = [...renderSnapshot({ ...snapshot, recentEnds })].join('').split('\n');
  return lines
    .filter((line) => line.startsWith(`evictrank_${name}{`))
    .map((line) => line.slice(line.indexOf('{')));
}

test('ends that could not be read are not 0', () => {
  expect(linesOf('last_hour_ends', undefined)).toEqual([]);
  expect(linesOf('last_hour_ends', [evicted('old', 6000)])).toEqual([
    '{end="evicted"} 0',
    '{end="oom_killed"} 0',
  ]);
});

test('a name that is evicted twice has one series, and an inference is called one', () => {
  const ends = [evicted('db-0', 9000, 'probable'), evicted('db-0', 9500, 'probable')];
  expect(linesOf('eviction_timestamp_seconds', ends)).toEqual([
    '{namespace="n",pod="db-0",node="a",cause="memory (probable)"} 9500',
  ]);
  expect(linesOf('danger_headline', ends).join()).toContain('a probably had evictions');
});

test('a storm is counted whole, and only its last pods are named', () => {
  const ends = Array.from({ length: 900 }, (_, i) => evicted(`p${i}`, 9000 + i));
  expect(linesOf('last_hour_ends', ends)).toContain('{end="evicted"} 900');
  const named = linesOf('eviction_timestamp_seconds', ends);
  expect(named).toHaveLength(maxEnds);
  expect(named[0]).toContain('p899');
});
