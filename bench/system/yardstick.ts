/** A shared machine's speed can change by half within minutes, so a cost is compared with the runs of the yardstick next to it. */
import { spread } from '../percentile.ts';

/** All figures are CPU seconds. */
export interface Yardstick {
  /** Call it right after a task. If that took longer than the yardstick, this is the mean of the runs before and after it. */
  nextTo(taskSeconds: number): Promise<number>;
  median(): number;
}

/** The first run doesn't count. It reads the store's files, so that no task pays for that. */
export async function startYardstick(run: () => Promise<number>): Promise<Yardstick> {
  await run();
  let last = await run();
  const runs = [last];
  return {
    async nextTo(taskSeconds) {
      const before = last;
      if (taskSeconds <= before) return before;
      last = await run();
      runs.push(last);
      return (before + last) / 2;
    },
    median: () => spread(runs).p50,
  };
}
