import type { JSX } from 'preact';
import { count } from '../../../base/foundation/words.ts';
import {
  clusterTable,
  type PoolRow,
  type PoolTable,
  poolTable,
  tableNotes,
} from '../../answers/pools/pool-table.ts';
import { summaryLines } from '../../answers/pools/pool-wording.ts';
import type { Clusters } from '../../answers/pools/pools.ts';
import { Command } from './command.tsx';
import { PoolChart } from './pool-chart.tsx';
import { type Column, Table } from './table.tsx';

interface PoolLinks {
  /** The address of a pool's nodes. A report has none. */
  readonly nodesAddress?: ((pool: string, cluster: string | undefined) => string) | undefined;
}

/** Several clusters get a row each, and their pools are behind a click. */
export function Pools({
  clusters,
  nodesAddress,
}: PoolLinks & { readonly clusters: Clusters }): JSX.Element | null {
  const [first] = clusters;
  if (first === undefined) return null;
  if (clusters.length === 1) return <ClusterPools cluster={first} nodesAddress={nodesAddress} />;
  const reserved = clusters
    .flatMap(({ pools }) => pools)
    .reduce((sum, { verdict, nodes }) => sum + (verdict === 'reserved' ? nodes : 0), 0);
  return (
    <>
      <CapacityTable label="Clusters" {...clusterTable(clusters)} />
      {reserved > 0 && (
        <p class="minor">
          This table leaves out {count(reserved, 'node')} in reserved pools, such as system pools.
        </p>
      )}
      {clusters.map((cluster) => (
        <details key={cluster.cluster}>
          <summary>
            <strong>{cluster.cluster}</strong>: {cluster.summary[1] ?? cluster.summary[0]}
          </summary>
          <ClusterPools cluster={cluster} nodesAddress={nodesAddress} />
        </details>
      ))}
    </>
  );
}

function ClusterPools({
  cluster,
  nodesAddress,
}: PoolLinks & { readonly cluster: Clusters[number] }): JSX.Element {
  const shown = cluster.pools.filter(({ advice, week }) => advice || week);
  return (
    <div class="pools">
      <div>
        {summaryLines([cluster]).map(({ text, command }) => (
          <p key={text} class={command ? undefined : 'lead'}>
            {text} {command && <Command text={command} />}
          </p>
        ))}
      </div>
      <CapacityTable label="Pools" {...poolTable([cluster])} />
      <div class="pools__cards">
        {shown.map(({ pool, advice, week }) => (
          <article key={pool} class="card">
            <header>
              <h2>{pool}</h2>
              {nodesAddress && (
                <a href={nodesAddress(pool, cluster.cluster)} aria-label={`Nodes of ${pool}`}>
                  Nodes
                </a>
              )}
            </header>
            <p>{advice}</p>
            {week && <PoolChart pool={pool} week={week} />}
          </article>
        ))}
      </div>
      {cluster.removalNote && <p>{cluster.removalNote}</p>}
      {cluster.drainCommands.map((command) => (
        <p key={command}>
          <Command text={command} />
        </p>
      ))}
    </div>
  );
}

function CapacityTable({ label, columns, rows }: PoolTable & { readonly label: string }): JSX.Element {
  const shown = columns.map(
    ({ title, longTitle = title, text, align }): Column<PoolRow> => ({
      label: longTitle,
      kind: align ? 'number' : 'name',
      cell: text,
    }),
  );
  const notes = tableNotes({ columns, rows });
  return (
    <>
      <Table label={label} columns={shown} rows={rows} />
      {notes.length > 0 && <p class="minor">{notes.join(' ')}</p>}
    </>
  );
}
