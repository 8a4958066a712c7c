/** The thread that draws the progress line. */
import { writeSync } from 'node:fs';
import { parentPort, workerData } from 'node:worker_threads';
import { clearLine, ProgressTurns, type Tick } from './progress-turns.ts';

const turns = new ProgressTurns(workerData as Int32Array);
const intervalMs = 200;
const standardError = 2;
let latest: Tick | undefined;

parentPort?.on('message', (tick: Tick) => {
  latest = tick;
});

setInterval(() => {
  if (latest === undefined) return;
  const { turn, text, startedMs } = latest;
  const seconds = Math.floor((Date.now() - startedMs) / 1000);
  // process.stderr would wait for the main thread.
  if (seconds >= 1) turns.during(turn, () => writeSync(standardError, `${clearLine}${text} (${seconds} s)`));
}, intervalMs);
