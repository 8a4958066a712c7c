import { describe, expect, it } from 'vitest';
import { eventKind } from '../../../src/base/kubernetes/events.ts';
import { joinEvictions } from '../../../src/explain/incidents/evictions.ts';
import { lastEndOfPod, lastEvictionOrEnd } from '../../../src/explain/incidents/last-end.ts';
import { mergeEnds } from '../../../src/explain/incidents/merge-ends.ts';
import { endsInObjects } from '../../../src/explain/incidents/object-ends.ts';
import { rankBefore } from '../../../src/explain/incidents/past-eviction.ts';
import type { PodEnd, ScrapedEviction } from '../../../src/explain/incidents/pod-end.ts';
import { nodeOf, podOf, snapshotOf } from '../../rank/ranking/sample-snapshot.ts';
import { plainScope } from '../../support/plain-scope.ts';

const minuteMs = 60_000;
const pod = { cluster: undefined, namespace: 'default', name: 'db-0', node: 'n1' };

function scraped(minute: number, differences = {}): ScrapedEviction {
  return {
    ...pod,
    workload: { kind: 'StatefulSet', name: 'db' },
    afterMs: minute * minuteMs,
    beforeMs: (minute + 1) * minuteMs,
    isScraped: true,
    cause: 'evicted',
    evidence: 'status',
    signal: 'memory.available',
    ...differences,
  };
}

function reported(minute: number | undefined, differences = {}): PodEnd {
  const atMs = minute && minute * minuteMs;
  const report = { atMs, evidence: 'event' } as const;
  return {
    ...pod,
    afterMs: atMs,
    beforeMs: atMs,
    cause: 'evicted',
    evidence: 'event',
    report,
    ...differences,
  };
}

const merge = (evictions: ScrapedEviction[], others: PodEnd[]) =>
  mergeEnds({ evictions, unattributed: [], unchecked: [] }, others);

describe('merging', () => {
  it.each([
    ['the same eviction', [reported(59)], []],
    ['one without a time or node', [reported(undefined, { node: undefined })], []],
    ['a second eviction of the name', [reported(63), reported(60)], [0]],
    ['a much later one', [reported(120)], [0]],
    [
      'another node or namespace',
      [reported(60, { node: 'n2' }), reported(60, { namespace: 'blog' })],
      [0, 1],
    ],
    ['the same uid, however late', [reported(120, { uid: 'a' })], []],
    ['another uid, however near', [reported(60, { uid: 'b' })], [0]],
    ['another creation time', [reported(60, { createdAtMs: 2000 })], [0]],
    ['an OOM kill in the same pod', [reported(60, { uid: 'a', cause: 'oom_killed' })], [0]],
  ])('compares a scraped eviction with %s', (_name, others, apart) => {
    const { ends, evictions } = merge([scraped(60, { cluster: 'eu', uid: 'a', createdAtMs: 1000 })], others);
    expect(evictions).toHaveLength(1);
    expect(ends.filter(({ isScraped }) => !isScraped)).toEqual(apart.map((index) => others[index]));
  });

  it('keeps the scrapes and the report, which turns a guess into evidence', () => {
    expect(merge([scraped(60, { evidence: 'probable' })], [reported(59, { uid: 'a' })]).ends).toEqual([
      { ...scraped(60), uid: 'a', evidence: 'event', report: { atMs: 59 * minuteMs, evidence: 'event' } },
    ]);
  });

  it('gives the count back to the node if the pod ended in another way', () => {
    expect(
      merge([scraped(60, { evidence: 'probable' })], [reported(60, { cause: 'preempted' })]),
    ).toMatchObject({
      ends: [{ cause: 'preempted' }],
      evictions: [],
      unattributed: [{ node: 'n1', signal: 'memory.available', count: 1 }],
    });
  });

  it.each([{ cause: 'kubelet' }, { cause: 'drained', evidence: 'probable' }])(
    'keeps an eviction despite %o',
    (other) => {
      expect(merge([scraped(60)], [reported(60, other)]).ends).toEqual([scraped(60)]);
    },
  );
});

describe('the last end', () => {
  it('of a name is not hidden by the eviction of an earlier pod', () => {
    const { ends } = merge([scraped(60)], [reported(300, { cause: 'drained' })]);
    expect(lastEndOfPod(ends)?.cause).toBe('drained');
    expect(lastEvictionOrEnd(ends)?.cause).toBe('evicted');
  });

  it.each([
    ['a', 'evicted'],
    ['b', 'oom_killed'],
  ])('of pod a, with a later OOM kill in pod %s, is %s', (uid, cause) => {
    const { ends } = merge([scraped(60, { uid: 'a' })], [reported(62, { uid, cause: 'oom_killed' })]);
    expect(lastEndOfPod(ends)?.cause).toBe(cause);
  });

  it('is the one with an exact time if the order is open', () => {
    const { ends } = merge([scraped(60)], [reported(60.5, { name: 'db-1' })]);
    expect(lastEvictionOrEnd(ends)?.name).toBe('db-1');
  });
});

it.each([
  ['hours before', scraped(60), 2],
  ['between the same scrapes', scraped(300), 1],
  ['between the same scrapes, as another pod of that name', scraped(300, { uid: 'other' }), 2],
  ['later', scraped(301), 2],
])('ranks a pod behind one that was evicted %s', (_name, other, rank) => {
  const pods = [podOf({ name: 'db-0', usageBytes: 900 }), podOf({ name: 'web', usageBytes: 300 })];
  const web = scraped(300, { name: 'web' });
  const ranks = snapshotOf([nodeOf({ pods })]).nodes.map((node) => rankBefore(web, [web, other], node));
  expect(ranks).toEqual([rank]);
});

it('counts the evictions after a restart of the kubelet', () => {
  const labels = { node: 'n1', eviction_signal: 'memory.available' };
  const none = { samples: [], keys: plainScope.labels.ksm };
  const { unattributed } = joinEvictions({
    keys: plainScope.labels.ksm,
    sinceMs: minuteMs,
    counters: [{ labels, timesMs: [1, 2, 3].map((minute) => minute * minuteMs), values: [5, 5, 2] }],
    periods: [],
    owners: { rows: { pods: none, replicaset_owner: none, job_owner: none } },
    unchecked: [],
  });
  expect(unattributed).toMatchObject([{ count: 2, afterMs: 2 * minuteMs, beforeMs: 3 * minuteMs }]);
});

it.each([
  ['Marking for deletion Pod default/db-0', [{ cause: 'tainted', uid: 'a' }]],
  ['Cancelling deletion of Pod default/db-0', []],
])('reads the event "%s"', (message, expected) => {
  const event = eventKind.schema.parse({
    involvedObject: { kind: 'Pod', namespace: 'default', name: 'db-0', uid: 'a' },
    reason: 'TaintManagerEviction',
    message,
  });
  expect(endsInObjects({ pods: [], events: [event], jobs: [] })).toMatchObject(expected);
});
