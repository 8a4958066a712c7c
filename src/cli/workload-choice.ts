import { closest } from 'fastest-levenshtein';
import { enumerate } from '../advice/wording.ts';
import type { Pod } from '../cluster/pod.ts';
import { readWorkloadName, workloadMatcher } from '../cluster/workload-name.ts';
import { UsageError } from '../foundation/errors.ts';
import { sortBy } from '../foundation/sort.ts';
import type { RankedPod, Snapshot } from '../ranking/snapshot.ts';
import { type CommandContext, CommandError } from './command-context.ts';

export const workloadHelp = 'only pods of this workload, such as api or deploy/api';

/** The argument of a command, or its --workload. @throws UsageError if both are given. */
export function chosenWorkload(argument: string | undefined, option: string | undefined): string | undefined {
  if (argument === undefined || option === undefined) return argument ?? option;
  throw new UsageError(`two workloads are given: ${argument} and ${option}`, { remedy: 'omit one' });
}

function workloadPath({ namespace, workload }: Pod): string {
  return `${namespace}/${workload.kind}/${workload.name}`;
}

/** The pods of a workload. @throws CommandError if there are none. */
export function requireWorkload(
  { nodes }: Snapshot,
  wanted: string,
  namespace?: string,
): readonly RankedPod[] {
  const all = nodes.flatMap(({ pods }) => pods);
  const isWanted = workloadMatcher(wanted);
  const found = all.filter(({ pod }) => isWanted(pod) && pod.namespace === (namespace ?? pod.namespace));
  if (found.length > 0) return found;
  const paths = new Map(all.map(({ pod }) => [pod.workload.name, workloadPath(pod)]));
  const place = namespace === undefined ? 'on any node' : `in namespace ${namespace}`;
  throw new CommandError(`no pod of ${wanted} found ${place}`, {
    remedy:
      paths.size === 0
        ? 'there are no pods'
        : `did you mean ${paths.get(closest(readWorkloadName(wanted).name, [...paths.keys()]))}?`,
  });
}

/** Whether `jobs/report` means a Job, and not a pod in a namespace called jobs. */
export function namesWorkload({ nodes }: Snapshot, wanted: string): boolean {
  const { namespace, kind, name } = readWorkloadName(wanted);
  if (kind === undefined || namespace !== undefined) return kind !== undefined;
  const pods = nodes.flatMap((node) => node.pods.map(({ pod }) => pod));
  const inNamespace = pods.filter((pod) => pod.namespace === kind);
  if (inNamespace.length === 0) return true;
  return !inNamespace.some((pod) => pod.name === name) && pods.some(workloadMatcher(wanted));
}

/**
 * `namespace/name` of the pod of a workload that is closest to eviction.
 * @throws CommandError if there is none, UsageError if several workloads have the name.
 */
export function closestPodOf(snapshot: Snapshot, wanted: string, { note }: CommandContext): string {
  const pods = requireWorkload(snapshot, wanted);
  const paths = [...new Set(pods.map(({ pod }) => workloadPath(pod)))];
  if (paths.length > 1) {
    throw new UsageError(`several workloads are named ${wanted}: ${enumerate(paths)}`, {
      remedy: 'add -n NAMESPACE',
    });
  }
  const distanceOf = (ranked: RankedPod): number | undefined =>
    ranked.distanceBytes ?? ranked.distanceAtMostBytes;
  const first = sortBy(pods, distanceOf)[0] as RankedPod;
  if (pods.length > 1) {
    const which = pods.every((one) => distanceOf(one) !== undefined)
      ? 'the closest to eviction'
      : 'one of them';
    note(`${paths[0]} has ${pods.length} pods, and this is ${which}`);
  }
  return `${first.pod.namespace}/${first.pod.name}`;
}
