/** Decides when periodic work runs. */
export interface Rota {
  /** Whether work that is due at `dueAtMs` runs in the refresh of `nowMs`. If so, the caller must run it. */
  admits(dueAtMs: number, nowMs: number): boolean;
}

export interface SharedRota extends Rota {
  /** Leaves the refresh of `nowMs` to work that can't wait. */
  reserve(nowMs: number): void;
}

/** For a command, which has only one refresh. */
export const allAtOnce: Rota = { admits: (dueAtMs, nowMs) => nowMs >= dueAtMs };

/** Work that has waited this long runs in any case, as with a long refresh interval. So does work that has never run. */
const longestWaitMs = 15 * 60_000;

/** Admits one piece of work per refresh. Each is next due an hour after it ran, so they stay apart. */
export function createRota(): SharedRota {
  let takenAtMs: number | undefined;
  return {
    admits(dueAtMs, nowMs) {
      if (nowMs < dueAtMs || (takenAtMs === nowMs && nowMs - dueAtMs < longestWaitMs)) return false;
      takenAtMs = nowMs;
      return true;
    },
    reserve(nowMs) {
      takenAtMs = nowMs;
    },
  };
}
