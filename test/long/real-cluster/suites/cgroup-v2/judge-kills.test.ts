import { expect, it } from 'vitest';
import { faultsOf, type GuestAnswers, scoreOf } from './judge-kills.ts';
import { type LoggedKill, reportsIn } from './kill-recording.ts';
import { situations } from './situations.ts';

const planned = situations.flatMap(({ pod, limitMib, spikes = [], leaksUntil = [] }) =>
  [spikes, leaksUntil].flat().map((minute) => ({ pod: pod.name, timeMs: minute * 60_000, limitMib })),
);
const logged = planned.map(
  ({ pod, timeMs }): LoggedKill => ({ pod, container: 'main', timeMs, cause: 'limit' }),
);
const right = planned.map(({ pod, timeMs, limitMib }): GuestAnswers['kills'][number] => ({
  ...{ pod, container: 'main', cause: 'limit' },
  ...{ time: new Date(timeMs).toISOString(), limitBytes: limitMib * 2 ** 20 },
}));
const changed = (count: number, change: object) =>
  right.map((row, i) => (i < count ? { ...row, ...change } : row));
const faults = (answers: Partial<GuestAnswers>, kills = logged) =>
  faultsOf(scoreOf(kills, { kills: right, dangers: [], ...answers }));

it('passes right answers, and one unknown cause', () => {
  expect(faults({})).toEqual([]);
  expect(faults({ kills: changed(1, { cause: 'unknown' }) })).toEqual([]);
});

it.each<[string, Partial<GuestAnswers>]>([
  ['leak: wrong cause', { kills: changed(1, { cause: 'node' }) }],
  ['leak: wrong container', { kills: changed(1, { container: 'sidecar' }) }],
  ['leak: wrong limit', { kills: changed(1, { limitBytes: 1 }) }],
  ['leak: not listed', { kills: right.slice(1) }],
  ['only 5 of 7 kills have a cause', { kills: changed(2, { cause: 'unknown' }) }],
  ['7 listed kills did not happen', { kills: [...right, ...right] }],
  ['page cache was a danger 1 times', { dangers: [{ pod: 'cache', atMs: 0, when: 'steady' }] }],
])('fails with "%s"', (fault, answers) => {
  expect(faults(answers)).toEqual([fault]);
});

it('fails a run in which a situation had no kill', () => {
  expect(faults({ kills: right.slice(1) }, logged.slice(1))).toEqual([expect.stringContaining('incomplete')]);
});

it("reads one kill for each container from the kernel's log", () => {
  const podUid = '0a1b2c3d-0000-4000-8000-123456789abc';
  const pod = `/kubepods/burstable/pod${podUid}`;
  const line = (scope: string, id: string) =>
    `6,1,1,-;oom-kill:constraint=CONSTRAINT_MEMCG,${scope},task_memcg=${pod}/${id},task=hog,pid=1,uid=0\n`;
  const log =
    line(`oom_memcg=${pod}`, 'aa') + line(`oom_memcg=${pod}`, 'aa') + line('oom_memcg=/kubepods', 'bb');
  expect(reportsIn(log)).toEqual([
    { podUid, containerId: 'aa', cause: 'limit' },
    { podUid, containerId: 'bb', cause: 'node' },
  ]);
});

it('runs at most four pods at a time', () => {
  const running = situations.map(({ from: now }) =>
    situations.filter(({ from, until = Infinity }) => from <= now && now < until),
  );
  expect(Math.max(...running.map(({ length }) => length))).toBe(4);
});
