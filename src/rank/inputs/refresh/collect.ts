import type { Sample, SharedNames } from '../../../base/prometheus/client.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import { labelMatcher, oneOf } from '../../../base/prometheus/promql.ts';
import {
  type AnyInputId,
  allInputs,
  boundInputIds,
  type InputId,
  inputIds,
  type PodDetailInputId,
  podDetailInputIds,
  type ReviewInputId,
  reviewInputIds,
} from '../catalogue/catalogue.ts';
import { askByName, askInParts, namesBytesFor, type Question } from '../queries/ask-in-parts.ts';
import { type LabelKeys, narrow, series } from '../queries/scope.ts';
import type { InputSource, InputSpec } from '../queries/source.ts';
import { isStored, type Stored } from '../queries/substitutes.ts';
import { valuesOf } from '../workloads/owner-inputs.ts';
import type { Evidence } from './audit-answers.ts';

/** The result of one input, with its label names. */
export interface CollectedInput<Id extends AnyInputId = InputId> {
  readonly id: Id;
  readonly outcome: 'ok' | 'empty' | 'failed';
  /** True if the input is empty only because the extra that reads it is turned off, or has no result. */
  readonly isUnread?: true;
  /** True if the samples are from an earlier refresh. Only set for owners. */
  readonly isOld?: true;
  /** The source with data; undefined if none has any. */
  readonly source: InputSource | undefined;
  readonly samples: readonly Sample[];
  /** Samples by source in order of preference, if the input combines its sources. */
  readonly samplesBySource?: readonly (readonly Sample[])[];
  readonly keys: LabelKeys;
  /** Warnings and infos of the backend. */
  readonly notices: readonly string[];
  /** How far the local clock is ahead of the backend's, according to the last response. */
  readonly clockAheadMs?: number | undefined;
  readonly error: PrometheusError | undefined;
}

/** Inputs at one evaluation time. */
export interface Collected<Id extends AnyInputId> {
  readonly evaluatedAtMs: number;
  readonly rows: Readonly<Record<Id, CollectedInput<Id>>>;
}

/** The inputs of a refresh. */
export interface CollectedInputs extends Collected<InputId> {
  /** Added by `withEvidence`. */
  readonly evidence?: Evidence;
}

export interface PodRef {
  readonly namespace: string;
  readonly name: string;
}

export interface Collection extends Question {
  /** Limits inputs about pods to these pods. */
  readonly onlyPods?: readonly PodRef[];
  /** Limits the inputs to the pods with these uids. Only for series that have a uid. */
  readonly onlyUids?: readonly string[];
  /** If true, a failed input doesn't fail the collection. */
  readonly isOptional?: boolean;
  readonly names?: SharedNames;
  /** Records which sources and metrics have series, so that the next collection doesn't check again. */
  readonly stored?: Stored;
}

/**
 * Queries inputs at one evaluation time.
 * @throws PrometheusError of the first required input that failed, and cancels the other queries.
 */
export async function collectInputs<Id extends AnyInputId>(
  ids: readonly Id[],
  collection: Collection,
): Promise<Collected<Id>> {
  const abort = new AbortController();
  const signals = [abort.signal, collection.signal].filter((signal) => signal !== undefined);
  const signal = AbortSignal.any(signals);
  try {
    const rows = await Promise.all(ids.map((id) => collectInput(id, { ...collection, signal })));
    return {
      evaluatedAtMs: collection.timeMs,
      rows: Object.fromEntries(rows.map((row) => [row.id, row])) as Record<Id, CollectedInput<Id>>,
    };
  } catch (error) {
    abort.abort();
    throw error;
  }
}

