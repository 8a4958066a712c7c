/** The containers and requests that pods had earlier. Few change, so changes are found first, and only those are read by the hour. */
import { formatDuration } from '../foundation/time.ts';
import type { Labels, Sample } from '../prometheus/client.ts';
import { groupBy, labelMatcher, maxBy, oneOf, overRange, quoteRegex, sumBy } from '../prometheus/promql.ts';
import { askByName, askInParts, askSamples, type Question } from './ask-in-parts.ts';
import { hourMs } from './hours.ts';
import { valuesOf } from './owner-inputs.ts';
import { hoursOfSeries } from './revision-inputs.ts';
import { labelNames, narrow, type QueryScope, series } from './scope.ts';
import { ofContainer, ofPod } from './source.ts';
import { containerSeries, type UsageSource, usageKeys } from './usage-sources.ts';

const isMemory = 'resource="memory"';

/** The series that describe a pod, by the value of the label `spec_part`. */
const specParts = {
  container: ['kube_pod_container_info', ''],
  request: ['kube_pod_container_resource_requests', isMemory],
  init: ['kube_pod_init_container_info', ''],
  init_request: ['kube_pod_init_container_resource_requests', isMemory],
  overhead: ['kube_pod_overhead_memory_bytes', ''],
} as const;

export type SpecPart = keyof typeof specParts;

const containerParts: readonly SpecPart[] = ['container', 'request', 'init', 'init_request'];

function partsQuery(scope: QueryScope, parts: readonly SpecPart[], range?: string): string {
  const by = labelNames(scope.labels.ksm, [...ofContainer, 'restart_policy']);
  return parts
    .map((part) => {
      const [metric, matcher] = specParts[part];
      // The value of an info series may be NaN.
      const aggregate = metric.endsWith('_info') ? groupBy : maxBy;
      const values = aggregate(by, overRange(series(scope, metric, matcher), range));
      return `label_replace(${values}, "spec_part", "${part}", "", "")`;
    })
    .join(' or ');
}

/** A number for each pod that changes with its requests and its number of containers. */
function fingerprintQuery(scope: QueryScope, range?: string): string {
  return sumBy(labelNames(scope.labels.ksm, ofPod), partsQuery(scope, containerParts, range));
}

export interface SpecChanges {
  /** The fingerprints of the pods that were deleted. */
  readonly deleted: readonly Sample[];
  /** The pods that were resized in place. */
  readonly resized: readonly Sample[];
}

/**
 * @param range ends at the time of the question.
 * @param names only these pods; undefined = all.
 * @throws PrometheusError
 */
export async function askSpecChanges(
  question: Question,
  range: string,
  names?: readonly string[],
): Promise<SpecChanges> {
  const keys = question.scope.labels.ksm;
  const ask = (id: string, query: (scope: QueryScope) => string): Promise<readonly Sample[]> => {
    const askPart = (matchers: readonly string[]): Promise<readonly Sample[]> =>
      askSamples(id, query(narrow(question.scope, matchers)), question);
    return names === undefined
      ? askInParts(keys.pod, askPart)
      : askFewAtOnce(names, (some) => askPart([oneOf(keys.pod, some)]));
  };
  const changes = (scope: QueryScope, part: SpecPart): string => {
    const [metric, matcher] = specParts[part];
    return `changes(${series(scope, metric, matcher)}[${range}]) > 0`;
  };
  const [deleted, resized] = await Promise.all([
    ask('deleted_specs', (scope) => `${fingerprintQuery(scope, range)} unless ${fingerprintQuery(scope)}`),
    ask('resized_pods', (scope) =>
      groupBy(labelNames(keys, ofPod), `${changes(scope, 'request')} or ${changes(scope, 'init_request')}`),
    ),
  ]);
  return { deleted, resized };
}

/** The fingerprints of existing pods. @throws PrometheusError */
export function askFingerprints(question: Question, names: readonly string[]): Promise<readonly Sample[]> {
  return askByName(names, (some) =>
    askSamples('spec_fingerprints', fingerprintQuery(ofPods(question.scope, some)), question),
  );
}

const allParts: readonly SpecPart[] = [...containerParts, 'overhead'];

/** A query repeats the names for each of its selectors, and VictoriaMetrics allows 16 KiB. */
const namesAtOnce = 30;

