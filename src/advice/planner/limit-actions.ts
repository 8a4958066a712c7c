/** What to do about a container that was killed at its memory limit, or is close to it. */
import { type NamespaceBounds, noBounds } from '../../cluster/namespace-bounds.ts';
import type { Pod } from '../../cluster/pod.ts';
import { quantityOfBytes } from '../../foundation/quantity.ts';
import { hasPodLevelResources, listContainers, type PodSpec } from '../../kubelet/pod-spec.ts';
import type { FoundPod, Snapshot } from '../../ranking/snapshot.ts';
import { wasKilled } from '../../sizing/gate.ts';
import { limitToRaise } from '../../sizing/limit-to-raise.ts';
import { memoryOf } from '../../sizing/memory-amount.ts';
import { exceededBounds } from '../../sizing/namespace-gate.ts';
import { type Action, ifValid, kubectl, raiseLimit, restartWorkload, rollingKinds } from '../commands.ts';
import { summaryOfPod, workloadOfPod } from '../covering-request.ts';
import { nearestLimitDanger } from '../near-limit.ts';
import { requestText } from '../wording.ts';

/** The containers of a pod, and the quotas and limit ranges of its namespace. */
export interface KnownSpec {
  readonly spec: PodSpec;
  readonly bounds?: NamespaceBounds | undefined;
}

/** A restart for a container that grows, and a higher limit if the review recommends one. A higher limit doesn't fix a leak. */
export function limitActions(found: FoundPod, snapshot: Snapshot, known?: KnownSpec): readonly Action[] {
  const { pod } = found.ranked;
  if (snapshot.isPast || pod.isDoubted) return [];
  const danger = nearestLimitDanger(found);
  const summary = summaryOfPod(found.ranked, snapshot);
  const isLeaking = summary?.leak !== undefined;
  const restart = isLeaking
    ? 'restarts its pods before the kernel kills them. It leaks, so take a heap dump first: a higher limit only delays the kill'
    : 'if it leaks: restarts its pods before the kernel kills them. Take a heap dump first';
  const needsLimit = danger !== undefined || (summary !== undefined && wasKilled(summary));
  return [
    ...(needsLimit && !isLeaking ? higherLimit(found, snapshot, known) : []),
    ...(danger?.secondsLeft === undefined ? [] : restartWorkload(pod, restart, snapshot)),
  ];
}

function higherLimit({ ranked }: FoundPod, snapshot: Snapshot, known?: KnownSpec): readonly Action[] {
  const { summary, replicas } = workloadOfPod(ranked, snapshot);
  const bytes = summary?.recommendedRequestBytes;
  const limitBytes = summary && limitToRaise(summary);
  if (bytes === undefined || limitBytes === undefined) return [];
  const { cluster, namespace, workload } = ranked.pod;
  const raised = known && withMemory(known.spec, bytes);
  // Only the review has the peaks of each container, by which it splits the amount.
  if (known === undefined || raised === undefined) return askReview(ranked.pod, bytes, snapshot);
  const exceeded = exceededBounds([
    {
      cluster,
      namespace,
      subject: `${workload.kind}/${workload.name}`,
      bounds: known.bounds ?? noBounds,
      requestsBytes: replicas.map(({ pod }) => pod.requestBytes ?? bytes),
      newRequestBytes: bytes,
      specs: { before: known.spec, after: raised.spec },
    },
  ]);
  const effect = `raises its limit from ${requestText(limitBytes)} to the recommended ${requestText(bytes)}, and its request too; restarts its pods`;
  return raiseLimit(ranked.pod, { container: raised.container, bytes, effect, exceeded }, snapshot);
}

interface RaisedSpec {
  readonly container: string;
  readonly spec: PodSpec;
}

/** Undefined unless the pod is one container, so that the pod's amount is that of the container. */
function withMemory(spec: PodSpec, bytes: number): RaisedSpec | undefined {
  const [only] = spec.containers;
  const isAlone =
    listContainers(spec).length === 1 && !hasPodLevelResources(spec) && !memoryOf(spec.overhead);
  if (only === undefined || !isAlone) return undefined;
  const memory = quantityOfBytes(bytes);
  const raised = { ...only, requests: { ...only.requests, memory }, limits: { ...only.limits, memory } };
  return { container: only.name, spec: { ...spec, containers: [raised] } };
}

function askReview({ namespace, workload }: Pod, bytes: number, snapshot: Snapshot): readonly Action[] {
  if (!rollingKinds.has(workload.kind)) return [];
  const object = `${workload.kind.toLowerCase()}/${workload.name}`;
  return ifValid([namespace, workload.name], {
    command: kubectl(['evictrank', 'review', '-n', namespace, object, '--patch', '--raise-limits'], snapshot),
    effect: `prints the request and limit of each container, for the recommended ${requestText(bytes)} per pod`,
  });
}
