import { setImmediate as nextTurn } from 'node:timers/promises';
import { extend } from '../foundation/objects.ts';
import { finishInTurns, type Steps } from '../foundation/steps.ts';
import { compareText } from '../foundation/text.ts';
import type { Sample, SharedNames } from '../prometheus/client.ts';
import { shareNames } from '../prometheus/shared-names.ts';
import { mostByName, type Question } from './ask-in-parts.ts';
import { inputIds } from './catalogue.ts';
import { type CollectedInput, type CollectedInputs, collectInputs } from './collect.ts';
import { hourMs } from './hours.ts';
import type { StoredMetrics } from './substitutes.ts';

/** Inputs that hardly ever change while a pod exists: its node, owner, priority class and QoS class. */
const lastingIds = ['pods', 'pod_qos'] as const;
const changingIds = inputIds.filter((id) => !(lastingIds as readonly string[]).includes(id));

type Lasting = Pick<CollectedInputs['rows'], (typeof lastingIds)[number]>;

/**
 * Collects the inputs of one refresh after another. What hardly ever changes is queried only for new pods, and once an hour
 * for all, which halves the responses in large clusters.
 */
export function createInputCollector(): (question: Question) => Promise<CollectedInputs> {
  /** Undefined: everything is queried. */
  let known: Lasting | undefined;
  let uids = new Set<string | undefined>();
  let clusters = '';
  let readAtMs = 0;
  const storedMetrics: StoredMetrics = new Set();
  const names: SharedNames = new Map();

  async function keep(inputs: CollectedInputs): Promise<CollectedInputs> {
    const { pods, pod_phase } = inputs.rows;
    const joined = joinClasses(inputs.rows);
    await nextTurn();
    uids = new Set(pods.samples.map(({ labels }) => labels[pods.keys.uid]));
    clusters = clustersIn(pod_phase);
    const hasUids = [pods, pod_phase].every((row) => row.samples.every(({ labels }) => labels[row.keys.uid]));
    known = pods.outcome === 'ok' && hasUids && hasClasses(joined) ? joined : undefined;
    readAtMs = inputs.evaluatedAtMs;
    return { ...inputs, rows: { ...inputs.rows, ...known } };
  }

  return async (question) => {
    if (
      known?.pods.keys.node !== question.scope.labels.ksm.node ||
      Math.abs(question.timeMs - readAtMs) >= hourMs
    ) {
      storedMetrics.clear();
      await finishInTurns(keepOnlyNamesOf(known?.pods.samples ?? [], names));
      return keep(await collectInputs(inputIds, { ...question, storedMetrics, names }));
    }
    const changing = await collectInputs(changingIds, { ...question, storedMetrics, names });
    const { pod_phase } = changing.rows;
    const newUids = pod_phase.samples
      .map(({ labels }) => labels[pod_phase.keys.uid] ?? '')
      .filter((uid) => !uids.has(uid));
    if (newUids.length > mostByName || newUids.includes('') || clustersIn(pod_phase) !== clusters) {
      await finishInTurns(keepOnlyNamesOf(known.pods.samples, names));
      const { rows } = await collectInputs(lastingIds, { ...question, names });
      return keep({ ...changing, rows: { ...changing.rows, ...rows } });
    }
    if (newUids.length > 0) {
      const { rows } = await collectInputs(lastingIds, { ...question, names, onlyUids: newUids });
      // Pods without a node are queried again until they have one.
      const added = joinClasses(rows);
      known = {
        pods: { ...known.pods, samples: [...known.pods.samples, ...added.pods.samples] },
        pod_qos: { ...known.pod_qos, samples: [...known.pod_qos.samples, ...added.pod_qos.samples] },
      };
      for (const { labels } of added.pods.samples) uids.add(labels[known.pods.keys.uid]);
      if (!hasClasses(added)) readAtMs = Number.NEGATIVE_INFINITY;
    }
    return { ...changing, rows: { ...changing.rows, ...known } };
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
