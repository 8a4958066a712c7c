import pLimit from 'p-limit';
import { formatDuration, hourAt, hourMs, minuteMs } from '../../../base/foundation/time.ts';
import type { Sample, Series } from '../../../base/prometheus/client.ts';
import { groupBy, labelList, maxBy, oneOf, overRange } from '../../../base/prometheus/promql.ts';
import { rangeUntil } from '../../../base/prometheus/range-until.ts';
import { joiningSameQueries } from '../../../base/prometheus/together.ts';
import { lacksMetric, type Unchecked, withoutSeries } from '../facts/catalogue.ts';
import { askByName, askInParts, askSamples, historySplits, type Question } from '../queries/ask-in-parts.ts';
import { lengthOf, type Period as Piece, piecesOf } from '../queries/periods.ts';
import { type LabelKeys, labelNames, narrow, series } from '../queries/scope.ts';
import { ofPod } from '../queries/source.ts';
import { askFacts } from '../signs/ask-facts.ts';
import { collectOwners, valuesOf } from '../workloads/owner-inputs.ts';
import { collectPeriod, type Period, type PeriodInputs } from './eviction-period.ts';
import {
  allCountedQuery,
  counterMetric,
  counterQuery,
  endedByKubelet,
  reasonMetric,
} from './eviction-series.ts';
import { type Counter, collectStarts, restartsOf, withRestarts } from './kubelet-restarts.ts';

/** Evidence of evictions in Prometheus. */
export interface EvictionInputs {
  readonly keys: LabelKeys;
  readonly sinceMs: number;
  /**
   * The counts of evictions by node and signal, with the labels of kube-state-metrics. They include every scrape around a change,
   * and a 0 at each restart of the kubelet.
   */
  readonly counters: readonly Counter[];
  readonly periods: readonly PeriodInputs[];
  readonly owners: Awaited<ReturnType<typeof collectOwners>>;
  readonly unchecked: readonly Unchecked[];
}

export interface EvictionQuestion extends Question {
  readonly sinceMs: number;
  /**
   * Matchers for the labels of kube-state-metrics that select the pods of interest. The evictions of other pods may then be
   * missing.
   */
  readonly ofPods?: readonly string[] | undefined;
}

const counterWithoutNode: Unchecked = {
  fact: 'evictions',
  reason: `Prometheus has series of ${counterMetric} whose node is unknown`,
  effect: 'Their evictions are unattributed, even if the pods are also listed.',
  step: 'add the label node in the scrape job of the kubelet',
};

/** Resolution of the first search. */
export const counterStepMs = 300_000;
const periodsAtOnce = 2;

/** Searches for times at which a counter rose or a kubelet ended a pod, then examines them. @throws PrometheusError */
export async function collectEvictions(question: EvictionQuestion): Promise<EvictionInputs> {
  const { client, scope, timeMs, signal } = question;
  // Align the steps, so that a later search evaluates the same times and gives the same answer.
  const sinceMs = question.sinceMs - (question.sinceMs % counterStepMs);
  const keys = scope.labels.ksm;
  const range = `${Math.ceil((timeMs - sinceMs) / 1000)}s`;
  const step = formatDuration(counterStepMs);
  const pod = labelNames(keys, ofPod);
  const reason = (...matchers: readonly string[]): string =>
    series(scope, reasonMetric, endedByKubelet, ...matchers);
  const look = (query: string): Promise<readonly Series[]> =>
    rangeUntil(client, {
      id: 'evictions',
      query,
      startMs: sinceMs,
      endMs: timeMs,
      stepMs: counterStepMs,
      signal,
    });

  // Take the last sample within each step, because a node may be deleted before the step ends.
  const lastInStep = (selector: string): string => `last_over_time(${selector}[${step}])`;

  const [counted, facts, countedHours] = await Promise.all([
    look(counterQuery(scope, lastInStep)),
    askFacts({ ...question, windowMs: timeMs - sinceMs }, ['evictions']),
    question.ofPods ? new Set<number>() : askCountedHours({ ...question, sinceMs }),
  ]);
  // Without counters, search all pods. An evicted pod that was deleted at once can then only be found through the end of another
  // pod on its node.
  const ofPods =
    counted.length === 0 && lacksMetric(facts.unchecked, counterMetric) ? undefined : question.ofPods;
  const ofWanted = { ...question, scope: narrow(scope, ofPods ?? []) };
  const [listed, wantedNodes] = await Promise.all([
    askEndedPods(ofWanted, ofPods ? [{ sinceMs, timeMs }] : piecesOf({ sinceMs, timeMs }), countedHours),
    ofPods && askNodesOfPods(ofWanted, range),
  ]);
  const newlyListed = await askByName(valuesOf(listed, keys.pod), (some) => {
    const [named, on] = [oneOf(keys.pod, some), `on (${labelList(pod)})`];
    const info = overRange(series(scope, 'kube_pod_info', named, `${keys.node}!=""`), step);
    return look(
      groupBy(
        [keys.node],
        `${info} and ${on} ${overRange(reason(named), step)} == 1 unless ${on} ${reason(named)} offset ${step} == 1`,
      ),
    );
  });
  const nodeOf = await counterNodes(counted, range, question);
  const nameOf = (counter: Series): string => nodeOf(counter) ?? counter.labels.instance ?? '';
  const starts = await collectStarts(counted, scope, lastInStep, look);
  const changes = [
    ...newlyListed.flatMap(({ labels, timesMs }) =>
      timesMs.map((atMs) => ({ node: labels[keys.node] ?? '', atMs })),
    ),
    ...counted.flatMap((one) => changesOf(one, starts).map((atMs) => ({ node: nameOf(one), atMs }))),
  ].filter(({ atMs, node }) => atMs > sinceMs && (wantedNodes?.has(node) ?? true));
  const limit = pLimit(periodsAtOnce);
  const periods = await Promise.all(
    periodsAround(changes, timeMs).map((period) =>
      limit(() => collectPeriod(period, { ...question, client: joiningSameQueries(client) })),
    ),
  );
  const podNames = valuesOf(
    periods.flatMap(({ pods }) => pods.lastSeen),
    keys.pod,
  );
  // A metric that has no series now is collected if the period has some.
  const seen = [listed.length > 0 && reasonMetric, counted.length > 0 && counterMetric];
  const unchecked = facts.unchecked.flatMap(({ cluster, metrics = [] }) =>
    withoutSeries(
      'evictions',
      metrics.filter((one) => !seen.includes(one)),
    ).map((one) => ({ ...one, cluster })),
  );
  const scrapedStarts = withScrapes(starts, periods, 'starts');
  return {
    keys,
    sinceMs,
    periods,
    counters: withScrapes(counted, periods, 'counters').map((one) => ({
      ...withRestarts(one, scrapedStarts),
      labels: { ...one.labels, [keys.node]: nameOf(one) },
    })),
    owners: await collectOwners({ ...question, podNames, range }),
    unchecked: counted.every(nodeOf) ? unchecked : [...unchecked, counterWithoutNode],
  };
}

