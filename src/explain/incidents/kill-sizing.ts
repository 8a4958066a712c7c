import { familyNameOf } from '../../rank/cluster/names/generated-name.ts';
import { ownerNameOf } from '../../rank/cluster/names/role.ts';
import { workloadMatcher } from '../../rank/cluster/names/workload-name.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import type { Snapshot } from '../../rank/ranking/snapshot.ts';
import { workloadsNamedLike } from '../../rank/ranking/workload-index.ts';
import type { WorkloadSummary } from '../../rank/ranking/workload-size.ts';
import { summaryOfPod } from '../advice/remedies/covering-request.ts';
import type { KillSizing } from '../advice/remedies/kill-fix.ts';
import type { PodEnd } from './pod-end.ts';

/**
 * The sizing of the workload that a kill belongs to. A kill names only the owner, whose roles are sized separately, so if the pod
 * is gone, its role is found by the killed container. A workload between its runs has a sizing too.
 */
export function sizingOfKill(end: PodEnd, snapshot: Snapshot): KillSizing {
  const { cluster, namespace, name, workload = { kind: 'Pod', name } } = end;
  const isOfOwner = ({ workload: other }: WorkloadSummary): boolean =>
    other.cluster === cluster &&
    other.namespace === namespace &&
    other.kind === workload.kind &&
    ownerNameOf(other.name) === workload.name;
  const isOwn = (summary: WorkloadSummary): boolean =>
    isOfOwner(summary) && (summary.killedContainers ?? []).some((one) => one.name === end.container);
  const summary =
    summaryOfPod({ pod: { cluster, namespace, name, workload } }, snapshot) ??
    workloadsNamedLike(workload.name, snapshot).find(isOwn) ??
    familyOfRun({ cluster, namespace, ...workload }, snapshot);
  return { summary, margin: snapshot.requestMargin, target: snapshot };
}

/** Gives the kill of a run the name of its job, so that all kills of the job share one alert. */
export function withJobName(end: PodEnd, snapshot: Snapshot): PodEnd {
  if (end.workload === undefined || familyNameOf(end.workload) === undefined) return end;
  const { family } = sizingOfKill(end, snapshot).summary ?? {};
  return family ? { ...end, workload: { kind: family.kind, name: family.name } } : end;
}

/** A run that has ended has no summary of its own. Its name doesn't show its size, so a family with several sizes gives none. */
function familyOfRun(run: WorkloadKey, snapshot: Snapshot): WorkloadSummary | undefined {
  const name = familyNameOf(run);
  const [only, ...others] = snapshot.workloads.filter(
    ({ workload: { cluster, namespace, kind, name: other } }) =>
      cluster === run.cluster &&
      namespace === run.namespace &&
      ownerNameOf(other) === name &&
      workloadMatcher(`${namespace}/${kind}/${name}`)({ namespace, workload: run }),
  );
  return others.length === 0 ? only : undefined;
}
