/** A review accounts for all unused memory, and each step of its table frees that row. Amounts are in MiB. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { dayMs, mi } from '../../../demo/cluster/units.ts';
import { formatDate } from '../../../src/base/foundation/time.ts';
import { dayText } from '../../../src/explain/decisions/dates.ts';
import type { PoolList } from '../../../src/show/answers/pools/pools.ts';
import type { WorkloadList } from '../../../src/show/answers/workloads/workloads.ts';
import { filesIn, repositoryWith } from '../../plan/repository/sample-repository.ts';
import { startSession } from '../../show/cli/session.ts';
import { startPrometheusWith, type TestPrometheus } from '../../support/prometheus.ts';
import { remembering } from '../../support/remembering-proxy.ts';
import type { ReviewJson } from '../../support/review.ts';
import { startServiceAt } from '../../support/service.ts';
import { ago, nowMs, release, storeOf } from './month.ts';
import {
  crowdedNode,
  kafkaConnect,
  loadTestMs,
  manifestOf,
  manifests,
  unusedMemory,
  writtenMs,
} from './unused-memory.ts';

function* allSeries() {
  yield* unusedMemory({ store: 'one' });
  yield* crowdedNode({ store: 'crowded' });
  for (const [cluster, usage] of Object.entries({ prod: 2000, staging: 500 }))
    yield* storeOf({ labels: { store: 'fleet', cluster }, pods: [release('shop/api', usage)], from: 8 });
}

let prometheus: TestPrometheus;
beforeAll(async () => {
  prometheus = await remembering(await startPrometheusWith(allSeries(), { blockDays: 80 }));
});
afterAll(() => prometheus?.stop());

async function run(args: readonly string[], { store = 'one', atMs = nowMs, url = prometheus.url } = {}) {
  const session = startSession({ nowMs: atMs, environment: { PATH: process.env.PATH ?? '' } });
  onTestFinished(session.end);
  const source = [`--prometheus.url=${url}`, `--prometheus.selector=store="${store}"`];
  const { status, stdout, stderr } = await session.run(...args, ...source);
  expect(status, stderr).toBe(0);
  return stdout;
}
const words = async (...args: string[]) => (await run(args)).replaceAll('\\', '').replace(/\s+/g, ' ');
const reviewWith = async (flags: string[], where = {}): Promise<ReviewJson> =>
  JSON.parse(await run(['review', '-o', 'json', ...flags], where));
const inMi = (rows: ReviewJson['savings'] = []) =>
  Object.fromEntries(rows.map(({ reason, workloads, bytes }) => [reason, [workloads, bytes / mi(1)]]));

/** Runs `review --write`, and returns the pull request, and the new request in each edited file. */
async function write(files: Record<string, string>, flags: string[], where = {}) {
  const root = repositoryWith(files);
  const text = await run(['review', '--write', root, ...flags], where);
  const requests = Object.entries(filesIn(root))
    .filter(([name, edited]) => edited !== files[name])
    .map(
      ([name, edited]) =>
        [name.replace('.yaml', ''), Number(/requests:\s+memory: (\d+)Mi/.exec(edited)?.[1])] as const,
    );
  return { text, requests: Object.fromEntries(requests) };
}

/** An earlier peak holds only a part of the cut of `shop/cart` back. */
const provenCut = 8192 - 3776;
const table = {
  ready: [9, 7 * 2400 + 3520 + provenCut],
  equal_limit: [10, 30_880],
  guaranteed: [1, 1472],
  earlier_peak: [2, 2400 + 6496 - provenCut],
  set_elsewhere: [1, 2976],
  little_evidence: [1, 3520],
} as const;
const day = formatDate(loadTestMs);

test('the rows add up, and the patches free what is ready', async () => {
  const { savings, plan, workloads } = await reviewWith([]);
  expect(inMi(savings)).toEqual(table);
  expect(savings.reduce((sum, { readyBytes }) => sum + readyBytes, 0)).toBe(plan?.freedBytes);
  expect(savings[0]).toMatchObject({ reason: 'ready', bytes: plan?.freedBytes });
  const unproven = workloads.filter(({ workload }) => ['orders', 'young'].includes(workload));
  expect(unproven.map(({ plannedRequestBytes }) => plannedRequestBytes)).toEqual([null, null]);
});

test.each([
  ['equal_limit', '--review.keep-limits', 10],
  ['equal_limit', '--keep-limits', 10],
  ['earlier_peak', '--review.look-back=15d', 1],
] as const)('the row %s moves to "ready" with %s', async (reason, flag, newlyReady) => {
  const { [reason]: moved, ...rest } = table;
  const ready = [table.ready[0] + newlyReady, table.ready[1] + moved[1]];
  expect(inMi((await reviewWith([flag])).savings)).toEqual({ ...rest, ready });
});

