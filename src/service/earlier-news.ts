/** Lets a new process continue the alerts of the one before, from the series that Prometheus scraped from it. */
import { recentMs } from '../dangers/danger.ts';
import { type EndKind, type Knowledge, type News, newsMinutes, noNews } from '../dangers/news.ts';
import type { Backend } from '../inputs/ask-in-parts.ts';
import { series } from '../inputs/scope.ts';
import type { Series } from '../prometheus/client.ts';
import { PrometheusError } from '../prometheus/failures.ts';
import { rangeUntil } from '../prometheus/range-until.ts';
import { progressGauges } from './metrics/news-gauges.ts';

const minuteMs = 60_000;

/** If the store has no such series or the query fails, the kills of the last hour are reported, perhaps for a second time. */
export async function readEarlierNews({ client, scope }: Backend, nowMs: number): Promise<News> {
  const rows = await rangeUntil(client, {
    id: 'earlier_instances',
    query: `max by (kind) (${series(scope, progressGauges.endsKnown.name)})`,
    startMs: nowMs - recentMs - newsMinutes * minuteMs,
    endMs: nowMs,
    stepMs: minuteMs,
  }).catch((error: unknown): readonly Series[] => {
    if (error instanceof PrometheusError) return [];
    throw error;
  });
  const knowledgeOf = (kind: EndKind): Knowledge[] => {
    const { timesMs = [], values = [] } = rows.find(({ labels }) => labels.kind === kind) ?? {};
    return timesMs.map((atMs, i) => ({ atMs, untilMs: 1000 * (values[i] ?? 0) }));
  };
  return { ...noNews, known: { kills: knowledgeOf('kills'), evictions: knowledgeOf('evictions') } };
}
