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

test('each answer gives the amount that its question names', async () => {
  const questions = review.workloads.flatMap(({ workload: name, statusNote: note }) => {
    const entry = /\{workload: .*?\}/.exec(note ?? '')?.[0];
    const amount = (pattern: RegExp) => mi(Number(pattern.exec(note ?? '')?.[1]));
    const [yes, no] = [amount(/will return, request (\d+)Mi/), amount(/(?:Otherwise|if not, \w+) (\d+)Mi/)];
    return entry ? { name, entry, yes, no, isKept: /if not, keep/.test(note ?? '') } : [];
  });
  const raises = questions.filter(({ yes }) => yes > 0);
  expect([raises.length, questions.length - raises.length].map((length) => length > 0)).toEqual([true, true]);

  const agreed = await reviewWith('--include-large');
  expect(raises.map(({ name }) => patchedBytes(name))).toEqual(
    raises.map(({ name }) => rowOf(name).requestBytes),
  );
  expect(raises.map(({ name }) => patchedBytes(name, agreed))).toEqual(raises.map(({ yes }) => yes));

  const skipped = await reviewWith(...questions.map(({ entry }) => `--review.exception=${entry}`));
  // If today's request is enough without those days, a lower one may be proven next.
  const amounts = questions.map(({ name, no, isKept }) =>
    Math.max(patchedBytes(name, skipped), isKept ? no : 0),
  );
  expect(amounts).toEqual(questions.map(({ no }) => no));
  expect(questions.map(({ name }) => rowOf(name, skipped).peakBytes)).toEqual(
    questions.map(({ name }) => rowOf(name).peakBytes),
  );
});
