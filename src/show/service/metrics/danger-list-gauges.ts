/** The list of dangers as series. The labels that name a danger's node or workload stay the same while it lasts. */

import { earliest } from '../../../base/kubelet/place.ts';
import type { Labels } from '../../../base/prometheus/client.ts';
import type { Action } from '../../../explain/advice/remedies/commands.ts';
import { type Danger, dangerTimes, type WatchedSnapshot } from '../../../explain/dangers/danger.ts';
import { lastEndMs } from '../../../explain/dangers/end-dangers.ts';
import { findDangers, maxDetailedDangers } from '../../../explain/dangers/list.ts';
import { stepFor } from '../../../explain/dangers/steps.ts';
import { eitherName, stakeLookup } from '../../../explain/dangers/wording.ts';
import { gaugesOf } from './gauge.ts';

interface ListedDanger {
  readonly danger: Danger;
  /** Its position within its cluster, from 1. Undefined for entries after the first `maxDetailedDangers`. */
  readonly position: number | undefined;
  readonly stake: () => string;
  readonly step: () => Action | undefined;
}

export function listedDangers(snapshot: WatchedSnapshot): readonly ListedDanger[] {
  const stakeOf = stakeLookup(snapshot);
  const counts = new Map<string | undefined, number>();
  return findDangers(snapshot).map((danger, i) => {
    const position = (counts.get(danger.cluster) ?? 0) + 1;
    counts.set(danger.cluster, position);
    return {
      danger,
      position: i < maxDetailedDangers ? position : undefined,
      stake: () => stakeOf(danger),
      step: () => stepFor(danger, snapshot),
    };
  });
}

export function subjectLabels({ kind, node = '', workload }: Danger): Labels {
  return workload === undefined
    ? { kind, node }
    : { kind, namespace: workload.namespace, workload_kind: workload.kind, workload: workload.name };
}

const entry = gaugesOf<ListedDanger>('kind', 'node', 'namespace', 'workload_kind', 'workload');

export const dangerListGauges = {
  dangerUrgency: entry({
    name: 'evictrank_danger_urgency',
    help: 'One series per danger, of a node or a workload. 4 = now, 3 = soon at the measured rate, 2 = at any spike, 1 = pods ended in the last hour, 0 = little is left, but there is nothing to do.',
    samples: ({ danger }, add) => add(dangerTimes.length - 1 - dangerTimes.indexOf(danger.when)),
  }),
  dangerPosition: entry({
    name: 'evictrank_danger_position',
    labels: ['cause_type', 'cause', 'hit', 'step', 'stake', 'caution'],
    help: `Place in the list of its cluster, from 1, for the first ${maxDetailedDangers} entries. The labels have the cause, the workload that is hit first, the safest command that helps, what is at stake for that workload, and what to do before the command. They can change while the danger lasts.`,
    samples(
      {
        danger: {
          cause,
          hit: [first],
          otherHit,
          isOrderOpen,
        },
        position,
        stake,
        step,
      },
      add,
    ) {
      if (position === undefined) return;
      const { command = '', caution = '' } = step() ?? {};
      const hit = first ? eitherName(first, isOrderOpen ? otherHit : undefined) : '';
      add(position, cause.type, cause.name, hit, command, isOrderOpen ? '' : stake(), caution);
    },
  }),
  dangerTimeLeft: entry({
    name: 'evictrank_danger_time_left_seconds',
    help: 'Time until the threshold or limit at the measured rate. Only for dangers that come soon.',
    samples: ({ danger }, add) => add(danger.secondsLeft),
  }),
  dangerCauseBytes: entry({
    name: 'evictrank_danger_cause_bytes',
    help: 'Memory or disk space that the cause of the danger uses.',
    samples: ({ danger: { kind, cause } }, add) => add(kind === 'inodes' ? undefined : cause.amount),
  }),
  dangerCauseRank: entry({
    name: 'evictrank_danger_cause_rank',
    help: 'Rank of the pod that causes the danger, in the eviction order for the resource that the node is short of.',
    samples: ({ danger }, add) => add(earliest(danger.cause.rank)),
  }),
  dangerLastEnd: entry({
    name: 'evictrank_danger_last_end_timestamp_seconds',
    help: 'Time of the last eviction from the node, or the last OOM kill of the workload, if it was in the last hour.',
    samples({ danger }, add) {
      const endMs = lastEndMs(danger);
      if (endMs !== undefined) add(Math.round(endMs / 1000));
    },
  }),
} as const;
