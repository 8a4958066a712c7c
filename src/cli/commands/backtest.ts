import type { Command } from 'commander';
import { rankBefore } from '../../advice/past-eviction.ts';
import { count } from '../../advice/wording.ts';
import { nearShare, nodeAlerts } from '../../alerts/alerts.ts';
import { type EvictionRow, evictionRow, sinceOf } from '../../answers/past.ts';
import { clusterField, written } from '../../answers/schema.ts';
import type { Eviction } from '../../cluster/evictions.ts';
import { joinKey } from '../../cluster/keys.ts';
import { groupBy } from '../../foundation/maps.ts';
import { formatDuration, formatMoment, parseDurationMs } from '../../foundation/time.ts';
import type { Backend } from '../../inputs/ask-in-parts.ts';
import { askSamples } from '../../inputs/ask-in-parts.ts';
import { hourMs } from '../../inputs/hours.ts';
import { nodeQueries } from '../../inputs/node-hour.ts';
import { add } from '../../kubelet/headroom.ts';
import type { RankedNode } from '../../ranking/snapshot.ts';
import { metrics } from '../../service/metrics/catalogue.ts';
import { findEvictions, nodeBefore } from '../../sources/past.ts';
import { refreshOnce } from '../../sources/refresh.ts';
import type { CommandContext } from '../command-context.ts';
import { refreshParts, withBackend } from '../prometheus-source.ts';
import { addPrometheusOptions, prometheusSource, type SettingOptions } from '../source-options.ts';
import { dataFormats, type OutputOptions, outputOption, print } from '../terminal/output.ts';
import { type Column, table, wrap } from '../terminal/table.ts';
import { evictionColumns } from './evictions.ts';

interface BacktestOptions extends SettingOptions, OutputOptions {
  readonly since: string;
}

/**
 * `evictrank backtest`: whether evicted pods were ranked first, whether the alert fired before, and how often it was
 * false.
 */
export function define(command: Command, { terminal, clock }: CommandContext): void {
  command.option('--since <DURATION>', 'how far back, at most 31d', '7d').addOption(outputOption());
  addPrometheusOptions(command);
  command.action(async (given: BacktestOptions) => {
    const source = prometheusSource(given, terminal.environment);
    const nowMs = clock();
    const range = { sinceMs: sinceOf(given.since, nowMs), nowMs };
    const { rows, alerts, falseAlerts } = await withBackend(source.config, terminal, async (backend) => {
      const parts = await refreshParts(source, backend);
      const evictions = await findEvictions(backend, range);
      const ofMemory = evictions.filter(({ signal = 'memory' }) => /memory/i.test(signal));
      const before = await Promise.all(
        ofMemory.map(async (eviction) => ({
          eviction,
          timeMs: eviction.afterMs,
          ranked: (await nodeBefore(eviction, parts, nowMs)).ranked,
        })),
      );
      const { nodes } = await refreshOnce(parts, nowMs);
      // Nodes that no longer exist are known only from their evictions.
      const all = [...before, ...nodes.map((ranked) => ({ ranked, timeMs: nowMs }))];
      const each = new Map(all.map((one) => [joinKey(one.ranked.node.cluster, one.ranked.node.name), one]));
      const alerts = (
        await Promise.all([...each.values()].map((one) => alertsOn(one, backend, range)))
      ).flat();
      const rows = before.map(({ eviction, ranked }) => {
        const alert = alerts.find((one) => precedes(one, eviction));
        return written<Row>({
          ...evictionRow(eviction),
          rank: rankBefore(eviction, evictions, ranked),
          alertLeadSeconds: alert && (eviction.afterMs - alert.fromMs) / 1000,
        });
      });
      // An eviction may still follow an alert that has just begun.
      const judged = alerts.filter(({ fromMs }) => fromMs < nowMs - alertedMs);
      const falseAlerts = judged.filter((alert) => !ofMemory.some((eviction) => precedes(alert, eviction)));
      return { rows, alerts: judged.length, falseAlerts };
    });
    const rankedFirst = rows.filter(({ rank }) => rank === 1).length;
    const leads = rows.flatMap(({ alertLeadSeconds }) => alertLeadSeconds ?? []).toSorted((a, b) => a - b);
    const median = leads[leads.length >> 1];
    const byNode = groupBy(falseAlerts, ({ cluster, node }) => joinKey(cluster, node));
    const summary = [
      `${rankedFirst} of ${count(rows.length, 'pod')} evicted for lack of memory had rank 1 just before.`,
      `The alert ${nearEviction.alert} would have fired before ${leads.length} of them${median === undefined ? '' : `, in the median ${minutesText(median)} earlier`}.`,
      `${falseAlerts.length} of ${count(alerts, 'alert')} would have been false: no eviction followed within an hour.`,
    ];
    print(terminal, given.output, {
      table: (layout) =>
        [
          ...wrap(summary.join(' '), layout),
          ...(rows.length === 0 ? [] : ['', ...table(columns, rows, layout)]),
          ...(falseAlerts.length === 0 ? [] : ['', ...table(alertColumns, [...byNode.values()], layout)]),
          '',
        ].join('\n'),
      ...dataFormats({
        evictions: rows,
        rankedFirst,
        warnedOf: leads.length,
        medianLeadSeconds: median,
        alerts,
        falseAlerts: falseAlerts.map(({ node, cluster, fromMs, untilMs }) => ({
          ...clusterField(cluster),
          node,
          from: new Date(fromMs).toISOString(),
          until: new Date(untilMs).toISOString(),
        })),
      }),
    });
  });
}

