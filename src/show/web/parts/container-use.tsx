import { percentText } from '../../../base/foundation/percent-text.ts';
import type { ContainerUse } from '../../answers/pods/containers.ts';
import { isDistanceUnsure, limitNote } from '../../answers/pods/limit-range.ts';
import { Bytes, Unknown } from './amount.tsx';
import { Card } from './layout.tsx';
import { type Column, Table } from './table.tsx';

type Field = Exclude<keyof ContainerUse, 'name'>;

const amount = (label: string, field: Field): Column<ContainerUse> => ({
  label,
  kind: 'number',
  cell: ({ [field]: bytes }) =>
    bytes === null ? <Unknown text="not set, or unknown" /> : <Bytes value={bytes} />,
});

/** `4 GiB (200%)`: a usage, and its share of the request or limit. */
function Used({ bytes, ratio }: Readonly<Record<'bytes' | 'ratio', number | null>>) {
  if (bytes === null) return <Unknown />;
  return (
    <span>
      <Bytes value={bytes} />
      {ratio !== null && ` (${percentText(ratio)})`}
    </span>
  );
}

const columns: readonly Column<ContainerUse>[] = [
  { label: 'Container', kind: 'name', value: ({ name }) => name },
  amount('Request', 'requestBytes'),
  {
    label: 'Used with cache',
    kind: 'number',
    cell: (use) => <Used bytes={use.usageBytes} ratio={use.requestRatio} />,
  },
  {
    label: 'Peak with cache',
    kind: 'number',
    cell: (use) => <Used bytes={use.peakBytes} ratio={use.peakRequestRatio} />,
  },
  amount('Limit', 'limitBytes'),
  {
    label: 'Used without cache',
    kind: 'number',
    cell: ({ limitBytes, limitRatio }) => (
      <Used bytes={limitBytes && limitRatio && limitBytes * limitRatio} ratio={limitRatio} />
    ),
  },
  {
    label: 'Left until the limit',
    kind: 'number',
    cell: (use) =>
      use.limitDistanceBytes === null ? (
        <Unknown text="not set, or unknown" />
      ) : (
        <>
          {isDistanceUnsure(use) && (
            <>
              <Bytes value={use.leastLimitDistanceBytes ?? 0} /> to{' '}
            </>
          )}
          <Bytes value={use.limitDistanceBytes} />
        </>
      ),
  },
];

/** Renders nothing unless the usage of at least one container is known. */
export function ContainerUses({ containers }: { readonly containers: readonly ContainerUse[] | null }) {
  if (!containers?.some(({ usageBytes }) => usageBytes !== null)) return null;
  return (
    <Card title="Memory against requests and limits">
      <Table label="Memory against requests and limits" columns={columns} rows={containers} />
      <p class="minor">{limitNote(containers)}</p>
    </Card>
  );
}
