import { enumerate } from '../../../base/foundation/words.ts';
import type { Address } from '../address.ts';
import { useService } from '../service.tsx';
import { NameFilter } from './fields.tsx';
import { Notice } from './layout.tsx';

/**
 * Returns the cluster in the address, or null if the service has no named clusters. Links from alerts can still name a cluster
 * then, because a scrape may add that label.
 */
export function useCluster({ scope }: Address): string | null {
  return useService().status?.data?.clusters.length === 0 ? null : scope.cluster;
}

export function ClusterField({ address }: { readonly address: Address }) {
  const served = useService().status?.data?.clusters ?? [];
  const chosen = useCluster(address);
  const names = chosen === null || served.includes(chosen) ? served : [...served, chosen];
  if (names.length < 2) return null;
  return <NameFilter address={address} parameter="cluster" names={names} />;
}

/** In a fleet, a link can reach the wrong instance, whose empty lists would look like good news. */
export function OtherClusterNotice({ address }: { readonly address: Address }) {
  const served = useService().status?.data?.clusters;
  const chosen = useCluster(address);
  if (served === undefined || chosen === null || served.includes(chosen)) return null;
  return (
    <Notice tone="warning" title={`No current data for cluster ${chosen}`}>
      {`This instance serves ${enumerate(served)}. Open the same view on the instance that serves ${chosen}.`}
    </Notice>
  );
}
