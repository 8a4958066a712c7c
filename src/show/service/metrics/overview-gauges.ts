/** Ready-made series for the top panels of the dashboards, so that those panels need no logic in PromQL. */

import { sentences } from '../../../base/foundation/words.ts';
import { killCause } from '../../../base/kubelet/kill-cause.ts';
import { killCauseNames } from '../../../explain/advice/words/kill-wording.ts';
import {
  type Danger,
  type DangerKind,
  dangerTimes,
  type WatchedSnapshot,
} from '../../../explain/dangers/danger.ts';
import { isRecent } from '../../../explain/dangers/end-dangers.ts';
import { unknownNodes } from '../../../explain/dangers/list.ts';
import { overCause } from '../../../explain/dangers/node-causes.ts';
import { kindOfSignal } from '../../../explain/dangers/node-dangers.ts';
import { eitherName, subjectName } from '../../../explain/dangers/wording.ts';
import { endedFor } from '../../../explain/incidents/ended-for.ts';
import { isEviction, momentOf, newestFirst, type PodEnd } from '../../../explain/incidents/pod-end.ts';
import type { RankedNode } from '../../../rank/ranking/ranked-node.ts';
import type { NodeState } from '../../../rank/ranking/signal-row.ts';
import { worstSignal } from '../../../rank/ranking/worst-signal.ts';
import { gaugesOf } from './gauge.ts';

interface ClusterOverview {
  readonly cluster: string;
  readonly nodes: readonly RankedNode[];
  readonly unknown: ReadonlySet<RankedNode>;
  readonly dangers: readonly Danger[];
  readonly hasPlan: boolean;
  /** The evictions and OOM kills of the last hour, newest first; undefined = unknown. */
  readonly ends: readonly PodEnd[] | undefined;
}

export function clusterOverviews(
  snapshot: WatchedSnapshot,
  dangers: readonly Danger[],
): readonly ClusterOverview[] {
  const ends = snapshot.recentEnds?.filter((end) => isRecent(end, snapshot.evaluatedAtMs)).sort(newestFirst);
  return [...Map.groupBy(snapshot.nodes, ({ node }) => node.cluster ?? '')].map(([cluster, nodes]) => ({
    cluster,
    nodes,
    unknown: new Set(unknownNodes({ ...snapshot, nodes })),
    dangers: dangers.filter((one) => (one.cluster ?? '') === cluster),
    hasPlan: snapshot.plan !== undefined,
    ends: snapshot.areEndsMissing ? undefined : ends?.filter((one) => (one.cluster ?? '') === cluster),
  }));
}

/** The value that is exported for each node state. A lower number is worse. */
export const stateNumbers: Readonly<Record<NodeState, number>> = {
  evicting: 1,
  tight: 2,
  unknown: 3,
  fine: 4,
};

export const maxHeadlines = 4;
export const maxEnds = 50;
const headlineLevels = [...dangerTimes, 'unknown', 'fine'] as const;
export type HeadlineLevel = (typeof headlineLevels)[number];

/** The tens are the level, which sets the color; the ones are the position. Headlines of several clusters thus sort by level first. */
export const headlineValue = (level: HeadlineLevel, position: number): number =>
  10 * headlineLevels.indexOf(level) + position;

/** These texts go into a label. They have no amounts, because each change of a label starts a new series. */
const problems: Readonly<Record<DangerKind, string>> = {
  memory: 'is short of memory',
  disk: 'is short of disk space',
  inodes: 'is short of inodes',
  pids: 'is short of process IDs',
  memory_limit: 'is near its memory limit',
  storage_limit: 'is near its storage limit',
  evicted: 'had evictions',
  oom_killed: 'was OOM-killed',
};

function headlineOf(danger: Danger): string {
  const {
    kind,
    when,
    node,
    workload,
    cause,
    hit: [first],
    otherHit,
    ends,
  } = danger;
  const isInferred = kind === 'evicted' && ends.every(({ evidence }) => evidence === 'probable');
  const hasNoAmount = (when === 'now' && !workload) || cause === overCause;
  const predicate = hasNoAmount ? danger.predicate : problems[kind];
  return sentences(
    `${subjectName({ ...danger, cluster: undefined })} ${isInferred ? 'probably ' : ''}${predicate}.`,
    `Cause: ${kind === 'oom_killed' && cause.type === 'node' && node ? `${node} ran out of memory` : cause.name}.`,
    !workload && first && `${when === 'past' ? 'Last' : 'Next'} victim: ${eitherName(first, otherHit)}.`,
  ).join(' ');
}

