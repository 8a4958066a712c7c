/** What a search by name has found of a workload: an upper bound, which counts wherever no owner was read. */

import { lastingKinds, ownerNameOf } from '../../rank/cluster/names/role.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { likelyOwnerOf } from '../../rank/cluster/workloads/workload.ts';
import { hoursOfSlots, hoursPerSlot, type SlotRange, slotsPerDay } from '../../rank/inputs/queries/slots.ts';
import type { EarlierTemplate } from '../../rank/ledger/earlier-templates.ts';
import { type HourRow, highest, listHours, rowOfHours } from '../../rank/ledger/hour-rows.ts';

export interface SlotPeak {
  /** The workload's own cluster, or another name that it may have had. */
  readonly cluster: string | undefined;
  /** It is '' for whole pods. */
  readonly container: string;
  readonly slot: number;
  readonly bytes: number;
}

function peakInSlot({ podPeaks }: EarlierTemplate, slot: number): number {
  return highest(listHours(podPeaks, hoursOfSlots({ first: slot, last: slot })));
}

/** Two reads of the same pod may differ by this factor. */
const sameRatio = 1.05;

/**
 * Turns the slots that the read templates don't explain into templates without an owner, one for each set of containers.
 * @param lastHour the running hour.
 */
export function unownedTemplates(
  peaks: readonly SlotPeak[],
  read: readonly EarlierTemplate[],
  { namespace, lastHour }: { readonly namespace: string; readonly lastHour: number },
): EarlierTemplate[] {
  const rowOf = (own: readonly SlotPeak[]): HourRow | undefined => {
    const hourOf = ({ slot }: SlotPeak): number => Math.min(lastHour, (slot - 0.5) * hoursPerSlot + 1);
    const period = { first: Math.min(...own.map(hourOf)), last: Math.max(...own.map(hourOf)) };
    const hours = listHours(undefined, period);
    for (const one of own) hours[hourOf(one) - period.first] = one.bytes;
    return rowOfHours(hours, period.first);
  };
  return [...Map.groupBy(peaks, ({ cluster = '' }) => cluster).values()].flatMap((ofCluster) => {
    const cluster = ofCluster[0]?.cluster;
    const here = read.filter(({ spec }) => spec.cluster === cluster);
    const isUnexplained = ({ container, slot, bytes }: SlotPeak): boolean =>
      container === '' && !here.some((template) => sameRatio * peakInSlot(template, slot) >= bytes);
    const slots = new Set(ofCluster.filter(isUnexplained).map(({ slot }) => slot));
    return byContainers(ofCluster.filter(({ slot }) => slots.has(slot))).map((own): EarlierTemplate => {
      const rows = new Map(
        [...Map.groupBy(own, ({ container }) => container)].map(([name, some]) => [
          name,
          rowOf(some) as HourRow,
        ]),
      );
      const podPeaks = rows.get('');
      rows.delete('');
      const owner = { kind: [...rows.keys()].join(), name: '' };
      const spec = { cluster, namespace, creator: owner, containers: [] };
      const life = { firstHour: 0, lastHour, writes: 0 };
      return { ...life, spec, owner, podPeaks, containerPeaks: rows, columns: new Map(), kills: [] };
    });
  });
}

/** A slot with a rollout has the containers of both releases, so it also counts for those of the slot before. */
function byContainers(peaks: readonly SlotPeak[]): SlotPeak[][] {
  const groups = new Map<string, SlotPeak[]>();
  const slots = [...Map.groupBy(peaks, ({ slot }) => String(slot)).values()];
  let before: readonly string[] = [];
  for (const own of slots.sort((a, b) => (a[0]?.slot ?? 0) - (b[0]?.slot ?? 0))) {
    const names = own.map(({ container }) => container).sort();
    const hasBoth =
      before.length > 1 && before.length < names.length && before.every((one) => names.includes(one));
    for (const set of hasBoth ? [before, names] : [names])
      groups
        .getOrInsertComputed(set.join(), () => [])
        .push(...own.filter(({ container }) => set.includes(container)));
    before = names;
  }
  return [...groups.values()];
}

/** The owner that a read of the workload's earlier hours would find. */
export function topOwnerOf(workload: WorkloadKey): WorkloadKey {
  return likelyOwnerOf({ ...workload, name: ownerNameOf(workload.name) });
}

/** Workloads that both ran for longer than this, and began within it, are neighbors. */
const overlapHours = 24;

/**
 * Leaves out the templates of neighbors, whose pods only have similar names. One of another kind with the same name still counts
 * if it ran before the workload, which may have replaced it, as a Rollout does a Deployment.
 * @param seenHour the hour in which the window first has the workload.
 */
export function withoutNeighbors(
  templates: readonly EarlierTemplate[],
  workload: WorkloadKey,
  seenHour: number,
): EarlierTemplate[] {
  const { kind, name } = topOwnerOf(workload);
  const own = templates.filter(({ owner }) => owner.kind === kind && owner.name === name);
  const firstHour = Math.min(seenHour, ...own.map((template) => template.firstHour));
  return templates.filter((template) => {
    const { owner, lastHour } = template;
    const mayLackOwner = ['ReplicaSet', 'ReplicationController'].includes(owner.kind);
    if (own.includes(template) || mayLackOwner || !lastingKinds.has(owner.kind)) return true;
    const isAlike = owner.name === name && (owner.kind === 'CronJob') === (kind === 'CronJob');
    return isAlike && (lastHour <= firstHour + overlapHours || template.firstHour < firstHour - overlapHours);
  });
}

/**
 * Whether the workload ran in both clusters all along, so that it didn't move. A daily job may run at different hours in each,
 * so a day's difference is allowed.
 * @param seen the slots of the window in which the workload ran in its own cluster.
 */
export function ranAlongside(other: readonly SlotPeak[], own: readonly SlotPeak[], seen: SlotRange): boolean {
  const ownSlots = [...new Set(own.map(({ slot }) => slot))];
  const first = Math.min(seen.first, ...ownSlots);
  const isNearOwn = ({ slot }: SlotPeak): boolean =>
    slot >= seen.first - slotsPerDay || ownSlots.some((one) => Math.abs(one - slot) <= slotsPerDay);
  return other.every(isNearOwn) && other.some(({ slot }) => slot > first + slotsPerDay);
}
