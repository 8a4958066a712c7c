/** Compares the refresh of this clone with that of an earlier commit. */
import { readableBytes } from '../../src/foundation/byte-text.ts';
import { table } from '../report.ts';
import type { ClusterSize } from '../start-wire-server.ts';
import { buildCommit } from './build-commit.ts';
import { type ContenderFigures, measureInTurns } from './measure.ts';

export interface Comparison extends ClusterSize {
  /** The earlier commit first. */
  readonly figures: readonly ContenderFigures[];
}

const rounds = 9;

export async function compareWith(
  commit: string,
  size: ClusterSize,
  say: (line: string) => void,
): Promise<Comparison> {
  const contenders = [
    { name: commit, program: buildCommit(commit, say) },
    { name: 'this clone' },
    { name: 'this clone, compact', flags: ['--metrics.compact=true'] },
  ];
  return { ...size, figures: await measureInTurns(contenders, size, { rounds, say }) };
}

export function comparisonTable({ pods, figures }: Comparison): string {
  const earlierSeconds = figures[0]?.cpuSeconds ?? Number.NaN;
  return table(
    [
      `${pods.toLocaleString('en-US')} pods`,
      'CPU time of a steady refresh',
      'ratio',
      'resident memory, highest',
    ],
    figures.map(({ name, cpuSeconds, peakRssBytes }) => [
      name,
      `${cpuSeconds.toFixed(2)} s`,
      `${(cpuSeconds / earlierSeconds).toFixed(2)} ×`,
      readableBytes(peakRssBytes),
    ]),
  );
}
