/** Finds the controllers whose earlier pods requested another amount of memory than their workload does today. */

import { sortBy } from '../../base/foundation/sort.ts';
import type { HourRange } from '../../base/foundation/time.ts';
import { joinKey } from '../cluster/names/keys.ts';
import type { Pod, WorkloadKey } from '../cluster/pods/pod.ts';
import { workloadKeyText } from '../cluster/workloads/workload.ts';
import type { MergedTemplate } from './families.ts';
import { listHours } from './hour-rows.ts';
import { isService, type Template } from './ledger.ts';
import { requestOfSpec } from './pod-peaks.ts';
import type { WorkloadTemplates } from './workloads.ts';

export interface ChangedRequest {
  /** The key comes from `creatorKey`. */
  readonly key: string;
  readonly creator: WorkloadKey;
  /** The key of a creator of today's pods. All earlier ReplicaSets of a Deployment share it. */
  readonly successorKey: string;
  /** True if one of Kubernetes' own controllers made the pods. */
  readonly isBuiltIn: boolean;
  /** The hours in which the creator had pods with another request. */
  readonly hours: HourRange;
  readonly todayBytes: number;
  readonly todayPods: number;
  /** If today's pods differ outside a rollout, as after the resize of one, these are their requests, the highest first. */
  readonly unevenBytes?: readonly number[] | undefined;
  readonly isRaise: boolean;
  /** If a pod had a higher request after this hour, today's request has not replaced that one, so it may return. */
  readonly lastCutHour: number;
}

/** @param stem tells the roles of an operator's pods apart. */
export function creatorKey(creator: WorkloadKey, stem: string | undefined): string {
  return joinKey(workloadKeyText(creator), stem);
}

function creatorOf({ spec: { cluster, namespace, creator } }: Template): WorkloadKey {
  return { cluster, namespace, ...creator };
}

function creatorKeyOf(template: Template): string {
  return creatorKey(creatorOf(template), template.spec.stem);
}

const partsOf = (template: Template | MergedTemplate): readonly Template[] =>
  'parts' in template ? template.parts : [template];

/** After a raise, an operator's older pods are expected to end within this time. The steps of a single run also fit into it. */
const maxRunHours = 12;

/**
 * Whether a template started new pods after an hour. That is assumed if it has usage more than `maxRunHours` later, or after a
 * pause, because the pods that were already running explain neither.
 */
function startsPodsAfter({ podPeaks, lastHour }: Template, hour: number): boolean {
  const last = podPeaks?.lastHour ?? lastHour;
  if (last > hour + maxRunHours) return true;
  if (last <= hour) return false;
  const isRunning = listHours(podPeaks, { first: hour, last }).map((bytes) => bytes >= 0);
  return isRunning.some((runs, i) => runs && isRunning[i - 1] === false);
}

/**
 * Returns the templates with a smaller request that today's template has replaced. Sizes that alternate, and the steps of one
 * run, don't count, because they do different work.
 */
function replacedBySize(
  todayBytes: number,
  { all, current }: WorkloadTemplates,
  window: HourRange,
): readonly Template[] {
  const ofToday = all.filter(({ spec }) => requestOfSpec(spec) === todayBytes).flatMap(partsOf);
  const [first] = sortBy(ofToday, ({ firstHour }) => firstHour);
  if (first === undefined) return [];
  return all.filter((template) => {
    const { spec, firstHour } = template;
    if (current.includes(template) || (requestOfSpec(spec) ?? todayBytes) >= todayBytes) return false;
    const isEarlierStep =
      spec.creator.name === first.spec.creator.name &&
      firstHour > Math.max(window.first, first.firstHour - maxRunHours);
    return !startsPodsAfter(template, first.firstHour) && !isEarlierStep;
  });
}

function unevenRequests(
  running: readonly Pod[],
  { lives }: WorkloadTemplates,
  window: HourRange,
): readonly number[] | undefined {
  const requests = running.flatMap(({ requestBytes }) => requestBytes ?? []).sort((a, b) => b - a);
  if (requests[0] === requests.at(-1)) return undefined;
  const isRollingOut = running.some(({ requestBytes }, i) => {
    const [created, resized] = lives[i]?.specs ?? [];
    const isNew = created === undefined || created.template.firstHour >= window.last - 1;
    return requestBytes === requests[0] && isNew && resized === undefined;
  });
  return isRollingOut ? undefined : requests;
}

/** Returns undefined if no request changed. During a rollout, the higher request counts as today's. */
export function changedRequests(
  workload: WorkloadTemplates,
  running: readonly Pod[],
  window: HourRange,
): readonly ChangedRequest[] | undefined {
  const { all, current } = workload;
  const requests = current.flatMap(({ spec }) => requestOfSpec(spec) ?? []);
  if (all.length < 2 || requests.length === 0) return undefined;
  const templateBytes = Math.max(...requests);
  // The running pods count too, because templates don't include pod-level requests.
  const todayBytes = running.reduce(
    (max, { requestBytes = 0 }) => Math.max(max, requestBytes),
    templateBytes,
  );
  const rolledOutHour = Math.min(...current.map(({ firstHour }) => firstHour)) + 1;
  const isBuiltIn = current.every(
    (template) => isService(template) || template.spec.creator.kind === 'CronJob',
  );
  // A job's last run may be a trial, so its cut counts only once the larger runs have left the window.
  const countsCuts = current.every(isService);
  const raiseOf = ({ spec }: Template): number => templateBytes - (requestOfSpec(spec) ?? templateBytes);
  // Other controllers may size each pod anew, so a smaller pod today doesn't show that the larger ones are gone.
  const changed = isBuiltIn
    ? all.filter((template) => (countsCuts ? raiseOf(template) !== 0 : raiseOf(template) > 0))
    : replacedBySize(templateBytes, workload, window);
  const earlier = changed.flatMap(partsOf).filter(({ lastHour }) => lastHour >= window.first);
  if (earlier.length === 0) return undefined;
  const unevenBytes = unevenRequests(running, workload, window);
  const byCreator = Map.groupBy(earlier, creatorKeyOf);
  const successorKey = creatorKeyOf(current[0] as Template);
  return Array.from(byCreator, ([key, templates]) => ({
    key,
    creator: creatorOf(templates[0] as Template),
    successorKey,
    isBuiltIn,
    hours: {
      first: Math.min(...templates.map(({ firstHour }) => firstHour)),
      // The ledger gives the hour of a resize to the higher request.
      last: Math.max(...templates.map(({ lastHour }) => lastHour)) + 1,
    },
    todayBytes,
    todayPods: running.length,
    unevenBytes,
    isRaise: templates.some((template) => raiseOf(template) > 0),
    lastCutHour: countsCuts ? rolledOutHour : -Infinity,
  }));
}