async function collectInput<Id extends AnyInputId>(id: Id, given: Collection): Promise<CollectedInput<Id>> {
  const spec = allInputs[id];
  const { client, scope, timeMs, signal, names, stored, isOptional = false } = given;
  const notices: string[] = [];
  let clockAheadMs: number | undefined;
  const keys = scope.labels[spec.sources[0].exporter];
  const row = { id, samples: [], keys, notices, error: undefined };
  const answers: { readonly source: InputSource; readonly samples: readonly Sample[] }[] = [];
  try {
    for (const source of spec.sources) {
      if (stored?.get(source) === false) continue;
      if (source.replaces && (await isStored(source.replaces, given, stored))) continue;
      if (source.needs && !(await isStored(source.needs, given, stored))) continue;
      const send: Send = async (query) => {
        const answer = await client.instant({ id, query, timeMs, signal, names });
        notices.push(...answer.notices);
        clockAheadMs = answer.clockAheadMs;
        return answer.rows;
      };
      const few = source.rare && (await askIfFew(given, source, source.rare, send));
      const samples = few ?? (await askAbout(given, spec.identity, source, send));
      if (spec.reread === 'stored' && !stored?.has(source)) stored?.set(source, samples.length > 0);
      if (samples.length === 0) continue;
      answers.push({ source, samples });
      if (spec.combinesSources !== true) break;
    }
    const [first] = answers;
    if (first === undefined) return { ...row, clockAheadMs, outcome: 'empty', source: undefined };
    return {
      ...row,
      clockAheadMs,
      outcome: 'ok',
      source: { ...first.source, metric: answers.map(({ source }) => source.metric).join(', ') },
      samples: answers.length === 1 ? first.samples : answers.flatMap(({ samples }) => samples),
      ...(spec.combinesSources && { samplesBySource: answers.map(({ samples }) => samples) }),
      keys: scope.labels[first.source.exporter],
    };
  } catch (error) {
    if (!(error instanceof PrometheusError) || signal?.aborted) throw error;
    // After one partial answer, the others can't be trusted either.
    if ((spec.onFailure === 'abort' || error.kind === 'partial') && !isOptional) throw error;
    return { ...row, outcome: 'failed', source: undefined, error };
  }
}

type Send = (query: string) => Promise<readonly Sample[]>;

/** With more candidate pods than this, one query for all pods is faster than queries by name. */
const maxSuspects = 100;

/**
 * Finds candidate pods with a cheap query, and runs the costly one only for those. Undefined if there are too many candidates.
 */
async function askIfFew(
  { scope, onlyPods }: Collection,
  { query, exporter }: InputSource,
  rare: NonNullable<InputSource['rare']>,
  send: Send,
): Promise<readonly Sample[] | undefined> {
  const { pod } = scope.labels[exporter];
  const askSuspects = (matchers: readonly string[]): Promise<readonly Sample[]> =>
    send(`topk(${maxSuspects + 1}, ${rare.suspects(narrow(scope, matchers))})`);
  const suspects = onlyPods === undefined ? await askInParts(pod, askSuspects) : [];
  if (suspects.length > maxSuspects) return undefined;
  const names = onlyPods?.map(({ name }) => name) ?? valuesOf(suspects, pod);
  const bytes = namesBytesFor((matcher) => query(narrow(scope, [matcher])));
  return askByName(names, (some) => send(rare.query(scope, some)), bytes);
}

/** Queries everything, or only some pods. */
function askAbout(
  { scope, onlyPods, onlyUids }: Collection,
  identity: InputSpec['identity'],
  source: InputSource,
  send: Send,
): Promise<readonly Sample[]> {
  const ask = (matchers: readonly string[]): Promise<readonly Sample[]> =>
    send(source.query(narrow(scope, matchers)));
  const keys = scope.labels[source.exporter];
  const bytes = namesBytesFor((matcher) => source.query(narrow(scope, [matcher])));
  if (onlyUids !== undefined) return askByName(onlyUids, (some) => ask([oneOf(keys.uid, some)]), bytes);
  const isOfPods = identity.includes('pod');
  if (onlyPods === undefined || !identity.includes('namespace')) {
    return isOfPods ? askInParts(keys.pod, ask) : ask([]);
  }
  const { label, values } = selectionOf(onlyPods, identity, keys);
  return askByName([...values], (some) => ask([oneOf(label, some)]), bytes);
}

interface LabelSelection {
  readonly label: string;
  readonly values: ReadonlySet<string>;
}

/** The label and values that restrict an input to some pods: their names, or their namespaces if it has no pod label. */
export function selectionOf(
  pods: readonly PodRef[],
  identity: InputSpec['identity'],
  keys: LabelKeys,
): LabelSelection {
  return identity.includes('pod')
    ? { label: keys.pod, values: new Set(pods.map(({ name }) => name)) }
    : { label: keys.namespace, values: new Set(pods.map(({ namespace }) => namespace)) };
}

