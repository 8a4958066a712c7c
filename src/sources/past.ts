import { NotFoundError, UsageError } from '../base/foundation/errors.ts';
import { type Clock, dayMs, formatMoment, hourMs } from '../base/foundation/time.ts';
import { canceledBy } from '../base/prometheus/cancellation.ts';
import type { PrometheusClient } from '../base/prometheus/client.ts';
import { groupBy, labelMatcher } from '../base/prometheus/promql.ts';
import { rangeUntil } from '../base/prometheus/range-until.ts';
import { clustersOf, joinKey } from '../rank/cluster/names/keys.ts';
import { problem } from '../rank/cluster/problems/problem.ts';
import { askSamples, type Backend } from '../rank/inputs/queries/ask-in-parts.ts';
import { inCluster, series } from '../rank/inputs/queries/scope.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import { readScrapedCluster } from './refresh.ts';
import { refreshOnce } from './refresh-once.ts';
import type { RefreshParts } from './refresh-parts.ts';
import type { ScrapedCluster } from './scraped-cluster.ts';
import { createSharedQuestions } from './shared-questions.ts';
import { UnusableInputsError } from './unusable-inputs.ts';

/** How far back to search for the oldest data. It takes a range query, because Amazon refuses instant ones over 32 days. */
const searchedMs = 60 * dayMs;

/**
 * The cluster, or one of its nodes, at a past time.
 * @throws NotFoundError with the time of the oldest data, UnusableInputsError if there are none, PrometheusError
 */
export async function pastSnapshot(parts: RefreshParts, atMs: number, nowMs: number): Promise<Snapshot> {
  const scraped = parts.scraped ?? (await readPastCluster(parts, atMs, nowMs));
  const snapshot = await refreshOnce({ ...parts, scraped }, atMs);
  const factsOfToday = problem('facts_of_today', {
    subject: parts.node ?? 'time',
    message:
      'PriorityClass values and eviction thresholds are the current ones, because Prometheus does not store them',
    remedy: 'check whether they have changed since',
  });
  return { ...snapshot, isPast: true, problems: [...snapshot.problems, factsOfToday] };
}

/** The nodes and pods of a past time, without their history. @throws the same errors as `pastSnapshot` */
export async function readPastCluster(
  parts: RefreshParts,
  atMs: number,
  nowMs: number,
): Promise<ScrapedCluster> {
  const { node, scope } = parts;
  try {
    return await readScrapedCluster({ ...parts, isPast: true }, atMs);
  } catch (error) {
    if (!(error instanceof UnusableInputsError)) throw error;
    const matchers = node === undefined ? [] : [labelMatcher(scope.labels.ksm.node, '=', node)];
    const times = `timestamp(${series(scope, 'kube_node_info', ...matchers)})`;
    const steps = { startMs: nowMs - searchedMs, endMs: nowMs, stepMs: hourMs };
    const [hourly, recent] = await Promise.all([
      rangeUntil(parts.client, { id: 'oldest_data', query: `min(${times})`, ...steps }),
      askSamples('oldest_data', `min(min_over_time(${times}[1h:1m]))`, { ...parts, timeMs: nowMs }),
    ]);
    const oldest = Math.min(hourly[0]?.values[0] ?? Infinity, recent[0]?.value ?? Infinity);
    if (oldest === Infinity) throw error;
    const whose = node === undefined ? '' : ` of node ${node}`;
    throw new NotFoundError(
      `Prometheus has no data${whose} at ${formatMoment(atMs)}; the oldest data is from ${formatMoment(oldest * 1000)}`,
    );
  }
}

/** A node, or a pod on it. */
export type Whereabouts = { readonly node: string; readonly cluster?: string | undefined } | PodName;
type PodName = Readonly<Record<'namespace' | 'pod', string> & { cluster?: string | undefined }>;

/**
 * Queries the past, a few questions at a time, and caches the answers, because the page polls. A question is dropped
 * when the signals of all its callers are aborted. Both methods throw BusyError if the queue is full.
 */
export interface PastReader {
  ask<Answer>(
    key: string,
    question: (parts: RefreshParts) => Promise<Answer>,
    caller?: AbortSignal,
  ): Promise<Answer>;
  /** @throws NotFoundError, PrometheusError */
  nodeAt(where: Whereabouts, atMs: number, caller?: AbortSignal): Promise<Snapshot>;
}

const limits = { atOnce: 2, mostOpen: 16, mostKept: 50, keptSeconds: () => 300 };

/** @param partsWith must send all queries, also those of the window, through the client that it gets. */
export function createPastReader(
  client: PrometheusClient,
  partsWith: (client: PrometheusClient) => RefreshParts,
  clock: Clock,
): PastReader {
  const askShared = createSharedQuestions<unknown>(limits);
  const ask: PastReader['ask'] = (key, question, caller) =>
    askShared(key, (signal) => question(partsWith(canceledBy(signal, client))), caller) as ReturnType<
      typeof question
    >;

  return {
    ask,
    async nodeAt(where, atMs, caller) {
      const keyOf = (...names: string[]): string => joinKey(where.cluster, ...names, String(atMs));
      const node =
        'node' in where
          ? where.node
          : await ask(
              keyOf('pod', where.namespace, where.pod),
              (parts) => nodeOfPod(parts, where, atMs),
              caller,
            );
      const readNode = async (parts: RefreshParts): Promise<Snapshot> => {
        const scope = inCluster(parts.scope, where.cluster);
        try {
          return await pastSnapshot({ ...parts, scope, node }, atMs, clock());
        } catch (error) {
          if (!(error instanceof UnusableInputsError)) throw error;
          throw new NotFoundError(`Prometheus has no data of node ${node}`);
        }
      };
      return ask(keyOf('node', node), readNode, caller);
    },
  };
}

/** @throws NotFoundError, PrometheusError */
async function nodeOfPod(parts: Backend, { namespace, pod, cluster }: PodName, timeMs: number) {
  const keys = parts.scope.labels.ksm;
  const matchers = [
    labelMatcher(keys.namespace, '=', namespace),
    labelMatcher(keys.pod, '=', pod),
    `${keys.node}!=""`,
  ];
  const query = groupBy(
    [keys.cluster, keys.node],
    series(inCluster(parts.scope, cluster), 'kube_pod_info', ...matchers),
  );
  const found = await askSamples('pod_node', query, { ...parts, timeMs });
  const clusters = [...clustersOf({ samples: found, keys })];
  if (clusters.length > 1) {
    throw new UsageError(`${namespace}/${pod} was in several clusters: ${clusters.join(', ')}. Choose one`);
  }
  const node = found[0]?.labels[keys.node];
  if (node !== undefined) return node;
  const anyPod = `group(${series(inCluster(parts.scope, cluster), 'kube_pod_info')})`;
  if ((await askSamples('pod_node', anyPod, { ...parts, timeMs })).length === 0)
    throw new NotFoundError(`Prometheus has no data of pods at ${formatMoment(timeMs)}`);
  throw new NotFoundError(`there was no pod ${namespace}/${pod} on any node at ${formatMoment(timeMs)}`);
}
