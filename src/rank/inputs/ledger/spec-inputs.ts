/** The specs of the pods in each hour of the ledger: containers, requests and limits. */

import { formatDuration, type HourRange, hourAt, hourMs, minuteMs } from '../../../base/foundation/time.ts';
import type { Sample } from '../../../base/prometheus/client.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import {
  groupBy,
  labelMatcher,
  maxBy,
  minBy,
  oneOf,
  overRange,
  quoteRegex,
  withLabel,
} from '../../../base/prometheus/promql.ts';
import {
  askByName,
  askDownsampled,
  askInParts,
  askSamples,
  chunksOf,
  fewNamesBytes,
  maxObjectsByName,
  type Question,
} from '../queries/ask-in-parts.ts';
import { askHours, type HourlyQuery, type HourlySeries, type HoursQuestion } from '../queries/hours.ts';
import { type LabelKeys, labelNames, narrow, type QueryScope, series } from '../queries/scope.ts';
import { ofContainer, ofPod } from '../queries/source.ts';
import { valuesOf } from '../workloads/owner-inputs.ts';
import { withWorkloadLabels } from '../workloads/role-inputs.ts';

const isMemory = 'resource="memory"';

/** The series that describe a pod next to `kube_pod_info`, by the value of the label `spec_part`. The rarest come last. */
const specParts = {
  container: ['kube_pod_container_info', ''],
  request: ['kube_pod_container_resource_requests', isMemory],
  limit: ['kube_pod_container_resource_limits', isMemory],
  init_container: ['kube_pod_init_container_info', ''],
  init_request: ['kube_pod_init_container_resource_requests', isMemory],
  init_limit: ['kube_pod_init_container_resource_limits', isMemory],
  overhead: ['kube_pod_overhead_memory_bytes', ''],
} as const;

export type SpecPart = keyof typeof specParts | 'pod';

const resizableParts = ['request', 'limit', 'init_request', 'init_limit'] as const;

function partLabels(scope: QueryScope): (string | undefined)[] {
  return labelNames(scope.labels.ksm, [...ofContainer, 'image', 'restart_policy']);
}

function partQuery(scope: QueryScope, part: keyof typeof specParts, range?: string): string {
  const [metric, matcher] = specParts[part];
  // The value of an info series may be NaN.
  const aggregate = metric.endsWith('_info') ? groupBy : maxBy;
  return aggregate(partLabels(scope), overRange(series(scope, metric, matcher), range));
}

/** One series for each pod on a node. */
export function listedPodsQuery(scope: QueryScope, range?: string, ...matchers: readonly string[]): string {
  const keys = scope.labels.ksm;
  return groupBy(
    labelNames(keys, [...ofPod, 'node', 'created_by_kind', 'created_by_name']),
    overRange(series(scope, 'kube_pod_info', `${keys.node}!=""`, ...matchers), range),
  );
}

function podQuery(scope: QueryScope, range?: string): string {
  return withWorkloadLabels(scope, listedPodsQuery(scope, range), range);
}

function partQueries(scope: QueryScope, range?: string): string[] {
  const parts = Object.keys(specParts) as (keyof typeof specParts)[];
  return parts.map((part) => withLabel('spec_part', part, partQuery(scope, part, range)));
}

/** Each `or` copies the series of both sides at every step, so the rare parts are joined first. */
const anyOf = (queries: readonly string[]): string =>
  queries.reduceRight((rarer, part) => `${part} or (${rarer})`);

/** One series for each pod, and for each of its parts. */
export function specQuery(scope: QueryScope, range?: string): string {
  return anyOf([withLabel('spec_part', 'pod', podQuery(scope, range)), ...partQueries(scope, range)]);
}

const lowestPrefix = 'lowest_';
/** Maps each resizable part to the part with its lowest value, and back, such as `limit` and `lowest_limit`. */
const counterparts = new Map<string, string>(
  resizableParts.flatMap((part) => [
    [part, lowestPrefix + part],
    [lowestPrefix + part, part],
  ]),
);

/**
 * Returns two queries about a period: one for the parts of all containers, and one for the lowest values of the resizable parts.
 * As a single query, they take too long.
 */