/** Inputs whose series have the node's name. */
const idsWithNode = inputIds.filter((id) => id === 'pods' || allInputs[id].identity.includes('node'));

/**
 * The inputs of a refresh for one node. Most series of pods don't have the node's name, so they are queried by pod name.
 * @throws PrometheusError
 */
export async function collectNodeInputs(node: string, question: Question): Promise<CollectedInputs> {
  const keys = question.scope.labels.ksm;
  const named = await collectInputs(idsWithNode, {
    ...question,
    scope: narrow(question.scope, [labelMatcher(keys.node, '=', node)]),
  });
  const pods = named.rows.pods.samples;
  const clusters = keys.cluster === undefined ? [] : valuesOf(pods, keys.cluster);
  const asking = {
    ...question,
    scope: narrow(question.scope, clusters.length === 0 ? [] : [oneOf(keys.cluster ?? '', clusters)]),
  };
  const onlyPods = pods.map(({ labels }) => ({
    namespace: labels[keys.namespace] ?? '',
    name: labels[keys.pod] ?? '',
  }));
  const others = inputIds.filter((id) => !idsWithNode.includes(id));
  const rest = await collectInputs(others, { ...asking, onlyPods });
  const rows = { ...rest.rows, ...named.rows };
  // If no pod of the node has a request, pods on other nodes show whether requests are known at all.
  if (rows.pod_request.outcome !== 'empty' || pods.length === 0) return { ...rest, rows };
  return { ...rest, rows: { ...rows, ...(await collectInputs(['pod_request'], asking)).rows } };
}

export interface CollectedPodDetail extends Collected<PodDetailInputId> {
  /** Required metrics without any series in the store. Their absence doesn't mean that the pod has no such settings. */
  readonly missingMetrics: readonly string[];
}

/** The containers of one pod. The uid excludes earlier pods with the same name. @throws PrometheusError */
export async function collectPodDetail(
  question: Question & {
    readonly pod: {
      readonly cluster: string | undefined;
      readonly namespace: string;
      readonly name: string;
      readonly uid: string | undefined;
    };
  },
): Promise<CollectedPodDetail> {
  const { client, scope, timeMs, signal, pod } = question;
  const keys = scope.labels.ksm;
  const wanted = [
    [keys.cluster, pod.cluster],
    [keys.namespace, pod.namespace],
    [keys.pod, pod.name],
    [keys.uid, pod.uid],
  ].flatMap(([label, value]) =>
    label === undefined || value === undefined ? [] : [labelMatcher(label, '=', value)],
  );
  const collected = await collectInputs(podDetailInputIds, { ...question, scope: narrow(scope, wanted) });
  const missing = podDetailInputIds.map(async (id) => {
    const { outcome } = collected.rows[id];
    const { whenEmpty, sources } = allInputs[id];
    if (outcome !== 'empty' || whenEmpty !== 'problem') return [];
    const [{ metric }] = sources;
    const query = `count(${series(scope, metric)})`;
    const { rows } = await client.instant({ id: 'metric_exists', query, timeMs, signal });
    return rows.length > 0 ? [] : [metric];
  });
  return { ...collected, missingMetrics: (await Promise.all(missing)).flat() };
}

export type CollectedBounds = Readonly<Record<(typeof boundInputIds)[number], CollectedInput<AnyInputId>>>;

/** The ResourceQuotas and LimitRanges of one namespace. A failed query gives no samples. */
export async function collectBounds(
  { cluster, namespace }: { readonly cluster: string | undefined; readonly namespace: string },
  question: Question,
): Promise<CollectedBounds> {
  const keys = question.scope.labels.ksm;
  const scope = narrow(question.scope, [
    labelMatcher(keys.namespace, '=', namespace),
    ...(keys.cluster === undefined || cluster === undefined
      ? []
      : [labelMatcher(keys.cluster, '=', cluster)]),
  ]);
  return (await collectInputs(boundInputIds, { ...question, scope, isOptional: true })).rows;
}

export interface CollectedReview {
  readonly rows: Collected<ReviewInputId>['rows'];
}

/** Queries the inputs of a review. If one fails, the review continues without it. */
export async function collectReviewInputs(question: Collection): Promise<CollectedReview> {
  return collectInputs(reviewInputIds, { ...question, isOptional: true });
}
