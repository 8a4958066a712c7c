/**
 * Asks what pods request on each node at each moment. Prometheus needs long to join their series at many moments, and most
 * pods never change. So those are read once, with the moments at which they ran, and only the others are joined.
 */

import { finishInBackground } from '../../base/foundation/background.ts';
import { formatDuration, hourMs } from '../../base/foundation/time.ts';
import type { Series } from '../../base/prometheus/client.ts';
import { isTimeout, isTooLarge } from '../../base/prometheus/failures.ts';
import { oneOf } from '../../base/prometheus/promql.ts';
import { clusterOf, joinKey } from '../../rank/cluster/names/keys.ts';
import { amountOf } from '../../rank/cluster/nodes/scheduling.ts';
import { instantsOf } from '../../rank/inputs/ledger/running-instants.ts';
import {
  containerRequests,
  holdingPodsQuery,
  listingsQuery,
  requestPartsQuery,
  schedulerRequests,
} from '../../rank/inputs/pools/pool-queries.ts';
import {
  askByName,
  askHistoryInParts,
  askSamples,
  fewNamesBytes,
} from '../../rank/inputs/queries/ask-in-parts.ts';
import { askHours } from '../../rank/inputs/queries/hours.ts';
import { type Exporter, narrow, type QueryScope } from '../../rank/inputs/queries/scope.ts';
import type { NodeSeries } from '../../rank/ledger/node-week.ts';
import { momentColumns } from '../../rank/ledger/pool-week.ts';
import { steadyRequests, sumOnNodes } from './steady-requests.ts';
import { askSteps, endsOf, type StepsQuestion } from './steps.ts';

/** For fewer moments, the join is cheaper. */
const minSteps = 36;
/** These two bound the memory. If a period has more pods or rows, such as with many CI runners, Prometheus joins them all. */
const maxPods = 4_000;
const maxRows = 6 * maxPods;
/** It also joins them all if more pods than this have changed. */
const maxChangedPods = 200;

/** @throws PrometheusError */
export async function askRequests(question: StepsQuestion): Promise<readonly NodeSeries[]> {
  const { scope, stepMs } = question;
  const askJoined = (
    exporter: Exporter,
    query: (onNodes: QueryScope) => string,
  ): Promise<readonly Series[]> =>
    askHistoryInParts(scope.labels[exporter].node, (matchers) =>
      askSteps(query(narrow(scope, matchers)), question),
    );
  const toColumns = (exporter: Exporter, rows: readonly Series[]): NodeSeries[] =>
    rows.map(({ labels, labels: { resource = 'memory' }, timesMs, values }) => ({
      key: joinKey(clusterOf({ labels }, scope.labels[exporter]), labels[scope.labels[exporter].node]),
      column: momentColumns.requests + resource,
      stepMs,
      timesMs,
      values: values.map((value) => amountOf(resource, value)),
    }));
  const [ofContainers, ofScheduler] = await Promise.all([
    askEachPodOnce(question)
      .catch((error: unknown) => {
        if (!isTooLarge(error) && !isTimeout(error)) throw error;
      })
      .then((sums) => sums ?? askJoined('ksm', (onNodes) => containerRequests(scope, onNodes))),
    askJoined('scheduler', schedulerRequests),
  ]);
  return [...toColumns('ksm', ofContainers), ...toColumns('scheduler', ofScheduler)];
}

/** Resolves to what `containerRequests` would answer, or to undefined if that has to be asked. @throws PrometheusError */
async function askEachPodOnce(question: StepsQuestion): Promise<readonly Series[] | undefined> {
  const { scope, stepMs } = question;
  const keys = scope.labels.ksm;
  const { startMs, endMs } = endsOf(question);
  if (endMs - startMs < (minSteps - 1) * stepMs) return undefined;
  // Only Prometheus 2 includes the start of a range, so it lies between two moments.
  const steps = `${formatDuration(endMs - startMs + stepMs / 2)}:${formatDuration(stepMs)}`;
  const atEnd = { ...question, timeMs: endMs };
  const listings = await askSamples('pool_week', `topk(${maxPods}, ${listingsQuery(scope, steps)})`, atEnd);
  if (listings.length === 0 || listings.length >= maxPods) return undefined;
  const hours = { ...question.hours, last: Math.ceil(endMs / hourMs) };
  const [parts, holding] = await Promise.all([
    askSamples('pool_week', `topk(${maxRows}, ${requestPartsQuery(scope, steps)})`, atEnd),
    askHours(
      {
        id: 'pool_week',
        exporter: 'ksm',
        text: (some, range) => instantsOf(holdingPodsQuery(some), range, stepMs),
      },
      { ...question, hours },
    ),
  ]);
  // Any answer may be wrongly empty, and the others must not pass for the whole sum then.
  const hasAllHours = new Set(holding.flatMap((pod) => pod.hours)).size > hours.last - hours.first;
  if (!hasAllHours || parts.length === 0 || parts.length >= maxRows) return undefined;
  const { steady, changed } = await finishInBackground(steadyRequests({ listings, parts, holding }, keys));
  if (changed.length > maxChangedPods) return undefined;
  let hasAllChanged = true;
  async function askChanged(names: readonly string[]): Promise<readonly Series[]> {
    const rows = await askSteps(containerRequests(scope, scope, [oneOf(keys.pod, names)]), question);
    hasAllChanged &&= rows.length > 0;
    return rows;
  }
  const joined = await askByName(changed, askChanged, fewNamesBytes);
  return hasAllChanged
    ? finishInBackground(sumOnNodes(steady, joined, { startMs, endMs, stepMs }, keys))
    : undefined;
}