const minutesText = (seconds: number): string => formatDuration(Math.round(seconds / 60) * minuteMs);

type Row = EvictionRow & { readonly rank: number | null; readonly alertLeadSeconds: number | null };

const columns: readonly Column<Row>[] = [
  ...evictionColumns.slice(0, 3),
  { title: 'RANK BEFORE', align: 'right', text: ({ rank }) => String(rank ?? '?') },
  {
    title: 'ALERT BEFORE',
    align: 'right',
    text: ({ alertLeadSeconds: seconds }) => (seconds === null ? 'no' : minutesText(seconds)),
  },
];

/** A time in which the alert would have fired. */
interface FiredAlert {
  readonly cluster: string | undefined;
  readonly node: string;
  readonly fromMs: number;
  untilMs: number;
}

const alertColumns: readonly Column<readonly FiredAlert[]>[] = [
  { title: 'NODE', text: ([first]) => first?.node ?? '' },
  { title: 'FALSE ALERTS', align: 'right', text: ({ length }) => String(length) },
  { title: 'LAST ONE (UTC)', text: (all) => formatMoment(all.at(-1)?.untilMs ?? 0).slice(0, 16) },
];

/** The alert warns of evictions within an hour. */
const alertedMs = hourMs;

function precedes({ cluster, node, fromMs, untilMs }: FiredAlert, eviction: Eviction): boolean {
  const isThere = eviction.node === node && eviction.cluster === cluster;
  return isThere && fromMs <= eviction.afterMs && eviction.afterMs <= untilMs + alertedMs;
}

const noSettings = {
  namespaces: [],
  externalUrl: '',
  clusterLabel: 'cluster',
  importantPriority: 0,
  labels: {},
};
const [underPressure, nearEviction] = nodeAlerts(noSettings) as [Alert, Alert];
type Alert = ReturnType<typeof nodeAlerts>[number];
const [pendingMs = 0, keepFiringMs = 0] = [nearEviction.for ?? '', nearEviction.keepFiringFor].map(
  parseDurationMs,
);

const minuteMs = 60_000;
const dayMs = 24 * hourMs;

/**
 * Finds when the alert about a node would have fired. Evaluates its expression with the memory of the node instead of
 * the service's metrics, because the service may not have run then.
 */
async function alertsOn(
  { ranked: { node, headroom }, timeMs }: { readonly ranked: RankedNode; readonly timeMs: number },
  { client, scope }: Backend,
  { sinceMs, nowMs }: { readonly sinceMs: number; readonly nowMs: number },
): Promise<readonly FiredAlert[]> {
  const queriesOf = await nodeQueries(node, { client, scope, timeMs });
  const range = formatDuration(nowMs - sinceMs);
  /** What was left until a signal met its threshold, from the first source with data. */
  async function left(id: 'node_working_set' | 'pods_working_set', limitBytes: number | undefined) {
    for (const query of limitBytes === undefined ? [] : queriesOf(id)) {
      const used = `max(${query})`;
      const question = { client, scope, timeMs: nowMs };
      const [most] = await askSamples('backtest', `max_over_time(${used}[${range}:5m])`, question);
      if (most === undefined) continue;
      const bytes = `label_replace(${limitBytes} - ${used}, "id", "${id}", "", "")`;
      return [{ bytes, leastBytes: (limitBytes ?? 0) - most.value }];
    }
    return [];
  }
  const signals = [
    ...(await left('node_working_set', add(node.workingSetBytes, headroom.nodeBytes))),
    ...(await left('pods_working_set', add(node.podsWorkingSetBytes, headroom.podsBytes))),
  ];
  const { allocatableBytes = 0 } = node;
  if (signals.every(({ leastBytes }) => leastBytes > nearShare * allocatableBytes)) return [];
  const query = `(${nearEviction.expr}) or (${underPressure.expr})`
    .replaceAll(metrics.nodeEvictionHeadroom.name, signals.map(({ bytes }) => bytes).join(' or '))
    .replaceAll(metrics.nodeMemoryAllocatable.name, `vector(${allocatableBytes})`);
  const firstMs = Math.ceil(sinceMs / minuteMs) * minuteMs;
  // One query per day, because a whole week may take too long.
  const days = Array.from({ length: Math.ceil((nowMs - firstMs) / dayMs) }, (_, day) => {
    const startMs = firstMs + day * dayMs;
    const endMs = Math.min(nowMs, startMs + dayMs - minuteMs);
    return client.range({ id: 'backtest', query, startMs, endMs, stepMs: minuteMs });
  });
  const timesMs = (await Promise.all(days)).flatMap(({ rows }) => rows.flatMap(({ timesMs }) => timesMs));
  const fired: FiredAlert[] = [];
  let [pendingFromMs, lastMs] = [0, 0];
  for (const atMs of [...new Set(timesMs)].toSorted((a, b) => a - b)) {
    if (atMs - lastMs > minuteMs) pendingFromMs = atMs;
    lastMs = atMs;
    const last = fired.at(-1);
    if (last !== undefined && atMs - last.untilMs <= keepFiringMs) last.untilMs = atMs;
    else if (atMs - pendingFromMs >= pendingMs)
      fired.push({ cluster: node.cluster, node: node.name, fromMs: atMs, untilMs: atMs });
  }
  return fired;
}