function periodQueries(scope: QueryScope, range: string): string[] {
  const lowest = resizableParts.map((part) => {
    const selector = series(scope, specParts[part][0], isMemory);
    return withLabel(
      'spec_part',
      lowestPrefix + part,
      minBy(partLabels(scope), `min_over_time(${selector}[${range}])`),
    );
  });
  return [anyOf(partQueries(scope, range)), anyOf(lowest)];
}

/** Resolves to the hours in which each pod was on a node. @throws PrometheusError */
export type PodLister = (question: HoursQuestion) => Promise<readonly HourlySeries[]>;

export const askListedPods: PodLister = (question) => askEachHour(podQuery, question);

/** What a caller knows of the same pods and hours. Without their peaks, every sample is read. */
export interface SpecShortcuts {
  readonly podPeaks?: Promise<readonly HourlySeries[]>;
  readonly listPods?: PodLister | undefined;
}

/** For fewer hours than this, a single query for the whole specs is cheaper than reading pods and containers separately. */
const minPeriodHours = 4;

/**
 * The pods of each hour with their containers. An hour has the highest of its requests and limits, because its peak may be
 * from either side of a resize. Most pods never change, so their containers are read once for all the hours.
 * @throws PrometheusError
 */
export async function askSpecs(
  question: HoursQuestion,
  shortcuts: SpecShortcuts = {},
): Promise<readonly HourlySeries[]> {
  const { first, last } = question.hours;
  const ended = { first, last: Math.min(last, hourAt(question.timeMs) - 1) };
  if (ended.last - first + 1 < minPeriodHours) return askEachHour(specQuery, question);
  const answers = await Promise.all([
    askEndedSpecs({ ...question, hours: ended }, shortcuts),
    ended.last < last ? askEachHour(specQuery, { ...question, hours: { first: last, last } }) : [],
  ]);
  return answers.flat();
}

/** @throws PrometheusError */
export function askEachHour(text: HourlyQuery['text'], question: HoursQuestion): Promise<HourlySeries[]> {
  return askHours({ id: 'pod_specs', exporter: 'ksm', allowsDownsampled: true, text }, question);
}

const fullName = ({ labels }: HourlySeries, { cluster = '', namespace, pod }: LabelKeys): string =>
  `${labels[cluster]}/${labels[namespace]}/${labels[pod]}`;

async function askEndedSpecs(
  question: HoursQuestion,
  { podPeaks, listPods = askListedPods }: SpecShortcuts,
): Promise<readonly HourlySeries[]> {
  const { scope } = question;
  const keys = scope.labels.ksm;
  // The label is added here, because Prometheus would add it again at each step.
  const pods = (await listPods(question)).map((pod): typeof pod => ({
    ...pod,
    labels: { ...pod.labels, spec_part: 'pod' },
  }));
  if (pods.length === 0) return [];
  // Without a uid, the containers of a name may be those of several pods.
  const hasUids = pods.some(({ labels }) => labels[keys.uid]);
  // The caller reports a failure of the peaks, and reads these hours again.
  const [parts, peaks] = await Promise.all([
    hasUids ? askPeriod(question, pods, podPeaks !== undefined) : [],
    podPeaks?.catch(() => []),
  ]);
  const peaksByPod = Map.groupBy(peaks ?? [], (one) => fullName(one, scope.labels.cadvisor));
  const { steady, changing } = spreadOverHours(pods, parts, keys, (pod, own) =>
    suggestsResize(pod, own, peaksByPod.get(fullName(pod, keys)) ?? [], question.hours),
  );
  if (steady.length === 0 || changing.length > maxObjectsByName) return askEachHour(specQuery, question);
  const askSome = (names: readonly string[]): Promise<HourlySeries[]> =>
    askEachHour(specQuery, { ...question, scope: narrow(scope, [oneOf(keys.pod, names)]) });
  return steady.concat(await askByName(changing, askSome, fewNamesBytes));
}

/** The specs of lasting pods are read at this interval. A resize between two steps is found by the pod's peaks. */
const specStepMs = 15 * minuteMs;
/** A pod that is listed in more hours than this has lived for a whole hour, and so through several steps. */
const briefHours = 2;
/** If the brief pods need more queries than this, all samples of all pods are read. */
const maxBriefQueries = 4;

