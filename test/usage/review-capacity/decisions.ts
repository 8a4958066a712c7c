/** A cluster with one workload for each kind of decision. Amounts are in MiB, and times in days before now. */
import type { PodSpec } from '../../../demo/cluster/pod.ts';
import { dayMs, mi } from '../../../demo/cluster/units.ts';
import { ago, killed, releases, sized, storeOf, surge } from './month.ts';

const growing = (timeMs: number) => mi(300 + (400 * (timeMs - ago(4))) / dayMs);

/** Each workload has the name of its kind of decision. */
const pods = [
  ...releases('shop/earlier-peak', {}, [40, 1600], [20, 3400], [18, 1600]),
  ...releases('shop/rare-peak', sized(1024, 8192), [40, surge(700, 5000, 3)]),
  ...releases('shop/large-raise', { request: mi(1024), limit: undefined }, [40, 6000]),
  ...releases('shop/growth', sized(1024, 4096), [40, 300], [4, growing]),
  ...releases('shop/earlier-revisions', sized(256, 512), [40, 180], [6, 330], [4, 180]),
  ...releases('shop/limit', { ...sized(512), restarts: killed(3, 2, 1, 0.5) }, [40, 508]),
];

/** The request and the limit that the answers with a command set. */
export const patched = { 'large-raise': [6656], 'earlier-revisions': [512, 512], limit: [1024, 1024] };

/** The patches were rolled out two hours ago. */
function withPatch(pod: PodSpec): PodSpec[] {
  const name = pod.workload?.name as keyof typeof patched;
  const [request, limit] = patched[name] ?? [];
  if (request === undefined || pod.deletedMs !== undefined) return [pod];
  const containers = pod.containers.map((one) => ({
    ...one,
    request: mi(request),
    limit: limit && mi(limit),
    restarts: [],
  }));
  const owner = { kind: 'ReplicaSet', name: `${name}-5c4f9d8b76` };
  return [
    { ...pod, deletedMs: ago(1 / 12) },
    { ...pod, name: `${owner.name}-x2k9p`, owner, containers, createdMs: ago(1 / 12) },
  ];
}

/** The label `store` is `asked` before the patches, and `patched` after them. */
export function* seriesOfDecisions() {
  yield* storeOf({ labels: { store: 'asked' }, pods, hasOwners: true });
  yield* storeOf({ labels: { store: 'patched' }, pods: pods.flatMap(withPatch), hasOwners: true });
}
