import { importantPriority } from '../../advice/node-state.ts';
import type { PodList } from '../../answers/pods.ts';
import { apiPath } from '../address.ts';
import { useResource } from '../service.tsx';
import { bytesText, priorityText, wholeText } from './amount.tsx';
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
  const query = { cluster, sort: 'distance', limit: '1', min_priority: String(minPriority) };
  const [pod] = useResource<PodList>(apiPath(['pods'], query)).data?.pods ?? [];
  const bytes = pod?.distanceBytes ?? pod?.distanceAtMostBytes ?? null;
  if (pod === undefined || bytes === null) return null;
  return (
    <Card title="Important pod closest to eviction" tone={bytes === 0 ? 'evicting' : undefined}>
      <p>
        <PodLink {...pod} />{' '}
        {bytes === 0 ? (
          <>
            can be evicted now: <NodeLink {...pod} /> is out of memory.
          </>
        ) : (
          <>
            is evicted if pods on <NodeLink {...pod} /> use another <strong>{bytesText(bytes)}</strong>.
          </>
        )}{' '}
        <span class="minor">
          Its priority is {priorityText(pod)}; {wholeText(minPriority)} and higher count as important.
        </span>
      </p>
    </Card>
  );
}
