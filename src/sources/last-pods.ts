/** A workload without pods, such as a CronJob between runs, has the template of its last pod. */
import { podKey } from '../cluster/keys.ts';
import type { OwnedPod, WorkloadKey } from '../cluster/pod.ts';
import { ownerText, workloadText } from '../cluster/workload.ts';
import type { Question } from '../inputs/ask-in-parts.ts';
import { askCreationTimes } from '../inputs/owner-inputs.ts';
import { askPodNames } from '../inputs/spec-history.ts';
import { askPodsInRange } from '../window/past-hours.ts';

/** The kinds that are reviewed while they have no pods. */
const restingKinds = new Set(['CronJob', 'Deployment', 'DeploymentConfig', 'Rollout', 'StatefulSet']);

export interface LastPod extends OwnedPod {
  /** The pods of a StatefulSet have the names of earlier ones. */
  readonly uid: string | undefined;
}

/** The newest pod of each workload in a range, by `workloadText`. @throws PrometheusError */
export async function askLastPods(
  question: Question,
  workloads: readonly WorkloadKey[],
  range: string,
): Promise<ReadonlyMap<string, LastPod>> {
  const resting = workloads.filter(({ kind }) => restingKinds.has(kind));
  const last = new Map<string, LastPod>();
  const names = await askPodNames(question, [...new Set(resting.map(({ name }) => name))], range);
  if (names.length === 0) return last;
  const [owners, created] = await Promise.all([
    askPodsInRange(question, range, names),
    askCreationTimes(question, names, range),
  ]);
  const wanted = new Set(resting.map(workloadText));
  const keys = question.scope.labels.ksm;
  for (const sample of created.toSorted((a, b) => a.value - b.value)) {
    const pod = owners.get(podKey(sample, keys) ?? '');
    if (pod !== undefined && wanted.has(ownerText(pod)))
      last.set(ownerText(pod), { ...pod, uid: sample.labels[keys.uid] });
  }
  return last;
}
