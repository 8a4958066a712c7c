import type { Suite } from '../suite.ts';
import { judgeLive } from './live/judge.ts';
import { prepareChain, runInRealTime } from './live/real-time.ts';
import { scenarios } from './live/scenarios.ts';

/** Alerts and explanations in real time. */
export const suite: Suite = {
  isOptional: true,
  prepare: prepareChain,
  run: (machine) => runInRealTime(machine, { suite: 'live', scenarios, minutes: 20, judge: judgeLive }),
};
