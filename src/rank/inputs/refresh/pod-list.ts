import { setImmediate as nextTurn } from 'node:timers/promises';
import { finishInTurns, type Steps } from '../../../base/foundation/steps.ts';
import { compareText } from '../../../base/foundation/text.ts';
import type { Sample, SharedNames } from '../../../base/prometheus/client.ts';
import { groupBy } from '../../../base/prometheus/promql.ts';
import { shareNames } from '../../../base/prometheus/shared-names.ts';
import { askSamples, maxObjectsByName, type Question } from '../queries/ask-in-parts.ts';
import { series } from '../queries/scope.ts';
import { type CollectedInput, type CollectedInputs, collectInputs } from './collect.ts';
import type { ExtraRunner } from './extra-runner.ts';
import type { Extra } from './extras.ts';
import { createTimer } from './schedule.ts';

/** Inputs with a row for every pod: its node, owner, priority class and QoS class. */
export const podListIds = ['pods', 'pod_qos'] as const;

type PodRows = Pick<CollectedInputs['rows'], (typeof podListIds)[number]>;

interface PodList {
  /** The rows may still include pods that are gone. */
  readonly rows: PodRows;
  /** Pods that were not listed at the last call: new ones, and those that return after a gap in their series. */
  readonly added: readonly Sample[];
  /** True if all pods were queried again, not only new ones. */
  readonly isWhole: boolean;
}

type PodListReader = (phases: CollectedInput, question: Question) => Promise<PodList>;

/** The reader queries only new pods, and all pods once an hour. That halves the responses in large clusters. */
export function createPodListReader(names: SharedNames, runner: ExtraRunner): PodListReader {
  /** The cached pod list; undefined = the next call queries all pods. */
  let known: PodRows | undefined;
  /** For each pod in `known`, the number of the last call in which it had a phase. */
  let seenIn = new Map<string | undefined, number>();
  let calls = 0;
  let clusters = '';
  let lacksClasses = false;
  const timer = createTimer('podList');

  async function readAll(phases: CollectedInput, question: Question): Promise<PodList> {
    await finishInTurns(keepOnlyNamesOf(known?.pods.samples ?? [], names));
    const { rows } = await collectInputs(podListIds, { ...question, names });
    const { pods } = rows;
    const joined = joinClasses(rows);
    await nextTurn();
    const added = known && pods.samples.filter(({ labels }) => !seenIn.has(labels[pods.keys.uid]));
    seenIn = new Map(pods.samples.map(({ labels }) => [labels[pods.keys.uid], calls]));
    clusters = clustersIn(phases);
    const hasUids = [pods, phases].every((row) => row.samples.every(({ labels }) => labels[row.keys.uid]));
    known = pods.outcome === 'ok' && hasUids && hasClasses(joined) ? joined : undefined;
    lacksClasses = false;
    timer.succeeded(question.timeMs);
    return { rows: known ?? rows, added: added ?? [], isWhole: true };
  }

  return async (phases, question) => {
    calls++;
    const newUids: string[] = [];
    const returned = new Set<string | undefined>();
    for (const { labels } of phases.samples) {
      const uid = labels[phases.keys.uid] ?? '';
      const lastCall = seenIn.get(uid);
      if (lastCall === undefined) newUids.push(uid);
      else seenIn.set(uid, calls);
      if (lastCall !== undefined && lastCall < calls - 1) returned.add(uid);
    }
    // A controller replaces a pod that it no longer owns, so only look for orphans when there are new pods.
    const mayHaveOrphans = known !== undefined && newUids.length > 0;
    const bare = await runner.run(orphans, question, mayHaveOrphans);
    if (
      known?.pods.keys.node !== question.scope.labels.ksm.node ||
      timer.isDue(question.timeMs, lacksClasses) ||
      newUids.length > maxObjectsByName ||
      newUids.includes('') ||
      clustersIn(phases) !== clusters ||
      hasNewOrphan(known.pods, bare ?? [])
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
    for (const uid of onlyUids) seenIn.set(uid, calls);
    lacksClasses = !hasClasses(added);
    const back =
      returned.size === 0
        ? []
        : known.pods.samples.filter(({ labels }) => returned.has(labels[pods.keys.uid]));
    return { rows: known, added: pods.samples.concat(back), isWhole: false };
  };
}

export const orphans: Extra<readonly Sample[], boolean> = {
  name: 'orphans',
  what: 'pods that lost their controller',
  cost: 'An orphaned pod keeps its workload for up to an hour.',
  keptMinutes: 3,
  answersOnce: true,
  run: async (question, mayHaveOrphans) => (mayHaveOrphans ? askBarePods(question) : []),
};

/** If there is no owner, kube-state-metrics exports '', or `<none>` in older versions. */
const noOwner = ['', '<none>'];

function askBarePods(question: Question): Promise<readonly Sample[]> {
  const bare = series(question.scope, 'kube_pod_info', `created_by_kind=~"${noOwner.join('|')}"`);
  return askSamples('orphaned_pods', groupBy([question.scope.labels.ksm.uid], bare), question);
}

/** Whether a known pod has lost its controller, as after a change of its labels. */
function hasNewOrphan({ samples, keys }: CollectedInput, found: readonly Sample[]): boolean {
  if (found.length === 0) return false;
  const uids = new Set(found.map(({ labels }) => labels[keys.uid]));
  return samples.some(
    ({ labels }) => uids.has(labels[keys.uid]) && !noOwner.includes(labels.created_by_kind ?? ''),
  );
}

const podsAtOnce = 25_000;

/** Keeps only the shared strings that these pods use, because those of earlier pods would add up without limit. */
function* keepOnlyNamesOf(pods: readonly Sample[], names: SharedNames): Steps<void> {
  names.clear();
  for (const [i, { labels }] of pods.entries()) {
    if (i % podsAtOnce === 0) yield;
    shareNames(labels, names);
  }
}

/** Adds the QoS class to the other labels of a pod, so that both inputs share one sample. */
function joinClasses({ pods, pod_qos }: PodRows): PodRows {
  const { uid } = pods.keys;
  const classes = new Map(pod_qos.samples.map(({ labels }) => [labels[uid], labels.qos_class]));
  const samples = pods.samples.map(({ labels, value }) => ({
    labels: { ...labels, qos_class: classes.get(labels[uid]) ?? '' },
    value,
  }));
  const classed = samples.filter(({ labels }) => labels.qos_class !== '');
  return { pods: { ...pods, samples }, pod_qos: { ...pod_qos, samples: classed } };
}

/** Whether every pod has a QoS class. If not, a scrape may have come between the two queries. */
const hasClasses = ({ pods, pod_qos }: PodRows): boolean => pods.samples.length === pod_qos.samples.length;

/** A fingerprint that changes if a cluster is added, renamed or removed, or if no pod is left. */
function clustersIn({ samples, keys: { cluster } }: CollectedInput): string {
  if (cluster === undefined) return samples.length === 0 ? 'none' : '';
  return [...new Set(samples.map(({ labels }) => labels[cluster] ?? ''))].sort(compareText).join();
}