async function askNodesOfPods(question: Question, range: string): Promise<ReadonlySet<string>> {
  const { node } = question.scope.labels.ksm;
  const query = groupBy([node], overRange(series(question.scope, 'kube_pod_info'), range));
  return new Set(valuesOf(await askSamples('evictions', query, question), node));
}

/** A shorter search reads every sample of the pods' reasons. */
const minSampledMs = 6 * hourMs;
const reasonStepMs = 15 * minuteMs;

/** The ended hours in which all kubelets' evictions were counted. */
async function askCountedHours({
  client,
  scope,
  signal,
  sinceMs,
  timeMs,
}: EvictionQuestion): Promise<ReadonlySet<number>> {
  if (timeMs - sinceMs < minSampledMs) return new Set();
  const steps = { startMs: hourAt(sinceMs) * hourMs, endMs: timeMs - (timeMs % hourMs), stepMs: hourMs };
  const { rows } = await client.range({ id: 'evictions', query: allCountedQuery(scope), ...steps, signal });
  return new Set(rows.flatMap(({ timesMs }) => timesMs.map((atMs) => Math.round(atMs / hourMs))));
}

/**
 * Returns the names of the pods that a kubelet ended. While all kubelets are scraped, their counters show the eviction of a pod
 * that was deleted at once, so the reasons are read only at steps. In the other hours, every sample is read.
 * @param pieces the parts of the period, which are queried one after another. A search of a few pods needs only one.
 */
async function askEndedPods(
  question: Question,
  pieces: readonly Piece[],
  countedHours: ReadonlySet<number>,
): Promise<readonly Sample[]> {
  const { scope } = question;
  const { pod } = scope.labels.ksm;
  const splits = historySplits();
  /** The part of a piece from its first to its last hour without all counters. The running hour is one of those. */
  function uncountedPart({ sinceMs, timeMs }: Piece): Piece | undefined {
    if (countedHours.size === 0) return { sinceMs, timeMs };
    const hours = Array.from(
      { length: hourAt(timeMs) - hourAt(sinceMs) + 1 },
      (_, i) => hourAt(sinceMs) + i,
    ).filter((hour) => !countedHours.has(hour));
    const [first, last] = [hours[0], hours.at(-1)];
    if (first === undefined || last === undefined) return undefined;
    return {
      sinceMs: Math.max(sinceMs, (first - 1) * hourMs - reasonStepMs),
      timeMs: Math.min(timeMs, last * hourMs + reasonStepMs),
    };
  }
  // Steps cost half as much, so two pieces share a query.
  const joined: Piece[] = [];
  for (const [i, piece] of pieces.entries()) {
    const newer = i % 2 === 1 ? pieces[i - 1] : undefined;
    const both = newer && { sinceMs: piece.sinceMs, timeMs: newer.timeMs };
    if (both && countedHours.size > 0 && (uncountedPart(both)?.sinceMs ?? Infinity) > newer.sinceMs)
      joined.splice(-1, 1, both);
    else joined.push(piece);
  }
  let found: readonly Sample[] = [];
  for (const piece of joined) {
    const ask = (part: readonly string[]): Promise<readonly Sample[]> => {
      const reason = series(scope, reasonMetric, endedByKubelet, ...part);
      const ended = (range: string, offset = ''): string =>
        `${maxBy([pod], `max_over_time(${reason}[${range}]${offset})`)} == 1`;
      const whole = uncountedPart(piece);
      const isSampled = whole?.sinceMs !== piece.sinceMs || whole.timeMs !== piece.timeMs;
      const agoMs = piece.timeMs - (whole ?? piece).timeMs;
      const query = [
        isSampled && ended(`${lengthOf(piece)}:${formatDuration(reasonStepMs)}`),
        whole && ended(lengthOf(whole), agoMs > 0 ? ` offset ${formatDuration(agoMs)}` : ''),
      ]
        .filter(Boolean)
        .join(' or ');
      return askSamples('evictions', query, { ...question, ...piece });
    };
    found = found.concat(await askInParts(pod, ask, splits));
  }
  return found;
}

