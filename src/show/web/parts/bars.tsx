import type { ComparatorGroup } from '../../../base/kubelet/place.ts';
import { groupNames } from '../../../explain/advice/words/wording.ts';
import type { NodeRow } from '../../answers/nodes/nodes.ts';
import { type Amount, Bytes, bytesText, Unknown } from './amount.tsx';

interface MemoryPart {
  readonly tone: ComparatorGroup | 'system' | 'free';
  readonly label: string;
  readonly bytes: number;
}

type NodeMemory = Pick<
  NodeRow,
  'capacityBytes' | 'availableBytes' | 'headroomBytes' | 'groupUsageBytes' | 'complete'
>;

/** What uses the memory of these nodes, without those whose memory is unknown. Pods evicted first are next to free memory. */
export function memoryParts(nodes: readonly NodeMemory[]): readonly MemoryPart[] {
  const known = nodes.filter((node) => node.capacityBytes !== null && node.availableBytes !== null);
  const sum = (bytesOf: (node: NodeMemory) => Amount) =>
    known.reduce((total, node) => total + (bytesOf(node) ?? 0), 0);
  const groups = (['protected', 'within_request', 'exceeds_request', 'no_stats'] as const).map((group) => ({
    tone: group,
    label: `pods ${groupNames[group]}`,
    bytes: sum(({ groupUsageBytes }) => groupUsageBytes[group]),
  }));
  const availableBytes = sum((node) => node.availableBytes);
  const podBytes = groups.reduce((total, { bytes }) => total + bytes, 0);
  const parts: readonly MemoryPart[] = [
    {
      tone: 'system',
      // If pods are missing from the data, their usage is included here.
      label: known.every(({ complete }) => complete) ? 'system services' : 'in use',
      // The values are measured at slightly different times, so the difference may be negative.
      bytes: Math.max(0, sum((node) => node.capacityBytes) - availableBytes - podBytes),
    },
    ...groups,
    { tone: 'free', label: 'available', bytes: availableBytes },
  ];
  return parts.filter(({ bytes }) => bytes > 0);
}

export function MemoryBar({ node }: { readonly node: NodeMemory }) {
  const parts = memoryParts([node]);
  if (parts.length === 0) return <Unknown />;
  const totalBytes = parts.reduce((sum, { bytes }) => sum + bytes, 0);
  const percent = (bytes: number) => `${(100 * Math.min(totalBytes, Math.max(0, bytes))) / totalBytes}%`;
  const words = parts.map(({ label, bytes }) => `${label} ${bytesText(bytes)}`).join(', ');
  return (
    <div class="memory" role="img" aria-label={words} title={words}>
      {parts.map(({ tone, bytes }) => (
        <span key={tone} class={`tone-${tone}`} style={{ width: percent(bytes) }} />
      ))}
      {node.headroomBytes !== null && node.headroomBytes !== node.availableBytes && (
        <i style={{ right: percent((node.availableBytes ?? 0) - node.headroomBytes) }} />
      )}
    </div>
  );
}

export function MemoryLegend({
  parts,
  hasLine = false,
}: {
  /** Whether the bars have a line at the eviction threshold. */
  readonly hasLine?: boolean;
  readonly parts: readonly (Omit<MemoryPart, 'bytes'> & { readonly bytes: Amount })[];
}) {
  return (
    <ul class="legend">
      {parts.map(({ tone, label, bytes }) => (
        <li key={tone}>
          <span class={`dot tone-${tone}`} aria-hidden="true" />
          {label}{' '}
          <strong>
            <Bytes value={bytes} />
          </strong>
        </li>
      ))}
      {hasLine && parts.length > 0 && (
        <li>
          <i aria-hidden="true" /> evictions begin
        </li>
      )}
    </ul>
  );
}

/** Usage compared with the request; the part over the request has another color. */
export function UsageBar({
  usageBytes,
  requestBytes,
}: {
  readonly usageBytes: Amount;
  readonly requestBytes: Amount;
}) {
  const usage = usageBytes ?? 0;
  const request = requestBytes ?? usage;
  const percent = (bytes: number) => `${(100 * bytes) / Math.max(1, usage, request)}%`;
  const words = `${usageBytes == null ? 'unknown usage' : `uses ${bytesText(usage)}`} of ${requestBytes == null ? 'an unknown request' : `${bytesText(request)} requested`}`;
  return (
    <div class="usage" role="img" aria-label={words} title={words}>
      {requestBytes != null && (
        <span class="usage__request tone-within_request" style={{ width: percent(request) }} />
      )}
      <span class="tone-within_request" style={{ width: percent(Math.min(usage, request)) }} />
      {usage > request && (
        <span
          class="tone-exceeds_request"
          style={{ left: percent(request), width: percent(usage - request) }}
        />
      )}
    </div>
  );
}
