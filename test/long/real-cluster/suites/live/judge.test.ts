import { describe, expect, it } from 'vitest';
import type { Answers } from './answers.ts';
import type { Check } from './check.ts';
import { judgeHistory } from './judge-history.ts';
import { judgeNotifications, judgeTimeLeft } from './judge-notifications.ts';
import type { Notification } from './recording.ts';
import type { NodeTruth, Truth } from './truth.ts';

const mib = 2 ** 20;
// The kubelet's log has local time without a year.
const evictedMs = new Date(new Date().getFullYear(), 5, 1, 12).getTime();
const at = (minutes: number) => evictedMs + minutes * 60_000;
const iso = (minutes: number) => new Date(at(minutes)).toISOString();

const leaking: NodeTruth = {
  ...{ scenario: 'leak', node: 'full', namespace: 'shop', capacityMib: 1024, isLeak: true },
  peakMib: { api: 500, db: 400 },
  episodes: [{ culprit: 'api', fromMs: at(-20), untilMs: at(0) }],
  kubeletRestartsMs: [],
  log: [
    'I0601 12:00:00.000 1 eviction_manager.go:616] "Evicting pod" pod="shop/api-b" podUID="2" message="Container main was using 512000Ki, request is 200Mi"',
  ],
};
const quiet: NodeTruth = {
  ...{ scenario: 'quiet', node: 'calm', namespace: 'mail', capacityMib: 1024, isQuiet: true },
  ...{ peakMib: {}, episodes: [], kubeletRestartsMs: [], log: [] },
  leakIntoLimit: { namespace: 'media', workload: 'feed', killedAtMs: at(0) },
  cacheAtLimit: { namespace: 'mail', workload: 'store', workingSetRatio: 0.98 },
};
const truth: Truth = {
  ...{ seed: 'test', startMs: at(-25), endMs: at(10), versions: {}, nodes: [leaking, quiet] },
  pods: ['api-a', 'api-b', 'db-0', 'api-c'].map((name, index) => ({
    ...{ namespace: 'shop', name, uid: String(index + 1), ownerUid: name.replace(/-.*/, '') },
  })),
};

const failed = (checks: readonly Check[]) =>
  checks.filter(({ faults }) => faults.length > 0).map(({ title }) => title);

describe('the judge of explanations', () => {
  const row = {
    node: 'full',
    namespace: 'shop',
    pod: 'api-b',
    after: iso(-0.2),
    before: iso(0.3),
    signal: null,
    replacement: 'api-c',
  };
  const memory = { cause: 'Pod shop/api-b used 498 MiB; up 300 MiB since 11:40 UTC.', points: [], grew: [] };
  const answer = {
    ...row,
    memory,
    order: [],
    why: null,
    remedies: ['A memory request of 600Mi instead of 200Mi.'],
    replay: [],
    caveats: [],
  };
  const judge = ({ rows = [row] as object[], ...changed }) =>
    failed(
      judgeHistory(truth, {
        list: { evictions: rows, unattributed: [], caveats: [] },
        explained: [{ row, answer: { ...answer, ...changed } }],
        counters: [],
      } as unknown as Answers),
    );

  it('accepts a true answer', () => expect(judge({})).toEqual([]));

  it.each([
    ['a missing eviction', { rows: [] }, /is listed/],
    ['a pod that was not evicted', { rows: [row, { ...row, pod: 'db-0', replacement: null }] }, /invented/],
    ['a pod that replaces itself', { rows: [{ ...row, replacement: 'api-b' }] }, /replacement/],
    ['an earlier pod as the replacement', { rows: [{ ...row, replacement: 'api-a' }] }, /replacement/],
    ['a replacement of another controller', { rows: [{ ...row, replacement: 'db-0' }] }, /replacement/],
    ['a flat pod as the cause', { memory: { ...memory, cause: 'Pod shop/db-0 used 400 MiB.' } }, /cause/],
    [
      'idle system services as the cause',
      { memory: { ...memory, cause: 'System services used 1 MiB.' } },
      /cause/,
    ],
    ['more memory than the node has', { replay: ['With up to 1.2 GiB more memory in use.'] }, /amounts/],
    ['more memory than a pod ever used', { order: [{ pod: 'db-0', usageBytes: 800 * mib }] }, /amounts/],
    ['no cause', { memory: { ...memory, cause: null } }, /80%/],
    ['an old sample as the reason', { why: 'First of 2: it was under its request.' }, /reason/],
    ['a request below the usage', { remedies: ['A memory request of 116Mi.'] }, /request/],
  ])('rejects %s', (_name, changed, title) => expect(judge(changed)).toEqual([expect.stringMatching(title)]));
});

