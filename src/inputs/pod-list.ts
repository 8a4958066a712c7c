import { setImmediate as nextTurn } from 'node:timers/promises';
import { extend } from '../foundation/objects.ts';
import { finishInTurns, type Steps } from '../foundation/steps.ts';
import { compareText } from '../foundation/text.ts';
import type { Sample, SharedNames } from '../prometheus/client.ts';
import { shareNames } from '../prometheus/shared-names.ts';
import { mostByName, type Question } from './ask-in-parts.ts';
import { type CollectedInput, type CollectedInputs, collectInputs } from './collect.ts';
import { hourMs } from './hours.ts';

/** Inputs with a row for every pod: its node, owner, priority class and QoS class. */
export const podListIds = ['pods', 'pod_qos'] as const;

type Lasting = Pick<CollectedInputs['rows'], (typeof podListIds)[number]>;

export interface PodList {
  /** May still have pods that are gone. */
  readonly rows: Lasting;
  /** Since the last call. */
  readonly added: readonly Sample[];
  /** True if all were read again. */
  readonly isWhole: boolean;
}

export type PodListReader = (phases: CollectedInput, question: Question) => Promise<PodList>;

/** Queries only new pods, and all once an hour, which halves the responses in large clusters. */
export function createPodListReader(names: SharedNames): PodListReader {
  /** Undefined: all are queried. */
  let known: Lasting | undefined;
  let uids = new Set<string | undefined>();
  let clusters = '';
  let readAtMs = 0;

  async function readAll(phases: CollectedInput, question: Question): Promise<PodList> {
    await finishInTurns(keepOnlyNamesOf(known?.pods.samples ?? [], names));
    const { rows } = await collectInputs(podListIds, { ...question, names });
    const { pods } = rows;
    const joined = joinClasses(rows);
    await nextTurn();
    const added = known && pods.samples.filter(({ labels }) => !uids.has(labels[pods.keys.uid]));
    uids = new Set(pods.samples.map(({ labels }) => labels[pods.keys.uid]));
    clusters = clustersIn(phases);
    const hasUids = [pods, phases].every((row) => row.samples.every(({ labels }) => labels[row.keys.uid]));
    known = pods.outcome === 'ok' && hasUids && hasClasses(joined) ? joined : undefined;
    readAtMs = question.timeMs;
    return { rows: known ?? rows, added: added ?? [], isWhole: true };
  }

  return async (phases, question) => {
    const newUids = phases.samples
      .map(({ labels }) => labels[phases.keys.uid] ?? '')
      .filter((uid) => !uids.has(uid));
    if (
      known?.pods.keys.node !== question.scope.labels.ksm.node ||
      Math.abs(question.timeMs - readAtMs) >= hourMs ||
      newUids.length > mostByName ||
      newUids.includes('') ||
      clustersIn(phases) !== clusters
    )
      return readAll(phases, question);
    // Pods without a node are queried again until they have one.
    const { pods } = (await collectInputs(['pods'], { ...question, names, onlyUids: newUids })).rows;
    const onlyUids = pods.samples.map(({ labels }) => labels[pods.keys.uid] ?? '');
    const { pod_qos } = (await collectInputs(['pod_qos'], { ...question, names, onlyUids })).rows;
    const added = joinClasses({ pods, pod_qos });
    known = {
      pods: { ...known.pods, samples: known.pods.samples.concat(added.pods.samples) },
      pod_qos: { ...known.pod_qos, samples: known.pod_qos.samples.concat(added.pod_qos.samples) },
    };
    for (const uid of onlyUids) uids.add(uid);
    if (!hasClasses(added)) readAtMs = Number.NEGATIVE_INFINITY;
    return { rows: known, added: pods.samples, isWhole: false };
  };
}

const podsAtOnce = 25_000;

/** Forgets the names of earlier pods, which would add up without limit. */
function* keepOnlyNamesOf(pods: readonly Sample[], names: SharedNames): Steps<void> {
  names.clear();
  for (const [i, { labels }] of pods.entries()) {
    if (i % podsAtOnce === 0) yield;
    shareNames(labels, names);
  }
}

/** Adds the QoS class to the other labels of a pod, so that both inputs share one sample. */
function joinClasses({ pods, pod_qos }: Lasting): Lasting {
  const { uid } = pods.keys;
  const classes = new Map(pod_qos.samples.map(({ labels }) => [labels[uid], labels.qos_class]));
  const samples = pods.samples.map(({ labels, value }) => ({
    labels: extend(labels, { qos_class: classes.get(labels[uid]) ?? '' }),
    value,
  }));
  const classed = samples.filter(({ labels }) => labels.qos_class !== '');
  return { pods: { ...pods, samples }, pod_qos: { ...pod_qos, samples: classed } };
}

/** Otherwise, a scrape may have come between the two queries. */
const hasClasses = ({ pods, pod_qos }: Lasting): boolean => pods.samples.length === pod_qos.samples.length;

/** Changes if a cluster is added, renamed or removed, or if no pod is left. */
function clustersIn({ samples, keys: { cluster } }: CollectedInput): string {
  if (cluster === undefined) return samples.length === 0 ? 'none' : '';
  return [...new Set(samples.map(({ labels }) => labels[cluster] ?? ''))].sort(compareText).join();
}
