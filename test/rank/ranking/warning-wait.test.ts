import { expect, it } from 'vitest';
import { advanceWait, noWait } from '../../../src/rank/ranking/warning-wait.ts';

/** The first minute in which a warning is due, or -1. */
function firstDue(headroomAt: (minute: number) => number, hourly: number, isCollected = false): number {
  let wait = noWait;
  const growth = { hourly, expected: hourly, ending: 0 };
  return [...Array(60).keys()].findIndex((minute) => {
    const headroom = headroomAt(minute);
    wait = advanceWait(wait, { headroom, capacity: 1000, growth, isCollected }, minute * 60_000);
    expect(wait.readings.length).toBeLessThanOrEqual(11);
    return wait.isDue && headroom >= 0;
  });
}

it('does not wait for a disk that fills fast, but does after one image was pulled', () => {
  expect(firstDue((minute) => 400 - 10 * minute, 600, true)).toBe(26);
  expect(firstDue((minute) => (minute < 20 ? 400 : 10), 600, true)).toBe(35);
});

it('warns of a fast leak at once after a start', () => {
  expect(firstDue((minute) => 50 - 10 * minute, 600)).toBe(0);
});

it('does not skip the wait because a spike passed the threshold earlier', () => {
  const headroom = [500, 500, 500, 400, -10, 500, 500, 10, 500, 500, 500, 500];
  expect(firstDue((minute) => headroom[Math.floor(minute / 5)] ?? 0, 0)).toBe(-1);
});

it.each([1, 3, 8, 20])('waits after a single drop %i minutes after a start', (dropMinute) => {
  expect(firstDue((minute) => (minute < dropMinute ? 500 : 10), 980)).toBe(dropMinute + 15);
});

it('does not wait for a fast leak that comes near an eviction soon after a start', () => {
  expect(firstDue((minute) => 400 - 50 * minute, 3000)).toBe(4);
});

it('waits after a single drop that follows two separate dips', () => {
  const dips: Record<number, number> = { 10: 480, 15: 400 };
  expect(firstDue((minute) => dips[minute] ?? (minute < 20 ? 500 : 10), 0)).toBe(35);
});