test('the row earlier_peak moves to "ready" with the exceptions that the questions print', async () => {
  const printed = (await words('review', '--verbose')).match(/\{workload: [^}]*skip: .*?\}/g) ?? [];
  const entries = printed.map((entry) => entry.replace('reason: ""', 'reason: load test'));
  expect(entries).toHaveLength(2);
  const { earlier_peak: moved, ...rest } = table;
  const ready = [table.ready[0] + 1, table.ready[1] + moved[1]];
  const { savings } = await reviewWith(entries.map((entry) => `--review.exception=${entry}`));
  expect(inMi(savings)).toEqual({ ...rest, ready });
});

test('with --limits, the Guaranteed workload is ready too, and the sum stays', async () => {
  const { savings, workloads } = await reviewWith(['--limits']);
  expect(workloads.find(({ workload }) => workload === 'cache')).toMatchObject({
    savingReason: 'ready',
    savingBytes: mi(1472),
  });
  const sum = Object.values(table).reduce((total, [, amount]) => total + amount, 0);
  expect(savings.reduce((total, { bytes }) => total + bytes, 0)).toBe(mi(sum));
});

test('a workload with too little evidence is ready once it has a day of data', async () => {
  const rowAt = async (atMs: number) =>
    (await reviewWith([], { atMs })).workloads.find(({ workload }) => workload === 'yesterday');
  expect(await rowAt(ago(0.5))).toMatchObject({ savingReason: 'little_evidence', savingBytes: mi(3520) });
  expect(await rowAt(nowMs)).toMatchObject({ savingReason: 'ready', savingBytes: mi(3520) });
});

test('--write frees the rows ready and set_elsewhere, and the changed cluster has only the others', async () => {
  const files = {
    ...manifests,
    'shop/yesterday.yaml': manifestOf('shop/yesterday'),
    'kafka/events-connect.yaml': kafkaConnect,
  };
  const { ready, set_elsewhere: elsewhere, ...rest } = table;
  const { requests } = await write(files, [], { atMs: writtenMs });
  const freedIn = (pattern: RegExp) =>
    Object.entries(requests).reduce((sum, [id, request]) => sum + (pattern.test(id) ? 4096 - request : 0), 0);
  expect(freedIn(/^shop\/(web|yesterday)/) + 8192 - Number(requests['shop/cart'])).toBe(ready[1]);
  expect(freedIn(/^kafka/)).toBe(elsewhere[1]);

  const changed = await startPrometheusWith(unusedMemory({ store: 'one' }, requests), { blockDays: 80 });
  onTestFinished(() => changed.stop());
  expect(inMi((await reviewWith([], { url: changed.url })).savings)).toEqual(rest);
});

test('the row busier_cluster moves to "ready" with separate files, review.environment and --write', async () => {
  const [api, where] = [manifestOf('shop/api'), { store: 'fleet' }];
  const shared = await write({ 'api.yaml': api }, [], where);
  expect(shared.requests).toEqual({ api: 2240 });
  expect(shared.text).toContain('# Lower the memory of 1 workload: free 3.6 GiB');
  expect(shared.text).toContain('A further saving of up to 1.6 GiB is held back');

  const environments = ['{name: live, clusters: [prod]}', '{name: trial, clusters: [staging]}'];
  const flags = environments.map((entry) => `--review.environment=${entry}`);
  const separate = await write({ 'live/api.yaml': api, 'trial/api.yaml': api }, flags, where);
  expect(separate.requests).toEqual({ 'live/api': 4096 - 1856, 'trial/api': 4096 - 3520 });
  expect(separate.text).toContain('# Lower the memory of 1 workload: free 5.3 GiB');
  expect(separate.text).not.toContain('is held back');
});

test('the row unsafe moves to "ready" with the command that --verbose prints', async () => {
  const where = { store: 'crowded' };
  expect(inMi((await reviewWith([], where)).savings)).toEqual({ unsafe: [1, 7072] });
  const verbose = (await run(['review', '--verbose'], where)).replace(/\s+/g, ' ');
  const [, words = ''] = /a lower request would .*? evictrank review (.*? --[a-z-]+)/.exec(verbose) ?? [];
  expect(inMi((await reviewWith(words.split(' '), where)).savings)).toEqual({ ready: [1, 7072] });
});

const peak = new RegExp(`used 3400Mi on ${day} for 2 hours, and at most 1500Mi on all other days`);
const question = `Will the peak of ${dayText(Math.floor(loadTestMs / dayMs))} come back?`;

