import { readableBytes } from '../../src/base/foundation/byte-text.ts';
import type { Budget } from '../budgets.ts';
import { table } from '../report.ts';
import type { CommandFigures, CommandGrowth, Usage } from './measure.ts';

function growthOf({ small, large }: CommandGrowth, field: keyof Usage): number {
  return large[field] / small[field];
}

function growthBudget(name: string, field: keyof Usage, gate: number): Budget<CommandFigures> {
  return {
    name: `${name} of a command for ten times the pods, worst`,
    unit: '×',
    gate,
    measured: ({ commands }) => Math.max(...commands.map((one) => growthOf(one, field))),
  };
}

export const commandBudgets: readonly Budget<CommandFigures>[] = [
  growthBudget('CPU time', 'cpuSeconds', 12),
  growthBudget('memory', 'peakRssBytes', 9.6),
  {
    name: 'CPU time of --version, against bare Node.js',
    unit: '×',
    gate: 2,
    measured: ({ versionCpuSeconds, bareNodeCpuSeconds }) => versionCpuSeconds / bareNodeCpuSeconds,
  },
];

export function commandTable({ commands, podCounts }: CommandFigures): string {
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
