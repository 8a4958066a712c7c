/** Extras that add their results to a snapshot. The service and the commands run them in the same way. */

import type { PodSpecs } from '../../base/kubernetes/pod-specs.ts';
import type { Witness } from '../../base/prometheus/witness.ts';
import type { FindNode } from '../../rank/cluster/join/nodes.ts';
import type { Cluster } from '../../rank/cluster/nodes/cluster.ts';
import type { Pod } from '../../rank/cluster/pods/pod.ts';
import { extraProblems } from '../../rank/cluster/problems/extra-problems.ts';
import type { Backend } from '../../rank/inputs/queries/ask-in-parts.ts';
import { createExtraRunner, type ExtraRunner } from '../../rank/inputs/refresh/extra-runner.ts';
import type { Extra, ExtraInfo } from '../../rank/inputs/refresh/extras.ts';
import type { LookedBack } from '../../rank/ledger/looked-back.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { LedgerReader } from '../ledger/reader.ts';
import type { StartPhase } from '../ledger/start.ts';

export interface ExtraContext {
  /** The snapshot already has the results of the extras that this one needs. */
  readonly snapshot: Snapshot;
  readonly runner: ExtraRunner;
  /** The runner has run these extras for this refresh already, so their results are only applied. */
  readonly haveRun?: readonly ExtraInfo[];
}

/** What a refresh knows in addition to its snapshot. */
export interface CoreFacts extends Pick<Cluster, 'initNeedBytes'> {
  readonly findNode: FindNode;
  readonly ledger: Pick<LedgerReader, 'read' | 'hasCaughtUp' | 'nodeWeek'>;
  /** What a command's cache has of the weeks before the window. Extras add to it. */
  readonly lookedBack?: LookedBack | undefined;
  readonly podSpecs?: PodSpecs | undefined;
  readonly teamLabel?: string | undefined;
  /** Only the nodes of these pods are of interest; undefined = all. */
  readonly isAbout?: ((pod: Pod) => boolean) | undefined;
  /** Only the service sets `witness` and `phase`. */
  readonly witness?: Witness | undefined;
  readonly phase?: StartPhase;
}

export interface SnapshotExtra<Result = unknown, Facts = CoreFacts, Memory = unknown>
  extends Extra<Result, Facts & ExtraContext, Memory> {
  /** True if it needs nothing from the week of pods, so that a command reads both at the same time. */
  readonly needsNoWeek?: true;
  /** The result may have been read for an earlier snapshot. Omitted if only other code reads the result. */
  apply?(snapshot: Snapshot, result: Result): Snapshot;
  /** Replaces `apply` if there is no result. */
  applyMissing?(snapshot: Snapshot): Snapshot;
}

/** Extras that don't need each other run at the same time. Their results are applied in the order of the list. */
export async function applyExtras<Facts>(
  wanted: readonly SnapshotExtra<unknown, Facts>[],
  { client, scope }: Backend,
  context: Facts & ExtraContext,
): Promise<Snapshot> {
  if (wanted.length === 0) return context.snapshot;
  let { snapshot, runner } = context;
  const question = { client, scope, timeMs: snapshot.evaluatedAtMs };
  const later = wanted.filter(({ needs }) => wanted.some((other) => needs?.includes(other)));
  const next = wanted.filter((extra) => !later.includes(extra));
  const due = next.filter((extra) => !context.haveRun?.includes(extra));
  await Promise.all(due.map((extra) => runner.run(extra, question, context)));
  for (const extra of next) {
    const result = runner.resultOf(extra);
    try {
      snapshot =
        (result === undefined ? extra.applyMissing?.(snapshot) : extra.apply?.(snapshot, result)) ?? snapshot;
    } catch (error) {
      runner.discard(extra, error);
    }
  }
  return applyExtras(later, question, { ...context, snapshot });
}

/** Runs the extras once, for a command. A failed query becomes a problem of the snapshot. */
export async function applyExtrasOnce<Facts>(
  wanted: readonly SnapshotExtra<unknown, Facts>[],
  backend: Backend,
  facts: Facts & Pick<ExtraContext, 'snapshot'> & Partial<ExtraContext>,
): Promise<ExtraContext> {
  const { runner = createExtraRunner() } = facts;
  const added = await applyExtras(wanted, backend, { ...facts, runner });
  const problems = [...added.problems, ...extraProblems(runner.states())];
  return { runner, snapshot: Object.freeze({ ...added, problems }) };
}
