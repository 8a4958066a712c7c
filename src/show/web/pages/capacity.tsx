import type { JSX } from 'preact';
import type { PoolList } from '../../answers/pools/pools.ts';
import { teamColumns, teamTitle } from '../../answers/pools/team-table.ts';
import type { WorkloadList } from '../../answers/workloads/workloads.ts';
import { type Address, apiPath, formatAddress, viewAddress } from '../address.ts';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { DecisionsLink } from '../parts/decision.tsx';
import { Download } from '../parts/download.tsx';
import { Answer, Notice, PageHead } from '../parts/layout.tsx';
import { Pools } from '../parts/pools.tsx';
import { Savings } from '../parts/savings.tsx';
import { ShortHistory } from '../parts/short-history.tsx';
import { Teams } from '../parts/teams.tsx';
import { type WorkloadGroup, workloadGroups } from '../parts/workload-totals.ts';

/** Whether each pool has enough memory, where nodes can be removed, and which team can free the most. */
export function CapacityPage({ address }: { readonly address: Address }): JSX.Element {
  const cluster = useCluster(address);
  return (
    <>
      <PageHead title="Capacity">
        <ClusterField address={address} />
        <a class="button" href={viewAddress('workloads', { cluster })}>
          Plan of request changes
        </a>
        <Download
          label="Download report"
          path={apiPath(['workloads'], { format: 'html', cluster })}
          file="review.html"
        />
      </PageHead>
      <Answer to={apiPath(['pools'], { cluster })} what="pools">
        {({ capacity, summary, plan }: PoolList) =>
          capacity?.length ? (
            <>
              {summary && <p class="lead">{summary}</p>}
              <Pools clusters={capacity} nodesAddress={nodesAddress} />
              {plan && (
                <p class="lead">
                  {plan.headline} <DecisionsLink total={plan.decisions} cluster={cluster} />
                </p>
              )}
              {plan && <Savings rows={plan.savings} scope={{ cluster }} />}
            </>
          ) : (
            <Notice title="No pools">
              {capacity
                ? 'No nodes were found.'
                : 'The service has not calculated the capacity of the pools yet.'}
            </Notice>
          )
        }
      </Answer>
      <Answer to={apiPath(['workloads'], { cluster, include: 'idle' })} what="workloads">
        {(list: WorkloadList) => list.workloads.length > 0 && <TeamTotals list={list} cluster={cluster} />}
      </Answer>
    </>
  );
}

/** Without a team label, each namespace gets a row. */
function TeamTotals({
  list: { workloads, plan },
  cluster,
}: {
  readonly list: WorkloadList;
  readonly cluster: string | null;
}): JSX.Element {
  if (plan === null) return <p class="minor">The service has not calculated what can be freed yet.</p>;
  const hasTeams = workloads.some(({ team }) => team !== null);
  function addressOf({ name, members: [first] }: WorkloadGroup): string | undefined {
    if (name === null) return undefined;
    return formatAddress(
      ['workloads'],
      hasTeams ? { cluster, team: name } : { cluster: first?.cluster, namespace: first?.namespace },
    );
  }
  return (
    <>
      <ShortHistory rows={workloads} />
      <Teams
        title={teamTitle(hasTeams)}
        columns={teamColumns(hasTeams)}
        rows={workloadGroups(workloads, hasTeams)}
        addressOf={addressOf}
      />
    </>
  );
}

const nodesAddress = (pool: string, cluster: string | undefined): string =>
  formatAddress(['nodes'], { cluster, pool });
