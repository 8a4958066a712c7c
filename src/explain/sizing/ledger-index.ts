/** Indexes the ledger's templates, kills and failed runs by workload, once for all workloads. */

import { type HourRange, hourMs } from '../../base/foundation/time.ts';
import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import type { OwnedPod, Pod, WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { ExistenceLookup } from '../../rank/cluster/workloads/lasting-owners.ts';
import type { MemoryScaling } from '../../rank/cluster/workloads/memory-autoscalers.ts';
import { workloadKeyText } from '../../rank/cluster/workloads/workload.ts';
import type { KillStep } from '../../rank/inputs/incidents/kill-series.ts';
import { type MeasuredHours, measuredHours } from '../../rank/ledger/hour-states.ts';
import { killsByTemplate } from '../../rank/ledger/kills.ts';
import type { Ledger, Template } from '../../rank/ledger/ledger.ts';
import { keyOfPod } from '../../rank/ledger/pod-peaks.ts';
import { type UnattributedPeaks, unattributedPeaks } from '../../rank/ledger/unattributed.ts';
import { indexWorkloads, type WorkloadIndex } from '../../rank/ledger/workloads.ts';
import type { ExceptionLookup } from './exceptions.ts';
import type { LeakTrend } from './leaks.ts';

/** The facts that are read along with the ledger, and how far the ledger can be trusted. */
export interface Circumstances {
  readonly window: HourRange;
  /** False if the kills of some hours have not been read, so that a container without a known kill may have been killed, too. */
  readonly areKillsKnown: boolean;
  /** True if the series that show kills are not collected in a cluster. Native sidecars have series of their own. */
  lacksKills?(cluster: string | undefined, hasSidecar: boolean): boolean;
  /** True if some hours or the last minutes have not been read, or the store doesn't have them yet. */
  isLate(cluster: string | undefined): boolean;
  /** False if usage was last read at an earlier refresh. */
  readonly hasUsageOfNow: boolean;
  /** The leak of each pod, by the pod's key. */
  readonly leaks: ReadonlyMap<string, LeakTrend>;
  /** Returns whether a workload still exists. It is undefined if that was not read. */
  readonly stillExists?: ExistenceLookup | undefined;
  hasMemoryAutoscaler(workload: WorkloadKey): MemoryScaling | undefined;
  readonly exceptionOf?: ExceptionLookup | undefined;
}

export interface IndexedLedger extends Circumstances {
  readonly unattributed: UnattributedPeaks;
  readonly wasMeasured: MeasuredHours;
  readonly ledger: Ledger;
  readonly index: WorkloadIndex;
  failedRunsOf(workload: WorkloadKey): number | undefined;
  readonly kills: ReadonlyMap<Template | undefined, readonly KillStep[]>;
}

export function indexLedger(ledger: Ledger, circumstances: Circumstances): IndexedLedger {
  const { window } = circumstances;
  const index = indexWorkloads(ledger, window);
  const kills = killsByTemplate(ledger, (window.first - 1) * hourMs);
  return {
    ...circumstances,
    ledger,
    index,
    kills: withSharedKills(kills, index),
    failedRunsOf: failureCounter(ledger.failures?.runs ?? [], index),
    wasMeasured: measuredHours(ledger),
    unattributed: unattributedPeaks(ledger, kills, window),
  };
}

/** Failures count for a whole family, and for all roles of an owner, because a past pod doesn't always show its role. */
function failureCounter(
  runs: readonly OwnedPod[],
  { familyOf }: WorkloadIndex,
): IndexedLedger['failedRunsOf'] {
  const keyOf = (workload: WorkloadKey): string =>
    workloadKeyText(familyOf(workload)?.key ?? { ...workload, name: ownerNameOf(workload.name) });
  const byOwner = Map.groupBy(runs, ({ cluster, namespace, workload }) =>
    keyOf({ cluster, namespace, ...workload }),
  );
  return (workload) => (byOwner.size === 0 ? undefined : byOwner.get(keyOf(workload))?.length);
}

/** Moves the kills of runs with generated names to their family, so that all runs share them, and each kill counts once. */
function withSharedKills(kills: IndexedLedger['kills'], { families }: WorkloadIndex): IndexedLedger['kills'] {
  const shared = new Map(kills);
  for (const merged of families.flatMap(({ templates }) => templates)) {
    const steps = merged.parts.flatMap((part) => kills.get(part) ?? []);
    for (const part of merged.parts) shared.delete(part);
    if (steps.length > 0) shared.set(merged, steps);
  }
  return shared;
}

export function lacksKillsOf(
  { cluster }: WorkloadKey,
  templates: readonly Template[],
  { lacksKills }: IndexedLedger,
): boolean {
  const hasSidecar = templates.some(({ spec }) => spec.containers.some(({ kind }) => kind === 'sidecar'));
  return lacksKills?.(cluster, hasSidecar) ?? false;
}

export function worstLeak(running: readonly Pod[], { leaks }: IndexedLedger): LeakTrend | undefined {
  if (leaks.size === 0) return undefined;
  const podLeaks = running.flatMap((pod) => leaks.get(keyOfPod(pod)) ?? []);
  return podLeaks.sort((a, b) => b.growthBytesPerHour - a.growthBytesPerHour)[0];
}
