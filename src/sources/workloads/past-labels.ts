/** A workload without pods has the labels of its last pods. */

import { sortBy } from '../../base/foundation/sort.ts';
import { hourMs } from '../../base/foundation/time.ts';
import { clusterOf, podKey } from '../../rank/cluster/names/keys.ts';
import type { WorkloadKey } from '../../rank/cluster/pods/pod.ts';
import { prefixOf, prefixOfFamily } from '../../rank/cluster/workloads/pod-prefixes.ts';
import { possibleFamilyOf } from '../../rank/cluster/workloads/run-family.ts';
import { commonestValue } from '../../rank/cluster/workloads/teams.ts';
import { workloadKeyText, workloadLookup } from '../../rank/cluster/workloads/workload.ts';
import type { Question } from '../../rank/inputs/queries/ask-in-parts.ts';
import { collectOwners } from '../../rank/inputs/workloads/owner-inputs.ts';
import { askPastLabels, exportedName } from '../../rank/inputs/workloads/pod-labels.ts';

export interface PastWorkload {
  readonly workload: WorkloadKey;
  /** The last hour in which it had a pod. */
  readonly lastHour: number;
  /** The name of its last pod, if that is known. */
  readonly podName?: string;
  /** A family has the labels of its last runs. */
  readonly family?: WorkloadKey | undefined;
}

interface PastLabelReader {
  isBehind(workloads: readonly PastWorkload[]): boolean;
  /** Forgets all other workloads. @throws PrometheusError */
  read(workloads: readonly PastWorkload[], question: Question): Promise<void>;
  /** By `workloadKeyText`. */
  values(): ReadonlyMap<string, string>;
}

const byText = (workloads: readonly PastWorkload[]): ReadonlyMap<string, PastWorkload> =>
  new Map(workloads.map((past) => [workloadKeyText(past.workload), past]));

/** The last sample of a pod's usage can fall into the hour after that of its labels. */
const range = '70m';

/** Reads a workload again only after it has run in another hour. */
export function createPastLabelReader(key: string): PastLabelReader {
  const known = new Map<string, { readonly lastHour: number; readonly value: string | undefined }>();
  const dueOf = (workloads: readonly PastWorkload[]): PastWorkload[] =>
    [...byText(workloads)].flatMap(([text, past]) =>
      known.get(text)?.lastHour === past.lastHour ? [] : past,
    );
  return {
    isBehind: (workloads) => dueOf(workloads).length > 0,
    async read(workloads, question) {
      const wanted = byText(workloads);
      for (const text of known.keys()) if (!wanted.has(text)) known.delete(text);
      for (const [hour, sameHour] of Map.groupBy(dueOf(workloads), ({ lastHour }) => String(lastHour))) {
        const timeMs = Math.min(question.timeMs, Number(hour) * hourMs);
        const values = await readHour(key, sameHour, { ...question, timeMs });
        for (const [i, { workload, lastHour }] of sameHour.entries())
          known.set(workloadKeyText(workload), { lastHour, value: values[i] });
      }
    },
    values: () =>
      new Map([...known].flatMap(([text, { value }]) => (value === undefined ? [] : [[text, value]]))),
  };
}

async function readHour(
  key: string,
  workloads: readonly PastWorkload[],
  question: Question,
): Promise<(string | undefined)[]> {
  const keys = question.scope.labels.ksm;
  const prefixes = workloads.map(
    ({ workload, podName, family }) => podName ?? (family ? prefixOfFamily(family) : prefixOf(workload)),
  );
  const labeled = await askPastLabels(key, prefixes, { ...question, range });
  if (labeled.length === 0) return [];
  const ofPod = new Map(labeled.map((pod) => [podKey(pod, keys), pod.labels[exportedName(key)]]));
  const podNames = [...new Set(labeled.flatMap(({ labels }) => labels[keys.pod] ?? []))];
  const owners = await collectOwners({ ...question, range, podNames });
  const ownerOf = workloadLookup(owners);
  const pods = sortBy(owners.rows.pods.samples, ({ labels }) => labels[keys.pod]).map((pod) => ({
    owner: { cluster: clusterOf(pod, keys), namespace: pod.labels[keys.namespace] ?? '', ...ownerOf(pod) },
    value: ofPod.get(podKey(pod, keys)),
  }));
  const byOwner = Map.groupBy(pods, ({ owner }) => workloadKeyText(owner));
  const byFamily = Map.groupBy(pods, ({ owner }) => workloadKeyText(possibleFamilyOf(owner) ?? owner));
  return workloads.map(({ workload, family }) => {
    const values =
      (family ? byFamily : byOwner).get(workloadKeyText(workload))?.flatMap(({ value }) => value ?? []) ?? [];
    // The finished pods of earlier runs are still listed. Their names have the time of the run.
    return workload.kind === 'CronJob' ? values.at(-1) : commonestValue(values);
  });
}
