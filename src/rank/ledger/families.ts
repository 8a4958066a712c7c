/**
 * Finds families, which are work that comes in runs with generated names. Each run has an owner of its own, and too little
 * history to be sized or judged, so the runs of a family share their past.
 *
 * Names alone don't show a family, because the databases of two tenants can also differ only in a hash. Most members must have a
 * generated name and be short-lived, and one must have ended before another began. Sizes that alternate are separate families.
 * The larger ones have their request as a role, such as `task:8gi`.
 *
 * An owner of Jobs, such as KEDA's ScaledJob, is the family of the Jobs that have its name and containers but no known owner. If
 * its Jobs recur, it is a family even without those, and so it stays between its runs. Only a CronJob has a series that shows
 * whether it exists.
 *
 * A family takes its team from its last runs. The review lists it in place of its current runs.
 */

import { formatQuantity, quantityOfBytes } from '../../base/foundation/quantity.ts';
import { sortBy } from '../../base/foundation/sort.ts';
import { looksGenerated } from '../cluster/names/generated-name.ts';
import { lastingKinds, withRole } from '../cluster/names/role.ts';
import type { WorkloadKey } from '../cluster/pods/pod.ts';
import { possibleFamilyOf } from '../cluster/workloads/run-family.ts';
import { workloadKeyText } from '../cluster/workloads/workload.ts';
import { oneTemplateKinds } from '../inputs/workloads/owner-kinds.ts';
import {
  createRowPool,
  type HourRow,
  higherHours,
  highest,
  listHours,
  peakAt,
  type RowPool,
  raise,
} from './hour-rows.ts';
import type { Template } from './ledger.ts';
import { minAgeHours, noteLastNode } from './ledger.ts';
import { requestOfSpec } from './pod-peaks.ts';
import { type SizedRun, sizesOfRuns } from './run-sizes.ts';

interface OwnerTemplates {
  readonly owner: WorkloadKey;
  readonly templates: readonly Template[];
}

interface Family {
  readonly key: WorkloadKey;
  /**
   * The runs are merged into one template for each set of amounts, because thousands would be too slow to size. If the key is a
   * real owner, its own templates are not among them.
   */
  readonly templates: readonly MergedTemplate[];
}

export interface MergedTemplate extends Template {
  readonly parts: readonly Template[];
}

/** An owner whose pods ran for longer has enough history of its own. */
const longestRunHours = 24;

const startOf = (templates: readonly Template[]): number =>
  Math.min(...templates.map(({ firstHour }) => firstHour));

/** A finished pod can stay listed for days, so a run ends with its usage. */
export const endOf = (templates: readonly Template[]): number =>
  Math.max(...templates.map(({ podPeaks, firstHour }) => podPeaks?.lastHour ?? firstHour));

interface Run extends SizedRun, OwnerTemplates {
  readonly lastHour: number;
}

function runOf({ owner, templates }: OwnerTemplates): Run {
  const [first, last] = [startOf(templates), endOf(templates)];
  const requests = templates.flatMap(({ spec }) => requestOfSpec(spec) ?? []);
  return {
    owner,
    templates,
    firstHour: first,
    lastHour: last,
    requestBytes: requests.length > 0 ? Math.max(...requests) : undefined,
    peakBytes: highest(templates.flatMap(({ podPeaks }) => listHours(podPeaks, { first, last }))),
  };
}

function hasRecurred(runs: readonly Run[]): boolean {
  const firstEnd = runs.reduce((hour, { lastHour }) => Math.min(hour, lastHour), Infinity);
  return runs.some(({ firstHour }) => firstHour > firstEnd);
}

/** The pods of any other creator have a stem, or no controller. */
function ownsJobs({ owner: { kind }, templates }: OwnerTemplates): boolean {
  if (kind === 'Pod' || oneTemplateKinds.has(kind)) return false;
  return templates.some(
    ({ spec }) => spec.creator.kind === kind && spec.stem === undefined && !spec.isSummary,
  );
}

/** Whether there was an hour in which all of an owner's pods had started later than its first one. */
function hasStartedAgain({ templates }: OwnerTemplates): boolean {
  const hours = { first: startOf(templates), last: endOf(templates) };
  const ages = templates.map(({ columns }) => listHours(columns.get('age'), hours)).reduce(higherHours);
  return ages.some((age, sinceFirst) => age < Math.min(minAgeHours, sinceFirst));
}

export interface Families {
  readonly families: readonly Family[];
  /** Returns the family of a run. For a family, it returns that family. */
  familyOf(workload: WorkloadKey): Family | undefined;
}

