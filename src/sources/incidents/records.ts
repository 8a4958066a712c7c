/**
 * A running cluster has two records of how pods ended. Its Prometheus goes back further, and shows the state of the node before
 * an eviction. Pods and events have the kubelet's own message, and show ends that were never scraped.
 */

import { describeError } from '../../base/foundation/errors.ts';
import { count, sentences } from '../../base/foundation/words.ts';
import { KubernetesApiError } from '../../base/kubernetes/api.ts';
import type { EndingScope } from '../../base/kubernetes/live-endings.ts';
import type { PodEnd } from '../../explain/incidents/pod-end.ts';
import { asPodName } from '../../rank/cluster/names/workload-name.ts';
import { DiscoveryError } from '../discovery/discover.ts';
import type { NamePrefix } from '../ledger/selection.ts';
import {
  type PrometheusSource,
  type SourceContext,
  SourceError,
  type SourceWithoutHistory,
} from '../source.ts';
import { type HistoryContext, type ObjectEnds, readObjectEnds } from './object-ends.ts';

export interface NarrowedSearch {
  /** Prometheus is searched only for these pods, which takes one query instead of one for every 12 hours. */
  readonly only?: NamePrefix | undefined;
}

export interface EndSearch extends EndingScope, NarrowedSearch {
  readonly sinceMs: number;
  readonly nowMs: number;
}

export interface ReportedEnds extends Pick<ObjectEnds, 'kills'> {
  /** These include ends from before the period, because a scrape in the period may show the same end. */
  readonly ends: readonly PodEnd[];
  /** What could not be read, or was left out. */
  readonly gaps: readonly string[];
}

interface OwnObjects extends ReportedEnds, Pick<ObjectEnds, 'active' | 'limit'> {
  /** The wanted ends of the period. */
  readonly found: readonly PodEnd[];
}

/** Reads pods and events when they are the source that the user chose. @throws SourceError, KubernetesApiError */
export async function readOwnObjects(
  source: SourceWithoutHistory,
  search: EndSearch,
  isWanted: (end: PodEnd) => boolean,
  context: HistoryContext,
): Promise<OwnObjects> {
  const { namespace, name } = search;
  const scope = { namespace, name: name && asPodName(name, namespace).name };
  const { failures, ...record } = await readObjectEnds(source, context, scope);
  if (source.kind === 'files' && failures.length > 0) context.markFailed();
  const wanted = record.ends.filter(isWanted);
  const found = wanted.filter(inPeriod(search));
  const older = wanted.length - found.length;
  const gaps = sentences(
    ...failures,
    older > 0 && `${count(older, 'more pod')} ended before the period of --since`,
  );
  return { ...record, found, gaps };
}

/**
 * Reads the pods and events of the cluster that the Prometheus Service is in. For a Prometheus URL it reads nothing, because a
 * URL may belong to any cluster.
 */
export async function readObjectsBehind(
  { service, config, kubectlFlags: flags = [] }: PrometheusSource,
  { namespace }: EndSearch,
  context: SourceContext,
): Promise<ReportedEnds> {
  if (service === undefined) return { ends: [], kills: [], gaps: [] };
  const live = { kind: 'live', config, flags } as const;
  const { ends, kills, failures } = await readObjectEnds(live, context, { namespace }).catch(
    (error: unknown) => {
      if (!(error instanceof SourceError || error instanceof KubernetesApiError)) throw error;
      return { ends: [], kills: [], failures: [describeError(error)] };
    },
  );
  const gaps = failures.map((one) => `Evictions that Prometheus has not scraped may be missing: ${one}`);
  // Kubernetes objects show the present, so a question about a past time leaves out later ends.
  const untilMs = context.presentMs === undefined ? Infinity : context.clock();
  const isPast = ({ afterMs = 0 }: PodEnd): boolean => afterMs <= untilMs;
  return { ends: ends.filter(isPast), kills: kills.filter(isPast), gaps };
}

/** An end without a time may be in any period. A scraped end always counts, because only this period was searched. */
export function inPeriod({ sinceMs }: EndSearch): (end: PodEnd) => boolean {
  return ({ isScraped, beforeMs = sinceMs }) => isScraped ?? beforeMs >= sinceMs;
}

/** Undefined if the running cluster has no usable Prometheus. The answer from pods and events states its own limits. */
export async function ifPrometheusIsFound<Result>(
  source: SourceWithoutHistory,
  context: SourceContext,
  ask: (prometheus: PrometheusSource) => Promise<Result>,
): Promise<Result | undefined> {
  if (source.kind !== 'live' || source.prometheus === undefined) return undefined;
  try {
    return await ask(source.prometheus);
  } catch (error) {
    if (error instanceof DiscoveryError) error.rejections.forEach(context.note);
    else if (!(error instanceof KubernetesApiError)) throw error;
    return undefined;
  }
}