const isKill = ({ cause }: PodEnd): boolean => cause === 'oom_killed';

/** The newest eviction or kill of each pod or container, for at most `maxEnds` of them. */
function latest(ends: readonly PodEnd[]): readonly PodEnd[] {
  const byName = Map.groupBy(ends, ({ namespace, name, container }) => `${namespace}/${name}/${container}`);
  return [...byName.values()].slice(0, maxEnds).flatMap((namedEnds) => namedEnds.slice(0, 1));
}

const secondsOf = (end: PodEnd): number => Math.round((momentOf(end) ?? 0) / 1000);

const overview = gaugesOf<ClusterOverview>();

export const overviewGauges = {
  nodeState: overview({
    name: 'evictrank_node_state',
    labels: ['node', 'kind'],
    help: '1 = evicting, 2 = tight, 3 = unknown, 4 = fine, for the worst signal of the node: memory, disk, inodes or pids. Limits of pods do not count.',
    samples({ nodes, unknown }, add) {
      for (const ranked of nodes) {
        const { state, signal } = worstSignal(ranked);
        add(stateNumbers[unknown.has(ranked) ? 'unknown' : state], ranked.node.name, kindOfSignal(signal));
      }
    },
  }),
  dangerHeadline: overview({
    name: 'evictrank_danger_headline',
    labels: ['text', 'workload_kind'],
    help: `The first ${maxHeadlines} dangers in words, which may change between releases. The value is the position, plus 10 for soon, 20 for any spike, 30 for the last hour, or 40 for steady. Without a danger, it is 51 if nodes lack data, else 61.`,
    samples({ dangers, unknown }, add) {
      for (const [i, danger] of dangers.slice(0, maxHeadlines).entries())
        add(headlineValue(danger.when, i + 1), headlineOf(danger), danger.workload?.kind ?? '');
      if (dangers.length > 0) return;
      if (unknown.size > 0) add(headlineValue('unknown', 1), 'Some nodes lack data. Run evictrank check.');
      else add(headlineValue('fine', 1), 'Nothing that is measured is in danger.');
    },
  }),
  planAvailable: overview({
    name: 'evictrank_plan_available',
    help: '1 once the recommended changes have been computed, some minutes after a start. From then on, a workload without evictrank_workload_plan_status gets no change.',
    samples: ({ hasPlan }, add) => add(hasPlan ? 1 : undefined),
  }),
  lastHourEnds: overview({
    name: 'evictrank_last_hour_ends',
    labels: ['end'],
    help: 'Known evictions (end="evicted") and OOM kills (end="oom_killed") of the last hour. Absent if they could not be read.',
    samples({ ends }, add) {
      add(ends?.filter(isEviction).length, 'evicted');
      add(ends?.filter(isKill).length, 'oom_killed');
    },
  }),
  evictionTime: overview({
    name: 'evictrank_eviction_timestamp_seconds',
    labels: ['namespace', 'pod', 'node', 'cause'],
    help: `When the pod was evicted, for the last ${maxEnds} pods of the last hour.`,
    samples({ ends = [] }, add) {
      for (const end of latest(ends.filter(isEviction))) {
        const cause = `${endedFor(end) ?? 'unknown'}${end.evidence === 'probable' ? ' (probable)' : ''}`;
        add(secondsOf(end), end.namespace, end.name, end.node ?? '', cause);
      }
    },
  }),
  killTime: overview({
    name: 'evictrank_oom_kill_timestamp_seconds',
    labels: ['namespace', 'pod', 'node', 'container', 'cause'],
    help: `When the container was last OOM-killed, for the last ${maxEnds} containers of the last hour.`,
    samples({ ends = [] }, add) {
      for (const end of latest(ends.filter(isKill))) {
        const cause = killCauseNames[killCause(end.kill ?? {})];
        add(secondsOf(end), end.namespace, end.name, end.node ?? '', end.container ?? '', cause);
      }
    },
  }),
} as const;
