import type { Suite } from '../suite.ts';
import { prepareChain, runInRealTime } from './live/real-time.ts';
import { judgePrograms } from './programs/judge.ts';
import { obtainPrograms } from './programs/programs.ts';
import { scenarios } from './programs/scenarios.ts';

/** PostgreSQL, Redis, a JVM, nginx and Python as pods. A container must run for 10 minutes before its leak is judged. */
export const suite: Suite = {
  isOptional: true,
  prepare: async (report) => ({ ...(await prepareChain(report)), PROGRAMS: await obtainPrograms() }),
  run: (machine) =>
    runInRealTime(machine, { suite: 'programs', scenarios, minutes: 16, judge: judgePrograms }),
};
