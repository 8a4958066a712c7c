import type { ComponentChildren } from 'preact';
import { isHelpful } from '../../advice/helpful-change.ts';
import { preemptionEffect, throttlingEffect } from '../../advice/side-effects.ts';
import { requestText, windowName } from '../../advice/wording.ts';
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
import { EvictedPod } from '../parts/evicted-pods.tsx';
import { Kills } from '../parts/kills.tsx';
import { Answer, Card, Facts, Fold, Notice, PageHead, Sentences } from '../parts/layout.tsx';
import { GroupChip, NodeLink, StateChip } from '../parts/names.tsx';
import { PastNotice } from '../parts/past-notice.tsx';
import { PeakChart } from '../parts/peak-chart.tsx';
import { type Column, Table } from '../parts/table.tsx';
import { TimePicker } from '../parts/time.tsx';
import { useHistoryKnown, useResource, useService } from '../service.tsx';
import { podParameter } from './simulate.tsx';

type Counterfactual = PodExplanation['explanation']['counterfactuals'][number];

/** Why a pod has its rank, how close its eviction is, and what would change that. */
export function PodPage({ address }: { readonly address: Address }) {
  const { path, scope } = address;
  const [, namespace = '', pod = ''] = path;
  const isHistoryKnown = useHistoryKnown();
  const windowSeconds = useService().status?.data?.windowSeconds ?? 0;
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
        {({ explanation, ...data }: PodExplanation) => (
          <>
            <NearestDanger pod={{ explanation, ...data }} scope={scope} />
            {data.danger?.cause === 'memory_limit' && <Peaks address={address} />}
            <MemoryFold pod={{ explanation, ...data }} scope={scope}>
              <Summary pod={{ explanation, ...data }} scope={scope} />
              {otherDanger(data) === undefined && <LimitActions actions={data.limitActions} />}
              {scope.at === null && (
                <Actions actions={explanation.actions} note="Each of these helps on its own." />
              )}
              {explanation.whyNoRequest !== null && <Notice>{explanation.whyNoRequest}</Notice>}
              <div class="columns">
                <Place
                  title={scope.at === null ? 'Now' : 'At that time'}
                  isPast={scope.at !== null}
                  place={data.now}
                  explanation={explanation.now}
                />
                {isHistoryKnown && (
                  <Place
                    title={`With all pods at their ${windowName(windowSeconds)} peaks`}
                    isPast={scope.at !== null}
                    place={data.peak}
                    explanation={explanation.peak}
                  >
                    <OverRequest ratio={data.timeOverRequestRatio} />
                  </Place>
                )}
              </div>
              {data.danger?.cause !== 'memory_limit' && <Peaks address={address} />}
              {changes(explanation).length > 0 && (
                <Card title="What would change it">
                  <Table
                    label="Changes"
                    columns={changeColumns(['nodes', data.node, 'simulate'], `${namespace}/${pod}`, scope)}
                    rows={changes(explanation)}
                  />
                  {explanation.counterfactuals.some(
                    ({ change }) =>
                      (change.priority ?? -Infinity) > (explanation.now.values?.priority ?? Infinity),
                  ) && <p class="minor">{preemptionEffect}</p>}
                </Card>
              )}
            </MemoryFold>
            {data.danger?.cause !== 'memory_limit' && <ContainerUses containers={data.containers} />}
            {scope.at === null &&
              explanation.resources?.containers.some(
                (one) => one.lastTerminatedReason === oomKilledReason,
              ) && <Kills cluster={scope.cluster} namespace={namespace} name={pod} isOfPod />}
            {explanation.resources !== null && <Resources resources={explanation.resources} />}
          </>
        )}
      </Answer>
    </>
  );
}

/** Nothing for a past time, because only the current window is kept. */
function Peaks({ address: { path, scope } }: { readonly address: Address }) {
  if (!useHistoryKnown() || scope.at !== null) return null;
  return (
    <Card title="Highest use in each hour">
      <Answer to={apiPath([...path, 'peaks'], scope)} what="hours">
        {(peaks: PodPeaks) => <PeakChart {...peaks} />}
      </Answer>
    </Card>
  );
}

interface PodProps {
  readonly pod: PodExplanation;
  readonly scope: Scope;
}

/** Nothing if it is the eviction for memory, which the summary explains. */
function NearestDanger({ pod, scope }: PodProps) {
  const danger = otherDanger(pod);
  if (danger === undefined) return null;
  const [nearest, ...others] = pod.warnings;
  return (
    <>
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
      <LimitActions actions={pod.limitActions} />
      {danger.cause === 'memory_limit' && <ContainerUses containers={pod.containers} />}
    </>
  );
}

/** While only something else threatens the pod, the eviction for memory takes one line. */
function MemoryFold({ pod, scope, children }: PodProps & { readonly children: ComponentChildren }) {
  const danger = otherDanger(pod);
  return (
    <Fold
      title={`Eviction for memory: its node ${scope.at === null ? 'has' : 'had'} enough`}
      isFolded={danger !== undefined && pod.isMemoryFine}
    >
      {children}
    </Fold>
  );
}

function Summary({
  pod: { explanation, now, workload, ...pod },
  scope,
}: {
  readonly pod: PodExplanation;
  readonly scope: Scope;
}) {
  const { namespace, cluster } = pod;
  const isNext = now.rank === 1;
  const { data } = useResource<NodeDetail>(isNext ? apiPath(['nodes', pod.node], scope) : undefined);
  // The rank is for memory, so the state of another signal says nothing about it.
  const isShortOfOther = data !== undefined && data.signal !== 'memory.available';
  const headline = isShortOfOther ? 'Evicted first for memory.' : 'Evicted next.';
  const node = isShortOfOther ? undefined : data;
  return (
    <>
      <section
        class={`card verdict tone-${explanation.distance.bytes === 0 ? 'evicting' : node?.state}`}
        aria-label="Summary"
      >
        {isNext && (
          <p>
            <strong>{scope.at ? 'Ranked first for memory.' : headline}</strong>{' '}
            {node && (
              <>
                Its node {!scope.at && 'is '}
                <StateChip state={node.state} at={scope.at} />
              </>
            )}
          </p>
        )}
        <p class="lead">
          {scope.at && 'At that time: '}
          {explanation.summary}
        </p>
        <p>{explanation.distance.sentence}</p>
      </section>
      {otherDanger(pod) === undefined &&
        pod.warnings.map(({ cause, sentence }) => (
          <Notice key={cause} tone="warning">
            {sentence}
          </Notice>
        ))}
      {explanation.cautions.map((caution) => (
        <Notice key={caution} tone="warning">
          {caution}
        </Notice>
      ))}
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
    </>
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
    <Card title={`Why it is ${qos.qosClass}`}>
      <p>
        {qos.summary} {qos.difference}
      </p>
      <Table label="Containers" columns={containerColumns} rows={containers} />
      <Sentences
        title="What would make it Guaranteed"
        sentences={[
          ...qos.findings.map(({ reason, remedy }) => `${reason}. ${remedy}.`),
          ...(qos.findings.some(({ resource }) => resource !== 'memory') ? [throttlingEffect] : []),
        ]}
      />
      <p>{oomSentence}</p>
      <Sentences title="Caveats" sentences={cautions} />
    </Card>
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
