/** Asks about pods by their names. It asks for a week of peaks at a time, because managed stores limit a query's range. */

import { compareText } from '../../../base/foundation/text.ts';
import { formatDuration } from '../../../base/foundation/time.ts';
import type { Series } from '../../../base/prometheus/client.ts';
import { forHistory } from '../../../base/prometheus/history-client.ts';
import { labelMatcher, maxBy, oneOf, overRange, quoteRegex } from '../../../base/prometheus/promql.ts';
import {
  askHistoryInParts,
  askSamples,
  chunksOf,
  namesBytesFor,
  type Question,
} from '../queries/ask-in-parts.ts';
import { type LabelKeys, narrow, type QueryScope } from '../queries/scope.ts';
import { type SlotRange, slotAt, slotMs, weeksIn } from '../queries/slots.ts';
import {
  containerSeries,
  recordedPeaks,
  summedPeaks,
  type UsageSource,
  usageKeys,
} from '../queries/usage-sources.ts';
import { endExpression } from './name-ends.ts';

/** The pods of a namespace whose names are `prefix`, followed by the pattern `end`. */
export interface NamesInNamespace {
  readonly namespace: string;
  readonly prefix: string;
  readonly end: string;
}

/** A query for the highest values in a range. */
type PeakQuery = (scope: QueryScope, range: string) => string;

export interface PeaksQuestion extends Question {
  readonly id: string;
  /** The source of whole pods, each container by itself, or a query for something else about containers. */
  readonly usage: Pick<UsageSource, 'peakQuery' | 'isPlain'> | 'containers' | PeakQuery;
  readonly slots: SlotRange;
}

/** One pod or container. */
export interface FoundPeaks {
  readonly cluster: string;
  /** It is '' for a whole pod. */
  readonly container: string;
  readonly slots: readonly number[];
  readonly bytes: readonly number[];
}

/**
 * Calls `onFound` for each pod that has one of the names. The answers are not kept, because a job has thousands of pods.
 * @throws PrometheusError
 */
export async function askNamedPeaks<Names extends NamesInNamespace>(
  wanted: readonly Names[],
  question: PeaksQuestion,
  onFound: (names: Names, peaks: FoundPeaks) => void,
): Promise<void> {
  const { cluster = '', container, namespace, pod } = question.scope.labels.cadvisor;
  const namesOf = namesLookup(wanted);
  const ask = async (matchers: readonly string[], slots: SlotRange): Promise<void> => {
    const rows = await askHistoryInParts(pod, (part) =>
      askFromAnySource({ ...question, slots, scope: narrow(question.scope, [...matchers, ...part]) }),
    );
    for (const { labels, timesMs, values } of rows) {
      const found = {
        cluster: labels[cluster] ?? '',
        container: labels[container] ?? '',
        // Some backends round times to the step.
        slots: timesMs.map((timeMs) => Math.round(timeMs / slotMs)),
        bytes: values,
      };
      for (const names of namesOf(labels[namespace], labels[pod])) onFound(names, found);
    }
  };
  const queryOf = (matcher: string): string => peakQuery(question, narrow(question.scope, [matcher]), '6h');
  for (const matchers of matchersOf(wanted, question.scope.labels.cadvisor, queryOf))
    await Promise.all(weeksIn(question.slots).map((slots) => ask(matchers, slots)));
}

/** Calls `onFound` with the value of a query to kube-state-metrics, for each current pod that has one of the names. @throws PrometheusError */
export async function askNamedPods<Names extends NamesInNamespace>(
  wanted: readonly Names[],
  question: Question & Pick<PeaksQuestion, 'id'>,
  queryOf: (...matchers: readonly string[]) => string,
  onFound: (names: Names, cluster: string, value: number) => void,
): Promise<void> {
  const { id, scope } = question;
  const { cluster = '', namespace, pod } = scope.labels.ksm;
  const namesOf = namesLookup(wanted);
  for (const matchers of matchersOf(wanted, scope.labels.ksm, queryOf))
    for (const { labels, value } of await askSamples(id, queryOf(...matchers), question))
      for (const names of namesOf(labels[namespace], labels[pod]))
        onFound(names, labels[cluster] ?? '', value);
}

function peakQuery({ usage }: PeaksQuestion, scope: QueryScope, range: string): string {
  if (typeof usage === 'function') return usage(scope, range);
  const by = usageKeys(scope);
  if (usage === 'containers')
    return maxBy([...by, scope.labels.cadvisor.container], overRange(containerSeries(scope), range));
  return `${usage.peakQuery(scope, range)} or ${maxBy(by, overRange(recordedPeaks.selector(scope), range))}`;
}

