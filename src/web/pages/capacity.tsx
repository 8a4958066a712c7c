import type { JSX } from 'preact';
import type { PoolList } from '../../answers/pools.ts';
import { type Address, apiPath, formatAddress, viewAddress } from '../address.ts';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { Answer, Notice, PageHead } from '../parts/layout.tsx';
import { Pools } from '../parts/pools.tsx';

/** Whether each pool has enough memory, and where nodes can be removed. */
export function CapacityPage({ address }: { readonly address: Address }): JSX.Element {
  const cluster = useCluster(address);
  return (
    <>
      <PageHead title="Capacity">
        <ClusterField address={address} />
        <a class="button" href={viewAddress('workloads', { cluster })}>
          Plan of request changes
        </a>
      </PageHead>
      <Answer to={apiPath(['pools'], { cluster })} what="pools">
        {({ capacity }: PoolList) =>
          capacity?.length ? (
            <Pools clusters={capacity} nodesAddress={nodesAddress} />
          ) : (
            <Notice title="No pools">
              {capacity
                ? 'No nodes were found.'
                : 'The service has not calculated the capacity of the pools yet.'}
            </Notice>
          )
        }
      </Answer>
    </>
  );
}

const nodesAddress = (pool: string, cluster: string | undefined): string =>
  formatAddress(['nodes'], { cluster, pool });
