/** One workload in several clusters, side by side. */

import type { ComponentChildren } from 'preact';
import { formatAmount } from '../../../base/foundation/byte-text.ts';
import { sortBy } from '../../../base/foundation/sort.ts';
import { tallyOf, tallyText } from '../../../base/foundation/tally.ts';
import { requestRatioText } from '../../../explain/advice/words/ratio-wording.ts';
import { shortStepText } from '../../answers/workloads/workload-lead.ts';
import type { WorkloadRow } from '../../answers/workloads/workloads.ts';
import { formatAddress } from '../address.ts';
import { UsageBar } from '../parts/bars.tsx';
import { bytesColumn, type Column, Table } from '../parts/table.tsx';

export function isInSeveralClusters(rows: readonly WorkloadRow[]): boolean {
  return rows.some(({ cluster }) => cluster !== rows[0]?.cluster);
}

const columns: readonly Column<WorkloadRow>[] = [
  {
    label: 'Cluster',
    kind: 'name',
    cell: ({ cluster, namespace, workload, workloadKind: kind }) => (
      <>
        <a href={formatAddress(['workloads', namespace, workload], { kind, cluster })}>
          <strong>{cluster || 'Without a name'}</strong>
        </a>
        <span class="small">{kind}</span>
      </>
    ),
  },
  bytesColumn('Request', (row) => row.requestBytes, { format: formatAmount }),
  bytesColumn('Peak', (row) => row.peakBytes, { format: formatAmount }),
  {
    label: 'Peak / request',
    kind: 'number',
    cell: (row) => (
      <>
        {requestRatioText(row)}
        <UsageBar usageBytes={row.peakBytes} requestBytes={row.requestBytes} />
      </>
    ),
  },
  { label: 'OOM kills', kind: 'number', cell: ({ oomKills }) => tallyText(tallyOf(oomKills)) },
  { label: 'Step', kind: 'long', cell: (row) => shortStepText(row) },
];

export function ClusterTable({ rows }: { readonly rows: readonly WorkloadRow[] }): ComponentChildren {
  const highestFirst = sortBy(rows, ({ peakBytes }) => peakBytes ?? 0, { isDescending: true });
  return <Table label="Clusters" columns={columns} rows={highestFirst} />;
}
