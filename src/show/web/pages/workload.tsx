/** The page of a workload: its recommended step, its hourly peaks and its pods. The alerts about workloads link here. */

import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { count, sentences } from '../../../base/foundation/words.ts';
import { lowConfidenceText } from '../../../explain/advice/words/peak-name.ts';
import { fullName } from '../../../rank/cluster/names/names.ts';
import { ownerNameOf } from '../../../rank/cluster/names/role.ts';
import { periodSeconds } from '../../../rank/ranking/window-coverage.ts';
import type { KillList } from '../../answers/incidents/kills.ts';
import type { PodExplanation } from '../../answers/pods/pod-explanation.ts';
import type { PodList } from '../../answers/pods/pods.ts';
import { usageText } from '../../answers/workloads/usage-text.ts';
import {
  clustersLead,
  killFixFlagText,
  noStepText,
  smallChangeText,
  smallerPodText,
} from '../../answers/workloads/workload-lead.ts';
import type { WorkloadList, WorkloadPeaks, WorkloadRow } from '../../answers/workloads/workloads.ts';
import type { Address } from '../address.ts';
import { apiPath, formatAddress } from '../address.ts';
import { CommandStep } from '../parts/actions.tsx';
import { AlertMark, conditionText } from '../parts/alert-mark.tsx';
import { useCluster } from '../parts/cluster-choice.tsx';
import { DayChart } from '../parts/day-chart.tsx';
import { DecisionCard } from '../parts/decision.tsx';
import { KillTable, KillVerdict } from '../parts/kills.tsx';
import { Answer, Card, Facts, Fold, Notice, PageHead, Sentences, sentence } from '../parts/layout.tsx';
import { WorkloadLink } from '../parts/names.tsx';
import { PeakChart } from '../parts/peak-chart.tsx';
import { AdviceDetails } from '../parts/request-advice.tsx';
import { ShortHistory } from '../parts/short-history.tsx';
import { Table } from '../parts/table.tsx';
import { periodOfKills } from '../parts/week.ts';
import { isLoading, type Resource, useResource, useService } from '../service.tsx';
import { replicaColumns } from './pod-columns.tsx';
import { standingColumns } from './standing-columns.tsx';
import { ClusterTable, isInSeveralClusters } from './workload-clusters.tsx';
import { WorkloadTroubles } from './workload-troubles.tsx';
import { workloadsAddress } from './workloads.tsx';

const maxPods = 20;

export function WorkloadPage({ address }: { readonly address: Address }): ComponentChildren {
  const [, namespace = '', name = ''] = address.path;
  const cluster = useCluster(address);
  const isFleet = (useService().status?.data?.clusters.length ?? 0) > 1;
  const wanted = { namespace, workload: name, kind: address.parameters.get('kind') };
  const inAll = useResource<WorkloadList>(
    'its clusters',
    isFleet ? apiPath(['workloads'], { ...wanted, include: 'idle' }) : undefined,
  );
  const rows = inAll.data?.workloads ?? [];
  const isInSeveral = isInSeveralClusters(rows);
  const path = `${namespace}/${name}`;
  const shownCluster = cluster ?? (isInSeveral ? null : (rows[0]?.cluster ?? null));
  const [verdict, consequence] = clustersLead(path, rows);
  const clusters = isInSeveral && (
    <Card title={verdict}>
      <ClusterTable rows={rows} />
      <p class="minor">{consequence}</p>
    </Card>
  );
  function content(): ComponentChildren {
    if (isFleet && cluster === null && inAll.data === undefined) return null;
    if (cluster === null && isInSeveral) return clusters;
    return <InOneCluster wanted={{ ...wanted, cluster: shownCluster }} clusters={clusters} />;
  }
  return (
    <>
      <PageHead
        title={isFleet ? fullName({ cluster: shownCluster, name: path }) : path}
        trail={[['Workloads', workloadsAddress(address.scope)]]}
      />
      {content()}
    </>
  );
}

