import { formatMebibytes } from '../../../base/foundation/byte-text.ts';
import { percentText } from '../../../base/foundation/percent-text.ts';
import type { ContainerUse } from '../../answers/pods/containers.ts';
import { isDistanceUnsure, limitNote } from '../../answers/pods/limit-range.ts';
import type { Unwritten } from '../../answers/schema.ts';
import { type Column, table } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

type Row = Unwritten<ContainerUse>;

const number = (
  title: string,
  field: Exclude<keyof Row, 'name'>,
  format: (value: number) => string,
): Column<Row> => ({
  title,
  align: 'right',
  text: ({ [field]: value }) => (typeof value === 'number' ? format(value) : '-'),
});

function distanceText(row: Row): string {
  if (typeof row.limitDistanceBytes !== 'number') return '-';
  const most = formatMebibytes(row.limitDistanceBytes);
  return isDistanceUnsure(row) ? `${formatMebibytes(row.leastLimitDistanceBytes ?? 0)}–${most}` : most;
}

const columns: readonly Column<Row>[] = [
  { title: 'CONTAINER', isName: true, text: ({ name }) => name },
  number('REQUEST', 'requestBytes', formatMebibytes),
  number('NOW', 'requestRatio', percentText),
  number('PEAK', 'peakRequestRatio', percentText),
  number('LIMIT', 'limitBytes', formatMebibytes),
  number('NOW', 'limitRatio', percentText),
  number('PEAK', 'peakLimitRatio', percentText),
  { title: 'TO LIMIT', align: 'right', text: distanceText },
];

/** Nothing if no distance to a limit is known. */
export function containerLines(containers: readonly Row[], layout: Layout): string[] {
  if (!containers.some(({ limitRatio }) => typeof limitRatio === 'number')) return [];
  return [...table(columns, containers, layout), limitNote(containers)].map((line) => `  ${line}`);
}
