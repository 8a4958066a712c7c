import type { ComponentChildren } from 'preact';
import { isHelpful } from '../../advice/helpful-change.ts';
import { preemptionEffect } from '../../advice/side-effects.ts';
import { requestText, windowName } from '../../advice/wording.ts';
import type { DangerRow } from '../../answers/dangers.ts';
import type { NodeDetail } from '../../answers/nodes.ts';
import type { PodExplanation } from '../../answers/pod-explanation.ts';
import type { PodPeaks } from '../../answers/pods.ts';
import { oomKilledReason } from '../../kubelet/ending-cause.ts';
import { type Address, apiPath, formatAddress, type Scope, viewAddress } from '../address.ts';
import { Actions, LimitActions } from '../parts/actions.tsx';
import { Bytes, differenceText, priorityText, Unknown } from '../parts/amount.tsx';
import { UsageBar } from '../parts/bars.tsx';
import { ContainerUses } from '../parts/container-use.tsx';
import { CauseChip, isLimit, otherDanger } from '../parts/danger.tsx';
import { DangerLead, useDangers } from '../parts/danger-lead.tsx';
import { EvictedPod } from '../parts/evicted-pods.tsx';
import { Kills } from '../parts/kills.tsx';
import { Answer, Card, Facts, Fold, Notice, PageHead, Sentences } from '../parts/layout.tsx';
import { GroupChip, NodeLink } from '../parts/names.tsx';
import { PastNotice } from '../parts/past-notice.tsx';
import { PeakChart } from '../parts/peak-chart.tsx';
import { Queue } from '../parts/queue.tsx';
import { dangerQueue } from '../parts/queue-layout.ts';
import { type Column, Table } from '../parts/table.tsx';
import { TimePicker } from '../parts/time.tsx';
import { useHistoryKnown, useResource, useService } from '../service.tsx';
import { podParameter } from './simulate.tsx';

type Counterfactual = PodExplanation['explanation']['counterfactuals'][number];

/** The danger of a pod and one step, then why it has its rank and what would change that. */
export function PodPage({ address }: { readonly address: Address }) {
  const { path, scope } = address;
  const [, namespace = '', pod = ''] = path;
  const dangers = useDangers(address);
  return (
    <>
      <PageHead
        title={pod}
        trail={[
          ['Pods', viewAddress('pods', scope)],
          [namespace, formatAddress(['pods'], { namespace, cluster: scope.cluster })],
        ]}
      >
        <TimePicker address={address} />
      </PageHead>
      <PastNotice address={address} />
      <Answer
        to={apiPath(path, scope)}
        what="pod"
        ifMissing={<EvictedPod namespace={namespace} pod={pod} cluster={scope.cluster} />}
      >
        {(data: PodExplanation) =>
          dangers && <Explained pod={data} entry={entryOf(data, dangers)} scope={scope} />
        }
      </Answer>
    </>
  );
}

interface PodProps {
  readonly pod: PodExplanation;
  readonly scope: Scope;
}

/** The first entry that is about this pod, its node, or the kills of its workload. */
function entryOf(own: PodExplanation, dangers: readonly DangerRow[]): DangerRow | undefined {
  return dangers.find(({ kind, cluster, node, namespace, workload, when, hit: [first] }) => {
    if (cluster !== own.cluster) return false;
    if (workload === null) return node === own.node && when !== 'past' && own.now.group !== 'protected';
    if (namespace !== own.namespace) return false;
    // The amounts of a limit are those of the first pod only.
    return kind === 'oom_killed'
      ? workload.kind === own.workload.kind && workload.name === own.workload.name
      : first?.pod === own.pod;
  });
}

function Explained({ pod, entry, scope }: PodProps & { readonly entry: DangerRow | undefined }) {
  const { explanation, namespace } = pod;
  const isAboutLimit = entry?.kind === 'memory_limit' || entry?.kind === 'oom_killed';
  // Only the current window is kept, so a past time has no peaks.
  const peaks = useHistoryKnown() && scope.at === null && <Peaks pod={pod} scope={scope} />;
  const wasKilled = explanation.resources?.containers.some(
    (one) => one.lastTerminatedReason === oomKilledReason,
  );
  const limitActions = pod.limitActions.filter(({ command }) => command !== entry?.step?.command);
  return (
    <>
      {entry === undefined ? (
        <NearestDanger pod={pod} scope={scope} />
      ) : (
        <DangerLead danger={entry} title={titleOf(entry)}>
          {isAboutLimit ? peaks : <OwnQueue pod={pod} scope={scope} kind={entry.kind} />}
          {pod.warnings
            .filter(({ cause }) => cause !== entry.kind)
            .map(({ cause, sentence }) => (
              <p key={cause}>{sentence}</p>
            ))}
        </DangerLead>
      )}
      {entry !== undefined && <Whereabouts pod={pod} scope={scope} />}
      {limitActions.length > 0 && (
        <Fold title="If that is not enough" isFolded={entry?.step != null && isAboutLimit}>
          <LimitActions actions={limitActions} />
        </Fold>
      )}
      <Fold
        title={`Eviction for memory: its node ${scope.at === null ? 'has' : 'had'} enough`}
        isFolded={(entry ?? otherDanger(pod)) !== undefined && pod.isMemoryFine}
      >
        <Summary pod={pod} scope={scope} isLead={entry === undefined} />
        <MemoryOrder pod={pod} scope={scope} />
      </Fold>
      {!isAboutLimit && peaks && <Card title="Highest use in each hour">{peaks}</Card>}
      <ContainerUses containers={pod.containers} />
      {scope.at === null && wasKilled && (
        <Kills cluster={scope.cluster} namespace={namespace} name={pod.pod} isOfPod />
      )}
      {explanation.resources !== null && <Resources resources={explanation.resources} />}
    </>
  );
}

