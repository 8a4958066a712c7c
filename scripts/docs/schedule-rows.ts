import { formatDuration } from '../../src/base/foundation/time.ts';
import { type ScheduledTask, schedule } from '../../src/rank/inputs/refresh/schedule.ts';
import { allExtras } from '../../src/sources/refresher/extra-list.ts';

const ageOf = ({ intervalMs }: ScheduledTask): string =>
  intervalMs === 0 ? 'one refresh' : formatDuration(intervalMs);

/** These keep no answer fresh: they check the history. */
const upkeep: readonly ScheduledTask[] = [
  schedule.checkPeaks,
  schedule.checkEmpty,
  schedule.checkRecent,
  schedule.checkWindow,
];

/** How fresh each answer of the service is: what, interval, trigger. Tasks that read the past only once are left out. */
export function scheduleRows(): string[][] {
  return Object.values<ScheduledTask>(schedule)
    .concat(allExtras.flatMap(({ interval }) => interval ?? []))
    .filter((task) => task.intervalMs !== Infinity && !upkeep.includes(task))
    .sort((a, b) => a.intervalMs - b.intervalMs)
    .map((task) => [task.reads, ageOf(task), task.trigger ?? '']);
}
