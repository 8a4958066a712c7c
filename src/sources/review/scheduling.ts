import { schedulingWithCpu } from '../../rank/cluster/join/scheduling-series.ts';
import { objectScheduling, type SchedulingFacts } from '../../rank/cluster/nodes/scheduling.ts';
import { collectCpu } from '../../rank/inputs/catalogue/scheduling-inputs.ts';
import { createNodeWeek } from '../../rank/ledger/node-week.ts';
import { keptScheduling } from '../../rank/ranking/kept-scheduling.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { withPrometheus } from '../backend.ts';
import { readPastNodes } from '../nodes/lives.ts';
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
  const question = {
    timeMs: snapshot.evaluatedAtMs,
    windowMs: source.config.windowMs,
    week: createNodeWeek(),
  };
  const pastNodesOf = await withPrometheus(source, context, (backend) =>
    readPastNodes({ ...backend, ...question }, snapshot.nodes.length),
  );
  const nodes = snapshot.nodes.map((ranked) => ({
    ...ranked,
    node: { ...ranked.node, pastNodes: pastNodesOf(ranked.node) },
  }));
  return { ...snapshot, nodes };
}
