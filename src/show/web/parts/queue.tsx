/** Draws a node as a bar: first the usage outside pods, then the pods. The next pod to be evicted is nearest to the threshold. */

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { count } from '../../../base/foundation/words.ts';
import { leadsOrder, placeLabel } from '../../../base/kubelet/place.ts';
import type { Signal } from '../../../base/kubelet/threshold.ts';
import type { DangerRow } from '../../answers/incidents/dangers.ts';
import type { Scope } from '../address.ts';
import { signalAmountText } from './amount.tsx';
import { PodLink } from './names.tsx';
import type { QueuedPod, QueueLayout } from './queue-layout.ts';

interface QueueProps {
  readonly queue: QueueLayout;
  readonly scope: Scope;
}

const nameOf = ({ namespace, pod }: Pick<QueuedPod, 'namespace' | 'pod'>): string => `${namespace}/${pod}`;

function restName({ isComplete, pods, signal }: QueueLayout): string {
  if (!isComplete) return pods.length === 0 ? 'in use' : 'other use';
  return signal === 'memory.available' ? 'system services' : 'outside pods';
}

/**
 * The large queue has names, amounts and a legend. Its caption starts with `subject`, or else with the next pod to be evicted.
 */
export function Queue({
  queue,
  scope,
  subject,
  when,
}: QueueProps & { readonly subject?: string; readonly when?: string }) {
  const [pointed, point] = useState(subject);
  const { pods, unknownPods } = queue;
  const named = pods.find((pod) => nameOf(pod) === pointed) ?? pods.findLast(leadsOrder);
  return (
    <figure class="queue queue--large">
      <p class="queue__gap">
        {when}
        {leftText(queue)}
        {queue.left !== null && <strong> {queue.lineName}</strong>}
      </p>
      <Blocks queue={queue} named={named} onPoint={point} hasLabels />
      <figcaption>
        <ul class="legend">
          {pods.length > 0 && (
            <>
              <Key kind="within">within request</Key>
              <Key kind="over">over request</Key>
            </>
          )}
          {pods.some(({ isProtected }) => isProtected) && <Key kind="protected">never evicted</Key>}
          {pods.some(({ isEvicted }) => isEvicted) && <li>↓ evicted</li>}
          <Key kind="rest">{restName(queue)}</Key>
          {unknownPods > 0 && <li>Not drawn: {count(unknownPods, 'pod')} with unknown usage</li>}
        </ul>
        {named && <PodLine pod={named} queue={queue} scope={scope} />}
      </figcaption>
    </figure>
  );
}

/** The small queue fits in a row of a list. While the pointer is on a pod's block, that pod replaces the caption. */
export function SmallQueue({
  queue,
  scope,
  cause,
  children,
}: QueueProps & Pick<BlocksProps, 'cause'> & { readonly children: ComponentChildren }) {
  const [pointed, point] = useState<string>();
  const named = queue.pods.find((pod) => nameOf(pod) === pointed);
  return (
    <figure class="queue" onMouseLeave={() => point(undefined)}>
      <figcaption>{named ? <PodLine pod={named} queue={queue} scope={scope} /> : children}</figcaption>
      <Blocks queue={queue} named={named ?? queue.pods.findLast(leadsOrder)} onPoint={point} cause={cause} />
    </figure>
  );
}

/** All small queues of a list share this legend. */
export function SmallQueueLegend() {
  return (
    <ul class="legend">
      <Key kind="within">within request</Key>
      <Key kind="over">over request</Key>
      <Key kind="protected">never evicted</Key>
      <Key kind="rest">other</Key>
    </ul>
  );
}

function leftText({ left, signal, isUpperBound }: QueueLayout): string {
  if (left === null) return 'The headroom is unknown';
  const amount = signalAmountText(Math.abs(left), signal);
  return left < 0 ? `${amount} over` : `${isUpperBound ? 'at most ' : ''}${amount} left`;
}

interface BlocksProps {
  readonly queue: QueueLayout;
  readonly named: QueuedPod | undefined;
  readonly onPoint: (name: string) => void;
  readonly hasLabels?: true;
  /** The block of the cause gets the same mark as the cause's name in the caption. */
  readonly cause?: DangerRow['cause'] | undefined;
}

/** Keyboards and screen readers treat the bar as one image, because the table of the eviction order lists the same pods. */
function Blocks({ queue, named, onPoint, hasLabels, cause }: BlocksProps) {
  const { signal, rest, added = 0, pods, used, left } = queue;
  const whole = Math.max(1, used + Math.max(0, left ?? 0));
  const percent = (amount: number): string => `${(100 * amount) / whole}%`;
  const label = (name: string, amount: number, pod?: QueuedPod) =>
    hasLabels && (
      <span class="queue__label">
        <strong>
          {pod?.rank && `${placeLabel(pod)} `}
          <span>{name}</span>
        </strong>
        <span>{signalAmountText(amount, signal)}</span>
      </span>
    );
  const words = `${restName(queue)} ${signalAmountText(rest, signal)}, ${count(pods.length, 'pod')} ${signalAmountText(used - rest - added, signal)}. ${leftText(queue)}.`;
  return (
    <div class="queue__bar" role="img" aria-label={words}>
      <span class="queue__block fill-rest" style={{ width: percent(rest) }}>
        {label(restName(queue), rest)}
        {cause?.type === 'outside_pods' && <span class="queue__cause" />}
      </span>
      {added > 0 && (
        <span class="queue__block queue__block--added" style={{ width: percent(added) }}>
          {label('added', added)}
        </span>
      )}
      {pods.map((pod) => (
        <span
          key={nameOf(pod)}
          class={`queue__block fill-${pod.isProtected ? 'protected' : 'within'}${pod === named ? ' queue__block--named' : ''}`}
          data-pod={nameOf(pod)}
          data-evicted={pod.isEvicted || undefined}
          style={{ width: percent(pod.usage) }}
          onPointerEnter={() => onPoint(nameOf(pod))}
        >
          {pod.over > 0 && !pod.isProtected && (
            <span class="queue__over fill-over" style={{ width: `${(100 * pod.over) / pod.usage}%` }} />
          )}
          {label(pod.pod, pod.usage, pod)}
          {cause?.type === 'pod' && cause.pod && nameOf(cause.pod) === nameOf(pod) && (
            <span class="queue__cause" />
          )}
        </span>
      ))}
      {left !== null && <span class="queue__line" style={{ left: percent(Math.max(0, used + left)) }} />}
    </div>
  );
}

function PodLine({ pod, queue: { signal }, scope }: QueueProps & { readonly pod: QueuedPod }) {
  return (
    <p class="queue__pod">
      {pod.rank && <strong>{placeLabel(pod)} </strong>}
      <PodLink {...pod} {...scope} /> {signalAmountText(pod.usage, signal)}
      {remarkOn(pod, signal)}
      {pod.isEvicted && <strong>: evicted</strong>}
    </p>
  );
}

function remarkOn({ isProtected, over, usage }: QueuedPod, signal: Signal): string {
  if (isProtected) return ', never evicted';
  if (over === 0) return '';
  return over === usage ? ', no request' : `, ${signalAmountText(over, signal)} over its request`;
}

function Key({ kind, children }: { readonly kind: string; readonly children: ComponentChildren }) {
  return (
    <li>
      <span class={`dot fill-${kind}`} aria-hidden="true" />
      {children}
    </li>
  );
}
