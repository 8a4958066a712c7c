import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

const key = 'benchmark clock';

/** Replaces `Date.now` with a clock that all threads share, and returns the function that sets it. */
export function installClock({ startMs, isHeld }) {
  const runningMs = isHeld ? () => 0 : Date.now;
  const inherited = getEnvironmentData(key);
  const offsetMs = inherited ?? new Float64Array(new SharedArrayBuffer(8));
  function setClock(timeMs) {
    offsetMs[0] = timeMs - runningMs();
  }
  if (inherited === undefined) {
    setClock(startMs);
    setEnvironmentData(key, offsetMs);
  }
  Date.now = () => offsetMs[0] + runningMs();
  return setClock;
}
