import type { PodExplanation } from '../../answers/pods/pod-explanation.ts';
import { Unknown } from '../parts/amount.tsx';
import { Fold, Sentences } from '../parts/layout.tsx';
import { type Column, Table } from '../parts/table.tsx';

type ResourceExplanation = NonNullable<PodExplanation['explanation']['resources']>;

/** Why the pod has its QoS class, and how the kernel's OOM killer treats its containers. */
export function Resources({ resources }: { readonly resources: ResourceExplanation }) {
  const { containers, qos, oomSentence, cautions } = resources;
  return (
    <Fold title={`Why it is ${qos.qosClass}`} isFolded>
      <p>
        {qos.summary} {qos.difference}
      </p>
      <Table label="Containers" columns={containerColumns} rows={containers} />
      <p>{oomSentence}</p>
      <Sentences title="Caveats" sentences={cautions} />
    </Fold>
  );
}

type Container = ResourceExplanation['containers'][number];

const quantityColumn = (
  label: string,
  resource: 'cpu' | 'memory',
  kind: 'requests' | 'limits',
): Column<Container> => ({
  label,
  kind: 'number',
  cell: (container) => container[kind][resource] ?? <Unknown text="not set" />,
});

const containerColumns: readonly Column<Container>[] = [
  {
    label: 'Container',
    kind: 'name',
    value: ({ name, kind }) => (kind === 'main' ? name : `${name} (${kind})`),
  },
  quantityColumn('CPU request', 'cpu', 'requests'),
  quantityColumn('CPU limit', 'cpu', 'limits'),
  quantityColumn('Memory request', 'memory', 'requests'),
  quantityColumn('Memory limit', 'memory', 'limits'),
  { label: 'oom_score_adj', kind: 'number', value: ({ oomScoreAdj }) => oomScoreAdj },
  { label: 'Last ended by', value: ({ lastTerminatedReason }) => lastTerminatedReason },
];
