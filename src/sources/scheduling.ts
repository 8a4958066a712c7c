import { objectScheduling, type SchedulingFacts } from '../cluster/scheduling.ts';
import { schedulingWithCpu } from '../cluster/scheduling-series.ts';
import { collectCpu } from '../inputs/scheduling-inputs.ts';
import { keptScheduling } from '../ranking/kept-scheduling.ts';
import { withPrometheus } from './backend.ts';
import type { Loaded, Source, SourceContext } from './source.ts';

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
