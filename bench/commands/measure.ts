/** Runs the built program at two sizes. Its cost may grow little more than the cluster does. */

import { spawn } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { Comparison } from '../service/turns.ts';
import { type CommandCase, commandCases, sourceFlags } from './cases.ts';
import { writeClusterFiles } from './cluster-files.ts';
import { makeCrowdedCluster } from './crowded-cluster.ts';
import { startStandIn } from './stand-in.ts';

export interface Usage {
  readonly cpuSeconds: number;
  readonly peakRssBytes: number;
}

export interface CommandGrowth extends Pick<CommandCase, 'name' | 'source'> {
  readonly small: Usage;
  readonly large: Usage;
}

export interface CommandFigures {
  readonly podCounts: { readonly small: number; readonly large: number };
  readonly commands: readonly CommandGrowth[];
  readonly versionCpuSeconds: number;
  readonly bareNodeCpuSeconds: number;
}

const program = fileURLToPath(new URL('../../dist/main.js', import.meta.url));
const probe = fileURLToPath(new URL('usage-probe.cjs', import.meta.url));
const starts = 11;

export async function measureCommands(pods: number, say: (line: string) => void): Promise<CommandFigures> {
  const podCounts = { small: Math.ceil(pods / 10), large: pods };
  const start = await measureStart();
  const small = await measureAtSize(podCounts.small, say);
  const large = await measureAtSize(podCounts.large, say);
  const commands = commandCases.map((one) => ({
    name: one.name,
    source: one.source,
    small: small.get(one) as Usage,
    large: large.get(one) as Usage,
  }));
  return { podCounts, commands, ...start };
}

/** Runs `review` of an earlier build and of this clone, one after the other. */
export async function compareReviews(pods: number, earlierProgram: string): Promise<Comparison<Usage>> {
  const cluster = makeCrowdedCluster(pods);
  const standIn = await startStandIn(cluster);
  const run = (main: string): Promise<Usage> =>
    runNode([main, 'review', '--output=wide', ...sourceFlags(standIn.url).Prometheus], /payment-service/);
  try {
    return {
      pods,
      nodes: cluster.nodes.length,
      earlier: await run(earlierProgram),
      current: await run(program),
    };
  } finally {
    standIn.stop();
  }
}

/** The lowest of several runs, because noise only adds time. */
async function measureStart(): Promise<Omit<CommandFigures, 'commands' | 'podCounts'>> {
  const version: number[] = [];
  const bare: number[] = [];
  for (let i = 0; i < starts; i++) {
    version.push((await runNode([program, '--version'], /^\d+\.\d+/)).cpuSeconds);
    bare.push((await runNode(['--print', '1'], /^1/)).cpuSeconds);
  }
  return { versionCpuSeconds: Math.min(...version), bareNodeCpuSeconds: Math.min(...bare) };
}

async function measureAtSize(
  pods: number,
  say: (line: string) => void,
): Promise<ReadonlyMap<CommandCase, Usage>> {
  const cluster = makeCrowdedCluster(pods);
  const folder = await mkdtemp(join(tmpdir(), 'evictrank-bench-'));
  const standIn = await startStandIn(cluster);
  try {
    writeClusterFiles(cluster, folder);
    const usages = new Map<CommandCase, Usage>();
    const runInTurn = async (cases: readonly CommandCase[]): Promise<void> => {
      for (const one of cases) {
        const args = [program, ...one.args(cluster), ...sourceFlags(standIn.url)[one.source]];
        const usage = await runNode(args, one.proof, folder);
        say(`${pods} pods, ${one.name}: ${usage.cpuSeconds.toFixed(1)} s`);
        usages.set(one, usage);
      }
    };
    // Two at a time, which halves the wait. CPU time and memory are those of each process.
    const lanes = Map.groupBy(commandCases, ({ source }) => String(source === 'Prometheus'));
    await Promise.all([...lanes.values()].map(runInTurn));
    return usages;
  } finally {
    standIn.stop();
    await rm(folder, { recursive: true });
  }
}

/** The exit code proves nothing: `admit` and `check` fail if they find a danger. */
export async function runNode(args: readonly string[], proof: RegExp, cwd?: string): Promise<Usage> {
  const child = spawn(process.execPath, ['--require', probe, ...args], {
    cwd,
    env: { NO_COLOR: '1' },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  const [output = '', notes = '', report = ''] = await Promise.all(
    child.stdio.slice(1).map((stream) => text(stream as Readable)),
  );
  if (report === '' || !proof.test(output || notes))
    throw new Error(`${args[1]} did not print ${proof}:\n${output.slice(0, 1000)}${notes.slice(0, 1000)}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(report) as NodeJS.ResourceUsage;
  return { cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, peakRssBytes: maxRSS * 1024 };
}
