import { allowListRemedy } from '../../cluster/allow-list.ts';
import { extraProblems } from '../../cluster/extra-problems.ts';
import type { ClusterCapacity } from '../../cluster/pool-figures.ts';
import { describeError } from '../../foundation/errors.ts';
import type { EvictionHistory } from '../../history/evictions.ts';
import type { Backend } from '../../inputs/queries/ask-in-parts.ts';
import { isCanceled, PrometheusError } from '../../prometheus/failures.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { cpu } from '../extras/cpu.ts';
import { applyExtrasOnce } from '../extras/snapshot-extra.ts';
import { findEndHistory } from '../history/series-ends.ts';
import { nodeEvictions } from '../pools/pool-evictions.ts';
import { type KnownEvictions, poolNames, pools, poolWeek } from '../pools/pool-extras.ts';

export interface ReportFacts {
  readonly evictions: EvictionHistory | undefined;
  readonly capacity: readonly ClusterCapacity[];
  /** What a failed query leaves unknown. */
  readonly failures: readonly string[];
}

/** @param snapshot with the plan, as the service has it, so that both count the same spare nodes. */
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
  const facts = { snapshot, evictions: evictions && nodeEvictions(evictions) };
  const { snapshot: added, runner } = await applyExtrasOnce<KnownEvictions>(
    [cpu, poolNames, poolWeek, pools],
    backend,
    facts,
  );
  failures.push(...extraProblems(runner.states()).map(({ message }) => message));
  const traits = runner.resultOf(poolNames)?.traits;
  const { poolLabel } = backend.scope;
  if (poolLabel !== undefined && traits && ![...traits.values()].some(({ label }) => label))
    failures.push(
      `No node has the label ${poolLabel}: ${allowListRemedy(`--labels.node-pool=${poolLabel}`)}.`,
    );
  return { evictions, capacity: added.capacity ?? [], failures };
}
