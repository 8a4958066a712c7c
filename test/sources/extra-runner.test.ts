import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { asHeavyWork, withoutHeavyWork } from '../../src/base/foundation/heavy-work.ts';
import { silentLogger } from '../../src/base/foundation/logger.ts';
import { createExtraInputReader, details, owners } from '../../src/rank/inputs/refresh/extra-inputs.ts';
import { createExtraRunner, type Deadline } from '../../src/rank/inputs/refresh/extra-runner.ts';
import type { Extra, ExtraInfo } from '../../src/rank/inputs/refresh/extras.ts';
import { packInput, unpackInput } from '../../src/rank/inputs/refresh/packed-rows.ts';
import { orphans } from '../../src/rank/inputs/refresh/pod-list.ts';
import { every } from '../../src/rank/inputs/refresh/schedule.ts';
import { growth, waits } from '../../src/sources/extras/node-outlook.ts';
import { sizing } from '../../src/sources/extras/sizing.ts';
import { allExtras } from '../../src/sources/refresher/extra-list.ts';
import { plainScope as scope } from '../support/plain-scope.ts';

const client = { instant: () => expect.unreachable(), range: () => expect.unreachable() };

function service(deadline: Deadline = () => new Promise(() => undefined), pods = 0) {
  const settings = { isCoreOnly: () => false, refreshIntervalMs: 60_000, logger: silentLogger, deadline };
  const runner = createExtraRunner({ ...settings, createClient: () => client });
  function at(minute: number) {
    runner.begin(minute * 60_000, pods);
    return <Result, Context>(extra: Extra<Result, Context>, context: Context) =>
      runner.run(extra, { client, scope, timeMs: minute * 60_000 }, context);
  }
  return { runner, at };
}

/** With the timing of an extra, and its context as its work. */
const timedLike = ({ name, keptMinutes, interval, answersOnce, cooldownMsPerPod }: Partial<ExtraInfo>) =>
  ({
    name,
    what: '',
    cost: '',
    keptMinutes,
    interval,
    answersOnce,
    cooldownMsPerPod,
    run: async (_, work) => work(),
  }) as Extra<unknown, () => unknown>;

const hourly = timedLike({ name: 'hourly', keptMinutes: 5, interval: every(60, '') });
const fail = () => {
  throw new Error('broken');
};

test.each([
  [waits.name, 'late', waits],
  [orphans.name, 'late', orphans],
  [growth.name, 'new', growth],
] as const)('after a late answer of %s, the next refresh gets the %s one', async (_name, expected, real) => {
  const [{ runner, at }, extra] = [service(() => nextTurn()), timedLike(real)];
  expect(await at(0)(extra, () => nextTurn().then(() => nextTurn('late')))).toBeUndefined();
  await Promise.all(runner.firstRuns());
  expect([await at(1)(extra, () => 'new'), await at(2)(extra, () => 'new')]).toEqual([expected, 'new']);
});

test('between two runs, an extra keeps the duration of its real run, and its result ages', async () => {
  const { runner, at } = service();
  await at(0)(hourly, () => delay(20, 'read'));
  const durationSeconds = runner.states()[0]?.durationSeconds;
  expect(durationSeconds).toBeGreaterThan(0.01);
  expect(await at(30)(hourly, fail)).toBe('read');
  expect(runner.states()).toMatchObject([{ durationSeconds, ageSeconds: 1800, error: undefined }]);
});

test('a result outlasts failures for its lifetime, which begins when it is due', async () => {
  const { runner, at } = service();
  await at(0)(hourly, () => 'read');
  for (let minute = 59; minute <= 64; minute++) expect(await at(minute)(hourly, fail)).toBe('read');
  expect(await at(65)(hourly, fail)).toBeUndefined();
  expect(runner.states()[0]?.error).toContain('broken');
  expect(await at(80)(hourly, () => 'again')).toBe('again');
});

test.each(['isReady', 'createMemory', 'run'])(
  'a bug in %s fails only that extra, but fails a command',
  async (hook) => {
    const [{ runner, at }, extra] = [service(), { ...hourly, [hook]: fail }];
    expect(await at(0)(extra, () => 'read')).toBeUndefined();
    expect(runner.states()[0]?.error).toContain('broken');
    await expect(createExtraRunner().run(extra, { client, scope, timeMs: 0 }, () => 'read')).rejects.toThrow(
      'broken',
    );
  },
);

test('a heavy extra starts after the refresh of a large cluster, and the next refresh has its result', async () => {
  const [{ runner, at }, extra] = [service(), { ...hourly, isHeavy: true as const }];
  const work = vi.fn(() => 'made');
  await withoutHeavyWork(async () => {
    await nextTurn();
    expect(await at(0)(extra, work)).toBeUndefined();
    await nextTurn();
    expect(work).not.toHaveBeenCalled();
    expect(runner.states()).toEqual([]);
  });
  await Promise.all(runner.firstRuns());
  expect(await at(1)(extra, fail)).toBe('made');
});

/** The heavy extras that start after each of four refreshes. Each needs those before it. */
async function turnsOf({ isLarge = true, hanging = '' } = {}) {
  const { runner, at } = service(() => nextTurn());
  const chain: (typeof hourly)[] = [];
  for (const name of ['cpu', 'plan', 'pools'])
    chain.push({ ...hourly, name, isHeavy: true, needs: [...chain] });
  const turns: string[][] = [];
  let release = () => {};
  const hang = new Promise<void>((resolve) => (release = resolve));
  for (const minute of [0, 1, 2, 3]) {
    const started: string[] = [];
    const refresh = async () => {
      const run = at(minute);
      for (const extra of chain)
        await run(extra, () => started.push(extra.name) && (extra.name === hanging ? hang : 'made'));
    };
    await (isLarge ? withoutHeavyWork(refresh, 1) : refresh());
    await nextTurn();
    turns.push(started);
  }
  release();
  await Promise.all(runner.firstRuns());
  return turns;
}