test.each([['review --verbose'], ['review -o markdown'], ['review -o html'], ['shop/orders']])(
  '%s asks about a cut that an earlier peak holds back',
  async (line) => {
    const text = (await words(...line.split(' '))).replace(/<[^>]+>/g, '').replaceAll('&quot;', '"');
    expect(text).toMatch(peak);
    expect(text).toContain(question);
    expect(text).toMatch(/Yes\W+Keep 4096Mi\..*\bNo\W+Lower it to 1696Mi, which frees/);
    expect(text).toContain(`{workload: shop/orders, skip: [${day}], reason: ""}`);
    expect(text).not.toMatch(/too small|not worth/);
  },
);

test('the patch file asks about that cut too', async () => {
  const text = await words('review', '--patch');
  expect(text).toMatch(peak);
  expect(text).toContain(`${question} If so, keep 4096Mi. If not, lower it to 1696Mi`);
  expect(text).not.toMatch(/too small|not worth/);
});

test("the first screen and the workload's chart show that peak", async () => {
  expect(await words('review')).toMatch(/Needs a decision shop\/orders 4096Mi stays 37% It used 3400Mi/);
  expect(await words('shop/orders')).toMatch(/22 days ▃+▆▃+ /);
});

test('the report begins with a page for a manager, and the pull request has each fact once', async () => {
  const report = await run(['review', '-o', 'markdown']);
  expect(report.match(/^## .*/gm)?.slice(0, 3)).toEqual([
    '## What can be saved',
    '## What is at risk, judging by the last 7 days',
    '## Open decisions',
  ]);
  const request = await run(['review', '--keep-limits', '--write', repositoryWith(manifests)]);
  expect(request).toContain(question);
  expect(request).toMatch(peak);
  const [answers = ''] = /^## The decisions and their answers$.*?(?=^## )/ms.exec(report) ?? [];
  expect(answers.match(/^### /gm)).toHaveLength(2);
  expect(answers.split(/\s+/).length).toBeLessThan(2 * 120);
  expect(report.replace(answers, '').split(/\s+/).length).toBeLessThan(1400);
  expect(request.split(/\s+/).length).toBeLessThan(650);
});

describe('the service', () => {
  async function serve(store: string) {
    const service = await startServiceAt(nowMs, prometheus.url, [`--prometheus.selector=store="${store}"`]);
    onTestFinished(() => service.stop());
    const planOf = async () => (await service.json<PoolList>('/api/v1/pools')).plan;
    const plan = await vi.waitUntil(async () => ((await planOf())?.freedBytes ? planOf() : null), {
      timeout: 120_000,
      interval: 300,
    });
    return { service, plan };
  }

  test('has the same table, and its alert names the peak but advises only what is proven', async () => {
    const { service, plan } = await serve('one');
    expect(inMi(plan.savings)).toEqual(table);
    const { body } = await service.get('/metrics');
    const linesOf = (name: string, workload: string) =>
      body
        .split('\n')
        .filter(
          (line) => line.startsWith(`evictrank_workload_${name}{`) && line.includes(`workload="${workload}"`),
        );
    expect(linesOf('cut_info', 'cart')).toEqual([
      expect.stringMatching(/Lower the request to 3776Mi\. It used 3400Mi .* If not, lower it to 1696Mi/),
    ]);
    expect(linesOf('advised_request_bytes', 'orders')).toEqual([]);
    expect(linesOf('earlier_peak_bytes', 'orders')).toHaveLength(1);
    const { advice, workloads } = await service.json<WorkloadList>(
      '/api/v1/workloads?namespace=shop&workload=orders',
    );
    expect(advice).toMatchObject({
      step: 'Decide how much it should request',
      why: expect.stringMatching(peak),
      yaml: null,
    });
    expect(workloads).toMatchObject([{ decision: { question } }]);
  });

  test('says what the patches of a fleet really free, as the review does', async () => {
    const shared = { freedBytes: mi(2 * (4096 - 2240)), addedBytes: 0, patched: 2 };
    const rows = { ready: [2, 2 * 1856], busier_cluster: [1, 3520 - 1856] };
    const review = await reviewWith([], { store: 'fleet' });
    expect([review.plan?.shared, inMi(review.savings)]).toEqual([shared, rows]);
    expect(await run(['review', '--patch'], { store: 'fleet' })).toContain('memory: 2240Mi');
    expect((await run(['review'], { store: 'fleet' })).replace(/\s+/g, ' ')).toMatch(
      /That frees 3\.6 ?GiB?\. With separate manifests for each cluster, the changes would free 5\.3 ?Gi/,
    );
    const { plan } = await serve('fleet');
    expect([plan.shared, inMi(plan.savings)]).toEqual([shared, rows]);
  });
});
