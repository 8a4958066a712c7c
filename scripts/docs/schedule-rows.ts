import { formatDuration } from '../../src/foundation/time.ts';
import { type ScheduledTask, schedule } from '../../src/inputs/refresh/schedule.ts';

function ageOf({ intervalMs }: ScheduledTask): string {
  if (intervalMs === Infinity) return 'read once';
  return intervalMs === 0 ? 'one refresh' : formatDuration(intervalMs);
}

/** How fresh each answer of the service is: what, interval, trigger. */
export function scheduleRows(): string[][] {
  return Object.values<ScheduledTask>(schedule).map((task) => [task.reads, ageOf(task), task.trigger ?? '']);
}
