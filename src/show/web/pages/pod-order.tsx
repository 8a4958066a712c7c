import type { ComponentChildren } from 'preact';
import { requestText } from '../../../base/foundation/words.ts';
import { hasMoved, rankText } from '../../../base/kubelet/place.ts';
import { isHelpful } from '../../../explain/advice/remedies/helpful-change.ts';
import { preemptionEffect } from '../../../explain/advice/remedies/side-effects.ts';
import type { PodExplanation } from '../../answers/pods/pod-explanation.ts';
import { formatAddress, type Scope } from '../address.ts';
import { Bytes, differenceText, Unknown } from '../parts/amount.tsx';
import { UsageBar } from '../parts/bars.tsx';
import { Card } from '../parts/layout.tsx';
import { GroupChip } from '../parts/names.tsx';
import { type Column, Table } from '../parts/table.tsx';
import { useHistoryKnown, usePeriodName } from '../service.tsx';
import { type PodChange, podParameter } from './scenario.tsx';

type Counterfactual = PodExplanation['explanation']['counterfactuals'][number];

export interface PodProps {
  readonly pod: PodExplanation;
  readonly scope: Scope;
}

/** Why the pod has its rank for memory, now and at peaks, and what would change it. */
export function MemoryOrder({ pod: { explanation, ...pod }, scope }: PodProps) {
  const isHistoryKnown = useHistoryKnown();
  const period = usePeriodName();
  const isPast = scope.at !== null;
  if (pod.isEvictionOff)
    return (
      <p>
        {explanation.distance.sentence}{' '}
        {pod.now.rank && `Its rank would be ${rankText(pod.now)} if the kubelet had a memory threshold.`}
      </p>
    );
  return (
    <>
      <p>{explanation.distance.sentence}</p>
      <div class="columns">
        <Place
          title={isPast ? 'At that time' : 'Now'}
          isPast={isPast}
          place={pod.now}
          explanation={explanation.now}
        />
        {isHistoryKnown && (
          <Place
            title={`With all pods at their ${period} peaks`}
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
            columns={changeColumns({ ...pod, explanation }, scope)}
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

/** The rank of the pod, and what decides it. */
function Place({
  title,
  isPast,
  place,
  explanation: { rankedPods, neighbors, tiedWith },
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
      <p class="lead">
        {place.group === 'protected'
          ? 'No rank'
          : `Rank ${rankText({ ...place, tied: false })}${rankedPods ? ` of ${rankedPods}` : ''}`}
      </p>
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
      ? hasMoved(one.now, now) || one.now.group !== now.group
      : one.kind === 'priority' && isHelpful(one, explanation),
  );
}

function changeColumns(pod: PodExplanation, scope: Scope): readonly Column<Counterfactual>[] {
  return [
    { label: 'Change of this pod alone', kind: 'name', value: ({ sentence }) => sentence },
    {
      label: scope.at === null ? 'Rank with current use' : 'Rank at that time',
      cell: ({ now }) => <PlaceText place={now} />,
    },
    { label: 'Rank with all pods at their peaks', cell: ({ peak }) => <PlaceText place={peak} /> },
    {
      label: 'Try',
      cell: ({ sentence, change: { priority, requestBytes } }) => {
        const request = requestBytes === undefined ? undefined : requestText(requestBytes);
        return (
          <a href={shortageAddress(pod, scope, { priority: priority?.toString(), request })}>
            Simulate<span class="only-read">: {sentence}</span>
          </a>
        );
      },
    },
  ];
}

/** Simulates the smallest shortage that evicts the pod as it is, so that the result shows whether the change saves it. */
export function shortageAddress(
  { namespace, pod, node, explanation }: PodExplanation,
  scope: Scope,
  change: Omit<PodChange, 'name'>,
): string {
  const distanceBytes = explanation.distance.bytes;
  return formatAddress(['nodes', node, 'simulate'], {
    ...scope,
    'extra-pod-usage': distanceBytes ? requestText(distanceBytes + 1) : null,
    pod: podParameter({ name: `${namespace}/${pod}`, ...change }),
  });
}

function PlaceText({ place }: { readonly place: Counterfactual['peak'] }) {
  if (place === null) return <Unknown />;
  return (
    <>
      {place.rank !== null && `${rankText(place)} of ${place.rankedPods}`} <GroupChip group={place.group} />
    </>
  );
}