/** A few prefixes select many names: `report-29412345-x7k2p` has `report-`. None starts with another, so no pod is read twice. */
function prefixesOf(names: readonly string[]): string[] {
  const prefixes: string[] = [];
  for (const prefix of names.map((name) => name.replace(/(?:-\d+)?-[^-]*$/, '-')).sort())
    if (prefixes.length === 0 || !prefix.startsWith(prefixes.at(-1) as string)) prefixes.push(prefix);
  return prefixes;
}

const startingWith = (label: string, prefixes: readonly string[]): string =>
  labelMatcher(label, '=~', `(${prefixes.map(quoteRegex).join('|')}).*`);

/** Narrows a scope to the namespaces and name prefixes of some pods, as far as those fit into a query. */
export function narrowToPods(scope: QueryScope, pods: readonly HourlySeries[]): QueryScope {
  const { namespace, pod } = scope.labels.ksm;
  const matchers = [
    oneOf(namespace, valuesOf(pods, namespace)),
    startingWith(pod, prefixesOf(valuesOf(pods, pod))),
  ];
  return matchers.reduce((narrowed, matcher) => {
    const narrower = narrow(narrowed, [matcher]);
    return (narrower.matchers?.length ?? 0) <= fewNamesBytes ? narrower : narrowed;
  }, scope);
}

const podHours = (pods: readonly HourlySeries[]): number =>
  pods.reduce((sum, { hours }) => sum + hours.length, 0);

/**
 * Reads the parts of all containers once for the whole period: at steps, and every sample of the pods that those may miss.
 * Returns no rows if the period is too long for the backend.
 * @throws PrometheusError
 */
async function askPeriod(
  question: HoursQuestion,
  pods: readonly HourlySeries[],
  maySample: boolean,
): Promise<readonly Sample[]> {
  const { scope, hours } = question;
  const { pod } = scope.labels.ksm;
  const lengthMs = (hours.last - hours.first + 1) * hourMs;
  const everySample = formatDuration(lengthMs);
  // The step at the start of the period has the amounts of its first minutes.
  const atSteps = `${formatDuration(lengthMs + minuteMs)}:${formatDuration(specStepMs)}`;
  const ask = async (queries: readonly string[]): Promise<Sample[]> => {
    const atEnd = { ...question, timeMs: hours.last * hourMs };
    return (await Promise.all(queries.map((query) => askDownsampled('pod_specs', query, atEnd)))).flat();
  };
  const briefQuery = (prefixes: readonly string[]): string =>
    anyOf(periodQueries(narrow(scope, [startingWith(pod, prefixes)]), everySample));
  const nameOf = ({ labels }: HourlySeries): string => labels[pod] ?? '';
  const brief = pods.filter((one) => one.hours.length <= briefHours);
  // The scope may name pods too, and each selector repeats both.
  const spareBytes = fewNamesBytes - (scope.matchers?.length ?? 0);
  const prefixes = prefixesOf(brief.map(nameOf));
  const chunks = chunksOf(prefixes, spareBytes);
  const isWorthSampling = (): boolean =>
    podHours(pods.filter((one) => prefixes.some((prefix) => nameOf(one).startsWith(prefix)))) <
    podHours(pods) / 2;
  try {
    if (!maySample || chunks.length > maxBriefQueries || spareBytes < fewNamesBytes / 4 || !isWorthSampling())
      return await ask(periodQueries(scope, everySample));
    const [sampled, whole] = await Promise.all([
      ask([anyOf(periodQueries(scope, atSteps))]),
      ask(chunks.map(briefQuery)),
    ]);
    const wholeNames = new Set(whole.map(({ labels }) => labels[pod]));
    return sampled.filter(({ labels }) => !wholeNames.has(labels[pod])).concat(whole);
  } catch (error) {
    if (error instanceof PrometheusError && ['too_large', 'timeout'].includes(error.kind)) return [];
    throw error;
  }
}

/** A pod's first or last peaks stand out if they are this much higher than its others. */
const standOutRatio = 1.1;

/**
 * Whether the peaks suggest that a pod had higher amounts than the steps show: it exceeded its limit, or it exceeded its request
 * at its start or end, which no step may have seen.
 */
