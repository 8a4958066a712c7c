/** The service adds the window of each workload to its row, because the store may lack those days when they leave the window. */

import { finishInBackground } from '../../base/foundation/background.ts';
import type { Steps } from '../../base/foundation/steps.ts';
import { hourAt } from '../../base/foundation/time.ts';
import type { History } from '../../explain/sizing/history.ts';
import { topOwnerOf } from '../../explain/sizing/named-past.ts';
import { podNamesOf } from '../../rank/cluster/names/pod-names.ts';
import { type SlotRange, slotAt } from '../../rank/inputs/queries/slots.ts';
import { addPeaksOf, addTemplates } from '../../rank/ledger/past-rows.ts';
import { isRunOfFamily, type WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import type { JudgeQuestion } from './judge-pasts.ts';
import { type KnownRows, rowOf } from './places.ts';

interface WindowQuestion extends KnownRows, Omit<JudgeQuestion, 'firstHour'> {
  readonly windowMs: number;
  /** The whole look-back. */
  readonly slots: SlotRange;
  /** The clusters that have nodes now. */
  readonly clusters: readonly (string | undefined)[];
}

/** Workloads per step, about 20 ms. */
const workloadsAtOnce = 100;

export async function keepWindow(
  workloads: readonly WorkloadSummary[],
  question: WindowQuestion,
): Promise<void> {
  const { ledger, timeMs, windowMs, slots, slotsKept, clusters, podsOf, known } = question;
  const window = { first: slotAt(timeMs - windowMs), last: slots.last };
  const measured = workloads.filter((one) => one.hourly !== undefined && !isRunOfFamily(one));
  const version = [hourAt(timeMs), ...clusters].join();
  if (measured.length === 0 || known.keptWindow === version) return;
  function* keepAll(history: History): Steps<void> {
    // A window file can outlast the store's series of a cluster.
    const ended = new Set(history.owners().map(({ cluster }) => cluster)).difference(new Set(clusters));
    for (const [i, summary] of measured.entries()) {
      if (i % workloadsAtOnce === 0) yield;
      const names = podNamesOf(summary.workload);
      if (names === undefined) continue;
      for (const cluster of [summary.workload.cluster, ...ended]) {
        const workload = { ...summary.workload, cluster };
        const templates = history.ofWorkload(workload, podsOf(workload)).templates?.() ?? [];
        if (templates.length === 0) continue;
        const row = rowOf(
          { ...names, namespace: workload.namespace, clusters: [cluster] },
          cluster,
          question,
        );
        if (row === undefined) continue;
        addPeaksOf(row, templates, { slots: window, slotsKept });
        // A kill counts as a peak at the limit, which only its template has.
        const killed = templates.filter(({ kills }) => kills.length > 0);
        addTemplates(
          row,
          killed.map((one) => ({ ...one, owner: topOwnerOf(workload) })),
          slots,
        );
      }
    }
  }
  await ledger.read(timeMs, (history) => finishInBackground(keepAll(history)));
  known.keptWindow = version;
}
