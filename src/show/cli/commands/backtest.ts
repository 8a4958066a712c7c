import type { Command } from 'commander';
import { formatDuration, formatMoment } from '../../../base/foundation/time.ts';
import { count, sentences } from '../../../base/foundation/words.ts';
import { rankText } from '../../../base/kubelet/place.ts';
import { unattributedTitle } from '../../../explain/incidents/history-wording.ts';
import { joinKey } from '../../../rank/cluster/names/keys.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { refreshParts } from '../../../sources/prometheus.ts';
import { backtestSizing } from '../../../sources/review/sizing-backtest.ts';
import { type BacktestRow, backtest } from '../../alerts/backtest.ts';
import { nearingLimitAlert } from '../../alerts/container-alerts.ts';
import { type FiredAlert, replayedAlertName } from '../../alerts/replay.ts';
import { replayLimitAlert } from '../../alerts/replay-limits.ts';
import { sinceOf } from '../../answers/incidents/past.ts';
import type { CommandContext } from '../options/command-context.ts';
import { addPrometheusOptions, type SettingOptions } from '../options/source-options.ts';
import { prometheusSource } from '../reading/choose-source.ts';
import { withBackend } from '../reading/prometheus-source.ts';
import { dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { type Column, table, wrap } from '../terminal/table.ts';
import { evictionColumns } from '../views/evictions.ts';
import { alertDocument, limitAlertLines } from '../views/limit-alerts.ts';
import { sizingDocument, sizingLines } from '../views/sizing-backtest.ts';

interface BacktestOptions extends SettingOptions, OutputOptions {
  readonly since: string;
}

/**
 * `evictrank backtest`: whether evicted pods were ranked first, whether the alert fired before, how often it was
 * false, and whether recommended requests would have been enough.
 */
export function define(command: Command, context: CommandContext): void {
  const { terminal, clock, note } = context;
  command
    .option('--since <DURATION>', 'how far back, at most 31d; default: 7d', '7d')
    .addOption(outputOption());
  addPrometheusOptions(command);
  command.action(async (given: BacktestOptions) => {
    const source = prometheusSource(given, context);
    const nowMs = clock();
    const range = { sinceMs: sinceOf(given.since, nowMs), nowMs };
    const { result, sizing, limitAlerts } = await withBackend(source, context, async (backend) => {
      const parts = await refreshParts(source, backend);
      return {
        result: await backtest(parts, range),
        sizing: await backtestSizing(source, backend, range),
        limitAlerts: await replayLimitAlert(backend, range),
      };
    });
    const { evictions: rows, rankedFirst, warnedOf, medianLeadSeconds: median, alerts, falseAlerts } = result;
    const byNode = Map.groupBy(falseAlerts, ({ cluster, node }) => joinKey(cluster, node));
    const unranked = rows.filter(({ rank }) => rank === null).length;
    const summary = sentences(
      `${rankedFirst} of ${count(rows.length - unranked, 'pod')} evicted for lack of memory had rank 1 just before.`,
      unranked > 0 && `The rank of ${unranked} more is unknown.`,
      `The alert ${replayedAlertName} would have fired before ${warnedOf} of ${unranked > 0 ? `all ${rows.length}` : 'them'}${median === undefined ? '' : `, a median of ${minutesText(median)} earlier`}.`,
      alerts > 0 &&
        `${falseAlerts.length} of ${count(alerts, 'alert')} would have been false: no eviction followed within an hour.`,
      result.unattributed.length > 0 && `${unattributedTitle(result.unattributed)}.`,
    );
    result.caveats.forEach(note);
    sizing.caveats?.forEach(note);
    print(terminal, given.output, {
      table: (layout) =>
        [
          ...wrap(summary.join(' '), layout),
          ...(rows.length === 0 ? [] : ['', ...table(columns, rows, layout)]),
          ...(falseAlerts.length === 0 ? [] : ['', ...table(alertColumns, [...byNode.values()], layout)]),
          '',
          ...limitAlertLines(limitAlerts, layout),
          ...sizingLines(sizing, layout),
          ...wrap(
            `Only ${replayedAlertName} and ${nearingLimitAlert} are replayed. For the ratio alerts, run evictrank alerts --preview.`,
            layout,
          ),
          '',
        ].join('\n'),
      ...dataFormats({
        ...result,
        falseAlerts: falseAlerts.map(alertDocument),
        sizing: sizingDocument(sizing),
        limitAlerts: limitAlerts.map(alertDocument),
      }),
    });
  });
}

const minutesText = (seconds: number): string => formatDuration(Math.round(seconds / 60) * 60_000);

const columns: readonly Column<BacktestRow>[] = [
  ...evictionColumns.slice(0, 3),
  { title: 'RANK BEFORE', align: 'right', text: (row) => rankText(row) },
  {
    title: 'ALERT BEFORE',
    align: 'right',
    text: ({ alertLeadSeconds: seconds }) => (seconds === null ? 'no' : minutesText(seconds)),
  },
  { title: 'EVIDENCE', dropOrder: 1, text: ({ evidence }) => evidence },
];

const alertColumns: readonly Column<readonly FiredAlert[]>[] = [
  {
    title: 'NODE',
    isName: true,
    text: ([first]) => fullName({ cluster: first?.cluster, name: first?.node ?? '' }),
  },
  { title: 'FALSE ALERTS', align: 'right', text: ({ length }) => String(length) },
  { title: 'LAST ONE (UTC)', text: (all) => formatMoment(all.at(-1)?.untilMs ?? 0).slice(0, 16) },
];
