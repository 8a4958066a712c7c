import { objectScheduling, type SchedulingFacts } from '../cluster/scheduling.ts';
import { schedulingWithCpu } from '../cluster/scheduling-series.ts';
import { collectCpu } from '../inputs/scheduling-inputs.ts';
import { keptScheduling } from '../ranking/kept-scheduling.ts';
import { withPrometheus } from './prometheus.ts';
import type { Loaded, Source, SourceContext } from './source.ts';

/** What the source knows about where pods may start. @throws PrometheusError */
export async function readScheduling(
  source: Source,
  { snapshot, kubernetes }: Loaded,
  { withProgress }: SourceContext,
): Promise<SchedulingFacts> {
  if (kubernetes !== undefined) return objectScheduling(kubernetes);
  if (source.kind !== 'prometheus') return keptScheduling(snapshot.nodes);
  return withPrometheus(source.config, withProgress, async (backend) =>
    schedulingWithCpu(await collectCpu({ ...backend, timeMs: snapshot.evaluatedAtMs })),
  );
}
