import { nounFor, tallyOf, tallyPhrase, tallyText } from '../../../base/foundation/tally.ts';
import type { DangerList } from '../../answers/incidents/dangers.ts';
import type { NodeList } from '../../answers/nodes/nodes.ts';
import { type Address, apiPath, viewAddress } from '../address.ts';
import { wholeText } from '../parts/amount.tsx';
import { ClusterField, useCluster } from '../parts/cluster-choice.tsx';
import { DangerRows } from '../parts/danger-rows.tsx';
import { Figure } from '../parts/figure.tsx';
import { Answer, PageHead } from '../parts/layout.tsx';
import { NodeGrid } from '../parts/node-grid.tsx';
import { DayBars, Timeline } from '../parts/timeline.tsx';
import { useWeek, type WeekOfEnds } from '../parts/week.ts';
import { useResource } from '../service.tsx';
import { OverviewRequests } from './overview-requests.tsx';

/** The dangers if there are any, the highest ratios, all nodes, and the evictions and kills of the week. */
export function OverviewPage({ address }: { readonly address: Address }) {
  const cluster = useCluster(address);
  return (
    <>
      <PageHead title="Overview" isHidden>
        <ClusterField address={address} />
      </PageHead>
      <Answer to={apiPath(['dangers'], { cluster })} what="dangers">
        {(list: DangerList) => <Overview list={list} cluster={cluster} />}
      </Answer>
    </>
  );
}

function Overview({ list, cluster }: { readonly list: DangerList; readonly cluster: string | null }) {
  const nodes = useResource<NodeList>('nodes', apiPath(['nodes'], { cluster }));
  const week = useWeek(list, cluster);
  const { now, soon, any_time: anyTime } = list.dangerCounts;
  const atRisk = soon + anyTime;
  const history = viewAddress('evictions', { cluster });
  const ended = (noun: string, { data: ends, error, isPartial }: WeekOfEnds, tone: string) => {
    const total = tallyOf(
      ends?.reduce((sum, { count }) => sum + count, 0),
      isPartial,
    );
    const isLoading = ends === undefined && error === undefined;
    const isUnknown = total.count === null && !isLoading;
    const period = week.period ? ` in ${week.period}` : '';
    return (
      <Figure
        value={isLoading ? '…' : tallyText(total)}
        label={isUnknown ? tallyPhrase(total, noun) : `${nounFor(total, noun)}${period}`}
        href={history}
      >
        {ends && !isUnknown && <DayBars ends={ends} week={week} tone={tone} />}
      </Figure>
    );
  };
  const isCalm = list.dangers.length === 0;
  const figures = (
    <div class="figures">
      {!isCalm && (
        <>
          <Figure value={wholeText(now)} label="critical now" tone={now > 0 ? 'evicting' : undefined} />
          <Figure value={wholeText(atRisk)} label="at risk" tone={atRisk > 0 ? 'tight' : undefined} />
        </>
      )}
      {ended('eviction', week.evictions, 'evicting')}
      {ended('OOM kill', week.kills, 'exceeds_request')}
    </div>
  );
  return (
    <>
      {!isCalm && figures}
      <DangerRows list={list} nodes={nodes.data?.nodes} />
      <OverviewRequests cluster={cluster} nodes={nodes.data?.nodes} />
      {isCalm && figures}
      <div class="columns">
        {nodes.data && (
          <NodeGrid nodes={nodes.data.nodes} unknownNodes={list.unknownNodes} cluster={cluster} />
        )}
        <Timeline week={week} cluster={cluster} />
      </div>
    </>
  );
}
