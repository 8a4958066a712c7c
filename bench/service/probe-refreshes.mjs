// The probe's part in the refreshing thread. It relies on two facts about a build: the thread posts its `state` after each
// refresh, and in the same turn of the event loop begins its pause with `setTimeout` of node:timers/promises.
import { subscribe } from 'node:diagnostics_channel';
import timers from 'node:timers/promises';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { parentPort } from 'node:worker_threads';

const sleep = timers.setTimeout;
/** The thread is idle after so many checks in a row without a request and with almost no work. */
const idle = { checks: 4, checkMs: 50, mostWorkMs: 5 };
const longestAnswerMs = 2_000;

function watchPauses(isHeld) {
  const pause = { ends: [], isOn: false };
  let isBeginning = false;
  const post = parentPort.postMessage.bind(parentPort);
  parentPort.postMessage = (message, transferred) => {
    post(message, transferred);
    if (message?.state === undefined) return;
    isBeginning = true;
    Object.assign(pause, { ends: [], isOn: true });
    setImmediate(() => {
      isBeginning = false;
      if (pause.ends.length === 0) throw new Error("the benchmark's probe found no pause after a refresh");
    });
  };
  timers.setTimeout = (waitMs, value, options) => {
    if (!isBeginning || options?.ref === false) return sleep(waitMs, value, options);
    const ended = new Promise((resolve) => pause.ends.push(() => resolve(value)));
    return isHeld ? ended : Promise.race([ended, sleep(waitMs, value, options)]);
  };
  return pause;
}

/** A watch of Kubernetes stays open, and doesn't count. */
function watchRequests() {
  const requests = { started: 0, ended: 0 };
  subscribe('http.client.request.start', ({ request }) => {
    if (/[?&]watch=/.test(request.path)) return;
    requests.started++;
    request.once('close', () => requests.ended++);
  });
  return requests;
}

/** Returns a function that ends the count: the heap's growth, plus what each collection freed. */
function countAllocation() {
  const profiler = new GCProfiler();
  const beforeBytes = getHeapStatistics().used_heap_size;
  profiler.start();
  return () => {
    let bytes = getHeapStatistics().used_heap_size - beforeBytes;
    for (const { beforeGC, afterGC } of profiler.stop().statistics)
      bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    return bytes;
  };
}

export function controlRefreshes(isHeld, setClock) {
  const pause = watchPauses(isHeld);
  const requests = watchRequests();
  let endCount;

  async function staysQuiet() {
    const [loop, cpu, { ended }] = [performance.eventLoopUtilization(), process.cpuUsage(), requests];
    await sleep(idle.checkMs);
    // On a busy machine, a thread that works may get no CPU time. Compression shows only in the CPU time.
    const workMs = Math.max(performance.eventLoopUtilization(loop).active, process.cpuUsage(cpu).user / 1000);
    return pause.isOn && requests.started === ended && workMs < idle.mostWorkMs;
  }

  return {
    async becomesIdle() {
      const untilMs = performance.now() + longestAnswerMs;
      for (let quiet = 0; quiet < idle.checks; quiet = (await staysQuiet()) ? quiet + 1 : 0)
        if (quiet === 0 && performance.now() > untilMs) return false;
      return true;
    },
    advanceTo(timeMs) {
      setClock(Math.max(timeMs, Date.now()));
      pause.isOn = false;
      for (const end of pause.ends) end();
    },
    countAllocation() {
      endCount = countAllocation();
    },
    allocatedBytes: () => endCount(),
  };
}
