/**
 * A workload that was killed, or is over its request on most days, has an amount on its screen, or the reason why there is none.
 * Each seed decides one workload. `EVICTRANK_SEEDS=101-130` tries others.
 */
import { expect, test } from 'vitest';
import type { ContainerSpec } from '../../../demo/cluster/pod.ts';
import { hourMs, mi } from '../../../demo/cluster/units.ts';
import { randomFor } from '../../long/simulation/random.ts';
import { ago, type Story, screensOf } from './troubled-workloads.ts';

/** Each shape gives the share of the daily peak that is used some hours before now. */
const shapes = {
  flat: () => 1,
  nightly: (hours: number) => (hours % 24 >= 10 && hours % 24 < 11 ? 1 : 0.1),
  sawtooth: (hours: number) => 1 - 0.9 * ((hours % 24) / 24),
};

interface Generated extends Story {
  readonly description: string;
  /** What a new request or limit must exceed. */
  readonly tooLowMi: number;
}

function generate(seed: number): Generated {
  const random = randomFor(seed, 'workload in trouble');
  const kind = random.pick(['Deployment', 'StatefulSet', 'CronJob'] as const);
  const shape = kind === 'CronJob' ? 'flat' : random.pick(['flat', 'nightly', 'sawtooth'] as const);
  const dailyMi = random.pick([300, 2500, 7000]);
  const isKilled = random.chance(0.4);
  const requestMi = Math.round(dailyMi * random.pick(isKilled ? [0.2, 1] : [0, 0.2, 0.7]));
  const spike = isKilled ? 1 : random.pick([1, 1.6, 4]);
  const limitMi = isKilled ? dailyMi + 4 : random.pick([0, 0, Math.round(dailyMi * spike * 1.5)]);
  const killHours = isKilled ? random.pick([[10.2], [58.2, 34.2, 10.2]]) : [];
  const usage = (timeMs: number): number => {
    const hours = (ago(0) - timeMs) / hourMs;
    return mi(Math.round(dailyMi * (hours >= 58 && hours < 59 ? spike : shapes[shape](hours))));
  };
  const containersOf = (hours: readonly number[]): ContainerSpec[] => [
    {
      request: mi(requestMi) || (limitMi ? mi(1) : undefined),
      limit: mi(limitMi) || undefined,
      usage,
      restarts: hours.map((hour) => ({ atMs: ago(hour), reason: 'OOMKilled' })),
    },
  ];
  const runs = [82, 58, 34, 10].map((hours) => ({
    containers: containersOf(killHours.filter((hour) => Math.floor(hour) === hours)),
    createdMs: ago(hours + 1),
    end: { atMs: ago(hours), phase: 'Succeeded' as const },
  }));
  return {
    name: `seed${seed}`,
    kind,
    pods: kind === 'CronJob' ? runs : [{ containers: containersOf(killHours) }],
    description: JSON.stringify({ seed, kind, shape, dailyMi, spike, requestMi, limitMi, killHours }),
    tooLowMi: isKilled ? limitMi : dailyMi,
  };
}

const [firstSeed = 1, lastSeed = firstSeed] = (process.env.EVICTRANK_SEEDS ?? '1-12').split('-').map(Number);
const workloads = Array.from({ length: lastSeed - firstSeed + 1 }, (_, index) => generate(firstSeed + index));
const screen = screensOf(workloads);

const advisedAmount = /(?:\b[Rr]equest(?: of)?|to|else|needs) (\d+)Mi\b/g;
const reasonForNone = /keeps growing by \S+ an hour|No node has room/;

test.each(workloads)('$name has an amount that would help, or a reason', async (workload) => {
  const shown = await screen(`apps/${workload.name}`);
  const amounts = [...shown.matchAll(advisedAmount)].map(([, amount]) => Number(amount));
  const isAnswered = amounts.some((amount) => amount > workload.tooLowMi) || reasonForNone.test(shown);
  expect(isAnswered, `${workload.description}\n${shown}`).toBe(true);
});
