import type { ServerResponse } from 'node:http';
import { parseDurationMs } from '../../../src/base/foundation/time.ts';
import { sendJson, startWireServer, type WireServer } from '../../base/prometheus/wire-server.ts';

/** One scraped series; times ascend. */
export interface StoredSeries {
  readonly labels: Readonly<Record<string, string>>;
  readonly timesMs: readonly number[];
  readonly values: readonly number[];
}

/** One received query. */
export interface AskedQuery {
  readonly expression: string;
  readonly metric: string;
  readonly rangeMs: number;
  /** Evaluation times. */
  readonly timesMs: readonly number[];
  /** Series that its selector matches. */
  readonly series: number;
}

export interface StandIn extends WireServer {
  /** The queries for the usage of pods. */
  readonly asked: AskedQuery[];
  /** Can be changed at any time. */
  series: readonly StoredSeries[];
  /** Samples after this time don't exist yet. */
  newestMs: number;
  /** The error of a query, as from a backend; undefined = success. */
  refuse: (query: AskedQuery) => Refusal | Remark | undefined;
}

/** A successful response with a warning, such as a failed remote read. */
export interface Remark {
  readonly warning: string;
}

export interface Refusal {
  readonly status: number;
  readonly errorType: string;
  readonly error: string;
}

export const tooManySamples: Refusal = {
  status: 422,
  errorType: 'execution',
  error: 'query processing would load too many samples into memory in query execution',
};

/**
 * Evaluates `max by (labels) (max_over_time(metric{matchers}[range]))` and `group by` over the given series, and returns
 * the format of Prometheus. Range selectors are like version 2 (closed at both ends) or 3 (open on the left). Of the specs,
 * it has only the pods. Other queries get no series.
 */