function titleOf({ kind, workload, predicate }: DangerRow): string {
  const subject = workload === null ? 'Its node' : kind === 'oom_killed' ? 'Its workload' : 'It';
  return `${subject} ${predicate}`;
}

/** The queue of its node, with this pod marked. */
function OwnQueue({ pod, scope, kind }: PodProps & { readonly kind: DangerRow['kind'] }) {
  const { data } = useResource<NodeDetail>(apiPath(['nodes', pod.node], scope));
  const queue = data && dangerQueue(data, kind);
  return queue ? <Queue queue={queue} scope={scope} subject={`${pod.namespace}/${pod.pod}`} /> : null;
}

function Peaks({ pod: { namespace, pod, containers }, scope }: PodProps) {
  const limitBytes = containers?.every((one) => one.limitBytes !== null)
    ? containers.reduce((sum, one) => sum + (one.limitBytes ?? 0), 0)
    : 0;
  return (
    <Answer to={apiPath(['pods', namespace, pod, 'peaks'], scope)} what="hours">
      {(peaks: PodPeaks) => <PeakChart {...peaks} limitBytes={limitBytes || undefined} />}
    </Answer>
  );
}

/** What helps, and why the pod has its rank now and at peaks. */
function MemoryOrder({ pod: { explanation, ...pod }, scope }: PodProps) {
  const isHistoryKnown = useHistoryKnown();
  const windowSeconds = useService().status?.data?.windowSeconds ?? 0;
  const isPast = scope.at !== null;
  return (
    <>
      {!isPast && <Actions actions={explanation.actions} note="Each of these helps on its own." />}
      {explanation.whyNoRequest !== null && <Notice>{explanation.whyNoRequest}</Notice>}
      <div class="columns">
        <Place
          title={isPast ? 'At that time' : 'Now'}
          isPast={isPast}
          place={pod.now}
          explanation={explanation.now}
        />
        {isHistoryKnown && (
          <Place
            title={`With all pods at their ${windowName(windowSeconds)} peaks`}
            isPast={isPast}
            place={pod.peak}
            explanation={explanation.peak}
          >
            <OverRequest ratio={pod.timeOverRequestRatio} />
          </Place>
        )}
      </div>
      {changes(explanation).length > 0 && (
        <Card title="What would change it">
          <Table
            label="Changes"
            columns={changeColumns(['nodes', pod.node, 'simulate'], `${pod.namespace}/${pod.pod}`, scope)}
            rows={changes(explanation)}
          />
          {explanation.counterfactuals.some(
            ({ change }) => (change.priority ?? -Infinity) > (explanation.now.values?.priority ?? Infinity),
          ) && <p class="minor">{preemptionEffect}</p>}
        </Card>
      )}
    </>
  );
}

/** For a pod without an entry in the list. Nothing if it is the eviction for memory, which the summary explains. */
function NearestDanger({ pod, scope }: PodProps) {
  const danger = otherDanger(pod);
  if (danger === undefined) return null;
  const [nearest, ...others] = pod.warnings;
  return (
    <section class={`card verdict tone-${danger.state}`} aria-label="Nearest danger">
      <p class="lead">
        <CauseChip danger={danger} /> {nearest?.sentence}
      </p>
      {others.map(({ cause, sentence }) => (
        <p key={cause}>{sentence}</p>
      ))}
      {!isLimit(danger) && (
        <p>
          See the cause{scope.at === null && ' and what to do'} on <NodeLink node={pod.node} {...scope} />.
        </p>
      )}
      {isLimit(danger) && (
        <p class="minor">
          Node: <NodeLink node={pod.node} {...scope} />
        </p>
      )}
    </section>
  );
}

