import { amountText } from '../../../explain/advice/words/signal-wording.ts';
import type { NodeDisk } from '../../answers/nodes/node-disk.ts';
import type { NodeDetail } from '../../answers/nodes/nodes.ts';
import { apiPath, type Scope } from '../address.ts';
import { useResource } from '../service.tsx';
import { BarChart, quarterMark } from './bar-chart.tsx';
import { Card } from './layout.tsx';

/** Shows how the filesystem of the node's worst signal filled up. It renders nothing if Prometheus doesn't measure it. */
export function DiskHour({ node, scope }: { readonly node: NodeDetail; readonly scope: Scope }) {
  const { signal } = node;
  const { mount, threshold } = node.signals.find((one) => one.signal === signal) ?? {};
  const { data } = useResource<NodeDisk>(
    'the last hour',
    mount && apiPath(['nodes', node.node, 'disk'], { ...scope, signal }),
  );
  if (mount === undefined || data?.points.length === 0) return null;
  const text = (amount: number): string => amountText(amount, signal);
  const [first, last] = [data?.points[0], data?.points.at(-1)];
  return (
    <Card
      title={`Available on ${mount.mountPoint} in the ${scope.at === null ? 'last hour' : 'hour before'} (UTC)`}
    >
      {data && first && last && (
        <BarChart
          layers={{ within_request: data.points.map(({ available }) => [0, available]) }}
          line={threshold ? { bytes: threshold, text: 'evictions begin below' } : undefined}
          marks={data.points.map(quarterMark)}
          words={`${signal} in this hour`}
          scaleText={text}
        >
          From {text(first.available)} at {first.at.slice(11, 16)} to {text(last.available)} at{' '}
          {last.at.slice(11, 16)}
        </BarChart>
      )}
    </Card>
  );
}
