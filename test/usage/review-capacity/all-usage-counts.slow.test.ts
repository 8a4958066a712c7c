/** No history is exempt from these rules. `EVICTRANK_FUZZ_RUNS` draws more of them, with a new seed. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hourMs, mi } from '../../../demo/cluster/units.ts';
import type { WrittenSeries } from '../../../demo/remote-write.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { commandOutput, type ReviewJson } from '../../support/review.ts';
import { drawMonths, podsOf, requestOf } from './drawn-months.ts';
import { ago, nowMs, storeOf } from './month.ts';

const months = await drawMonths(Number(process.env.EVICTRANK_FUZZ_RUNS ?? 40));
const nameOf = (i: number) => `app${i}`;

/** The highest sample of each workload in the look-back, and in the window, which may begin up to an hour earlier. */
const highest = months.map(() => ({ month: 0, week: 0, longestWeek: 0 }));

function* measured(all: Iterable<WrittenSeries>) {
  for (const one of all) {
    const { __name__, pod = '', container } = one.labels;
    const peaks = highest[Number(/^app(\d+)-/.exec(pod)?.[1])];
    if (peaks && __name__ === 'container_memory_working_set_bytes' && !container)
      for (const [i, timeMs] of Array.from(one.timesMs).entries()) {
        const bytes = timeMs <= nowMs ? Number(one.values[i]) || 0 : 0;
        if (timeMs > ago(35)) peaks.month = Math.max(peaks.month, bytes);
        if (timeMs > ago(7)) peaks.week = Math.max(peaks.week, bytes);
        if (timeMs > ago(7) - hourMs) peaks.longestWeek = Math.max(peaks.longestWeek, bytes);
      }
    yield one;
  }
}

let prometheus: TestPrometheus;
let review: ReviewJson;
const run = (...args: string[]) => commandOutput(nowMs, [...args, `--prometheus.url=${prometheus.url}`]);
const reviewWith = async (...flags: string[]): Promise<ReviewJson> =>
  JSON.parse(await run('review', '-o', 'json', ...flags));
const rowOf = (name: string, { workloads } = review) =>
  workloads.find(({ workload }) => workload === name) as ReviewJson['workloads'][number];
const patchedBytes = (name: string, from = review) => {
  const { requestBytes, plannedChangeBytes } = rowOf(name, from);
  return Number(requestBytes) + Number(plannedChangeBytes);
};

beforeAll(async () => {
  const pods = months.flatMap((month, i) => podsOf(month, `shop/${nameOf(i)}`));
  const store = storeOf({ labels: {}, pods, hasOwners: true, nodeGi: 20 * months.length });
  prometheus = await startPrometheusWith(measured(store), { blockDays: 80 });
  review = await reviewWith();
});
afterAll(() => prometheus?.stop());

test('no patch lowers a request below a sample of the look-back', () => {
  const cuts = months.flatMap((month, i) => {
    const bytes = patchedBytes(nameOf(i));
    return bytes < mi(requestOf(month)) ? { month, bytes, peakBytes: highest[i]?.month ?? Infinity } : [];
  });
  expect(cuts.length).toBeGreaterThan(months.length / 5);
  expect(cuts.filter(({ bytes, peakBytes }) => bytes < peakBytes)).toEqual([]);
});

test("a ratio is that of the window's highest sample, in the review and in the table of workloads", async () => {
  const table = await run('pods');
  const wrong = months.filter((month, i) => {
    const { week = 0, longestWeek = 0 } = highest[i] ?? {};
    const percent = Number(new RegExp(`\\b${nameOf(i)} .*?(\\d+)%`).exec(table)?.[1]);
    const onePercent = mi(requestOf(month)) / 100;
    const isWithin = (bytes: number, slack: number) => bytes >= week - slack && bytes <= longestWeek + slack;
    return !isWithin(Number(rowOf(nameOf(i)).peakBytes), 1024) || !isWithin(percent * onePercent, onePercent);
  });
  expect(wrong, table).toEqual([]);
});

test.each(['Yes', 'No'])('each answer %s gives the amount that its question names', async (label) => {
  const asked = review.workloads.flatMap(({ workload: name, requestBytes, decision }) => {
    const answer = decision?.answers.find((one) => one.label === label);
    return answer?.copy
      ? { name, kind: decision?.kind, todayBytes: requestBytes, answer, text: answer.copy.text }
      : [];
  });
  expect(new Set(asked.map(({ kind }) => kind)).size).toBeGreaterThan(1);
  const entries = asked.flatMap(({ text }) =>
    text.startsWith('- ') ? text.slice(2).replace('""', 'test') : [],
  );
  const flags = [
    ...(label === 'Yes' ? ['--include-large'] : []),
    ...entries.map((entry) => `--review.exception=${entry}`),
  ];
  const answered = await reviewWith(...flags);
  const wrong = asked.filter(({ name, todayBytes, answer }) => {
    const bytes = patchedBytes(name, answered);
    // If today's request is enough without the skipped days, a lower one may be proven next.
    const isKept = label === 'No' && answer.requestBytes === todayBytes;
    return (
      (isKept ? bytes > Number(todayBytes) : bytes !== answer.requestBytes) ||
      rowOf(name, answered).peakBytes !== rowOf(name).peakBytes
    );
  });
  expect(wrong.map((one) => ({ ...one, got: rowOf(one.name, answered) }))).toEqual([]);
});
