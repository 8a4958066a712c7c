/**
 * What a lower request or limit needs. The lack of an objection is no proof, so each need must be shown. Without all of them,
 * `recommendRequest` recommends nothing lower, and so no view does.
 */

import type { MissingEvidence, SizingFacts } from '../../rank/cluster/workloads/workload-figures.ts';
import { isEnoughForCut, minRunDays } from './hourly-peaks.ts';

/** What the ledger shows. `evidence-of-work.ts` judges the work. */
export interface Evidence {
  readonly isUpToDate: boolean;
  readonly areFailuresExplained: boolean;
  readonly areKillsCollected: boolean;
  /** False if a pod of unknown owner that may be its own used more, or was killed. */
  readonly ownsItsPeaks: boolean;
  readonly hasSuccesses: boolean;
  readonly staysUp: boolean;
  readonly hasSampledRuns: boolean;
  readonly hasLastingPods: boolean;
  readonly hasSeenEachContainer: boolean;
}

/** Each need, in the order in which its lack is named. The last two follow once the workload is sized. */
const needs = {
  history_late: {
    shownBy: 'isUpToDate',
    lack: 'its latest kills and peaks are not known yet, so its request is not lowered',
  },
  failed_runs: {
    shownBy: 'areFailuresExplained',
    lack: 'a run failed for an unknown reason, which may be an OOM kill, so nothing is lowered',
  },
  unexplained_restart: {
    shownBy: 'areKillsCollected',
    lack: 'OOM kills are not collected, so nothing is lowered',
  },
  unattributed_peak: {
    shownBy: 'ownsItsPeaks',
    lack: 'a pod of unknown owner that may be its own used more or was killed, so nothing is lowered',
  },
  few_successes: {
    shownBy: 'hasSuccesses',
    lack: 'too few of its runs were seen to succeed, so nothing is lowered',
  },
  crashing: {
    shownBy: 'staysUp',
    lack: 'it crashes soon after each start, so what it needs is unknown and nothing is lowered',
  },
  few_samples: {
    shownBy: 'hasSampledRuns',
    lack: 'its runs have too few samples to show their peak, so nothing is lowered',
  },
  short_lives: {
    shownBy: 'hasLastingPods',
    lack: 'its pods ran too briefly to show what they need, as a canary does, so nothing is lowered',
  },
  container_unseen: {
    shownBy: 'hasSeenEachContainer',
    lack: 'one of its containers was never seen running, so nothing is lowered',
  },
  too_early: { lack: `a lower request needs 24 hours of data, or a job's runs on ${minRunDays} days` },
  look_back_unread: { lack: 'its earlier weeks have not been read, so nothing is lowered' },
} as const satisfies Record<MissingEvidence, { readonly shownBy?: keyof Evidence; readonly lack: string }>;

const needIds = Object.keys(needs) as MissingEvidence[];

export const lackTexts = Object.fromEntries(needIds.map((id) => [id, needs[id].lack])) as Readonly<
  Record<MissingEvidence, string>
>;

/** @param evidence omits the needs that were judged already. */
export function missingEvidence(evidence: Partial<Evidence>): MissingEvidence | undefined {
  return needIds.find((id) => {
    const need = needs[id];
    return 'shownBy' in need && evidence[need.shownBy] === false;
  });
}

type CutFacts = Pick<SizingFacts, 'missingEvidence' | 'hourly'>;

/** Returns the first need that isn't shown. A workload with an OOM kill keeps its request in any case: see gate.ts. */
export function missingProof(facts: CutFacts): MissingEvidence | undefined {
  return facts.missingEvidence ?? (isEnoughForCut(facts.hourly) ? undefined : 'too_early');
}