/** @param isLead the list has no entry for the pod, so this comes first. */
function Summary({ pod, scope, isLead }: PodProps & { readonly isLead: boolean }) {
  const { summary, distance, cautions } = pod.explanation;
  const warnings =
    isLead && otherDanger(pod) === undefined ? pod.warnings.map(({ sentence }) => sentence) : [];
  return (
    <>
      <section class={`card verdict${distance.bytes === 0 ? ' tone-evicting' : ''}`} aria-label="Summary">
        <p class="lead">
          {scope.at && 'At that time: '}
          {summary}
        </p>
        {isLead && <OwnQueue pod={pod} scope={scope} kind="memory" />}
        <p class="minor">{distance.sentence}</p>
      </section>
      {[...warnings, ...cautions].map((text) => (
        <Notice key={text} tone="warning">
          {text}
        </Notice>
      ))}
      {isLead && <Whereabouts pod={pod} scope={scope} />}
    </>
  );
}

function Whereabouts({ pod: { now, workload, ...pod }, scope }: PodProps) {
  const { namespace, cluster } = pod;
  return (
    <Facts
      facts={{
        Node: <NodeLink node={pod.node} {...scope} />,
        Workload: (
          <a href={formatAddress(['pods'], { namespace, workload: workload.name, cluster })}>
            {workload.kind} {workload.name}
          </a>
        ),
        'QoS class': now.qosClass,
        Priority: priorityText({ ...now, ...pod }),
        'If it must not be evicted': scope.at === null && now.group !== 'protected' && (
          <a
            href={formatAddress(['protect'], {
              cluster,
              namespace,
              workload: `${workload.kind}/${workload.name}`,
            })}
          >
            Protect this workload
          </a>
        ),
      }}
    />
  );
}

/** The rank of the pod, and what decides it. */
function Place({
  title,
  isPast,
  place,
  explanation: { rank, rankedPods, neighbors, tiedWith },
  children,
}: {
  readonly title: string;
  readonly isPast: boolean;
  readonly place: PodExplanation['now'];
  readonly explanation: PodExplanation['explanation']['now'];
  readonly children?: ComponentChildren;
}) {
  return (
    <Card title={title} tools={<GroupChip group={place.group} />}>
      <p class="lead">{rank === null ? 'No rank' : `Rank ${rank} of ${rankedPods}`}</p>
      <UsageBar usageBytes={place.usageBytes} requestBytes={place.requestBytes} />
      <p>
        {isPast ? 'Used' : 'Uses'} <Bytes value={place.usageBytes} /> of <Bytes value={place.requestBytes} />{' '}
        requested (
        <Bytes value={place.overRequestBytes} format={differenceText} />
        ). {children}
      </p>
      <ul>
        {neighbors.map(({ other, sentence }) => (
          <li key={other}>{sentence}</li>
        ))}
        {tiedWith.length > 0 && (
          <li>Tied with {tiedWith.join(', ')}: the kubelet may evict any of them first.</li>
        )}
      </ul>
    </Card>
  );
}

function OverRequest({ ratio }: { readonly ratio: number | null }) {
  if (ratio === null) return null;
  const percent = (100 * ratio).toFixed(ratio > 0 && ratio < 0.1 ? 1 : 0);
  return <>It was over its request in {percent}% of the hours.</>;
}

/** Omits changes that don't help. */
function changes(explanation: PodExplanation['explanation']): readonly Counterfactual[] {
  const { counterfactuals, now } = explanation;
  return counterfactuals.filter((one) =>
    one.kind === 'request'
      ? one.now.rank !== now.rank || one.now.group !== now.group
      : one.kind === 'priority' && isHelpful(one, explanation),
  );
}

/** @param simulator path of the simulator of its node. */
function changeColumns(
  simulator: readonly string[],
  name: string,
  scope: Scope,
): readonly Column<Counterfactual>[] {
  return [
    { label: 'Change of this pod alone', kind: 'name', value: ({ sentence }) => sentence },
    { label: 'Then, with current use', cell: ({ now }) => <PlaceText place={now} /> },
    { label: 'With all pods at their peaks', cell: ({ peak }) => <PlaceText place={peak} /> },
    {
      label: 'Try',
      cell: ({ sentence, change: { priority, requestBytes } }) => {
        const request = requestBytes === undefined ? undefined : requestText(requestBytes);
        const pod = podParameter({ name, priority: priority?.toString(), request });
        return (
          <a href={formatAddress(simulator, { ...scope, pod })}>
            Simulate<span class="only-read">: {sentence}</span>
          </a>
        );
      },
    },
  ];
}

function PlaceText({ place }: { readonly place: Counterfactual['peak'] }) {
  if (place === null) return <Unknown />;
  return (
    <>
      {place.rank !== null && `${place.rank} of ${place.rankedPods}`} <GroupChip group={place.group} />
    </>
  );
}

type ResourceExplanation = NonNullable<PodExplanation['explanation']['resources']>;

/** Why the pod has its QoS class, and how the kernel's OOM killer treats its containers. */
function Resources({ resources }: { readonly resources: ResourceExplanation }) {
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
