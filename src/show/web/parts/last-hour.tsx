import type { NodeMemory } from '../../answers/incidents/past.ts';
import type { Scope } from '../address.ts';
import { bytesText } from './amount.tsx';
import { BarChart, quarterMark } from './bar-chart.tsx';
import { MemoryLegend } from './bars.tsx';
import { PodLink } from './names.tsx';

const maxGrownPods = 3;

/** Memory usage of a node over an hour, the level at which evictions begin, and what grew if that is notable. */
export function LastHour({
  memory: { points, nodeLimitBytes, podsLimitBytes, grew, cause },
  scope,
  signal,
  isEvictionOff = false,
}: {
  readonly memory: NodeMemory;
  readonly scope: Scope;
  /** The signal whose limit the chart shows. By default, it shows the nearer limit. */
  readonly signal?: string | null;
  /** True if the node has no memory threshold. */
  readonly isEvictionOff?: boolean;
}) {
  const last = points.findLast(({ nodeBytes }) => nodeBytes !== null);
  const left = (limitBytes: number | null, usedBytes: number | null = null) =>
    limitBytes === null || usedBytes === null ? Infinity : limitBytes - usedBytes;
  const isLimitOfPods = signal
    ? signal === 'allocatableMemory.available'
    : left(podsLimitBytes, last?.podsBytes) < left(nodeLimitBytes, last?.nodeBytes);
  const limitBytes = isLimitOfPods ? podsLimitBytes : nodeLimitBytes;
  const nodeLimitText = isEvictionOff ? 'full at' : 'evictions begin at';
  return (
    <>
      {last !== undefined && (
        <BarChart
          layers={{
            free: points.map(({ nodeBytes }) => [0, nodeBytes === null ? Infinity : 0]),
            within_request: points.map(({ podsBytes }) => [0, podsBytes ?? 0]),
            // What is used outside pods does not count against their limit.
            system: (isLimitOfPods ? [] : points).map(({ podsBytes, nodeBytes }) => [
              podsBytes ?? 0,
              podsBytes === null ? 0 : (nodeBytes ?? 0),
            ]),
          }}
          line={
            limitBytes === null
              ? undefined
              : { bytes: limitBytes, text: isLimitOfPods ? 'limit of all pods' : nodeLimitText }
          }
          marks={points.map(quarterMark)}
          words="Memory used in this hour"
        >
          <MemoryLegend
            parts={[
              { tone: 'within_request', label: 'pods', bytes: last.podsBytes },
              ...(isLimitOfPods
                ? []
                : [{ tone: 'system', label: 'system services', bytes: last.outsideBytes } as const]),
            ]}
          />
        </BarChart>
      )}
      {cause !== null && grew.length > 0 && (
        <ul aria-label="What grew most">
          {grew.slice(0, maxGrownPods).map(({ namespace, pod, usedBytes, grownBytes, since }) => (
            <li key={`${namespace}/${pod}`}>
              {namespace === null || pod === null ? (
                <strong>System services</strong>
              ) : (
                <PodLink namespace={namespace} pod={pod} {...scope} />
              )}
              : up {bytesText(grownBytes)} to {bytesText(usedBytes)} since {since.slice(11, 16)}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
