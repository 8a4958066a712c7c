/** What commands read on a terminal, from the system's week of 1,000 pods. */
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { minuteMs } from '../../demo/cluster/units.ts';
import { priorityClassesFlag } from '../../demo/service.ts';
import { endMs, makeSystemCluster } from '../system/cluster.ts';
import { plainQuery } from '../system/measure.ts';
import { ask, cpuSecondsFor } from '../system/prometheus-cpu.ts';
import { obtainPrometheus3, obtainStore, type Store, startOnStore } from '../system/stack-prometheus.ts';
import { writeSmallStore } from './changed-store.ts';
import { type ReadCounts, startMeter } from './meter.ts';
import { type RunningCommand, startOnTerminal } from './terminal-command.ts';

// cspell:ignore reveiw
interface ReadCase {
  readonly args: string;
  /** In its output, so that a command that gave up early is not counted as cheap. */
  readonly proof: RegExp;
  /** It has the cache of a review from ten minutes earlier. */
  readonly isCached?: true;
}

const readCases = {
  pods: { args: 'pods', proof: /7-DAY PEAK\/REQUEST/ },
  'pods -n': { args: 'pods -n shop-0', proof: /7-DAY PEAK\/REQUEST/ },
  'NAMESPACE/NAME': { args: 'shop-0/catalog', proof: /peaked at/ },
  'alerts --preview -n': { args: 'alerts --preview -n shop-0', proof: /ratio alert/ },
  'a mistyped command': { args: 'reveiw', proof: /did you mean: evictrank review/ },
  'a first review': { args: 'review', proof: /pool/i },
  'a second review': { args: 'review', proof: /pool/i, isCached: true },
  'a second preview': { args: 'alerts --preview', proof: /ratio alert/, isCached: true },
} as const satisfies Record<string, ReadCase>;

export type ReadName =
  keyof typeof readCases | 'the plain query' | 'a small review' | 'a small review after changed requests';

export interface CommandReads extends ReadCounts {
  /** Of Prometheus. */
  readonly cpuSeconds: number;
  /** Of the command. */
  readonly ownCpuSeconds: number;
  readonly output: string;
}

export type ReadFigures = Readonly<Record<ReadName, CommandReads>>;

const pods = 1_000;

type Say = (line: string) => void;
type Run = (readCase: ReadCase, cacheHome: string, nowMs?: number) => Promise<CommandReads>;
type RunPlain = () => Promise<CommandReads>;

/** CPU times are noisy, so the quickest run counts. */
function quickest(runs: readonly CommandReads[]): Pick<CommandReads, 'cpuSeconds' | 'ownCpuSeconds'> {
  return {
    cpuSeconds: Math.min(...runs.map(({ cpuSeconds }) => cpuSeconds)),
    ownCpuSeconds: Math.min(...runs.map(({ ownCpuSeconds }) => ownCpuSeconds)),
  };
}

/** Rejects if a query fails or a command lacks its answer. */
export async function measureReads(say: Say): Promise<ReadFigures> {
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-bench-'));
  try {
    const figures: Record<string, CommandReads> = {};
    say('writing the store, unless it is cached');
    await onStore(await obtainStore(pods), say, async (run, runPlain) => {
      const earlier = join(folder, 'earlier');
      const plain = await runPlain();
      const plainRuns = [plain];
      const reviews: CommandReads[] = [];
      for (const cacheHome of [earlier, join(folder, 'again')]) {
        reviews.push(await run(readCases['a first review'], cacheHome, endMs - 10 * minuteMs));
        plainRuns.push(await runPlain());
      }
      figures['the plain query'] = { ...plain, ...quickest(plainRuns) };
      for (const [name, readCase] of Object.entries<ReadCase>(readCases)) {
        const cacheHome = join(folder, name);
        if (readCase.isCached) await cp(earlier, cacheHome, { recursive: true });
        const reads = await run(readCase, cacheHome);
        figures[name] = name === 'a first review' ? { ...reads, ...quickest([...reviews, reads]) } : reads;
      }
    });
    return { ...figures, ...(await measureChanges(folder, say)) } as ReadFigures;
  } finally {
    await rm(folder, { recursive: true });
  }
}

async function measureChanges(folder: string, say: Say): Promise<Partial<ReadFigures>> {
  function review(name: 'same' | 'changed'): Promise<CommandReads> {
    say(`writing a small store with the ${name} requests`);
    const store = { folder: join(folder, name) };
    writeSmallStore(store.folder, name === 'changed');
    return onStore(store, say, (run) => run(readCases['a first review'], join(folder, `${name}-cache`)));
  }
  const same = await review('same');
  const changed = await review('changed');
  if (changed.queries <= same.queries) throw new Error('the review did not query the changed requests');
  return { 'a small review': same, 'a small review after changed requests': changed };
}

async function onStore<Result>(
  store: Pick<Store, 'folder'>,
  say: Say,
  measure: (run: Run, runPlain: RunPlain) => Promise<Result>,
): Promise<Result> {
  const prometheus = await startOnStore(await obtainPrometheus3(), store);
  let command: RunningCommand | undefined;
  const meter = await startMeter(prometheus.url, () => command?.isIdle() ?? true);
  const source = [
    `--prometheus.url=${meter.url}`,
    '--prometheus.timeout=2m',
    priorityClassesFlag(makeSystemCluster(pods)),
  ];

  async function run({ args, proof }: ReadCase, cacheHome: string, nowMs = endMs): Promise<CommandReads> {
    say(args);
    let [output, ownCpuSeconds] = ['', 0];
    const cpuSeconds = await cpuSecondsFor(prometheus.url, async () => {
      command = startOnTerminal([...args.split(' '), ...source], nowMs, cacheHome);
      [output, ownCpuSeconds] = await Promise.all([command.output, command.cpuSeconds]);
    });
    const counts = meter.take();
    if (counts.failures > 0) throw new Error(`${counts.failures} queries of ${args} failed`);
    if (!proof.test(output)) throw new Error(`${args} did not print ${proof}:\n${output}`);
    return { ...counts, cpuSeconds, ownCpuSeconds, output };
  }

  async function runPlain(): Promise<CommandReads> {
    say('the plain query');
    command = undefined;
    const cpuSeconds = await cpuSecondsFor(prometheus.url, () => ask(meter.url, plainQuery));
    return { ...meter.take(), cpuSeconds, ownCpuSeconds: 0, output: '' };
  }

  try {
    return await measure(run, runPlain);
  } finally {
    meter.close();
    await prometheus.stop();
  }
}