/** Today's source may have started later, or an earlier cluster may have lacked it. Every collector has the series of containers. */
async function askFromAnySource(question: PeaksQuestion): Promise<readonly Series[]> {
  const { slots, usage } = question;
  const rows = await askSlots(question);
  const last = rows.reduce(
    (least, { timesMs: [firstMs = Infinity] }) => Math.min(least, Math.round(firstMs / slotMs) - 1),
    slots.last,
  );
  if (typeof usage !== 'object' || last < slots.first) return rows;
  return rows.concat(await askSlots({ ...question, slots: { ...slots, last }, usage: summedPeaks }));
}

/** The running slot gets a query of its own, so that samples after `timeMs` don't count. */
async function askSlots(question: PeaksQuestion): Promise<readonly Series[]> {
  const { id, client, scope, slots, timeMs, usage } = question;
  const allowsDownsampled = typeof usage !== 'object' || usage.isPlain;
  const ended = Math.min(slots.last, Math.floor(timeMs / slotMs));
  const text = (rangeMs: number): string => peakQuery(question, scope, formatDuration(rangeMs));
  const [startMs, endMs] = [slots.first * slotMs, ended * slotMs];
  // If the store moves the steps, only a further one shows a pod that ran in nothing but the last hours (see store-limits.ts).
  // A range of one step needs none: the store moves that step only if its whole slot is beyond the retention.
  const hasFurther = startMs < endMs && endMs + slotMs <= timeMs;
  const steps = { startMs, endMs: hasFurther ? endMs + slotMs : endMs, stepMs: slotMs };
  const [range, running] = await Promise.all([
    startMs <= endMs && client.range({ id, query: text(slotMs), ...steps, allowsDownsampled }),
    ended < slots.last &&
      forHistory(client).instant({ id, query: text(timeMs % slotMs), timeMs, allowsDownsampled }),
  ]);
  const timesMs = [slotAt(timeMs) * slotMs];
  const latest = running
    ? running.rows.map(({ labels, value }) => ({ labels, timesMs, values: [value] }))
    : [];
  return range ? range.rows.flatMap((row) => pointsUntil(row, ended)).concat(latest) : latest;
}

function pointsUntil({ labels, timesMs, values }: Series, lastSlot: number): Series[] {
  const length = timesMs.findLastIndex((timeMs) => Math.round(timeMs / slotMs) <= lastSlot) + 1;
  return length === 0 ? [] : [{ labels, timesMs: timesMs.slice(0, length), values: values.slice(0, length) }];
}

/** The pattern of an end is long, so a query has only that of most workloads, and takes any end for the others. */
function matchersOf(
  wanted: readonly NamesInNamespace[],
  { namespace, pod }: LabelKeys,
  queryOf: (matcher: string) => string,
): string[][] {
  const [commonEnd = '.*'] = [...Map.groupBy(wanted, ({ end }) => end)]
    .sort((a, b) => b[1].length - a[1].length)
    .map(([end]) => end);
  const mostBytes = namesBytesFor(queryOf);
  const byText = Map.groupBy(wanted, (one) => `${one.namespace}/${one.prefix}`);
  return chunksOf([...byText.keys()].sort(compareText), mostBytes).map((texts) => {
    const some = texts.flatMap((text) => byText.get(text) ?? []);
    const patterns = [...Map.groupBy(some, ({ end }) => (end === commonEnd ? end : '.*'))].map(
      ([end, all]) => `(?:${[...new Set(all.map(({ prefix }) => quoteRegex(prefix)))].join('|')})${end}`,
    );
    return [
      oneOf(namespace, [...new Set(some.map((one) => one.namespace))]),
      labelMatcher(pod, '=~', patterns.join('|')),
    ];
  });
}

export function namesLookup<Names extends NamesInNamespace>(
  wanted: readonly Names[],
): (namespace: string | undefined, pod: string | undefined) => readonly Names[] {
  const byPrefix = Map.groupBy(wanted, ({ namespace, prefix }) => `${namespace}/${prefix}`);
  const lengths = [...new Set(wanted.map(({ prefix }) => prefix.length))];
  const patterns = new Map<string, RegExp>();
  return (namespace, pod = '') =>
    lengths
      .flatMap((length) =>
        length > pod.length ? [] : (byPrefix.get(`${namespace}/${pod.slice(0, length)}`) ?? []),
      )
      .filter(({ prefix, end }) =>
        patterns.getOrInsertComputed(end, () => endExpression(end)).test(pod.slice(prefix.length)),
      );
}
