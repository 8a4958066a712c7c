import type { ContainerUse } from '../../answers/containers.ts';
import { isDistanceUnsure, limitNote } from '../../answers/limit-range.ts';
import { percentText } from '../../foundation/percent-text.ts';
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

const share = (label: string, field: Field): Column<ContainerUse> => ({
  label,
  kind: 'number',
  cell: ({ [field]: ratio }) => (ratio === null ? <Unknown /> : percentText(ratio)),
});

const columns: readonly Column<ContainerUse>[] = [
  { label: 'Container', kind: 'name', value: ({ name }) => name },
  amount('Request', 'requestBytes'),
  share('Now / request', 'requestRatio'),
  share('Peak / request', 'peakRequestRatio'),
  amount('Limit', 'limitBytes'),
  share('Now / limit', 'limitRatio'),
  share('Peak / limit', 'peakLimitRatio'),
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

/** Nothing if the usage of no container is known. */
export function ContainerUses({ containers }: { readonly containers: readonly ContainerUse[] | null }) {
  if (!containers?.some(({ usageBytes }) => usageBytes !== null)) return null;
  return (
    <Card title="Memory against requests and limits">
      <Table label="Memory against requests and limits" columns={columns} rows={containers} />
      <p class="minor">{limitNote(containers)}</p>
    </Card>
  );
}
