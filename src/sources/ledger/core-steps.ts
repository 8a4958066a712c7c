/**
 * The tasks that read the pod peaks that ranks and ratios need (the "core"). They have their own lane, so they never wait for the
 * tasks in steps.ts.
 */
import { hourMs } from '../../base/foundation/time.ts';
import { schedule, type TaskName } from '../../rank/inputs/refresh/schedule.ts';
import { forget } from '../../rank/ledger/forget.ts';
import { hoursIn, rangesOf } from '../../rank/ledger/hour-states.ts';
import type { LedgerTask } from './lane.ts';
import { readPeakHours, readRecentPeaks } from './read-pod-peaks.ts';
import { completeHours, type LedgerReading, openHours, type ReadTarget, usageQuestion } from './reading.ts';

const aboutPeaks = { what: 'peaks', cost: 'Peaks may be missing until it succeeds.' };

export const coreTasks = {
  recentPeaks: {
    ...aboutPeaks,
    steps(reading, target, timer) {
      const readUntilMs = followedUntilMs(reading, target);
      const isDue =
        timer.isDue(target.evaluatedAtMs) && target.evaluatedAtMs > reading.ledger.cursors.peaks.untilMs;
      return isDue && readUntilMs !== undefined ? [() => readRecentPeaks(reading, target, readUntilMs)] : [];
    },
  },
  podPeaks: {
    ...aboutPeaks,
    steps(reading, target, timer) {
      const { peaks, usage } = reading.ledger.cursors;
      const isOpenDue = reading.isLongLived
        ? followedUntilMs(reading, target) === undefined
        : target.evaluatedAtMs > Math.max(peaks.untilMs, usage.untilMs);
      const unread = hoursIn(completeHours(reading, target)).filter(
        (hour) =>
          !(peaks.hours.has(hour) || usage.hours.has(hour)) || reading.backlog.rereads.peaks.has(hour),
      );
      const hours = [...unread, ...(isOpenDue ? hoursIn(openHours(reading, target)) : [])];
      if (!timer.isDue(target.evaluatedAtMs, true)) return [];
      return rangesOf(hours, target.selection.hoursAtOnce).map(
        (some) => () => readPeakHours(reading, target, some),
      );
    },
  },
  checkPeaks: {
    ...aboutPeaks,
    steps(reading, target, timer) {
      const { evaluatedAtMs: timeMs } = target;
      const isNeeded = reading.isLongLived && !reading.extras.haveSettled();
      if (!isNeeded || reading.backlog.checkedTurn === undefined)
        reading.backlog.checkedTurn = turnAt(timeMs);
      return timer.isDue(timeMs) && isNeeded ? [() => takeOverUpkeep(reading, target)] : [];
    },
  },
} as const satisfies Partial<Record<TaskName, LedgerTask>>;

/**
 * Returns the time up to which peaks have been read. Returns undefined if the open hours must be read whole, as at the start and
 * after a long pause.
 */
function followedUntilMs(
  { isLongLived, ledger, backlog }: LedgerReading,
  { evaluatedAtMs }: ReadTarget,
): number | undefined {
  return isLongLived && evaluatedAtMs - ledger.cursors.peaks.untilMs < hourMs
    ? backlog.sampledUntilMs.peaks
    : undefined;
}

const turnAt = (timeMs: number): number => Math.floor(timeMs / schedule.checkPeaks.intervalMs);
const turnsPerDay = turnAt(24 * hourMs);

/**
 * The extras' tasks normally find late samples and remove old entries from the ledger. While they are off or failing, the core
 * takes over: it rereads the last complete hour and the empty hours at each turn, and every other hour once a day.
 */
async function takeOverUpkeep(reading: LedgerReading, target: ReadTarget): Promise<void> {
  const { ledger, backlog, change, extras } = reading;
  const complete = completeHours(reading, target);
  const turn = turnAt(target.evaluatedAtMs);
  const newTurns = turn - (backlog.checkedTurn ?? turn - 1);
  backlog.checkedTurn = turn;
  for (const hour of hoursIn(complete)) {
    const hasTurn = (turn - hour) % turnsPerDay < newTurns;
    if (hasTurn || hour === complete.last || ledger.totals.get(hour)?.podPeaks === 0)
      backlog.rereads.peaks.add(hour);
  }
  delete backlog.sampledUntilMs.peaks;
  await change(() => {
    if (!extras.isIdle()) return;
    backlog.higherPeaks.clear();
    forget(ledger, target.evaluatedAtMs, usageQuestion(reading, target, complete).running);
  });
}
