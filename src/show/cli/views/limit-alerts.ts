import { formatDuration, formatMoment } from '../../../base/foundation/time.ts';
import { count } from '../../../base/foundation/words.ts';
import { nearingLimitAlert } from '../../alerts/container-alerts.ts';
import type { FiredAlert } from '../../alerts/replay.ts';
import type { LimitAlert } from '../../alerts/replay-limits.ts';
import { clusterField } from '../../answers/schema.ts';
import { type Column, table, wrap } from '../terminal/table.ts';
import type { Layout } from '../terminal/terminal.ts';

const maxShownRows = 10;

const columns: readonly Column<LimitAlert>[] = [
  { title: 'FROM (UTC)', text: ({ fromMs }) => formatMoment(fromMs).slice(0, 16) },
  { title: 'POD', isName: true, text: ({ namespace, pod }) => `${namespace}/${pod}` },
  { title: 'CONTAINER', text: ({ container }) => container },
  {
    title: 'TIME LEFT',
    align: 'right',
    text: ({ secondsLeft }) => formatDuration(Math.ceil(secondsLeft / 60) * 60_000),
  },
];

export function limitAlertLines(alerts: readonly LimitAlert[], layout: Layout): string[] {
  if (alerts.length === 0) return [];
  const head = `The alert ${nearingLimitAlert} would have fired ${count(alerts.length, 'time')}${alerts.length > maxShownRows ? `. The last ${maxShownRows}` : ''}:`;
  return [...wrap(head, layout), ...table(columns, alerts.slice(-maxShownRows), layout), ''];
}

/** For JSON and YAML. */
export function alertDocument({ cluster, fromMs, untilMs, ...alert }: LimitAlert | FiredAlert): object {
  return {
    ...clusterField(cluster),
    ...alert,
    from: new Date(fromMs).toISOString(),
    until: new Date(untilMs).toISOString(),
  };
}
