/** `evictrank NAME` for a pod that has no node, and so is in no snapshot. */

import { readableBytes } from '../../../base/foundation/byte-text.ts';
import { PrometheusError } from '../../../base/prometheus/failures.ts';
import { ifValid } from '../../../explain/advice/remedies/commands.ts';
import { inItsCluster } from '../../../explain/commands/spelling.ts';
import { asPodName } from '../../../rank/cluster/names/workload-name.ts';
import type { WaitingPod } from '../../../rank/cluster/workloads/workload-facts.ts';
import type { Snapshot } from '../../../rank/ranking/snapshot.ts';
import { ifPrometheusIsFound } from '../../../sources/incidents/records.ts';
import { readPendingPods } from '../../../sources/pods/pending-pods.ts';
import type { PrometheusSource } from '../../../sources/source.ts';
import type { CommandContext } from '../options/command-context.ts';
import { type LoadedSource, sourceContext } from '../reading/load-source.ts';
import { withBackend } from '../reading/prometheus-source.ts';
import { withClusterHead } from '../terminal/cluster-head.ts';
import { print } from '../terminal/output.ts';
import { screenText, stepLines, verdictLines } from '../terminal/screen.ts';
import type { Layout } from '../terminal/terminal.ts';

interface PendingName {
  readonly name: string;
  readonly namespace: string | undefined;
  /** True if it names a workload, whose first Pending pod then stands for all. */
  readonly isOwner: boolean;
}

/** Prints what each Pending pod of this name requests. Returns false if Prometheus knows none. */
export async function explainPending(
  wanted: PendingName,
  reading: LoadedSource,
  context: CommandContext,
): Promise<boolean> {
  const { snapshot } = reading.loaded;
  const pods = await findPendingPods(wanted, reading, context);
  for (const pod of wanted.isOwner ? pods.slice(0, 1) : pods) {
    const formats = withClusterHead(pod.cluster, { table: (layout) => pendingText(pod, snapshot, layout) });
    print(context.terminal, 'table', formats);
  }
  return pods.length > 0;
}

/** Returns none if there is no Prometheus that answers. */
export async function findPendingPods(
  { name, namespace, isOwner }: PendingName,
  { source, loaded: { snapshot } }: LoadedSource,
  context: CommandContext,
): Promise<readonly WaitingPod[]> {
  const read = (prometheus: PrometheusSource): Promise<readonly WaitingPod[]> =>
    withBackend(prometheus, context, (backend) =>
      readPendingPods(asPodName(name, namespace), isOwner, { ...backend, timeMs: snapshot.evaluatedAtMs }),
    ).catch((error: unknown) => {
      // The failure is not reported here, because the search for ended pods reports it.
      if (error instanceof PrometheusError) return [];
      throw error;
    });
  if (source.kind === 'prometheus') return read(source);
  return source.kind === 'live'
    ? ((await ifPrometheusIsFound(source, sourceContext(context), read)) ?? [])
    : [];
}

function pendingText(
  { cluster, namespace, name, requestBytes }: WaitingPod,
  snapshot: Snapshot,
  layout: Layout,
): string {
  const largestBytes = snapshot.nodes
    .filter(({ node }) => node.cluster === cluster)
    .reduce((most, { node }) => Math.max(most, node.allocatableBytes ?? Infinity), 0);
  const request = requestBytes ? `requests ${readableBytes(requestBytes)}` : 'has no known memory request';
  const obstacle =
    largestBytes > 0 && requestBytes > largestBytes
      ? `the largest node has ${readableBytes(largestBytes)}`
      : 'waits for a node';
  const steps = ifValid([namespace, name], {
    command: inItsCluster({ words: ['describe', 'pod', '-n', namespace, name], cluster }, snapshot),
    effect: "shows the scheduler's reason among its events",
  });
  return screenText(
    verdictLines('PENDING', `: ${namespace}/${name} ${request}, and ${obstacle}.`, 'yellow', layout),
    steps.flatMap((step) => stepLines('do', step, layout)),
  );
}
