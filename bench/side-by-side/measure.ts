/** Runs several services on one cluster. They take turns, so that a change in the machine's speed affects all alike. */
import { type MeasuredService, type ServiceChoice, startMeasuredService } from '../measured-service.ts';
import { spread } from '../percentile.ts';
import { fillWindow, type QuietRefresh, quietRefresh, waitForKubernetes } from '../refresh-run.ts';
import { type ClusterSize, startWireServer } from '../start-wire-server.ts';

export interface Contender extends ServiceChoice {
  readonly name: string;
}

export interface ContenderFigures {
  readonly name: string;
  /** Of a steady refresh, for all threads; the median. */
  readonly cpuSeconds: number;
  readonly peakRssBytes: number;
}

interface TurnOptions {
  readonly rounds: number;
  readonly say: (line: string) => void;
}

interface Started {
  readonly name: string;
  readonly service: MeasuredService;
  readonly refreshes: QuietRefresh[];
}

export async function measureInTurns(
  contenders: readonly Contender[],
  size: ClusterSize,
  { rounds, say }: TurnOptions,
): Promise<ContenderFigures[]> {
  const backend = await startWireServer(size);
  const started: Started[] = [];
  try {
    for (const { name, ...choice } of contenders) {
      const service = await startMeasuredService(backend, { ...choice, refreshIntervalSeconds: 5 });
      started.push({ name, service, refreshes: [] });
      const own = (line: string): void => say(`${name}: ${line}`);
      await fillWindow(service, own);
      await waitForKubernetes(service, size.nodes, own);
      await service.nextRefresh();
      process.kill(service.pid, 'SIGSTOP');
    }
    for (let round = 0; round < rounds; round++) {
      for (const { name, service, refreshes } of started) {
        process.kill(service.pid, 'SIGCONT');
        refreshes.push(await quietRefresh(service, (line) => say(`${name}: ${line}`)));
        process.kill(service.pid, 'SIGSTOP');
      }
    }
    return started.map(figuresOf);
  } finally {
    await Promise.allSettled(started.map(({ service }) => resumeAndStop(service)));
    await backend.stop();
  }
}

async function resumeAndStop(service: MeasuredService): Promise<void> {
  process.kill(service.pid, 'SIGCONT');
  await service.stop();
}

function figuresOf({ name, refreshes }: Started): ContenderFigures {
  return {
    name,
    cpuSeconds: spread(refreshes.map(({ cpuSeconds }) => cpuSeconds)).p50,
    peakRssBytes: Math.max(...refreshes.map(({ maxRssBytes }) => maxRssBytes)),
  };
}
