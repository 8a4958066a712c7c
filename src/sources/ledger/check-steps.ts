/** When the ledger is compared with the store, to find samples that came late. */

import type { TaskName } from '../../rank/inputs/refresh/schedule.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import { checkEmptyHours, checkHours, emptyTotals, takeTurn } from './check-hours.ts';
import { checkClusterGaps } from './cluster-gaps.ts';
import type { LedgerTask } from './lane.ts';
import { readMissingOwners } from './read-usage.ts';
import { completeHours, type LedgerReading, type ReadTarget, unreadHours } from './reading.ts';
import { uncheckedClusters } from './returned-clusters.ts';

/** Late samples are mostly those of the last hours. */
export const recentHours = 3;

export const checkTasks = {
  checkEmpty: {
    what: 'hours without samples',
    steps: (reading, target, timer) =>
      timer.isDue(target.evaluatedAtMs) &&
      canCheck(reading, target) &&
      emptyTotals(reading, target).length > 0
        ? [() => checkEmptyHours(reading, target)]
        : [],
  },
  checkRecent: {
    what: 'the check of the last hours',
    steps(reading, target, timer) {
      const { backlog } = reading;
      const { first, last } = completeHours(reading, target);
      const returned = uncheckedClusters(reading);
      const hasCaughtUp = returned.length > 0 || (backlog.hasLagged && !target.isLagging);
      if (!timer.isDue(target.evaluatedAtMs, hasCaughtUp) || !canCheck(reading, target)) return [];
      return [
        async () => {
          await checkHours(reading, target, { first: Math.max(first, last - recentHours + 1), last });
          await checkClusterGaps(reading, target);
          backlog.hasLagged = target.isLagging;
          for (const cluster of returned) backlog.returned.delete(cluster);
        },
      ];
    },
  },
  checkWindow: {
    what: 'the check of the history',
    steps(reading, target, timer) {
      const { unchecked, doubted } = reading.backlog;
      const complete = completeHours(reading, target);
      const left = hoursIn(complete).filter((hour) => unchecked.has(hour) || doubted.has(hour));
      if (!timer.isDue(target.evaluatedAtMs, left.length > 0) || !canCheck(reading, target)) return [];
      if (left.length > 0)
        return rangesOf(left, target.selection.hoursAtOnce).map(
          (hours) => () => checkHours(reading, target, hours),
        );
      return [
        async () => {
          await readMissingOwners({ ...reading, timeMs: target.evaluatedAtMs, hours: complete });
          takeTurn(reading, target);
        },
      ];
    },
  },
} as const satisfies Partial<Record<TaskName, LedgerTask>>;

function isRead(reading: LedgerReading, target: ReadTarget, what: 'usage' | 'kills'): boolean {
  return unreadHours(reading, target, what).length === 0;
}

function canCheck(reading: LedgerReading, target: ReadTarget): boolean {
  return (
    reading.isLongLived &&
    reading.ledger.partialHours.size === 0 &&
    isRead(reading, target, 'usage') &&
    isRead(reading, target, 'kills')
  );
}