function suggestsResize(
  { hours: listed }: HourlySeries,
  parts: readonly Sample[],
  peaks: readonly HourlySeries[],
  period: HourRange,
): boolean {
  const [first = 0, last = 0] = [listed[0], listed.at(-1)];
  let [atEdges, between] = [0, 0];
  for (const { hours, values } of peaks) {
    for (const [i, hour] of hours.entries()) {
      if (hour < first || hour > last) continue;
      // A start can reach into the next hour.
      if (hour <= first + 1 || (hour === last && last < period.last))
        atEdges = Math.max(atEdges, values[i] ?? 0);
      else between = Math.max(between, values[i] ?? 0);
    }
  }
  const sumOf = (amount: 'request' | 'limit'): number =>
    parts.reduce(
      (sum, { labels, value }) =>
        labels.spec_part === amount || labels.spec_part === `init_${amount}` ? sum + value : sum,
      0,
    ) || Infinity;
  const request = sumOf('request');
  if (Math.max(atEdges, between) > sumOf('limit')) return true;
  return atEdges > request && (between <= request || atEdges > standOutRatio * between);
}

interface SpreadSpecs {
  /** What `specQuery` would return for the pods that didn't change. */
  readonly steady: readonly HourlySeries[];
  /** The names of the pods that changed. Pods without any part count as changed, because an answer may be wrongly empty. */
  readonly changing: readonly string[];
}

function spreadOverHours(
  pods: readonly HourlySeries[],
  parts: readonly Sample[],
  keys: LabelKeys,
  mayBeResized: (pod: HourlySeries, parts: readonly Sample[]) => boolean,
): SpreadSpecs {
  const byUid = Map.groupBy(parts, ({ labels }) => labels[keys.uid] ?? '');
  const changing = new Set((byUid.get('') ?? []).map(({ labels }) => labels[keys.pod] ?? ''));
  const steady: HourlySeries[] = [];
  for (const pod of pods) {
    const {
      hours,
      labels: { [keys.uid]: uid, [keys.pod]: name = '' },
    } = pod;
    const podSeries = uid === undefined ? undefined : byUid.get(uid);
    if (podSeries === undefined || !isSteady(podSeries, keys) || mayBeResized(pod, podSeries))
      changing.add(name);
    steady.push(pod);
    for (const { labels, value } of podSeries ?? []) {
      if (!labels.spec_part?.startsWith(lowestPrefix))
        steady.push({ labels, hours, values: hours.map(() => value) });
    }
  }
  return {
    steady: steady.filter(({ labels }) => !changing.has(labels[keys.pod] ?? '')),
    changing: [...changing],
  };
}

/** Whether each part of a pod has one series, and each amount is equal to its lowest value. */
function isSteady(parts: readonly Sample[], { container }: LabelKeys): boolean {
  return parts.every(({ labels, value }) => {
    const part = labels.spec_part ?? '';
    const rowsOf = (wanted: string | undefined): Sample[] =>
      parts.filter((one) => one.labels.spec_part === wanted && one.labels[container] === labels[container]);
    const other = counterparts.get(part);
    return rowsOf(part).length === 1 && (other === undefined || rowsOf(other)[0]?.value === value);
  });
}

const longestScrapeMs = 120_000;

/** Requests and limits that are lower now than earlier in the running hour. @throws PrometheusError */
export function askLoweredSpecs(question: Question): Promise<readonly Sample[]> {
  const elapsedMs = question.timeMs % hourMs;
  // Early in the hour, include the previous one, because the current hour may have no sample yet.
  const range = formatDuration(elapsedMs < longestScrapeMs ? elapsedMs + hourMs : elapsedMs);
  return askInParts(question.scope.labels.ksm.pod, (matchers) => {
    const scope = narrow(question.scope, matchers);
    const parts = resizableParts.map((part) => {
      // After a failed scrape, a plain selector finds nothing, and the ledger would return to the hour's highest amount.
      const last = `last_over_time(${series(scope, specParts[part][0], isMemory)}[5m])`;
      return withLabel(
        'spec_part',
        part,
        `${maxBy(partLabels(scope), last)} < ${partQuery(scope, part, range)}`,
      );
    });
    return askSamples('pod_specs', parts.join(' or '), question);
  });
}
