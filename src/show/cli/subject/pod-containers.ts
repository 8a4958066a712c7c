import { boundsOfPod } from '../../../rank/cluster/pods/namespace-bounds.ts';
import type { FoundPod } from '../../../rank/ranking/ranked-node.ts';
import { readObjectBounds } from '../../../sources/namespaces/namespace-bounds.ts';
import {
  askForPodDetail,
  detailFromObjects,
  type PodDetailOutcome,
  withContainerPeaks,
} from '../../../sources/pods/pod-detail.ts';
import type { Loaded, Source } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { sourceContext } from '../reading/load-source.ts';
import { withBackend } from '../reading/prometheus-source.ts';

/** Reads the containers of a pod from Kubernetes or Prometheus. A snapshot file doesn't have them. */
export async function detailOf(
  { ranked }: FoundPod,
  { source, loaded, context }: { source: Source; loaded: Loaded; context: CommandContext },
): Promise<PodDetailOutcome> {
  if (source.kind === 'prometheus') {
    const { evaluatedAtMs: timeMs, windowSeconds } = loaded.snapshot;
    const window = { timeMs, windowMs: windowSeconds * 1000 };
    return withBackend(source, context, (backend) =>
      source.present === undefined
        ? askForPodDetail(ranked.pod, { ...backend, ...window })
        : withContainerPeaks(detailFromObjects(ranked.pod, loaded), ranked.pod, { ...backend, ...window }),
    );
  }
  const detail = detailFromObjects(ranked.pod, loaded);
  if ('unavailable' in detail || ranked.now.group !== 'exceeds_request') return detail;
  const boundsOf = await readObjectBounds(
    [ranked.pod.namespace],
    { ...loaded, source },
    sourceContext(context),
  );
  return { ...detail, bounds: boundsOfPod(boundsOf(ranked.pod), ranked.pod) };
}
