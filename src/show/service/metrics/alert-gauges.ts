/** The series that alerts read: whether a warning is due, recent evictions and OOM kills, and until when those are known. */

import { killCauses } from '../../../base/kubelet/kill-cause.ts';
import type { Action } from '../../../explain/advice/remedies/commands.ts';
import { killCauseNames } from '../../../explain/advice/words/kill-wording.ts';
import type { AlertState, NodeEvictions } from '../../../explain/dangers/alert-state.ts';
import { type Countdown, countdownMinutes, killAlertHours } from '../../../explain/dangers/countdowns.ts';
import type { Danger } from '../../../explain/dangers/danger.ts';
import { evictedFor } from '../../../explain/dangers/end-dangers.ts';
import { endKinds, reportedMinutes } from '../../../explain/dangers/end-progress.ts';
import type { KillCount } from '../../../explain/dangers/kill-counts.ts';
import { type WatchedNode, warnedSignals } from '../../../explain/dangers/lasting.ts';
import type { PodEnd } from '../../../explain/incidents/pod-end.ts';
import { waitMinutes } from '../../../rank/ranking/warning-wait.ts';
import { gaugesOf } from './gauge.ts';

interface KilledWorkload {
  readonly danger: Danger;
  readonly step: Action | undefined;
  readonly fix: string;
}

const watched = gaugesOf<WatchedNode>('node');
const countdown = gaugesOf<Countdown>('namespace', 'pod', 'node', 'container');
const evicting = gaugesOf<NodeEvictions>('node');
const killed = gaugesOf<KilledWorkload>('namespace', 'workload_kind', 'workload');
const counted = gaugesOf<KillCount>('namespace', 'workload_kind', 'workload');

export const waitGauges = {
  nodeWarningDue: watched({
    name: 'evictrank_node_warning_due',
    labels: ['signal'],
    help: `1 if the warning about this signal should fire, else 0. It fires after ${waitMinutes} minutes near an eviction, or at once if the threshold is reached sooner or the node had a recent warning. Only for signals near an eviction.`,
    samples({ waits }, add) {
      for (const signal of warnedSignals) {
        const wait = waits[signal];
        if (wait?.nearSinceMs !== undefined) add(Number(wait.isDue), signal);
      }
    },
  }),
  nodePressureDuration: watched({
    name: 'evictrank_node_pressure_duration_seconds',
    help: 'For how long this instance has seen the node out of memory or with DiskPressure. Only for such nodes, and not while refreshes fail.',
    samples: ({ pressure }, add) => add(pressure && Math.round((pressure.untilMs - pressure.sinceMs) / 1000)),
  }),
} as const;

export const countdownGauges = {
  containerPausedTimeLeft: countdown({
    name: 'evictrank_container_paused_time_left_seconds',
    help: `Time left until an OOM kill, for a container whose growth has paused. It keeps the alert firing through a pause of up to ${countdownMinutes.pause} minutes, and disappears when the container is killed.`,
    samples: ({ pausedSecondsLeft }, add) => add(pausedSecondsLeft),
  }),
  containerGrowingAgain: countdown({
    name: 'evictrank_container_growing_again',
    help: `Always 1. The container grows into its limit, and this instance reported its OOM kill in a pod of the same workload in the last ${killAlertHours} hours.`,
    samples: ({ isRepeated }, add) => add(isRepeated ? 1 : undefined),
  }),
} as const;

const maxNames = 3;

function podNames(ends: readonly PodEnd[]): string {
  const names = ends.map(
    ({ namespace, name, evidence }) => `${namespace}/${name}${evidence === 'probable' ? ' (probably)' : ''}`,
  );
  const unique = [...new Set(names)];
  const others = unique.length - maxNames;
  return `${unique.slice(0, maxNames).join(', ')}${others > 0 ? ` and ${others} more` : ''}`;
}

export const evictionGauges = {
  nodeRecentEvictions: evicting({
    name: 'evictrank_node_recent_evictions',
    labels: ['cause', 'pods'],
    help: `Evictions from the node in the last ${reportedMinutes} minutes, if there were any and the last refresh succeeded. The labels say what they were for, and name the last ${maxNames} pods that are known.`,
    samples: ({ count, ends }, add) => add(count, evictedFor(ends), podNames(ends)),
  }),
} as const;

export const killGauges = {
  workloadRecentKills: killed({
    name: 'evictrank_workload_recent_oom_kills',
    labels: ['pod', 'container', 'cause', 'step', 'fix'],
    help: `OOM kills of the workload in the last ${reportedMinutes} minutes, if there were any. Just after a first start or an outage, it covers up to an hour. The labels describe the last kill, and the fix.`,
    samples({ danger: { ends, cause }, step, fix }, add) {
      add(ends.length, ends[0]?.name ?? '', ends[0]?.container ?? '', cause.name, step?.command ?? '', fix);
    },
  }),
} as const;

export const progressGauges = {
  endsKnown: gaugesOf<Pick<AlertState, 'known'> & { readonly cluster: string | undefined }>()({
    name: 'evictrank_ends_known_timestamp_seconds',
    labels: ['kind'],
    help: 'Time up to which this instance has read OOM kills or evictions. It reads this series back after a restart, so that no alert is repeated or skipped.',
    samples({ known, cluster = '' }, add) {
      for (const kind of endKinds) {
        const untilMs = known[kind].get(cluster)?.at(-1)?.untilMs;
        if (untilMs) add(Math.floor(untilMs / 1000), kind);
      }
    },
  }),
} as const;

export const killCounters = {
  oomKillsLastHour: counted({
    name: 'evictrank_oom_kills_last_hour',
    labels: ['container', 'cause'],
    help: 'OOM kills in the last hour, if any are known. Every replica of evictrank reports the same count, also after a restart.',
    samples({ container, lastHour }, add) {
      for (const cause of killCauses)
        if (lastHour[cause] > 0) add(lastHour[cause], container, killCauseNames[cause]);
    },
  }),
  oomKills: {
    ...counted({
      name: 'evictrank_oom_kills_total',
      labels: ['container', 'cause'],
      help: 'OOM kills since this instance started. A series starts at 0, and a kill counts about three minutes later, once its cause is known. Every replica counts each kill.',
      samples({ container, byCause }, add) {
        for (const cause of killCauses) add(byCause[cause], container, killCauseNames[cause]);
      },
    }),
    type: 'counter',
  },
} as const;