/** The keys of `owners` come from `workloadKeyText`. */
export function findFamilies(owners: ReadonlyMap<string, OwnerTemplates>, hoursKept: number): Families {
  const candidates = new Map<string, { key: WorkloadKey; members: OwnerTemplates[] }>();
  for (const member of owners.values()) {
    const key = possibleFamilyOf(member.owner);
    if (key)
      candidates.getOrInsertComputed(workloadKeyText(key), () => ({ key, members: [] })).members.push(member);
  }
  const rows = createRowPool(hoursKept);
  const byMember = new Map<string, Family>();
  const withOneSize = new Map<string, Family>();
  const mergeRuns = (runs: readonly OwnerTemplates[]): MergedTemplate[] => {
    const templates = runs.flatMap((run) => run.templates);
    return [...Map.groupBy(templates, amountsText).values()].map((parts) => merge(parts, rows));
  };
  const jobOwners = [...owners.values()].filter(ownsJobs);
  for (const { owner, templates } of jobOwners) {
    const text = workloadKeyText({ ...owner, kind: 'Job' });
    const named = candidates.get(text);
    const own = new Set(templates.map(containersText));
    const isRun = (job: OwnerTemplates): boolean => job.templates.some((one) => own.has(containersText(one)));
    const runs = named?.members.filter(isRun) ?? [];
    if (named === undefined || runs.length === 0) continue;
    named.members = named.members.filter((job) => !isRun(job));
    const family = { key: owner, templates: mergeRuns(runs) };
    for (const one of [owner, ...runs.map((run) => run.owner)]) byMember.set(workloadKeyText(one), family);
    withOneSize.set(text, family);
  }
  for (const [text, { key, members }] of candidates) {
    const runs = members.filter(({ templates }) => endOf(templates) - startOf(templates) < longestRunHours);
    const generated = members.filter(({ owner }) => looksGenerated(owner.name, owner.kind));
    if (2 * generated.length <= members.length) continue;
    // A family can't have the name of a real owner, because both would export the same series.
    if (2 * runs.length <= members.length || owners.has(text)) continue;
    const sizes = sizesOfRuns(runs.map(runOf));
    for (const [i, size] of sizes.filter((one) => hasRecurred(one.runs)).entries()) {
      const name =
        i === 0 ? key.name : withRole(key.name, formatQuantity(quantityOfBytes(size.requestBytes)));
      const family = { key: { ...key, name }, templates: mergeRuns(size.runs) };
      byMember.set(workloadKeyText(family.key), family);
      for (const { owner } of size.runs) byMember.set(workloadKeyText(owner), family);
      if (sizes.length === 1) withOneSize.set(text, family);
    }
  }
  for (const one of jobOwners) {
    if (!lastingKinds.has(one.owner.kind) && hasStartedAgain(one))
      byMember.getOrInsertComputed(workloadKeyText(one.owner), () => ({ key: one.owner, templates: [] }));
  }
  return {
    families: [...new Set(byMember.values())],
    familyOf(workload) {
      if (byMember.size === 0) return undefined;
      const key = workloadKeyText(workload);
      if (byMember.has(key) || owners.has(key)) return byMember.get(key);
      // This run is too new to have been read, so its size is unknown.
      return withOneSize.get(workloadKeyText(possibleFamilyOf(workload) ?? workload));
    },
  };
}

export function containersText({ spec }: Template): string {
  return spec.containers.flatMap(({ name, kind }) => (kind === 'container' ? name : [])).join();
}

function amountsText({ spec }: Template): string {
  const containers = spec.containers.map(({ name, kind, requestBytes, limitBytes }) => [
    name,
    kind,
    requestBytes,
    limitBytes,
  ]);
  return [spec.isSummary, spec.overheadBytes, containers].join();
}

function merge(parts: readonly Template[], rows: RowPool): MergedTemplate {
  const newest = sortBy(parts, ({ firstHour }) => firstHour).at(-1) as Template;
  const podPeaks = rows.take();
  const merged: MergedTemplate = {
    ...newest,
    parts,
    writes: 0,
    podPeaks,
    containerPeaks: new Map(),
    columns: new Map(),
  };
  for (const part of parts) {
    merged.firstHour = Math.min(merged.firstHour, part.firstHour);
    merged.writes += part.writes;
    const add = (source: HourRow, target: HourRow): void => {
      for (let hour = part.firstHour - 1; hour <= source.lastHour; hour++)
        raise(target, hour, peakAt(source, hour));
    };
    if (part.podPeaks !== undefined) add(part.podPeaks, podPeaks);
    for (const field of ['containerPeaks', 'columns'] as const)
      for (const [name, row] of part[field]) add(row, merged[field].getOrInsertComputed(name, rows.take));
  }
  merged.lastHour = endOf([merged]);
  for (const { lastSeen } of parts) if (lastSeen) noteLastNode(merged, lastSeen.node, lastSeen.hour);
  return merged;
}