/** One chunk after another, so that few answers are in memory at once. @throws PrometheusError */
export async function askFewAtOnce<Row>(
  names: readonly string[],
  ask: (names: readonly string[]) => Promise<readonly Row[]>,
): Promise<Row[]> {
  const rows: Row[] = [];
  for (let from = 0; from < names.length; from += namesAtOnce) {
    rows.push(...(await askByName(names.slice(from, from + namesAtOnce), ask)));
  }
  return rows;
}

/**
 * The parts of existing pods, as rows of one hour.
 * @param range includes deleted pods.
 * @throws PrometheusError
 */
export async function askSpecs(
  question: Question,
  names: readonly string[],
  range?: string,
): Promise<HourlyRow[]> {
  const samples = await askFewAtOnce(names, (some) =>
    askSamples('specs', partsQuery(ofPods(question.scope, some), allParts, range), question),
  );
  return samples.map(({ labels, value }) => ({ labels, hours: [value] }));
}

/**
 * The names of the pods in a range that these owners may have created, directly or through a controller named after them.
 * @throws PrometheusError
 */
export async function askPodNames(
  question: Question,
  owners: readonly string[],
  range: string,
): Promise<string[]> {
  const { scope } = question;
  const { pod } = scope.labels.ksm;
  const samples = await askByName(owners, (some) => {
    const creators = labelMatcher('created_by_name', '=~', `(${some.map(quoteRegex).join('|')})(-.+)?`);
    const query = groupBy([pod], overRange(series(scope, 'kube_pod_info', creators), range));
    return askSamples('pods_of_owners', query, question);
  });
  return valuesOf(samples, pod);
}

/** The hours from `firstHour` to the running one. */
export interface HoursQuestion extends Question {
  readonly firstHour: number;
}

export interface HourlyRow {
  readonly labels: Labels;
  /** The highest value of each hour, oldest first; NaN = no data. */
  readonly hours: readonly number[];
}

/** The parts of a few pods. @throws PrometheusError */
export function askSpecHours(question: HoursQuestion, names: readonly string[]): Promise<HourlyRow[]> {
  const scope = ofPods(question.scope, names);
  return askEachHour('spec_hours', question, (range) => partsQuery(scope, allParts, range));
}

/** The peaks of pods. @throws PrometheusError */
export function askPodHours(
  question: HoursQuestion,
  names: readonly string[],
  usage: UsageSource,
): Promise<HourlyRow[]> {
  const scope = ofPods(question.scope, names, 'cadvisor');
  return askEachHour('revision_peaks', question, (range) => usage.peakQuery(scope, range));
}

/** The peaks of their containers. @throws PrometheusError */
export function askHoursOfContainers(
  question: HoursQuestion,
  names: readonly string[],
): Promise<HourlyRow[]> {
  const scope = ofPods(question.scope, names, 'cadvisor');
  const by = [...usageKeys(scope), scope.labels.cadvisor.container];
  return askEachHour('container_hours', question, (range) =>
    maxBy(by, overRange(containerSeries(scope), range)),
  );
}

function ofPods(
  scope: QueryScope,
  names: readonly string[],
  exporter: 'ksm' | 'cadvisor' = 'ksm',
): QueryScope {
  return narrow(scope, [oneOf(scope.labels[exporter].pod, names)]);
}

/** The running hour has a query of its own, because samples after the time of the question must not count. */
async function askEachHour(
  id: string,
  question: HoursQuestion,
  queryOf: (range: string) => string,
): Promise<HourlyRow[]> {
  const { client, timeMs, firstHour: first } = question;
  const last = Math.floor(timeMs / hourMs);
  const [complete, running] = await Promise.all([
    client.range({ id, query: queryOf('1h'), startMs: first * hourMs, endMs: last * hourMs, stepMs: hourMs }),
    timeMs % hourMs === 0 ? [] : askSamples(id, queryOf(formatDuration(timeMs % hourMs)), question),
  ]);
  const range = { first, last: last + 1 };
  const textOf = (labels: Labels): string => JSON.stringify(Object.entries(labels).sort());
  const rows = new Map(
    complete.rows.map((row) => [
      textOf(row.labels),
      { labels: row.labels, hours: hoursOfSeries(row, range) },
    ]),
  );
  for (const { labels, value } of running) {
    const hours =
      rows.get(textOf(labels))?.hours ?? hoursOfSeries({ labels, timesMs: [], values: [] }, range);
    rows.set(textOf(labels), { labels, hours: hours.with(-1, value) });
  }
  return [...rows.values()];
}
