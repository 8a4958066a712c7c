import { expect, it } from 'vitest';
import { createRota } from '../../src/foundation/rota.ts';
import { keepAnswer } from '../../src/sources/kept-answer.ts';

const minuteMs = 60_000;

/** The minutes at which each of three hourly answers is asked. */
async function minutesOfAsking(intervalMinutes: number, reservedMinute?: number) {
  const rota = createRota();
  const asked: number[][] = [[], [], []];
  const answers = asked.map(() => keepAnswer({ subject: '', what: '', cost: '' }, 0, { rota }));
  for (let minute = 0; minute <= 130; minute += intervalMinutes) {
    if (minute === reservedMinute) rota.reserve(minute * minuteMs);
    for (const [i, answer] of answers.entries())
      await answer.update(minute * minuteMs, async () => asked[i]?.push(minute) ?? 0);
  }
  return asked;
}

it('runs all work at the start, and later one piece per refresh', async () => {
  expect(await minutesOfAsking(1)).toEqual([
    [0, 60, 120],
    [0, 61, 121],
    [0, 62, 122],
  ]);
});

it('keeps a reserved refresh free', async () => {
  expect((await minutesOfAsking(1, 60)).map((minutes) => minutes[1])).toEqual([61, 62, 63]);
});

it('lets no work wait for more than one refresh if the interval is long', async () => {
  expect((await minutesOfAsking(30)).map((minutes) => minutes[1])).toEqual([60, 90, 90]);
});
