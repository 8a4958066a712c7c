/** Finds the controllers whose earlier pods requested another amount of memory than their workload does today. */
import { joinKey } from '../cluster/keys.ts';
import type { Pod, WorkloadKey } from '../cluster/pod.ts';
import { workloadText } from '../cluster/workload.ts';
import { groupBy } from '../foundation/maps.ts';
import type { HourRange } from '../inputs/queries/hours.ts';
import type { MergedTemplate } from './families.ts';
import { isService, type Template } from './ledger.ts';
import { requestOfSpec } from './pod-peaks.ts';
import type { WorkloadTemplates } from './workloads.ts';

export interface ChangedRequest {
  /** The key comes from `creatorKey`. */
  readonly key: string;
  readonly creator: WorkloadKey;
  /** True if Kubernetes itself made the pods, so that their names start with that of their creator. */
  readonly isBuiltIn: boolean;
  /** The hours in which the creator had pods with another request. */
  readonly hours: HourRange;
  readonly todayBytes: number;
  readonly isRaise: boolean;
  /** A higher request after this hour was not replaced by today's, so it may return. */
  readonly lastCutHour: number;
}

/** @param stem tells the roles of an operator's pods apart. */
export function creatorKey(creator: WorkloadKey, stem: string | undefined): string {
  return joinKey(workloadText(creator), stem);
}

function creatorOf({ spec: { cluster, namespace, creator } }: Template): WorkloadKey {
  return { cluster, namespace, ...creator };
}

const partsOf = (template: Template | MergedTemplate): readonly Template[] =>
  'parts' in template ? template.parts : [template];

/** Returns undefined if no request changed. During a rollout, the higher request counts as today's. */
export function changedRequests(
  { all, current }: WorkloadTemplates,
  running: readonly Pod[],
  window: HourRange,
): readonly ChangedRequest[] | undefined {
  const requests = current.flatMap(({ spec }) => requestOfSpec(spec) ?? []);
  if (all.length < 2 || requests.length === 0) return undefined;
  const templateBytes = Math.max(...requests);
  // A pod-level request is in no template.
  const todayBytes = running.reduce(
    (max, { requestBytes = 0 }) => Math.max(max, requestBytes),
    templateBytes,
  );
  const rolledOutHour = Math.min(...current.map(({ firstHour }) => firstHour)) + 1;
  const isBuiltIn = current.every((one) => isService(one) || one.spec.creator.kind === 'CronJob');
  const raiseOf = ({ spec }: Template): number => templateBytes - (requestOfSpec(spec) ?? templateBytes);
  // Other controllers may size each pod anew, so a smaller pod today doesn't show that the larger ones are gone.
  const earlier = all
    .filter((template) => (isBuiltIn ? raiseOf(template) !== 0 : raiseOf(template) > 0))
    .filter((template) => isBuiltIn || !current.includes(template))
    .flatMap(partsOf)
    .filter(({ lastHour }) => lastHour >= window.first);
  if (earlier.length === 0) return undefined;
  const byCreator = groupBy(earlier, (template) => creatorKey(creatorOf(template), template.spec.stem));
  return Array.from(byCreator, ([key, templates]) => ({
    key,
    creator: creatorOf(templates[0] as Template),
    isBuiltIn,
    hours: {
      first: Math.min(...templates.map(({ firstHour }) => firstHour)),
      // The ledger gives the hour of a resize to the higher request.
      last: Math.max(...templates.map(({ lastHour }) => lastHour)) + 1,
    },
    todayBytes,
    isRaise: templates.some((template) => raiseOf(template) > 0),
    lastCutHour: isBuiltIn ? rolledOutHour : -Infinity,
  }));
}
