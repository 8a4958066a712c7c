import { readableBytes } from '../../src/foundation/byte-text.ts';
import type { Verdict } from '../budgets.ts';
import { table } from '../report.ts';
import { type CommandFigures, type CommandGrowth, podCounts, type Usage } from './measure.ts';

const mostGrowth = 12;
const mostStartRatio = 2;

function growthOf({ small, large }: CommandGrowth, field: keyof Usage): number {
  return large[field] / small[field];
}

/** NaN fails. */
export function judgeCommands({
  commands,
  versionCpuSeconds,
  bareNodeCpuSeconds,
}: CommandFigures): Verdict[] {
  const worst = (field: keyof Usage): number => Math.max(...commands.map((one) => growthOf(one, field)));
  return [
    {
      name: 'CPU time of a command for ten times the pods, worst',
      limit: mostGrowth,
      measured: worst('cpuSeconds'),
    },
    {
      name: 'memory of a command for ten times the pods, worst',
      limit: mostGrowth,
      measured: worst('peakRssBytes'),
    },
    {
      name: 'CPU time of --version, compared with bare Node.js',
      limit: mostStartRatio,
      measured: versionCpuSeconds / bareNodeCpuSeconds,
    },
  ].map((one) => ({ ...one, unit: '×', isMet: one.measured <= one.limit }));
}

export function commandTable({ commands }: CommandFigures): string {
  const sizes = Object.values(podCounts).map((pods) => `${pods.toLocaleString('en-US')} pods`);
  const lines = commands.map((one) => [
    one.name,
    one.source,
    ...[one.small, one.large].map(
      ({ cpuSeconds, peakRssBytes }) => `${cpuSeconds.toFixed(1)} s, ${readableBytes(peakRssBytes)}`,
    ),
    ...(['cpuSeconds', 'peakRssBytes'] as const).map((field) => `${growthOf(one, field).toFixed(1)} ×`),
  ]);
  return table(['command', 'source', ...sizes, 'CPU time', 'memory'], lines);
}