test('heavy extras that need each other take turns, but only in a large cluster', async () => {
  expect(await turnsOf()).toEqual([['cpu'], ['plan'], ['pools'], []]);
  expect(await turnsOf({ isLarge: false })).toEqual([['cpu', 'plan', 'pools'], [], [], []]);
});

test('a heavy extra that hangs costs the others two turns', async () => {
  expect(await turnsOf({ hanging: 'cpu' })).toEqual([['cpu'], [], ['plan', 'pools'], []]);
});

test('a refresh runs between two pieces of heavy work, even if the first fails', async () => {
  const order: string[] = [];
  const piece = (name: string) =>
    asHeavyWork(async () => {
      for (const _ of [1, 2, 3]) await nextTurn();
      order.push(name);
      throw new Error(name);
    }).catch(() => undefined);
  const reading = piece('first').then(() => piece('second'));
  await nextTurn();
  await Promise.all([reading, withoutHeavyWork(async () => void order.push('refresh'))]);
  expect(order).toEqual(['first', 'refresh', 'second']);
});

test('heavy work that hangs stops no refresh', async () => {
  let end = () => {};
  const hanging = asHeavyWork(() => new Promise<void>((resolve) => (end = resolve)));
  await nextTurn();
  const refresh = vi.fn(async () => end());
  await Promise.all([hanging, withoutHeavyWork(refresh, 1)]);
  expect(refresh).toHaveBeenCalledOnce();
});

test('rows that are kept as columns come back unchanged', () => {
  const samples = [
    { labels: { pod: 'a' }, value: 0.5 },
    { labels: { pod: '', node: 'n' }, value: 2 ** 40 },
  ];
  const input = { id: 'pod_rss', outcome: 'ok', samples };
  expect(unpackInput(packInput(input as never))).toStrictEqual(input);
});

test('late details wait as columns, and reach the next refresh', async () => {
  const samples = [{ labels: { namespace: 'shop', pod: 'api' }, value: 5 }];
  let answer = () => {};
  let answered = new Promise<void>((resolve) => {
    answer = resolve;
  });
  const slow = { ...client, instant: () => answered.then(() => ({ rows: samples, notices: [] })) };
  const runner = createExtraRunner({
    isCoreOnly: () => false,
    refreshIntervalMs: 60_000,
    logger: silentLogger,
    deadline: () => nextTurn(),
    createClient: () => slow as never,
  });
  const read = createExtraInputReader(runner);
  function readAt(timeMs: number) {
    runner.begin(timeMs, 1);
    return read({ pods: [], isDue: {}, isWhole: true }, { client, scope, timeMs });
  }
  const run = vi.spyOn(details, 'run');
  expect((await readAt(0)).pod_rss?.isUnread).toBe(true);
  answer();
  await Promise.all(runner.firstRuns());
  expect(await run.mock.results[0]?.value).toMatchObject({ current: undefined });
  run.mockRestore();
  answered = new Promise(() => undefined);
  expect((await readAt(60_000)).pod_rss?.samples).toEqual(samples);
});

/** The minutes at which the sizes are computed, of six refreshes. */
async function sizedAt(pods: number, { caughtUpFrom = 0, ownersUntil = Infinity } = {}) {
  const { runner, at } = service(undefined, pods);
  const need = timedLike(owners);
  const extra = { ...sizing, needs: [need] };
  const minutes: number[] = [];
  for (let minute = 0; minute < 6; minute++) {
    const run = at(minute);
    if (minute <= ownersUntil) await run(need, () => 'read');
    const ledger = { hasCaughtUp: () => minute >= caughtUpFrom, read: async () => minutes.push(minute) };
    await run(extra, { ledger, runner } as never);
  }
  return minutes;
}

test('sizes 10,000 pods at every refresh, and the largest cluster at every fifth', async () => {
  expect(await sizedAt(10_000)).toEqual([0, 1, 2, 3, 4, 5]);
  expect(await sizedAt(25_000)).toEqual([0, 3]);
  expect(await sizedAt(150_000)).toEqual([0, 5]);
});

test('sizes at once when the history has been read, or the owners are lost', async () => {
  expect(await sizedAt(25_000, { caughtUpFrom: 1 })).toEqual([0, 1, 4]);
  expect(await sizedAt(25_000, { ownersUntil: 1 })).toEqual([0, 2, 5]);
});

test('the list has each released name once, and each extra after its needs', () => {
  const names = allExtras.map(({ name }) => name);
  const released = `owners roles orphans details kills history growth disk_growth file_growth limits node_days silences waits
    sizing time_over page_cache teams opt_outs policies plan cpu pool_names pool_week pool_evictions pools evictions evicted_ranks shortages
    earlier_alerts`;
  expect(names).toEqual(expect.arrayContaining(released.split(/\s+/)));
  expect(new Set(names).size).toBe(names.length);
  for (const [index, { needs = [] }] of allExtras.entries())
    for (const need of needs) expect(allExtras.slice(0, index)).toContain(need);
});
