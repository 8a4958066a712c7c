/** Two builds run the same minutes of one cluster. They take turns, so that a change in the machine's speed affects both. */
import { minuteMs } from '../../demo/cluster/units.ts';
import { type ClusterSize, startWireServer, type WireServer } from '../start-wire-server.ts';
import {
  givenStartMs,
  type MeasuredService,
  startMeasuredService,
  waitUntilIdle,
} from './measured-service.ts';
import { missingWork } from './missing-work.ts';
import { type AnswerCounts, type RememberedAnswers, rememberAnswers } from './remembered-answers.ts';

/** A refresh, and all work until the next one. */
interface MinuteCost extends AnswerCounts {
  readonly cpuSeconds: number;
  readonly allocatedBytes: number;
}

/** The mean of the minutes, and the last `/metrics`. */
export interface SteadyFigures extends MinuteCost {
  readonly seriesExported: number;
  readonly unpackedBytes: number;
}

export interface Comparison<Figures> extends ClusterSize {
  readonly earlier: Figures;
  readonly current: Figures;
}

export interface TurnOptions {
  readonly earlierProgram: string;
  readonly minutes: number;
  readonly say: (line: string) => void;
}

interface Contender {
  readonly name: string;
  readonly service: MeasuredService;
  readonly costs: MinuteCost[];
}

/** Minutes of the start, which are not measured. */
const skipped = { least: 3, most: 20 } as const;

export async function measureInTurns(
  size: ClusterSize,
  options: TurnOptions,
): Promise<Comparison<SteadyFigures>> {
  const backend = await startWireServer(size, givenStartMs);
  const answers = await rememberAnswers(backend.url);
  const contenders: Contender[] = [];
  async function start(name: string, program?: string): Promise<Contender> {
    const service = await startMeasuredService(
      { ...backend, url: answers.url },
      // Both read their history from one stand-in at once.
      { program, flags: ['--prometheus.timeout=3m'], clock: { startMs: givenStartMs, isHeld: true } },
    );
    const contender: Contender = { name, service, costs: [] };
    contenders.push(contender);
    return contender;
  }
  try {
    const earlier = await start('earlier', options.earlierProgram);
    const current = await start('this clone');
    const services = [earlier.service, current.service];
    const steadyMs = await finishStart(services, backend, size);
    for (let minute = 1; minute <= options.minutes; minute++) {
      const timeMs = steadyMs + minute * minuteMs;
      answers.forget();
      await backend.advanceTo(timeMs);
      // The first has to wait for the stand-in.
      for (const { name, service, costs } of minute % 2 === 0 ? contenders : contenders.toReversed()) {
        const cost = await measureMinute(service, answers, timeMs);
        costs.push(cost);
        options.say(`minute ${minute}, ${name}: ${cost.cpuSeconds.toFixed(2)} s, ${cost.queries} queries`);
      }
    }
    return { ...size, earlier: await figuresOf(earlier, size), current: await figuresOf(current, size) };
  } finally {
    await Promise.all(contenders.map(({ service }) => service.stop()));
    answers.close();
    await backend.stop();
  }
}

/** Resolves to the time at which all services have read everything. */
async function finishStart(
  services: readonly MeasuredService[],
  backend: WireServer,
  size: ClusterSize,
): Promise<number> {
  for (const service of services) await service.nextRefresh();
  for (const service of services) await waitUntilIdle(service);
  for (let minute = 1; ; minute++) {
    const timeMs = givenStartMs + minute * minuteMs;
    await backend.advanceTo(timeMs);
    await Promise.all(services.map((service) => runMinute(service, timeMs)));
    if (minute < skipped.least) continue;
    const missing = (await Promise.all(services.map((service) => missingNow(service, size)))).flat();
    if (missing.length === 0) return timeMs;
    if (minute === skipped.most) throw new Error(`the start does not end: ${missing.join('; ')}`);
  }
}

async function missingNow(service: MeasuredService, size: ClusterSize): Promise<string[]> {
  return missingWork(service.url, await service.nextRefresh(), size);
}

async function runMinute(service: MeasuredService, timeMs: number): Promise<void> {
  await service.advanceTo(timeMs);
  await waitUntilIdle(service);
  if (!service.hasRefreshed()) throw new Error('the service has logged no refresh');
}

async function measureMinute(
  service: MeasuredService,
  answers: RememberedAnswers,
  timeMs: number,
): Promise<MinuteCost> {
  await service.countAllocation();
  const before = await service.usage();
  const counts = await answers.countDuring(() => runMinute(service, timeMs));
  const cpuSeconds = (await service.usage()).cpuSeconds - before.cpuSeconds;
  return { ...counts, cpuSeconds, allocatedBytes: await service.allocatedBytes() };
}

async function figuresOf({ name, service, costs }: Contender, size: ClusterSize): Promise<SteadyFigures> {
  const missing = await missingNow(service, size);
  if (missing.length > 0) throw new Error(`${name} left out work: ${missing.join('; ')}`);
  const mean = (field: keyof MinuteCost): number =>
    costs.reduce((sum, cost) => sum + cost[field], 0) / costs.length;
  const page = await (await fetch(`${service.url}/metrics`)).text();
  // The stand-in answers an unknown query with no series, which fails nothing.
  for (const metric of ['evictrank_workload_excess_time_ratio', 'evictrank_workload_memory_peak_bytes'])
    if (!page.includes(`\n${metric}{`)) throw new Error(`${name} left out work: it exports no ${metric}`);
  return {
    cpuSeconds: mean('cpuSeconds'),
    allocatedBytes: mean('allocatedBytes'),
    queries: mean('queries'),
    seriesReturned: mean('seriesReturned'),
    seriesExported: page.match(/^\w/gm)?.length ?? Number.NaN,
    unpackedBytes: page.length,
  };
}
