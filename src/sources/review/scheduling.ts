import { pastNodesLookup } from '../../cluster/node-supply.ts';
import { objectScheduling, type SchedulingFacts } from '../../cluster/scheduling.ts';
import { schedulingWithCpu } from '../../cluster/scheduling-series.ts';
import { collectCpu } from '../../inputs/catalogue/scheduling-inputs.ts';
import { hourAt } from '../../inputs/queries/hours.ts';
import { keptScheduling } from '../../ranking/kept-scheduling.ts';
import type { Snapshot } from '../../ranking/snapshot.ts';
import { withPrometheus } from '../backend.ts';
import { readNodeLives } from '../ledger/read-nodes.ts';
import type { Loaded, Source, SourceContext } from '../source.ts';

/** What the source knows about where pods may start. @throws PrometheusError */
export async function readScheduling(
  source: Source,
  { snapshot, kubernetes }: Loaded,
  context: SourceContext,
): Promise<SchedulingFacts> {
  if (kubernetes !== undefined) return objectScheduling(kubernetes);
  if (source.kind !== 'prometheus') return keptScheduling(snapshot.nodes);
  return withPrometheus(source, context, async (backend) =>
    schedulingWithCpu(await collectCpu({ ...backend, timeMs: snapshot.evaluatedAtMs })),
  );
}

/** Adds the nodes of the window to a snapshot that was read without its history. @throws PrometheusError */
export async function withPastNodes(
  snapshot: Snapshot,
  source: Source,
  context: SourceContext,
): Promise<Snapshot> {
  if (source.kind !== 'prometheus') return snapshot;
  const { evaluatedAtMs: timeMs } = snapshot;
  const hours = { first: hourAt(timeMs - source.config.windowMs), last: hourAt(timeMs) };
  const lives = await withPrometheus(source, context, (backend) =>
    readNodeLives({ ...backend, timeMs, hours }),
  );
  const pastNodesOf = pastNodesLookup(lives.values());
  const nodes = snapshot.nodes.map((ranked) => ({
    ...ranked,
    node: { ...ranked.node, pastNodes: pastNodesOf(ranked.node.cluster) },
  }));
  return { ...snapshot, nodes };
}
