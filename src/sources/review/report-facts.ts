import { extraProblems } from '../../cluster/extra-problems.ts';
import type { ClusterCapacity } from '../../cluster/pool-figures.ts';
import { describeError } from '../../foundation/errors.ts';
import { finishInTurns } from '../../foundation/steps.ts';
import type { EvictionHistory } from '../../history/evictions.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { awaitedExtras } from '../../inputs/refresh/extras.ts';
import { capacityInSteps } from '../../placement/capacity.ts';
import { isCanceled, PrometheusError } from '../../prometheus/failures.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { findEndHistory } from '../history/series-ends.ts';
import { readTraits } from '../pools/node-traits.ts';
import { nodeEvictions } from '../pools/pool-evictions.ts';
import { createWeekReader } from '../pools/pool-week.ts';
import { extentOf } from '../pools/slices.ts';

export interface ReportFacts {
  readonly evictions: EvictionHistory | undefined;
  readonly capacity: readonly ClusterCapacity[];
  /** What a failed query leaves unknown. */
  readonly failures: readonly string[];
}

/** @param snapshot with CPU and the plan, as the service has it, so that both count the same spare nodes. */
export async function readReportFacts(snapshot: Snapshot, backend: Backend): Promise<ReportFacts> {
  const { problems, evaluatedAtMs: nowMs, windowSeconds } = snapshot;
  const failures = problems.filter(({ subject }) => subject === 'cpu').map(({ message }) => message);
  const evictions = await findEndHistory(backend, { sinceMs: nowMs - 1000 * windowSeconds, nowMs }).catch(
    (error: unknown) => {
      if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
      failures.push(`The query for evictions failed: ${describeError(error)}`);
      return undefined;
    },
  );
  if (snapshot.capacity !== undefined) return { evictions, capacity: snapshot.capacity, failures };
  const extras = awaitedExtras();
  const { traits } =
    (await extras.run('pool_names', { ...backend, timeMs: nowMs }, (own) => readTraits(own))) ?? {};
  const week =
    traits &&
    (await extras.run('pool_week', backend, (own) => createWeekReader()(extentOf(snapshot), traits, own)));
  failures.push(...extraProblems(extras.states()).map(({ message }) => message));
  const { poolLabel } = backend.scope;
  if (poolLabel !== undefined && traits && ![...traits.values()].some(({ label }) => label))
    failures.push(
      `No node has the label ${poolLabel}: add nodes=[${poolLabel}] to --metric-labels-allowlist of kube-state-metrics.`,
    );
  const capacity = await finishInTurns(
    capacityInSteps(snapshot, { traits, week, evictions: evictions && nodeEvictions(evictions) }),
  );
  return { evictions, capacity, failures };
}