function InOneCluster({
  wanted,
  clusters,
}: {
  readonly wanted: Readonly<
    Record<'namespace' | 'workload', string> & Record<'cluster' | 'kind', string | null>
  >;
  /** The comparison with its other clusters, which follows the verdict. */
  readonly clusters: ComponentChildren;
}): ComponentChildren {
  const { cluster, namespace, workload } = wanted;
  const { data: list } = useResource<WorkloadList>(
    'the workload',
    apiPath(['workloads'], { ...wanted, include: 'idle' }),
  );
  const [row, ...others] = list?.workloads ?? [];
  const namesakes = others.filter((one) => one.workload === row?.workload);
  const kind = namesakes.length > 0 ? row?.workloadKind : wanted.kind;
  const name = `${kind ? `${namespace}/${kind}/` : ''}${ownerNameOf(workload)}`;
  const kills = useResource<KillList>('OOM kills', apiPath(['kills'], { cluster, namespace, name }));
  const killed = kills.data;
  if (row !== undefined && ownerNameOf(row.workload) !== ownerNameOf(workload)) return <ToFamily row={row} />;
  return (
    <>
      {namesakes.map((one) => (
        <Notice key={one.workloadKind}>
          This is the {kind}. A {one.workloadKind} has the same name: <WorkloadLink {...one} />
        </Notice>
      ))}
      {list?.waiting && <Notice tone="warning">{list.waiting}</Notice>}
      {list && row && (
        <Workload
          row={row}
          advice={list.advice}
          nearLimit={list.nearLimit}
          kills={kills}
          clusters={clusters}
        />
      )}
      {list && !row && (
        <>
          {killed?.lead ? (
            <KillVerdict lead={killed.lead} />
          ) : (
            !isLoading(kills) && <Notice>No workload of this name has pods now.</Notice>
          )}
          {clusters}
        </>
      )}
      {killed?.lead ? (
        <Card title={`Kills of the last ${periodOfKills(killed)}`}>
          <KillTable kills={killed.kills} />
          <Sentences sentences={killed.caveats} />
        </Card>
      ) : (
        <Sentences title="OOM kills may be missing" sentences={killed?.caveats ?? []} />
      )}
    </>
  );
}

/** A run is soon gone, so its address leads to its family. */
function ToFamily({ row }: { readonly row: WorkloadRow }): null {
  const address = formatAddress(['workloads', row.namespace, row.workload], {
    cluster: row.cluster,
    kind: row.workloadKind,
  });
  useEffect(() => location.replace(address), [address]);
  return null;
}

