/** The list of dangers, each with its picture. */
import { useState } from 'preact/hooks';
import { capitalized, count, sentences } from '../../../base/foundation/words.ts';
import type { DangerList, DangerRow } from '../../answers/incidents/dangers.ts';
import type { NodeDetail, NodeRow } from '../../answers/nodes/nodes.ts';
import { apiPath, formatAddress } from '../address.ts';
import { useResource } from '../service.tsx';
import { bytesText, wholeText } from './amount.tsx';
import { Step, WhenChip } from './danger-lead.tsx';
import { SmallQueue, SmallQueueLegend } from './queue.tsx';
import { dangerQueue } from './queue-layout.ts';

/** This many rows fit on the first screen. */
const firstRows = 4;
/** A click adds only this many rows, because each row about a node sends a request to the API. */
const moreRows = 20;

interface RowsProps {
  readonly list: DangerList;
  /** Undefined while loading. */
  readonly nodes: readonly NodeRow[] | undefined;
}

export function DangerRows({ list, nodes }: RowsProps) {
  const [most, setMost] = useState(firstRows);
  const { dangers, dangerCounts, areEndsKnown } = list;
  const shown = dangers.slice(0, most);
  const hidden = hiddenText(dangerCounts, shown);
  return (
    <section class="card dangers" aria-label="Dangers">
      {dangers.length === 0 ? (
        <Calm list={list} nodes={nodes} />
      ) : (
        <ol>
          {shown.map((danger) => (
            <Row key={`${danger.kind} ${danger.subject} ${danger.workload?.kind}`} danger={danger} />
          ))}
        </ol>
      )}
      <div class="dangers__foot">
        {shown.some(hasQueue) && <SmallQueueLegend />}
        {most < dangers.length ? (
          <button type="button" class="dangers__more" onClick={() => setMost(most + moreRows)}>
            {hidden}
          </button>
        ) : (
          hidden !== '' && <p class="minor">Not listed: {hidden}.</p>
        )}
      </div>
      {!areEndsKnown && <p class="minor">Recent evictions and kills are unknown.</p>}
    </section>
  );
}

/** Counts the hidden dangers. "more" covers only the critical ones and those at risk, to match the figures above the list. */
function hiddenText(counts: DangerList['dangerCounts'], shown: readonly DangerRow[]): string {
  const left = (time: DangerRow['when']): number =>
    counts[time] - shown.filter(({ when }) => when === time).length;
  const parts = {
    more: left('now') + left('soon') + left('any_time'),
    past: left('past'),
    steady: left('steady'),
  };
  return sentences(...Object.entries(parts).map(([word, n]) => n > 0 && `${wholeText(n)} ${word}`)).join(
    ', ',
  );
}

const hasQueue = ({ workload, when }: DangerRow): boolean => workload === null && when !== 'past';

/** An empty list is good news only for the nodes and signals that have data. */
function Calm({ list: { unknownNodes }, nodes }: RowsProps) {
  if (nodes === undefined) return <p class="headline">No known danger.</p>;
  if (nodes.length === 0) return <p class="headline">No nodes found.</p>;
  // No setting makes Prometheus measure process IDs.
  const unknownSignals = [...new Set(nodes.flatMap((node) => node.unknownSignals))].filter(
    (signal) => signal !== 'pid.available',
  );
  return (
    <>
      <p class="headline">
        {unknownNodes.length === 0
          ? 'Nothing is in danger now.'
          : `No known danger, but data is missing for ${count(unknownNodes.length, 'node')}.`}
      </p>
      {unknownSignals.length > 0 && (
        <p class="minor">Not checked on every node: {unknownSignals.join(', ')}.</p>
      )}
    </>
  );
}

