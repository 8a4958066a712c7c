/** A proxy that counts what a command reads from a Prometheus. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface ReadCounts {
  queries: number;
  failures: number;
  samples: number;
  /** Those of the hourly peaks of pods and containers, which a cache saves. */
  peakSamples: number;
  /** The moments at which Prometheus joined the series of all pods, to sum their requests. */
  joinedMoments: number;
  /** How often the command could do nothing more without an answer. */
  roundTrips: number;
}

export interface Meter {
  readonly url: string;
  /** The counts since the last call. */
  take(): ReadCounts;
  close(): void;
}

const noCounts: Readonly<ReadCounts> = {
  queries: 0,
  failures: 0,
  samples: 0,
  peakSamples: 0,
  joinedMoments: 0,
  roundTrips: 0,
};
const ofPeaks = /max_over_time\(container_memory_working_set_bytes\{[^}]*pod[^}]*\}\[1h\]/;
const joinsAllPods = /^sum by \(node, resource\) \(\((?!.*\bpod=)/;
const tickMs = 10;
const quietTicks = 3;

/** @param isIdle tells whether the command waits. Without it, no answer is held back, and no round trip is counted. */
export async function startMeter(target: string, isIdle?: () => boolean): Promise<Meter> {
  let counts = { ...noCounts };
  let open = 0;
  const held: (() => void)[] = [];
  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    open++;
    try {
      const { pathname, search } = new URL(request.url ?? '', target);
      const body = new URLSearchParams((await text(request)) || search);
      body.set('stats', 'true');
      const answer = await fetch(target + pathname, { method: 'POST', body });
      const json = await answer.text();
      counts.queries++;
      const samples = answer.ok ? Number(/"totalQueryableSamples":(\d+)/.exec(json)?.[1]) : 0;
      counts.samples += samples;
      if (ofPeaks.test(body.get('query') ?? '')) counts.peakSamples += samples;
      if (joinsAllPods.test(body.get('query') ?? ''))
        counts.joinedMoments +=
          (Number(body.get('end')) - Number(body.get('start'))) / Number(body.get('step')) + 1;
      if (!answer.ok) counts.failures++;
      // The command's clock is that of the store's last samples.
      response.sendDate = false;
      response.writeHead(answer.status, { 'content-type': 'application/json' });
      if (isIdle) held.push(() => response.end(json));
      else response.end(json);
    } catch {
      counts.failures++;
      response.destroy();
    } finally {
      open--;
    }
  });
  let quiet = 0;
  const timer = setInterval(() => {
    quiet = open === 0 && held.length > 0 && isIdle?.() ? quiet + 1 : 0;
    if (quiet < quietTicks) return;
    quiet = 0;
    counts.roundTrips++;
    for (const release of held.splice(0)) release();
  }, tickMs);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    take() {
      const taken = counts;
      counts = { ...noCounts };
      return taken;
    },
    close() {
      clearInterval(timer);
      server.close().closeAllConnections();
    },
  };
}
