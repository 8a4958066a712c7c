import { hourMs } from './hours.ts';

/** With the default interval, eight surveys fit into the wait of `EvictrankInputsIncomplete`. */
export const refreshesPerSurvey = 15;

/** Call it once in each refresh. */
export type IsSurveyDue = (timeMs: number) => boolean;

/** A survey is a refresh that looks at everything, also for what is rare and shows no sign. The first refresh is one. */
export function createSurveySchedule(): IsSurveyDue {
  let lastMs = Number.NEGATIVE_INFINITY;
  let refreshes = 0;
  return (timeMs) => {
    refreshes++;
    if (refreshes < refreshesPerSurvey && timeMs >= lastMs && timeMs - lastMs < hourMs) return false;
    lastMs = timeMs;
    refreshes = 0;
    return true;
  };
}
