import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { DemoCluster } from '../../demo/cluster/description.ts';
import { priorityClassesFlag, program } from '../../demo/service.ts';
import { type AnswerCheck, checkNames } from './answers.ts';
import { endMs } from './cluster.ts';
import { cpuSecondsFor, shortRuns } from './prometheus-cpu.ts';
import type { QueryLog } from './query-log.ts';
import { evictedPods, killCount, nameOf, podsWithRatio } from './truth.ts';
import type { Yardstick } from './yardstick.ts';

export interface CommandCost {
  readonly name: string;
  readonly cpuSeconds: number;
  /** The yardstick at the time of the command. */
  readonly plainQuery: number;
  readonly checks: readonly AnswerCheck[];
}

interface CommandCase {
  readonly name: string;
  readonly more: readonly string[];
  check(stdout: string, stderr: string): readonly AnswerCheck[];
}

type Row = Readonly<Record<string, unknown>>;
const rowsOf = (json: string, key: string): readonly Row[] => JSON.parse(json)[key];
const namesOf = (rows: readonly Row[], key: string): string[] =>
  rows.map((row) => `${row.namespace}/${row[key]}`);
const numberIn = (text: string, pattern: RegExp): number =>
  Number(pattern.exec(text)?.[1]?.replace(',', '') ?? 0);

function casesOf(cluster: DemoCluster): readonly CommandCase[] {
  const json = ['--output=json'];
  const kills = (found: number): AnswerCheck => ({ name: 'OOM kills', found, expected: killCount(cluster) });
  const running = podsWithRatio(cluster, endMs).filter(({ workload }) => workload.kind === 'Deployment');
  const leaking = running.filter(({ workload }) => workload.name === 'indexer').slice(0, 1);
  return [
    {
      name: 'evictions',
      more: json,
      check: (out, notes) => [
        checkNames(
          'evicted pods',
          namesOf(rowsOf(out, 'evictions'), 'pod'),
          evictedPods(cluster).map(nameOf),
        ),
        kills(numberIn(notes, /([\d,]+) OOM kills/)),
      ],
    },
    { name: 'evictions --kills', more: json, check: (out) => [kills(rowsOf(out, 'kills').length)] },
    {
      name: 'review',
      more: json,
      check: (out) => [
        checkNames(
          'Deployments with a peak',
          namesOf(
            rowsOf(out, 'workloads').filter(({ peakBytes }) => peakBytes !== null),
            'workload',
          ),
          running.map(({ namespace, workload }) => nameOf({ namespace, name: workload.name })),
        ),
      ],
    },
    {
      name: 'pod',
      more: [...leaking.map(nameOf), ...json],
      check: (out) => [
        {
          name: 'peak of the week',
          found: Number(/"peakBytes": ?\d/.test(out)),
          expected: 1,
        },
      ],
    },
    {
      name: 'backtest --since=1d',
      more: [],
      check: (out) => [
        {
          name: 'pods evicted for memory',
          found: numberIn(out, /\d+ of (\d+) pods evicted/),
          expected: cluster.nodes
            .flatMap(({ evictedMs }) => evictedMs)
            .filter((ms) => ms > endMs - 86_400_000 && ms <= endMs).length,
        },
      ],
    },
  ];
}

/** Runs the built program, with its clock at the end of the history. */
export async function measureCommands(
  log: QueryLog,
  cluster: DemoCluster,
  yardstick: Yardstick,
): Promise<CommandCost[]> {
  const clock = `--import=data:text/javascript,Date.now=()=>${endMs}`;
  const flags = [`--prometheus.url=${log.url}`, priorityClassesFlag(cluster)];
  const costs: CommandCost[] = [];
  for (const { name, more, check } of casesOf(cluster)) {
    log.begin(name);
    let checks: readonly AnswerCheck[] = [];
    const run = async (): Promise<void> => {
      const args = [clock, program, ...name.split(' '), ...more, ...flags];
      const latest = await promisify(execFile)(process.execPath, args, { env: {}, maxBuffer: 2 ** 28 }).then(
        ({ stdout, stderr }) => check(stdout, stderr),
        (error: unknown) => [{ name: String(error), found: 0, expected: 1 }],
      );
      // A later run must not hide a wrong answer.
      if (checks.every(({ found, expected }) => found === expected)) checks = latest;
    };
    const cpuSeconds = await cpuSecondsFor(log.url, run, shortRuns);
    costs.push({
      name,
      cpuSeconds,
      plainQuery: await yardstick.nextTo(cpuSeconds),
      checks: checks.map((one) => ({ ...one, name: `${name}: ${one.name}` })),
    });
  }
  return costs;
}