/** The steps at which a counter may have risen. After a restart or a gap, it may have been reset and risen to the same value. */
function changesOf(counter: Series, starts: readonly Series[]): readonly number[] {
  const { timesMs, values } = counter;
  return [
    ...timesMs.filter(
      (atMs, i) => values[i] !== values[i - 1] || atMs - (timesMs[i - 1] ?? atMs) > counterStepMs,
    ),
    ...restartsOf(counter, starts).map(({ seenMs }) => seenMs),
  ];
}

/** Finds the node of a counter by its label, or by the name or address in `instance`. Includes deleted nodes. */
async function counterNodes(
  counters: readonly Series[],
  range: string,
  question: Question,
): Promise<(counter: Series) => string | undefined> {
  const { ksm, cadvisor } = question.scope.labels;
  const labeled = ({ labels }: Series): string | undefined =>
    cadvisor.node === 'instance' ? undefined : labels[cadvisor.node];
  if (counters.every(labeled)) return labeled;
  const info = overRange(series(question.scope, 'kube_node_info'), range);
  const nodes = await askSamples(
    'evictions',
    groupBy([ksm.cluster, ksm.node, 'internal_ip'], info),
    question,
  );
  const cluster = ksm.cluster ?? '';
  const byHost = [ksm.node, 'internal_ip'].map((label) =>
    Map.groupBy(
      nodes.filter(({ labels }) => label in labels),
      ({ labels }) => labels[label] ?? '',
    ),
  );
  return (counter) => {
    const host = (counter.labels.instance ?? '').replace(/:[\w/-]+$/, '').replace(/^\[(.*)\]$/, '$1');
    const fitting = byHost
      .flatMap((known) => known.get(host) ?? [])
      .filter(({ labels }) => labels[cluster] === counter.labels[cluster]);
    const names = valuesOf(fitting, ksm.node);
    // Several nodes may have had the same address.
    return labeled(counter) ?? (names.length === 1 ? names[0] : undefined);
  };
}

/** Groups changes into at most one period per hour, padded on both sides so that pods are seen running and then gone. */
function periodsAround(
  changes: readonly { readonly node: string; readonly atMs: number }[],
  nowMs: number,
): readonly Period[] {
  const hours = Map.groupBy(
    changes.toSorted((a, b) => a.atMs - b.atMs),
    ({ atMs }) => String(Math.floor(atMs / hourMs)),
  );
  return [...hours.values()].map((some) => ({
    startMs: (some[0]?.atMs ?? nowMs) - 2 * counterStepMs,
    endMs: Math.min(nowMs, (some.at(-1)?.atMs ?? nowMs) + 2 * counterStepMs),
    nodes: [...new Set(some.map(({ node }) => node))].filter(Boolean),
  }));
}

/** Within the examined periods, replaces the coarse steps of the first search with the individual scrapes. */
function withScrapes(
  counters: readonly Series[],
  periods: readonly PeriodInputs[],
  field: 'counters' | 'starts',
): readonly Series[] {
  const scrapes = Map.groupBy(
    periods.flatMap((period) => period[field]),
    ({ labels }) => JSON.stringify(labels),
  );
  const pointsOf = ({ timesMs, values }: Series) => timesMs.map((atMs, i) => [atMs, values[i] ?? 0] as const);
  return counters.map((one) => {
    const outside = pointsOf(one).filter(
      ([atMs]) => !periods.some(({ startMs, endMs }) => startMs < atMs && atMs <= endMs),
    );
    const inside = (scrapes.get(JSON.stringify(one.labels)) ?? []).flatMap(pointsOf);
    const points = [...new Map([...outside, ...inside])].toSorted(([a], [b]) => a - b);
    return {
      labels: one.labels,
      timesMs: points.map(([atMs]) => atMs),
      values: points.map(([, value]) => value),
    };
  });
}