export async function startStandIn(
  series: readonly StoredSeries[],
  options: { readonly leftOpen: boolean },
): Promise<StandIn> {
  const server = await startWireServer((response, { path, form }) => {
    const expression = form.get('query') ?? '';
    const isRange = path?.endsWith('/query_range') === true;
    const isOfPods = expression.startsWith('label_replace(group by') && expression.includes('kube_pod_info');
    const plain = isOfPods ? (/^label_replace\((.*?), "spec_part"/.exec(expression)?.[1] ?? '') : expression;
    if (!/^(max|group) by \([^)]*\) \((max|last)_over_time\((?!container_memory_rss)/.test(plain)) {
      answer(response, [], { isRange });
      return;
    }
    const query = parseExpression(plain);
    const times = timesOf(form);
    const selected = standIn.series.filter(({ labels }) => query.selects(labels));
    const asked: AskedQuery = { ...query, expression, timesMs: times, series: selected.length };
    const isOfUsage = query.by.includes('pod') && !query.isGroup && !query.by.includes('container');
    if (isOfUsage) standIn.asked.push(asked);
    const refusal = isOfUsage ? standIn.refuse(asked) : undefined;
    if (refusal !== undefined && 'status' in refusal) {
      const { status, errorType, error } = refusal;
      sendJson(response, { status: 'error', errorType, error }, status);
      return;
    }
    const { newestMs } = standIn;
    const rows = evaluate(selected, query, { times, newestMs, leftOpen: options.leftOpen });
    const named = rows.map((row) =>
      isOfPods ? { ...row, labels: { ...row.labels, spec_part: 'pod' } } : row,
    );
    answer(response, named, { isRange, warning: refusal?.warning });
  });
  const standIn: StandIn = Object.assign(server, {
    asked: [],
    series,
    newestMs: Number.POSITIVE_INFINITY,
    refuse: () => undefined,
  });
  return standIn;
}

interface Expression {
  /** `group by`: always 1. */
  readonly isGroup: boolean;
  /** `last_over_time`. */
  readonly isLast: boolean;
  readonly by: readonly string[];
  readonly metric: string;
  readonly rangeMs: number;
  readonly selects: (labels: Readonly<Record<string, string>>) => boolean;
}

function parseExpression(expression: string): Expression {
  const match =
    /^(max|group) by \(([^)]*)\) \((max|last)_over_time\(([\w:]+)(?:\{(.*)\})?\[(\w+)\]\)\)$/.exec(
      expression,
    );
  const rangeMs = parseDurationMs(match?.[6] ?? '');
  if (match?.[4] === undefined || rangeMs === undefined) throw new Error(`not understood: ${expression}`);
  const metric = match[4];
  const matchers = [...(match[5] ?? '').matchAll(/(\w+)(=~|!~|!=|=)("(?:[^"\\]|\\.)*")(?:,|$)/g)];
  if (matchers.map(([text]) => text).join('') !== (match[5] ?? '')) {
    throw new Error(`matchers not understood: ${expression}`);
  }
  const tests = matchers.map(([, label = '', operator = '', quoted = '']) => {
    const wanted = JSON.parse(quoted) as string;
    const holds = operator === '=' || operator === '=~';
    const test = operator.endsWith('~')
      ? (value: string) => new RegExp(`^(?:${wanted})$`).test(value)
      : (value: string) => value === wanted;
    return (labels: Readonly<Record<string, string>>) => test(labels[label] ?? '') === holds;
  });
  return {
    isGroup: match[1] === 'group',
    isLast: match[3] === 'last',
    by: (match[2] ?? '').split(', '),
    metric,
    rangeMs,
    selects: (labels) => labels.__name__ === metric && tests.every((test) => test(labels)),
  };
}

function timesOf(form: URLSearchParams): number[] {
  const time = form.get('time');
  if (time !== null) return [Math.round(Number(time) * 1000)];
  const [start = 0, end = 0, step = 1] = ['start', 'end', 'step'].map((name) =>
    Math.round(Number(form.get(name)) * 1000),
  );
  return Array.from({ length: Math.floor((end - start) / step) + 1 }, (_, i) => start + i * step);
}

interface Row {
  readonly labels: Readonly<Record<string, string>>;
  readonly points: Map<number, number>;
}

function evaluate(
  selected: readonly StoredSeries[],
  { isGroup, isLast, by, rangeMs }: Expression,
  at: { readonly times: readonly number[]; readonly newestMs: number; readonly leftOpen: boolean },
): Row[] {
  const rows = new Map<string, Row>();
  for (const { labels, timesMs, values } of selected) {
    const kept = Object.fromEntries(by.flatMap((label) => (labels[label] ? [[label, labels[label]]] : [])));
    const key = JSON.stringify(kept);
    const row = rows.get(key) ?? { labels: kept, points: new Map<number, number>() };
    rows.set(key, row);
    for (const time of at.times) {
      for (const [i, sampleMs] of timesMs.entries()) {
        const isAfterStart = at.leftOpen ? sampleMs > time - rangeMs : sampleMs >= time - rangeMs;
        if (!isAfterStart || sampleMs > Math.min(time, at.newestMs)) continue;
        const value = isGroup ? 1 : (values[i] ?? 0);
        const before = isLast ? undefined : row.points.get(time);
        row.points.set(time, Math.max(before ?? Number.NEGATIVE_INFINITY, value));
      }
    }
  }
  return [...rows.values()].filter(({ points }) => points.size > 0);
}

function answer(
  response: ServerResponse,
  rows: readonly Row[],
  { isRange, warning }: { isRange: boolean; warning?: string | undefined },
): void {
  const result = rows.map(({ labels, points }) => {
    const ascending = [...points].sort(([a], [b]) => a - b);
    const pairs = ascending.map(([timeMs, value]) => [timeMs / 1000, String(value)]);
    return isRange ? { metric: labels, values: pairs } : { metric: labels, value: pairs[0] };
  });
  const warnings = warning === undefined ? {} : { warnings: [warning] };
  sendJson(response, {
    status: 'success',
    ...warnings,
    data: { resultType: isRange ? 'matrix' : 'vector', result },
  });
}
