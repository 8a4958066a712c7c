import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { hourAt, hourMs } from '../../../src/base/foundation/time.ts';
import type { KillSign } from '../../../src/rank/inputs/incidents/kill-queries.ts';
import type { KillStep } from '../../../src/rank/inputs/incidents/kill-series.ts';
import {
  countOldKillsByHour,
  killStepsOf,
  killsIn,
  killsOf,
  recordKills,
  singleKills,
} from '../../../src/rank/ledger/kills.ts';
import { createLedger, type Ledger } from '../../../src/rank/ledger/ledger.ts';
import { storeLedger } from '../../../src/sources/ledger/stored-ledger.ts';

const minuteMs = 60_000;

function stepAt(minute: number, sign: KillSign, facts: Partial<KillStep> = {}): KillStep {
  const uid = sign === 'counted' ? undefined : 'first';
  const container = { cluster: undefined, namespace: 'logs', name: 'shipper-0', container: 'app' };
  return { ...container, uid, sign, atMs: minute * minuteMs, count: 1, ...facts };
}

function readHours(ledger: Ledger, steps: readonly KillStep[], from: number, until: number): void {
  const [afterMs, untilMs] = [from * hourMs, until * hourMs];
  const found = steps.filter(({ atMs }) => atMs > afterMs && atMs <= untilMs);
  recordKills(ledger, { afterMs, untilMs }, found);
}

const hoursOf = (kills: readonly KillStep[]) =>
  kills.map(({ atMs, uid }) => `${hourAt(atMs - 1)} ${uid}`).sort();

test('two days of a crash loop keep their number, and only the last hours keep each kill', () => {
  const steps = Array.from({ length: 48 * 12 }, (_, i) => [
    stepAt(5 * i + 1, 'counted'),
    stepAt(5 * i + 2, 'ended'),
    stepAt(5 * i + 4, 'restarted'),
  ]).flat();
  const ledger = createLedger(168 * hourMs);
  readHours(ledger, steps, 0, 48);
  countOldKillsByHour(ledger, 45 * hourMs);
  const kills = singleKills(killsOf(ledger));
  expect(kills).toHaveLength(48 * 12);
  expect(kills.slice(-3 * 12)).toEqual(killsIn(steps).slice(-3 * 12));
  expect(killStepsOf(ledger).length).toBeLessThan(steps.length / 4);
});

test('many kills are saved in small pieces', () => {
  const steps = Array.from({ length: 5_000 }, (_, i) => stepAt(i + 1, 'restarted'));
  const ledger = createLedger(168 * hourMs);
  readHours(ledger, steps, 0, 168);
  const { facts } = storeLedger(ledger);
  expect(JSON.parse(facts.join('')).killSteps).toEqual(steps);
  expect(Math.max(...facts.map(({ length }) => length))).toBeLessThan(100_000);
});

test('a new kill leaves the other containers as they are', () => {
  const ledger = createLedger(168 * hourMs);
  readHours(ledger, [stepAt(1, 'restarted')], 0, 1);
  const [before] = ledger.killed.values();
  readHours(ledger, [stepAt(61, 'restarted', { name: 'shipper-1' })], 1, 2);
  const [same, added] = ledger.killed.values();
  expect([same === before, added?.kills.length]).toEqual([true, 1]);
});

const anyLoop = fc
  .array(
    fc.record({
      minutes: fc.integer({ min: 1, max: 9 }),
      sign: fc.constantFrom<KillSign>('restarted', 'restarted', 'ended', 'counted'),
      count: fc.constantFrom(1, 1, 1, 2, 15, 30),
      isNewPod: fc.integer({ min: 0, max: 30 }).map((one) => one === 15),
    }),
    { minLength: 250, maxLength: 300 },
  )
  .map((events) => {
    let [minute, pod] = [0, 0];
    return events.map(({ minutes, sign, count, isNewPod }) => {
      [minute, pod] = [minute + minutes, pod + Number(isNewPod)];
      return stepAt(minute, sign, { count, uid: sign === 'counted' ? undefined : String(pod) });
    });
  });

test('each hour keeps its number of kills, also if older hours are read later or one is read again', async () => {
  const hours = fc.integer({ min: 1, max: 12 });
  const check = fc.property(anyLoop, hours, hours, async (steps, split, again) => {
    const ledger = createLedger(168 * hourMs);
    for (const [from, until] of [
      [split, 48],
      [0, split],
      [again, again + 1],
    ] as const) {
      readHours(ledger, steps, from, until);
      countOldKillsByHour(ledger, 48 * hourMs);
    }
    const [kept, exact] = [singleKills(killsOf(ledger)), killsIn(steps)];
    expect(hoursOf(kept)).toEqual(hoursOf(exact));
    expect(kept.at(-1)?.atMs).toBe(exact.at(-1)?.atMs);
  });
  await fc.assert(check, { numRuns: 200, endOnFailure: true });
});
