import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { printable } from '../../../base/foundation/text.ts';
import { formatDuration } from '../../../base/foundation/time.ts';
import type { UnknownSetting } from '../../../base/kubelet/placeholders.ts';
import { SIGNALS } from '../../../base/kubelet/threshold.ts';
import type { ThresholdAmount, ThresholdFacts } from '../../answers/thresholds.ts';
import { type Column, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

const columns: readonly Column<ThresholdFacts>[] = [
  { title: 'SIGNAL', text: ({ signal }) => signal },
  { title: 'KIND', text: ({ kind }) => kind },
  {
    title: 'EVICTS BELOW',
    align: 'right',
    text: (one) => (one.isWatched ? amountText(one, one.threshold) : 'never'),
  },
  {
    title: 'AFTER',
    align: 'right',
    text: ({ gracePeriodSeconds: seconds }) => (seconds === 0 ? 'at once' : formatDuration(seconds * 1000)),
  },
  {
    title: 'RECLAIMS',
    align: 'right',
    text: (one) => (one.minimumReclaim === null ? '-' : amountText(one, one.minimumReclaim)),
  },
];

export function thresholdsText(
  thresholds: readonly ThresholdFacts[],
  unknown: readonly UnknownSetting[],
  layout: Layout,
): string {
  if (thresholds.length === 0 && unknown.length === 0) {
    return 'No threshold is set: this kubelet evicts no pods if memory, disk or processes run short.\n';
  }
  const rows = thresholds.length === 0 ? [] : table(columns, thresholds, layout);
  const notes = unknown.map(({ setting, reason }) => printable(`Not checked: ${setting}: ${reason}.`));
  return `${[...rows, ...notes].join('\n')}\n`;
}

/** `100Mi`, or `10% = 614Mi`. */
function amountText(threshold: ThresholdFacts, { quantity, fraction, units }: ThresholdAmount): string {
  if (quantity !== null) return unitsText(threshold, units);
  const percent = fraction === null ? 'NaN%' : `${Number((fraction * 100).toPrecision(6))}%`;
  return units === null ? percent : `${percent} = ${unitsText(threshold, units)}`;
}

function unitsText({ signal }: ThresholdFacts, units: number | null): string {
  if (units === null) return '?';
  const { resource } = SIGNALS[signal];
  return resource === 'inodes' || resource === 'pids' ? String(units) : formatMebibytes(units);
}
