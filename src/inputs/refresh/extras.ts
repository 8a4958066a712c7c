/**
 * Everything that ratio, QoS class, group and rank don't need. An extra uses the core, never the reverse, and its failure removes
 * only its own results. The reference prints this table.
 */
import { describeError } from '../../foundation/errors.ts';
import { isCanceled, PrometheusError } from '../../prometheus/failures.ts';
import type { Backend } from '../queries/ask-in-parts.ts';

export interface Extra {
  readonly what: string;
  /** The effect if it has no result, as a sentence. */
  readonly cost: string;
  /** How long its last result is used, or two refresh intervals if that is longer. */
  readonly keptMinutes: number;
  /** The `subject` of its problem; omitted = its name. */
  readonly subject?: string;
  /** True if `--extras.disable` leaves it on, because it sets labels of the core's series. */
  readonly isAlwaysOn?: true;
  /** True if its next run doesn't repeat a result. A late result is then used before it runs again. */
  readonly answersOnce?: true;
}

const lowersNothing = 'No request or limit is lowered.';
const onlyHeadroom = 'Only the current headroom counts.';

export const extraCatalogue = {
  owners: {
    what: 'owners of pods',
    cost: 'Pods belong to their direct controllers.',
    keptMinutes: 60,
    isAlwaysOn: true,
  },
  roles: {
    what: "roles of operators' pods",
    cost: 'No request is recommended.',
    keptMinutes: 60,
    isAlwaysOn: true,
  },
  orphans: {
    what: 'pods that lost their controller',
    cost: 'An orphaned pod keeps its workload for up to an hour.',
    answersOnce: true,
    keptMinutes: 3,
  },
  details: {
    what: 'disks, kinds of memory and taints',
    cost: 'Disks and spare nodes are unknown, and distances are rougher.',
    keptMinutes: 5,
  },
  kills: { what: 'OOM kills', cost: lowersNothing, keptMinutes: 5, subject: 'workloads' },
  history: { what: 'the history of workloads', cost: lowersNothing, keptMinutes: 5, subject: 'workloads' },
  growth: { what: 'the growth of nodes', cost: onlyHeadroom, keptMinutes: 3, subject: 'nodes' },
  disk_growth: { what: 'the growth of disks', cost: onlyHeadroom, keptMinutes: 3, subject: 'nodes' },
  file_growth: {
    what: 'the growth of files',
    cost: 'The largest pod is named instead of the fastest-growing pod.',
    keptMinutes: 3,
    subject: 'nodes',
  },
  limits: { what: 'the limits of containers', cost: 'OOM kills are not announced.', keptMinutes: 3 },
  node_days: {
    what: 'the daily peaks of nodes',
    cost: 'Some days are unknown.',
    keptMinutes: 60,
    subject: 'nodes',
  },
  silences: {
    what: 'the last samples of silent nodes',
    cost: 'A node that hangs for lack of memory is not listed.',
    keptMinutes: 60,
    subject: 'nodes',
  },
  waits: {
    what: 'the last hour of nodes',
    cost: 'Warnings may come later.',
    answersOnce: true,
    keptMinutes: 3,
    subject: 'nodes',
  },
  sizing: { what: 'the sizes of workloads', cost: 'No workload is listed.', keptMinutes: 5 },
  time_over: { what: 'the time over requests', cost: 'Hours with a peak count instead.', keptMinutes: 360 },
  teams: { what: 'the teams of workloads', cost: 'Alerts have no team.', keptMinutes: 1440 },
  opt_outs: { what: 'opt-out labels', cost: 'No workload is opted out of alerts.', keptMinutes: 1440 },
  policies: {
    what: 'quotas, LimitRanges and autoscalers',
    cost: 'There is no plan.',
    keptMinutes: 60,
    subject: 'plan',
  },
  plan: {
    what: 'the plan of changes',
    cost: 'Workloads have no status, and no cut is advised.',
    keptMinutes: 30,
  },
  cpu: { what: 'CPU', cost: 'Spare nodes are counted without CPU.', keptMinutes: 60 },
  pool_names: { what: 'the pools of nodes', cost: 'Pools are unknown.', keptMinutes: 60 },
  pool_week: { what: 'the history of pools', cost: 'Pools have no peak.', keptMinutes: 60 },
  pool_evictions: { what: 'evictions in pools', cost: 'They are not counted.', keptMinutes: 120 },
  pools: { what: 'the capacity of pools', cost: 'Pools and spare nodes are unknown.', keptMinutes: 15 },
  evictions: { what: 'recent evictions', cost: 'Evictions raise no alert.', keptMinutes: 3 },
  evicted_ranks: { what: 'the ranks of evicted pods', cost: 'Evictions are not counted.', keptMinutes: 3 },
  shortages: {
    what: 'what filled a node before a kill',
    cost: 'No culprit of a kill is named.',
    keptMinutes: 3,
  },
  earlier_alerts: {
    what: 'the alerts before a restart',
    cost: 'Alerts may repeat after a restart.',
    keptMinutes: 60,
  },
} as const satisfies Record<string, Extra>;

export type ExtraName = keyof typeof extraCatalogue;

export const extraOf = (name: ExtraName): Extra => extraCatalogue[name];

export interface ExtraState {
  readonly name: ExtraName;
  /** Why its result is old, incomplete or missing. Undefined = it works. */
  readonly error: string | undefined;
  /** True if the failed input has a problem of its own. */
  readonly isReported?: boolean;
  /** Of its last run that ended. */
  readonly durationSeconds?: number | undefined;
  /** The age of the result in use; undefined = it has none. */
  readonly ageSeconds?: number | undefined;
}

export function hasResult(states: readonly ExtraState[], name: ExtraName): boolean {
  return states.some((one) => one.name === name && one.ageSeconds !== undefined);
}

/** @param reportGap marks the extra as failed although it has a result. */
export type ExtraTask<Asked, Result> = (
  question: Asked,
  reportGap: (error: Error) => void,
) => Promise<Result>;

/** Runs the extras of one refresh. */
export interface Extras {
  /** Resolves to undefined if the extra has no result. The result may be that of an earlier refresh. */
  run<Asked extends Backend, Result>(
    name: ExtraName,
    question: Asked,
    task: ExtraTask<Asked, Result>,
  ): Promise<Result | undefined>;
  /** Of the extras that were run so far. */
  states(): readonly ExtraState[];
}

/** For a command, which has no later refresh to leave anything to. Only failed queries are caught. */
export function awaitedExtras(): Extras {
  const failed: ExtraState[] = [];
  return {
    states: () => failed,
    run: (name, question, task) =>
      task(question, () => undefined).catch((error: unknown) => {
        if (!(error instanceof PrometheusError) || isCanceled(error)) throw error;
        failed.push({ name, error: describeError(error) });
        return undefined;
      }),
  };
}
