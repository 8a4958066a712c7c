/** Compares what evictrank says about the guest with its kernel's log. */
import type { KillRow } from '../../../../../src/show/answers/incidents/kills.ts';
import type { GuestRecording, LoggedKill } from './kill-recording.ts';
import { situations } from './situations.ts';

export interface GuestAnswers {
  /** At the end of the run. */
  readonly kills: readonly Pick<KillRow, 'pod' | 'container' | 'time' | 'cause' | 'limitBytes'>[];
  /** Each time that a pod was listed as near its limit. */
  readonly dangers: readonly { readonly pod: string; readonly atMs: number; readonly when: string }[];
}

export interface JudgedKill extends LoggedKill {
  readonly outcome: 'right' | 'unknown' | 'wrong cause' | 'wrong container' | 'wrong limit' | 'not listed';
}

export interface GuestScore {
  readonly kills: readonly JudgedKill[];
  readonly invented: number;
  /** How often the pod with page cache was a danger. */
  readonly cacheDangers: number;
  /** Undefined if the leak was not announced. */
  readonly leakNoticeSeconds: number | undefined;
}

function outcomeOf(kill: LoggedKill, row: GuestAnswers['kills'][number] | undefined): JudgedKill['outcome'] {
  if (row === undefined) return 'not listed';
  if (row.container !== kill.container) return 'wrong container';
  if (row.cause === 'unknown') return 'unknown';
  if (row.cause !== kill.cause) return 'wrong cause';
  const limitMib = situations.find(({ pod }) => pod.name === kill.pod)?.limitMib ?? 0;
  return kill.cause === 'node' || row.limitBytes === limitMib * 2 ** 20 ? 'right' : 'wrong limit';
}

/** The kills of a pod are paired in their order. */
export function scoreOf(logged: readonly LoggedKill[], { kills: rows, dangers }: GuestAnswers): GuestScore {
  const left = rows.toSorted((a, b) => Date.parse(a.time ?? '') - Date.parse(b.time ?? ''));
  const kills = logged.map((kill) => {
    const place = left.findIndex(({ pod }) => pod === kill.pod);
    return { ...kill, outcome: outcomeOf(kill, place < 0 ? undefined : left.splice(place, 1)[0]) };
  });
  const leakMs = logged.find(({ pod }) => pod === 'leak')?.timeMs ?? 0;
  const notice = dangers.find(({ pod, when, atMs }) => pod === 'leak' && when === 'soon' && atMs < leakMs);
  return {
    kills,
    invented: left.length,
    cacheDangers: dangers.filter(({ pod }) => pod === 'cache').length,
    leakNoticeSeconds: notice && Math.round((leakMs - notice.atMs) / 1000),
  };
}

const rightOnes = ({ kills }: GuestScore): number =>
  kills.filter(({ outcome }) => outcome === 'right').length;

/** Why the score does not pass. Empty if it does. */
export function faultsOf(score: GuestScore): readonly string[] {
  const { kills, invented, cacheDangers } = score;
  const spared = situations.filter(
    ({ pod, spikes = [], leaksUntil }) =>
      kills.filter((one) => one.pod === pod.name).length < spikes.length + Number(leaksUntil !== undefined),
  );
  return [
    ...spared.map(({ pod }) => `the run is incomplete: ${pod.name} was killed too rarely`),
    ...kills.flatMap(({ pod, outcome }) =>
      ['right', 'unknown'].includes(outcome) ? [] : `${pod}: ${outcome}`,
    ),
    ...(rightOnes(score) < 0.8 * kills.length
      ? [`only ${rightOnes(score)} of ${kills.length} kills have a cause`]
      : []),
    ...(invented > 0 ? [`${invented} listed kills did not happen`] : []),
    ...(cacheDangers > 0 ? [`page cache was a danger ${cacheDangers} times`] : []),
  ];
}

/** The section of test/long/real-cluster/README.md. */
export function proofOf({ startMs, versions }: GuestRecording, score: GuestScore): string {
  const rows = situations.flatMap(({ pod, shows }) => {
    const own = score.kills.filter((one) => one.pod === pod.name);
    return own.length === 0 ? [] : `| ${shows} | ${own.map(({ outcome }) => outcome).join(', ')} |`;
  });
  const { leakNoticeSeconds: notice, cacheDangers, kills, invented } = score;
  return `## OOM kills on cgroup v2

\`npm run test:cluster -- cgroup-v2 kills\` makes the emulated node's kernel kill containers at their limits, and replays the series through \`evictions --kills\`.
On ${new Date(startMs).toISOString().slice(0, 10)}, it ran Kubernetes ${versions.Kubernetes} on Linux ${versions.Linux}, with kube-state-metrics ${versions['kube-state-metrics']}.
For ${rightOnes(score)} of ${kills.length} kills, container, cause and limit were right. ${invented} listed kills did not happen.
Page cache that filled a limit was a danger ${cacheDangers} times. The leak was ${notice === undefined ? 'not announced' : `announced ${notice} s before its kill`}.

| Situation | Each kill |
| --- | --- |
${rows.join('\n')}`;
}
