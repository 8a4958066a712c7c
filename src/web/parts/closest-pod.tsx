import { causeName } from '../../advice/danger-names.ts';
import { importantPriority } from '../../advice/node-state.ts';
import type { PodList } from '../../answers/pods.ts';
import { apiPath } from '../address.ts';
import { useResource } from '../service.tsx';
import { bytesText, priorityText, wholeText } from './amount.tsx';
import { Distance, isLimit, otherDanger } from './danger.tsx';
import { Card } from './layout.tsx';
import { NodeLink, PodLink } from './names.tsx';

/** The important pod that is evicted first, in one sentence. Nothing if there is none. */
export function ClosestPod({
  cluster,
  minPriority = importantPriority,
}: {
  readonly cluster: string | null;
  readonly minPriority?: number;
}) {
  const query = { cluster, sort: 'danger', limit: '1', min_priority: String(minPriority) };
  const [pod] = useResource<PodList>(apiPath(['pods'], query)).data?.pods ?? [];
  if (pod === undefined) return null;
  const { distance } = otherDanger(pod) ?? { distance: pod.distanceBytes ?? pod.distanceAtMostBytes };
  if (distance === null) return null;
  return (
    <Card title="Important pod closest to eviction or a limit" tone={distance === 0 ? 'evicting' : undefined}>
      <p>
        <PodLink {...pod} /> <Closeness pod={pod} distance={distance} />{' '}
        <span class="minor">
          Its priority is {priorityText(pod)}; {wholeText(minPriority)} and higher count as important.
        </span>
      </p>
    </Card>
  );
}

function Closeness({ pod, distance }: { readonly pod: PodList['pods'][number]; readonly distance: number }) {
  const danger = otherDanger(pod);
  const name = causeName(danger?.cause ?? 'memory.available');
  const amount = <strong>{danger === undefined ? bytesText(distance) : <Distance danger={danger} />}</strong>;
  if (danger !== undefined && isLimit(danger))
    return distance === 0 ? (
      <>has reached its {name}.</>
    ) : (
      <>
        is {amount} below its {name}.
      </>
    );
  if (distance === 0)
    return (
      <>
        can be evicted now: <NodeLink {...pod} /> is out of {name}.
      </>
    );
  return (
    <>
      is evicted if pods on <NodeLink {...pod} /> use another {amount}
      {danger && ` of ${name}`}.
    </>
  );
}