describe('the judge of notifications', () => {
  const sent = (minutes: number, alert: string, labels: object, description = ''): Notification => ({
    ...{
      atMs: at(minutes),
      status: 'firing',
      labels: { alertname: `Evictrank${alert}`, ...labels },
      annotations: { description },
    },
  });
  const near = (minutes: number) => sent(minutes, 'NodeNearEviction', { node: 'full' });
  const evicted = (text: string) => sent(7, 'PodsEvicted', { node: 'full' }, text);
  const nearLimit = (minutes: number, namespace: string, pod: string) =>
    sent(minutes, 'ContainerNearingLimit', { namespace, pod, container: 'main' });
  const right = {
    near: near(-4),
    evicted: evicted('(1 in 15 minutes). Evicted: shop/api-b.'),
    limit: nearLimit(-5, 'media', 'feed-a'),
  };
  const judge = (changed: Record<string, Notification | undefined>) =>
    failed(
      judgeNotifications({
        truth,
        notifications: Object.values({ ...right, ...changed }).filter((one) => one !== undefined),
      }),
    );

  it('accepts true and timely notifications', () => expect(judge({})).toEqual([]));

  it.each([
    ['a warning 2 minutes ahead', { near: near(-2) }, [/3 minutes/]],
    ['silence about an eviction', { evicted: undefined }, [/is reported/]],
    ['a wrong count', { evicted: evicted('(2 in 15 minutes). Evicted: shop/api-b.') }, [/number/]],
    ['no names', { evicted: evicted('(1 in 15 minutes). Evicted: unknown.') }, [/names an evicted/]],
    [
      'too much time left',
      { limit: { ...right.limit, annotations: { description: 'OOM-killed in 14m' } } },
      [/time left/],
    ],
    [
      'a pod that was not evicted',
      { evicted: evicted('(1 in 15 minutes). Evicted: shop/db-0.') },
      [/only evicted/],
    ],
    ['a warning after the kill', { limit: nearLimit(1, 'media', 'feed-a') }, [/before the kill/]],
    ['an alert about the quiet node', { more: sent(0, 'NodeNearEviction', { node: 'calm' }) }, [/quiet/]],
    ['an alert about page cache', { more: nearLimit(0, 'mail', 'store-0') }, [/quiet/, /cache/]],
  ])('rejects %s', (_name, changed, titles) =>
    expect(judge(changed)).toEqual(titles.map((title) => expect.stringMatching(title))),
  );
});

it.each([
  [' (as of 1970-01-01 00:18 UTC)', 0],
  [' (as of 1970-01-01 00:27 UTC)', 1],
  ['', 1],
])('judges a time left that is repeated after the kill by its date: %s', (asOf, faults) => {
  const leak = { namespace: 'shop', workload: 'api', killedAtMs: 20 * 60_000 };
  const sent: Notification = {
    atMs: 28 * 60_000,
    status: 'firing',
    labels: { namespace: 'shop', workload: 'api' },
    annotations: { description: `OOM-killed in 2m${asOf}.` },
  };
  expect(judgeTimeLeft([sent], [leak]).faults).toHaveLength(faults);
});