function Workload({
  row,
  advice: given,
  nearLimit,
  kills,
  clusters,
}: {
  readonly clusters: ComponentChildren;
  readonly row: WorkloadRow;
  readonly advice: WorkloadList['advice'];
  readonly nearLimit: string | undefined;
  readonly kills: Resource<KillList>;
}): ComponentChildren {
  const killed = kills.data;
  const served = useService().status?.data;
  const { cluster, namespace, decision } = row;
  // The decision's card replaces advice that is only a question.
  const isQuestion = !!given?.isQuestion;
  const advice = isQuestion ? undefined : given;
  const podFilter = { cluster, namespace, workload: `${row.workloadKind}/${row.workload}` };
  const { data: list, error } = useResource<PodList>(
    'pods',
    apiPath(['pods'], { ...podFilter, sort: 'danger', limit: String(maxPods) }),
  );
  const first = list?.pods[0]?.pod;
  const explained = useResource<PodExplanation>(
    'its limits',
    killed?.lead && first && apiPath(['pods', namespace, first], { cluster }),
  );
  // The answers of a decision about the limit have its step.
  const isLimitAsked = decision?.kind === 'limit';
  const step = isLimitAsked ? undefined : explained.data?.limitActions[0];
  // The step after a kill depends on the limits of its first pod.
  const isStepLoading = killed?.lead !== undefined && (first ? isLoading(explained) : !list && !error);
  const flagText = killFixFlagText(row);
  const details = (
    <>
      {step ? (
        <CommandStep step={step} />
      ) : (
        advice && <AdviceDetails advice={isLimitAsked ? { ...advice, note: null, yaml: null } : advice} />
      )}
      {row.confidence === 'low' && !step && advice?.requestBytes && (
        <p>{sentence(lowConfidenceText(row.observedHours ?? 0))}</p>
      )}
      {isLimitAsked && advice?.yaml && (
        <Fold title="This change as YAML" isFolded>
          <AdviceDetails advice={{ ...advice, why: null, note: null }} />
        </Fold>
      )}
      {flagText && <p class="minor">{flagText}</p>}
    </>
  );
  const usage = sentences(
    // The facts of a question about the window already name its peak.
    (!isQuestion || decision?.kind === 'earlier_peak') && !!served && usageText(row, periodSeconds(served)),
    !given && smallChangeText(row),
    smallerPodText(row),
    nearLimit,
  ).join(' ');
  const change = advice && ((!step && !isLimitAsked) || row.status === 'ready') && `${advice.step}.`;
  // A container is killed at its own limit, which the sum over several containers would contradict.
  const isLimitDrawn = !killed?.lead || explained.data?.containers?.length === 1;
  // The static pods of a node are different programs, so they share neither a peak nor a request.
  const isStatic = row.workloadKind === 'Node';
  const killTimesMs = killed?.kills.map(({ time }) => Date.parse(time ?? '')) ?? [];
  const alert = row.alertCondition && (
    <p>
      <AlertMark condition={row.alertCondition} /> {conditionText(row.alertCondition)}
    </p>
  );
  const isTold = !isQuestion && (decision?.kind === 'growth' || (isLimitAsked && !!killed?.lead));
  const facts = sentences(
    isQuestion && !killed?.lead && usage,
    isQuestion ? (given?.why ?? undefined) : !isTold && decision?.facts.join(' '),
  ).join(' ');
  const cutBytes =
    (advice?.requestBytes ?? Infinity) < (row.requestBytes ?? 0) ? advice?.requestBytes : undefined;
  const heldBytes = decision?.kind === 'earlier_peak' ? decision.answers[1]?.requestBytes : undefined;
  const lowerBytes = cutBytes ?? heldBytes;
  const days = lowerBytes && (
    <>
      {row.dailyPeaks && (
        <DayChart
          days={row.dailyPeaks}
          requestBytes={row.requestBytes ?? undefined}
          advisedBytes={lowerBytes}
          advisedName={cutBytes ? undefined : 'without that peak'}
        />
      )}
      <ShortHistory rows={[row]} said={advice?.why} />
    </>
  );
  return (
    <>
      {(isLoading(kills) && row.oomKills !== 0) || isStepLoading ? (
        // Kills may change the verdict, but the plan's amount already allows for them.
        advice && (
          <section class="card" aria-label="Step">
            <h2 class="headline">{advice.step}</h2>
            <AdviceDetails advice={advice} />
          </section>
        )
      ) : killed?.lead ? (
        <KillVerdict lead={isQuestion ? { ...killed.lead, fix: `${given?.step}.` } : killed.lead}>
          {(usage || change) && (
            <p>
              {usage} {change}
            </p>
          )}
          {details}
        </KillVerdict>
      ) : (
        !isQuestion && (
          <section
            class={`card verdict tone-${(row.peakBytes ?? 0) > (row.requestBytes ?? Infinity) ? 'tight' : 'system'}`}
            aria-label="Verdict"
          >
            <h2 class="headline">{advice?.step ?? noStepText(row)}</h2>
            {usage && <p>{usage}</p>}
            {alert}
            {details}
          </section>
        )
      )}
      {decision && (
        <DecisionCard decision={decision}>
          {facts && <p>{facts}</p>}
          {isQuestion && !killed?.lead && alert}
          {heldBytes && days}
        </DecisionCard>
      )}
      <WorkloadTroubles row={row} />
      {row.replicas > 0 && (
        <Facts
          facts={{
            Kind: isStatic ? 'Static pods of a node' : row.workloadKind,
            ...Object.fromEntries(standingColumns.map(({ label, cell }) => [label, cell?.(row)])),
          }}
        />
      )}
      {clusters}
      {row.replicas === 0 && (
        <p>
          This {row.workloadKind} has no pod now.
          {row.qosClass && ` The QoS class of its last pod was ${row.qosClass}.`}
        </p>
      )}
      {!heldBytes && days && (row.dailyPeaks ? <Card title="Highest pod of each day">{days}</Card> : days)}
      {!isStatic && (
        <Card title="Highest pod of each hour">
          <Answer
            to={apiPath(['workloads', namespace, row.workloadKind, row.workload, 'peaks'], { cluster })}
            what="peaks"
          >
            {(week: WorkloadPeaks) => (
              <PeakChart
                {...week}
                limitBytes={isLimitDrawn ? (week.limitBytes ?? undefined) : undefined}
                advisedBytes={advice?.requestBytes ?? undefined}
                killTimesMs={killTimesMs}
              />
            )}
          </Answer>
        </Card>
      )}
      {row.replicas > 0 && list?.total !== 0 && (
        <Card title={`${count(row.replicas, 'pod')}${row.team === null ? '' : ` of team ${row.team}`}`}>
          {list && <Table label="Pods" columns={replicaColumns} rows={list.pods} />}
          {list?.pods.some(({ shortHistoryHours }) => shortHistoryHours) && (
            <p class="minor">
              A time in parentheses is how much history a young pod has. The workload's peak also covers the
              pods that were replaced.
            </p>
          )}
          {list?.nextCursor && <a href={formatAddress(['pods'], podFilter)}>All pods</a>}
        </Card>
      )}
    </>
  );
}
