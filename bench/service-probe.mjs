// Loaded into the measured service with `node --import`. Reports the event-loop delay of the serving thread and the
// resources that the process used, on its own port. The service itself contains no probe.
import files from 'node:fs/promises';
import { createServer } from 'node:http';
import { syncBuiltinESMExports } from 'node:module';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { BroadcastChannel, isMainThread, workerData } from 'node:worker_threads';

// The service is not in a pod, so its service account is in another folder.
const accountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';
const { readFile } = files;
files.readFile = (path, options) =>
  readFile(
    typeof path === 'string' ? path.replace(accountFolder, process.env.BENCH_ACCOUNT_FOLDER) : path,
    options,
  );
syncBuiltinESMExports();

// Moves the clock of every thread, so that the work that is due once an hour can be measured without waiting for it.
const hours = new BroadcastChannel('skipped hours');
function skipHour() {
  const { now } = Date;
  Date.now = () => now() + 3_600_000;
}
hours.onmessage = skipHour;
hours.unref();

// Shortens the pauses between refreshes once the window is full. The refreshing thread reads this setting at each pause.
const intervals = new BroadcastChannel('refresh interval');
intervals.onmessage = ({ data }) => {
  if (workerData?.config) workerData.config.refreshIntervalMs = data;
};
intervals.unref();

if (isMainThread) {
  const resolutionMs = 5;
  const delay = monitorEventLoopDelay({ resolution: resolutionMs });
  delay.enable();
  // The timer fires every `resolutionMs`; the delay is how late it is.
  const lateMs = (nanoseconds) => Math.max(0, nanoseconds / 1e6 - resolutionMs);
  createServer((request, response) => {
    if (request.url === '/reset') delay.reset();
    if (request.url === '/skip-hour') {
      skipHour();
      hours.postMessage(null);
    }
    if (request.url.startsWith('/interval/')) intervals.postMessage(Number(request.url.split('/')[2]));
    const { rss } = process.memoryUsage();
    const { user, system } = process.cpuUsage();
    response.end(
      JSON.stringify({
        loopDelayMs: {
          p50: lateMs(delay.percentile(50)),
          p99: lateMs(delay.percentile(99)),
          max: lateMs(delay.max),
        },
        rssBytes: rss,
        maxRssBytes: process.resourceUsage().maxRSS * 1024,
        cpuSeconds: (user + system) / 1e6,
      }),
    );
  })
    .listen(Number(process.env.BENCH_PROBE_PORT), '127.0.0.1')
    .unref();
}
