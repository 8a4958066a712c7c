import { explainNodeHour } from '../explain/advice/causes/node-memory.ts';
import { collectNodeHour } from '../rank/inputs/incidents/node-hour.ts';
import { inCluster } from '../rank/inputs/queries/scope.ts';
import type { RankedNode } from '../rank/ranking/ranked-node.ts';
import type { Snapshot } from '../rank/ranking/snapshot.ts';
import { withPrometheus } from './backend.ts';
import { readPodSpecs } from './pod-specs.ts';
import { readPrometheus } from './prometheus.ts';
import type { PrometheusSource, SourceContext } from './source.ts';

export interface NodeHistory {
  /** With peaks and days, if they are known. */
  readonly ranked: RankedNode;
  /** What grew in the last hour. */
  readonly cause?: string | undefined;
}

/** Reads the window and the last hour of one node, not of the cluster. @throws PrometheusError, UnusableInputsError */
export async function readNodeHistory(
  ranked: RankedNode,
  { evaluatedAtMs: atMs, isPast }: Snapshot,
  source: PrometheusSource,
  context: SourceContext,
): Promise<NodeHistory> {
  const { node } = ranked;
  const podSpecs = await readPodSpecs(source, context);
  return withPrometheus(source, context, async (backend) => {
    const scope = inCluster(backend.scope, node.cluster);
    const question = { atMs, node: node.name, podSpecs, needsWindow: true, needsNodeDays: true };
    const [{ snapshot }, hour] = await Promise.all([
      readPrometheus(source, { ...backend, scope }, question),
      collectNodeHour(node, { ...backend, timeMs: atMs }),
    ]);
    return {
      ranked: snapshot.nodes.find((one) => one.node.name === node.name) ?? ranked,
      cause: explainNodeHour(hour, ranked, { isPast }).cause,
    };
  });
}
