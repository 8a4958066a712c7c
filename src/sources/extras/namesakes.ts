/** Reads what the workloads that may be lowered use in the clusters that the selector leaves out. */

import { hourMs } from '../../base/foundation/time.ts';
import type { OtherCluster } from '../../plan/review/idle-clusters.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { Namesake } from '../../rank/cluster/workloads/workload-figures.ts';
import { every } from '../../rank/inputs/refresh/schedule.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { searchClusters, selectionOf } from '../workloads/other-clusters.ts';
import { lookBack } from './look-back.ts';
import type { CoreFacts, SnapshotExtra } from './snapshot-extra.ts';

interface Reading {
  readonly atMs: number;
  readonly found: readonly Namesake[];
}

/** By `workloadKeyText`. Null if the selector leaves out no cluster. */
type Readings = ReadonlyMap<string, Reading> | null;

/** Each service of a fleet reads the week of all others, so it does that seldom. */
const rereadMs = 24 * hourMs;

/** A review may also lower a workload that is scaled on memory, which has a look-back but no recommendation. */
function mayBeLowered({ workloads }: Snapshot): readonly WorkloadSummary[] {
  return workloads.filter(
    ({ lookBack: earlier, oomKills, hourly }) => earlier !== undefined && hourly !== undefined && !oomKills,
  );
}

function namesakeOf({ cluster, peaks }: OtherCluster): Namesake {
  return { cluster, peakBytes: peaks.values().reduce((sum, bytes) => sum + bytes, 0) };
}

export const namesakes: SnapshotExtra<Readings, Pick<CoreFacts, 'phase'>> = {
  name: 'namesakes',
  what: 'the same workloads in clusters outside the selector',
  cost: 'A lower request does not name a busier cluster outside the selector.',
  keptMinutes: 60,
  needs: [lookBack],
  interval: every(
    60,
    'Peaks in clusters outside the selector, once a day for each workload that may get a lower request',
    'another workload may get one',
  ),
  isTriggered: ({ snapshot }, last) =>
    last !== null && mayBeLowered(snapshot).some(({ workload }) => !last.has(workloadKeyText(workload))),
  async run(question, { snapshot, phase }, { last }) {
    const { selector, measured } = selectionOf(question, snapshot, phase !== undefined);
    if (!selector?.isNarrowed || measured.length === 0) return null;
    const { timeMs } = question;
    const readings = new Map(last?.entries().filter(([, { atMs }]) => timeMs - atMs < rereadMs));
    const workloads = mayBeLowered(snapshot).filter(
      ({ workload }) => !readings.has(workloadKeyText(workload)),
    );
    const { evaluatedAtMs, windowSeconds } = snapshot;
    const search = {
      selector,
      measured,
      snapshot: { evaluatedAtMs, windowSeconds },
      isOfSameRequests: true,
    } as const;
    const found = await searchClusters(
      workloads.map((summary) => ({ summary })),
      search,
      question,
    );
    for (const key of workloads.map(({ workload }) => workloadKeyText(workload)))
      readings.set(key, { atMs: timeMs, found: found.get(key)?.map(namesakeOf) ?? [] });
    return readings;
  },
  apply: (snapshot, readings) =>
    readings === null
      ? snapshot
      : { ...snapshot, namesakes: new Map(readings.entries().map(([key, { found }]) => [key, found])) },
};