function Row({ danger }: { readonly danger: DangerRow }) {
  const [isOpen, setOpen] = useState(false);
  const { subject, cause, step } = danger;
  return (
    <li class="danger">
      <WhenChip danger={danger} />
      <p class="danger__name">
        <strong>{titleOf(danger)}</strong> <a href={addressOf(danger)}>{subject}</a>
      </p>
      <div class="danger__picture">
        <Picture danger={danger} />
      </div>
      <button type="button" class="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {step === null ? 'Why' : 'Fix'}
      </button>
      {isOpen && (
        <div class="danger__step">
          <p>{cause.sentence}</p>
          <Step danger={danger} />
        </div>
      )}
    </li>
  );
}

/**
 * The title has no numbers. The bar already shows what is left of a memory limit, and a count of kills would need its period, for
 * which there is no room.
 */
function titleOf({ kind, when, problem, ends }: DangerRow): string {
  if (kind === 'oom_killed' && ends > 1) return 'OOM-killed repeatedly';
  if (kind !== 'memory_limit') return capitalized(problem);
  return when === 'soon' ? 'OOM kill' : 'Near memory limit';
}

/** A pod that has ended may have no page, so the link leads to its workload or node instead. */
function addressOf({ cluster, node, namespace, workload, when, hit: [first] }: DangerRow): string {
  if (workload === null) return formatAddress(node === null ? ['evictions'] : ['nodes', node], { cluster });
  return when === 'past' || first === undefined
    ? formatAddress(['workloads', namespace ?? '', workload.name], { cluster, kind: workload.kind })
    : formatAddress(['pods', first.namespace, first.pod], { cluster });
}

function Picture({ danger }: { readonly danger: DangerRow }) {
  const { kind, cluster, node, cause, left } = danger;
  const { data } = useResource<NodeDetail>(
    'nodes',
    hasQueue(danger) && node !== null ? apiPath(['nodes', node], { cluster }) : undefined,
  );
  const queue = data && dangerQueue(data, kind);
  const caption = <Caption danger={danger} />;
  if (queue !== undefined)
    return (
      <SmallQueue queue={queue} scope={{ cluster }} cause={cause}>
        {caption}
      </SmallQueue>
    );
  return (
    <figure class="queue">
      <figcaption>{caption}</figcaption>
      {cause.type === 'limit' && cause.amount !== null && left !== null && (
        <LimitBar usedBytes={cause.amount} limitBytes={cause.amount + left} />
      )}
    </figure>
  );
}

function Caption({
  danger: { kind, node, cause, left, unit, when, workload, hitText },
}: {
  readonly danger: DangerRow;
}) {
  if (kind === 'memory_limit' && cause.amount !== null && left !== null)
    return (
      <span>
        {when === 'soon' ? 'growing:' : 'uses'} <strong>{bytesText(cause.amount)}</strong> of{' '}
        {bytesText(cause.amount + left)} limit
      </span>
    );
  const isPast = when === 'past';
  return (
    <>
      <span>
        {!isPast && (cause.type === 'pod' || cause.type === 'outside_pods') && <span class="queue__cause" />}{' '}
        cause: <strong>{cause.name}</strong>
        {!isPast && cause.amount !== null && ` ${(unit === 'bytes' ? bytesText : wholeText)(cause.amount)}`}
      </span>{' '}
      {kind === 'oom_killed' && cause.type === 'node' && node !== null && (
        <span>
          node: <strong>{node}</strong>
        </span>
      )}
      {workload === null && hitText !== null && (
        <span>
          {isPast ? 'evicted' : 'next victim'}: <strong>{hitText}</strong>
        </span>
      )}
    </>
  );
}

function LimitBar({ usedBytes, limitBytes }: Readonly<Record<'usedBytes' | 'limitBytes', number>>) {
  const percent = (bytes: number): string => `${(100 * bytes) / Math.max(1, usedBytes, limitBytes)}%`;
  const words = `${bytesText(usedBytes)} of a limit of ${bytesText(limitBytes)}`;
  return (
    <div class="queue__bar" role="img" aria-label={words} title={words}>
      <span class="dangers__used" style={{ width: percent(usedBytes) }} />
      <span class="queue__line" style={{ left: percent(limitBytes) }} />
    </div>
  );
}
